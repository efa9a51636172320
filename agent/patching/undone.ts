import { inLinesOfNames } from '../../model/cluster/host-services.ts';
import type { HostPackages } from '../../model/patching/patch.ts';
import { isRebootPlanned, type RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { describeRebootObstacle, findHostPackages, rebootObstaclesOf } from '../monitor/hosts.ts';
import { isIgnoredService, isSelectedForPatching } from '../policy/patching-schema.ts';
import type { PatchingContext } from './state.ts';
import { hasRebooted } from './whole-host.ts';

/* What a rollout leaves undone on a host, and why. */

/** Why a reboot that is due is not rolled out; null if it is. */
export function whyNoReboot(
  { settings, agent }: PatchingContext,
  { nodeId, allows, bootId, services }: HostPackages,
): Statement | null {
  if (allows?.reboot === false) return statement('reboot-forbidden');
  if (!settings.rebootWhenDue) return statement('reboot-not-opted-in');
  if (!isSelectedForPatching(nodeId, settings.hosts)) return statement('excluded-from-patching', { name: nodeId });
  // Such a host would be rebooted without a look at its inhibitors.
  if (allows !== undefined && services === undefined) return statement('services-not-reported');
  const wasFutile = agent.knowledge.rollouts
    .values()
    .flatMap(({ hosts }) => hosts.find((one) => one.nodeId === nodeId)?.undone ?? [])
    .some((one) => one.code === 'reboot-did-not-help' && one.values.bootId === bootId);
  return wasFutile ? statement('reboot-did-not-help', { bootId }) : null;
}

function whyNoRestart(step: PatchingContext, host: RolloutHost, { allows, services }: HostPackages, name: string) {
  const rule = services?.find((one) => one.name === name)?.restartRule ?? 'listed';
  if (rule === 'listed') return allows?.noRestartOf.includes(name) ? 'restart-not-in-actions' : null;
  if (rule === 'unsafe') return 'restart-unsafe';
  if (!host.restartsServices || isIgnoredService(name, step.settings)) return 'restart-not-opted-in';
  return rule === 'forbidden' ? 'restart-forbidden' : null;
}

const leftStale = (names: readonly string[], why: Statement) =>
  inLinesOfNames(names).map((services) => statement('left-stale', { services, why }));

function staleServices(
  step: PatchingContext,
  host: RolloutHost,
  packages: HostPackages,
  names: readonly string[],
): Statement[] {
  const otherwise = host.state === 'pending' ? null : 'restart-not-done';
  const byReason = Map.groupBy(new Set(names), (name) => whyNoRestart(step, host, packages, name) ?? otherwise);
  return [...byReason].flatMap(([code, services]) => (code === null ? [] : leftStale(services, statement(code))));
}

const notJudged = ({ allows, services }: HostPackages) =>
  allows !== undefined && services === undefined ? [statement('services-not-reported')] : [];

const notStarted = (services: readonly { readonly name: string }[]) =>
  services.length === 0 ? [] : [statement('not-started-at-boot', { services: services.map(({ name }) => name) })];

/** As far as it can be known before the installation. */
export function expectedUndone(step: PatchingContext, host: RolloutHost, packages: HostPackages): Statement[] {
  const services = packages.services ?? [];
  const manual = notStarted(
    services.filter((one) => one.kind === 'daemon' && one.state === 'running' && !one.startsAtBoot),
  );
  if (isRebootPlanned(host)) return [...notJudged(packages), ...manual];
  const updated = new Set(host.updates.map((one) => one.package.split(':')[0]));
  const affected = services.filter((one) => one.kind !== 'task' && one.packages.some((name) => updated.has(name)));
  const names = [
    ...packages.staleUnits,
    ...host.updates.flatMap(({ units }) => units),
    ...affected.map(({ name }) => name),
  ];
  const why = host.reboot === 'never' || packages.isRebootDue ? whyNoReboot(step, packages) : null;
  return [
    ...notJudged(packages),
    ...(why === null ? [] : [statement('reboot-left-due', { why })]),
    ...staleServices(step, host, packages, names),
    ...(host.reboot === 'if-due' ? manual : []),
  ];
}

/** As the host reports it after the patch. */
export function observedUndone(step: PatchingContext, host: RolloutHost): Statement[] {
  const packages = findHostPackages(step.inventory, host.nodeId);
  if (packages === null) return [...(host.undone ?? [])];
  const { staleUnits, staleProcesses: programs = [], services } = packages;
  const gone = host.baseline?.services.filter(
    ({ name, must }) => must === 'run' && !services?.some((one) => one.name === name),
  );
  return [
    ...notJudged(packages),
    ...(packages.isRebootDue || host.reboot === 'never' ? [rebootLeftDue(step, host, packages)] : []),
    ...staleServices(step, host, packages, staleUnits),
    ...leftStale(programs, statement('outside-services')),
    ...notStarted(hasRebooted(step, host) ? gone! : []),
  ];
}

function rebootLeftDue(step: PatchingContext, host: RolloutHost, packages: HostPackages): Statement {
  if (hasRebooted(step, host)) return statement('reboot-did-not-help', { bootId: packages.bootId });
  const [obstacle] = rebootObstaclesOf(step.inventory, host.nodeId);
  const why = obstacle
    ? describeRebootObstacle(host.nodeId, obstacle)
    : isRebootPlanned(host)
      ? null
      : whyNoReboot(step, packages);
  return statement('reboot-left-due', { why: why ?? statement('reboot-not-done') });
}
