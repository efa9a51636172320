import { readFileSync } from 'node:fs';
import { shellSingleQuote } from '../command-script.ts';
import type { HostCommand, HostFeatureScript } from '../feature.ts';
import { matchesHostSelector, type SshTarget } from '../targets.ts';
import type { PackageSettings } from './settings.ts';

export const canInstallPackagesOn = ({ install }: PackageSettings, host: SshTarget): boolean =>
  typeof install === 'boolean' ? install : matchesHostSelector(host, install);

function canRestartServicesOn(settings: PackageSettings, host: SshTarget): boolean {
  const { restartServices: where } = settings;
  return (
    canInstallPackagesOn(settings, host) && (typeof where === 'boolean' ? where : matchesHostSelector(host, where))
  );
}

const files = new Map(
  ['common', 'services', 'restart', 'apt', 'dnf', 'influences', 'jobs', 'rollback', 'apt-rebuild'].map((name) => [
    name,
    readFileSync(new URL(`host/${name}.sh`, import.meta.url), 'utf8'),
  ]),
);

const seconds = { pattern: '[0-9]{1,2}' };
/**
 * Accepts any argument, because the shell functions `start_job` and `await_job` validate it later. Checking here would
 * spawn a process for each of up to 500 package changes.
 */
const checkedLater = { oneOf: ['*'] };

const readCommands: readonly HostCommand[] = [
  {
    name: 'packages-list',
    access: {
      reads:
        'pending updates, installed versions, the settings of other updaters, the names of services and programs that run replaced code, and whether a reboot is due',
    },
    args: [],
    script: 'packages list',
  },
  {
    name: 'packages-refresh',
    access: { changes: "downloads the package lists of the host's repositories" },
    args: [seconds],
    script: 'packages start_refresh "$1"',
  },
];

const writeCommands: readonly HostCommand[] = [
  {
    name: 'packages-start',
    access: {
      changes:
        "downloads, upgrades or rolls back packages from the host's repositories, whose scripts run as root; stores copies of installed packages; dnf removes kernels beyond the host's limit",
    },
    args: [{ oneOf: ['fetch', 'install'] }, checkedLater, checkedLater],
    rest: checkedLater,
    script: 'packages start_job "$@"',
  },
  {
    name: 'packages-job',
    access: { reads: 'the state and output of such a job' },
    args: [checkedLater, seconds],
    script: 'packages await_job "$@"',
  },
];

const serviceRun = { pattern: String.raw`[A-Za-z0-9:_.@\-]+\.service=([0-9a-f]{32}|none)` };
const restartCommand: HostCommand = {
  name: 'services-restart',
  access: {
    changes:
      'restarts services that ran before a package job and now run replaced code or are down, except those of `units` and `neverRestart` and those that are unsafe to restart',
  },
  args: [serviceRun],
  rest: serviceRun,
  script: 'packages restart_services "$@"',
};

/** @param units names or patterns of the watched units */
export function packagesScript(
  settings: PackageSettings,
  host: SshTarget,
  units: readonly string[],
): HostFeatureScript {
  const isInstalling = canInstallPackagesOn(settings, host);
  const isRestarting = canRestartServicesOn(settings, host);
  const neverRestart = settings.neverRestart.map((name) => name.replace(/(\.service)?$/, '.service'));
  const parts = [
    'common',
    'influences',
    'services',
    ...(isRestarting ? ['restart'] : []),
    ...(settings.manager === 'auto' ? ['apt', 'dnf'] : [settings.manager]),
  ];
  const changing = ['jobs', 'rollback', ...(parts.includes('apt') ? ['apt-rebuild'] : [])];
  const code = [
    ...[...parts, ...(isInstalling ? changing : [])].map((name) => files.get(name)),
    `manager=${settings.manager} lock_timeout=${Math.ceil(settings.lockTimeout / 1_000)}`,
    `unit_patterns=(${units.map(shellSingleQuote).join(' ')})`,
    `restarts_services=${isRestarting} never_restart=(${neverRestart.map(shellSingleQuote).join(' ')})`,
    'main "$@"',
  ].join('\n');
  return {
    shared: `packages_code() { cat <<'PACKAGES'\n${code}\nPACKAGES\n}\npackages() { bash -c "$(packages_code)" packages "$@"; }`,
    commands: [...readCommands, ...(isInstalling ? writeCommands : []), ...(isRestarting ? [restartCommand] : [])],
    sections: [
      {
        name: 'packages',
        reads:
          'whether the packages or their lists have changed, the state of services, sockets and mounts, and free space; with `restartServices` it evaluates the Perl configuration of needrestart',
        script: 'packages status',
      },
    ],
  };
}
