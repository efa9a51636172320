import {
  type ExpectedService,
  type HostBaseline,
  type HostService,
  servicesByName,
} from '../../model/cluster/host-services.ts';
import type { RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { rolloutActionsOn } from '../knowledge/rollout-actions.ts';
import {
  describeRebootObstacle,
  findHostPackages,
  type HostProblem,
  hostProblemOf,
  isServiceWell,
  rebootObstaclesOf,
} from '../monitor/hosts.ts';
import { isIgnoredService } from '../policy/patching-schema.ts';
import type { PatchingContext } from './state.ts';

/* Compares everything that runs on a host with its state before the patch. */

/** One automatic restart may be chance. */
const crashLoopRestarts = 2;

export const wasPatchAttemptedOn = ({ agent }: PatchingContext, host: RolloutHost): boolean =>
  rolloutActionsOn(agent.knowledge, host).some(({ spec }) => spec.name === 'node.patch' || spec.name === 'node.reboot');

const missingInitramfs = ({ inventory }: PatchingContext, { nodeId }: RolloutHost) =>
  rebootObstaclesOf(inventory, nodeId).find(({ kind }) => kind === 'no-initramfs');

const isJudged = ({ kind, restartRule }: HostService) => kind !== 'task' && restartRule !== 'listed';

function servicesOn({ inventory }: PatchingContext, { nodeId }: RolloutHost): ReadonlyMap<string, HostService> {
  return servicesByName(findHostPackages(inventory, nodeId)?.services ?? []);
}

/** The host with its baseline, which is read anew for each attempt until one has changed the host. */
export function withBaseline(step: PatchingContext, host: RolloutHost): RolloutHost {
  const packages = findHostPackages(step.inventory, host.nodeId);
  if (!packages?.services || wasPatchAttemptedOn(step, host)) return host;
  const services = packages.services.filter(isJudged).map((one): ExpectedService => {
    const { name, state, kind, restarts, run, startsAtBoot } = one;
    const must =
      state !== 'running' && state !== 'exited'
        ? 'nothing'
        : kind === 'daemon' && state === 'running'
          ? 'run'
          : 'not-fail';
    const mayRestart = one.restartRule === 'allowed' && state === 'running';
    return { name, must, restarts: one.isRecycled ? null : restarts, run, startsAtBoot, mayRestart };
  });
  return { ...host, baseline: { bootId: packages.bootId, couldBoot: !missingInitramfs(step, host), services } };
}

/** Counts restarts from now on. What was started by hand and was not touched by the patch may finish its work. */
export function baselineForSoak(step: PatchingContext, host: RolloutHost): { readonly baseline?: HostBaseline } {
  if (host.baseline === undefined) return {};
  const now = servicesOn(step, host);
  const services = host.baseline.services.map((one): ExpectedService => {
    const mayFinish = one.must === 'run' && !one.startsAtBoot && now.get(one.name)?.run === one.run;
    const restarts = one.restarts === null ? null : (now.get(one.name)?.restarts ?? 0);
    return { ...one, restarts, must: mayFinish ? 'not-fail' : one.must };
  });
  return { baseline: { ...host.baseline, services } };
}

/** After the soak, a service that stops cleanly was more likely stopped by an operator than by the patch. */
export function baselineAfterSoak({ baseline }: RolloutHost): { readonly baseline?: HostBaseline } {
  if (baseline === undefined) return {};
  const services = baseline.services.map(
    (one): ExpectedService => (one.must === 'run' ? { ...one, must: 'not-fail' } : one),
  );
  return { baseline: { ...baseline, services } };
}

export function hasRebooted({ inventory }: PatchingContext, { baseline, nodeId }: RolloutHost): boolean {
  return baseline !== undefined && findHostPackages(inventory, nodeId)?.bootId !== baseline.bootId;
}

/** What is expected of the services. One that nothing starts at boot is not expected back after a reboot. */
export function expectedServicesOf(step: PatchingContext, host: RolloutHost, willReboot = false): ExpectedService[] {
  const isNewBoot = willReboot || hasRebooted(step, host);
  return (host.baseline?.services ?? [])
    .filter(({ name, must }) => must !== 'nothing' && !isIgnoredService(name, step.settings))
    .map((one) => (isNewBoot && !one.startsAtBoot ? { ...one, must: 'not-fail' } : one));
}

export function unwellServicesOf(step: PatchingContext, host: RolloutHost): ExpectedService[] {
  const now = servicesOn(step, host);
  return expectedServicesOf(step, host).filter(({ name, must }) => !isServiceWell(now.get(name), must === 'run'));
}

/** A service that systemd has restarted this often since the baseline. */
export function crashingServiceOf(
  step: PatchingContext,
  host: RolloutHost,
  atLeast = crashLoopRestarts,
): Statement | null {
  const now = servicesOn(step, host);
  for (const { name, restarts: before } of expectedServicesOf(step, host)) {
    const restarts = before === null ? 0 : (now.get(name)?.restarts ?? 0) - before;
    if (restarts >= atLeast) return statement('unit-restarted', { unit: `${host.nodeId}/${name}`, restarts });
  }
  return null;
}

/** Why the host is worse off than before its patch; null if it is not. */
export function wholeHostProblemOf(step: PatchingContext, host: RolloutHost): HostProblem | null {
  const listed = hostProblemOf(step.inventory, host.nodeId, Object.keys(host.watched));
  if (listed !== null || host.baseline === undefined) return listed;
  if (!findHostPackages(step.inventory, host.nodeId)?.services)
    return { kind: 'unknown', why: statement('host-not-reporting', { host: host.nodeId }) };
  const unbootable = host.baseline.couldBoot && missingInitramfs(step, host);
  if (unbootable) return { kind: 'down', why: describeRebootObstacle(host.nodeId, unbootable) };
  const [now, isNewBoot] = [servicesOn(step, host), hasRebooted(step, host)];
  const isLooping = crashingServiceOf(step, host) !== null;
  const problems = [...unwellServicesOf(step, host), ...(isNewBoot ? [] : newlyFailed(step, host))].map(
    ({ name }): HostProblem => {
      const state = now.get(name)?.state ?? 'stopped';
      // During a boot, a service waits for others, or restarts until they are up.
      const isDown = state === 'failed' || (!isNewBoot && (state === 'stopped' || isLooping));
      return {
        kind: isDown ? 'down' : 'unready',
        why: statement('unit-down', { unit: `${host.nodeId}/${name}`, state }),
      };
    },
  );
  return problems.find(({ kind }) => kind === 'down') ?? problems[0] ?? null;
}

/** Services that were idle or absent before the patch, and have failed before the end of its soak. */
function newlyFailed(step: PatchingContext, host: RolloutHost): HostService[] {
  if (host.state === 'patched') return [];
  const known = new Set(host.baseline!.services.map(({ name }) => name));
  return [...servicesOn(step, host).values()].filter(
    (one) =>
      one.state === 'failed' &&
      isJudged(one) &&
      one.kind !== 'one-shot' &&
      !known.has(one.name) &&
      !isIgnoredService(one.name, step.settings),
  );
}
