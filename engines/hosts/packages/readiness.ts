import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import type { HostPackages } from '../../../model/patching/patch.ts';
import type { SshHost } from '../feature.ts';
import { formatHostNames } from '../host-problems.ts';
import { isRebootAllowed } from '../reboot.ts';
import type { HostSystemSettings } from '../system-settings.ts';
import { configuredUnitsOn, settingsOfUnit } from '../units/configured.ts';
import type { SystemdUnitsFeatureSettings } from '../units/settings.ts';
import type { HostPackageState } from './host-state.ts';
import { canInstallPackagesOn } from './script.ts';
import type { PackageSettings } from './settings.ts';

/** A rollout depends on the settings of three features. */
export type AllHostSettings = HostSystemSettings & SystemdUnitsFeatureSettings & { readonly packages: PackageSettings };

export function allowedByHostSettings(
  settings: AllHostSettings,
  { host, status }: HostPackageState,
): NonNullable<HostPackages['allows']> {
  const units = configuredUnitsOn(settings, host);
  const names = new Set([...units, ...(status?.running.services ?? [])].map(({ name }) => name));
  return {
    install: canInstallPackagesOn(settings.packages, host),
    reboot: isRebootAllowed(settings, host),
    noRestartOf: [...names].filter((name) => settingsOfUnit(units, name)?.actions?.includes('restart') === false),
  };
}

/** What would keep a rollout from finishing its work, for `doctor`. */
export function patchReadinessFindings(
  hosts: readonly SshHost[],
  all: readonly HostPackages[],
): IntegrationCheckFinding[] {
  const patched = new Map(all.filter(({ allows }) => allows?.install).map((one) => [one.nodeId, one]));
  const warn = (
    applies: (one: HostPackages) => boolean | undefined,
    says: string,
    fix: string,
  ): IntegrationCheckFinding[] => {
    const found = hosts.filter(({ name }) => patched.has(name) && applies(patched.get(name)!));
    return found.length === 0
      ? []
      : [{ result: 'WARN', what: phrase('packages'), says: `${formatHostNames(found)}: ${says}`, fix }];
  };
  const folders = new Set(all.flatMap(({ shortages = [] }) => shortages.map(({ folder }) => folder)));
  return [
    ...warn(
      ({ allows, isRebootDue, updates }) =>
        !allows?.reboot && (isRebootDue || updates.some(({ needsReboot, held }) => needsReboot && !held)),
      t`updates need a reboot, which the setting \`reboot\` does not allow`,
      phrase('reboot by hand after the rollout, or set `reboot` and run `homeostat hosts setup` again'),
    ),
    ...[...folders].flatMap((folder) =>
      warn(
        ({ shortages }) => shortages?.some((one) => one.folder === folder),
        t`${folder} has too little free space for updates`,
        phrase('free some space; in /boot, remove old kernels with the package manager'),
      ),
    ),
  ];
}
