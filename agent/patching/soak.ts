import { entityKey } from '../../model/entity.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import type { RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { isSloNamed } from '../../model/telemetry/slo.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import type { HostProblem } from '../monitor/hosts.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { findServiceSlowedByPatch } from './latency-regression.ts';
import {
  currentRollout,
  type PatchingContext,
  patchedHostObservationsOf,
  setRolloutHostState,
  trackFaultDurationMs,
} from './state.ts';
import { markHostLost, patchedServiceDownMsMax } from './track-host.ts';
import { observedUndone } from './undone.ts';
import { baselineAfterSoak, crashingServiceOf, wholeHostProblemOf } from './whole-host.ts';
import { beginRolloutAbort, rollBackHarmfulPatch } from './wind-down.ts';

/**
 * A patch is rolled back if its host is unready for `unreadyMs` during the observation period after patching (the
 * soak), or unhealthy for `lateHarmMs` later on.
 */
const [unreadyMs, lateHarmMs] = [60_000, 120_000];
/** A patch is rolled back if a service restarts this often after its host has passed the observation period. */
const lateRestarts = 3;

/** The first missed SLO, or else the first unmeasured one; null if all are met. */
export function patchSloProblem({
  agent,
  settings,
}: PatchingContext): { readonly isMissed: boolean; readonly why: Statement } | null {
  const all = agent.analysis.slos;
  const named = (id: string): { readonly sloId: string; readonly good: boolean | null }[] => {
    const matching = all.filter(({ sloId }) => isSloNamed(sloId, id));
    return matching.length > 0 ? matching : [{ sloId: id, good: null }];
  };
  const slos = settings.slos?.flatMap(named) ?? all.filter(({ trust }) => trust !== 'pushed');
  const slo = slos.find(({ good }) => good === false) ?? slos.find(({ good }) => good === null);
  if (slo === undefined) return null;
  const isMissed = slo.good === false;
  return { isMissed, why: statement(isMissed ? 'patch-slo-missed' : 'patch-slo-unknown', { slo: slo.sloId }) };
}

/** The open incident that pauses the rollout. Incidents without signals belong to approval requests and are ignored. */
export function incidentPausingRollout({ agent, settings }: PatchingContext): Statement | null {
  const open = openIncidents(agent.knowledge).find(
    ({ severity, signalIds }) => severity <= settings.pauseAtSeverity && signalIds.length > 0,
  );
  return open === undefined ? null : statement('paused-for-incident', { incident: open.id });
}

/**
 * Watches every patched host until the rollout ends. A host counts as done once it has been seen healthy for the
 * rollout's soak time.
 */
export function watchPatchedHosts(step: PatchingContext, elapsedMs: number): void {
  const { hosts, soakMs } = currentRollout(step);
  const slo = patchSloProblem(step);
  const isSteady = slo === null && incidentPausingRollout(step) === null;
  for (const host of hosts) {
    if (host.state !== 'soaking' && host.state !== 'patched') continue;
    const isSloUnknown = host.state === 'soaking' && slo?.isMissed === false;
    if (!checkHostHealth(step, host, isSloUnknown ? slo.why : null) || host.state === 'patched' || !isSteady) continue;
    const watch = patchedHostObservationsOf(step, host);
    const slower = findServiceSlowedByPatch(step, host);
    // Do not roll back a slow service at once, because its cache may be cold. It has until the `returnWithin` timeout
    // to speed up.
    if (slower === null) watch.soakedMs += elapsedMs;
    else watch.slowerMs += elapsedMs;
    if (slower !== null && watch.slowerMs >= step.settings.returnWithin) rollBackHarmfulPatch(step, [host], slower);
    else if (watch.soakedMs >= soakMs)
      setRolloutHostState(step, host, 'patched', statement('host-patched', { soakMs }), {
        undone: observedUndone(step, host),
        ...baselineAfterSoak(host),
      });
  }
  evaluateSloMiss(step, slo?.isMissed ? slo.why : null, elapsedMs);
}

/** Returns whether the host is healthy, and rolls back or aborts if a fault has lasted too long. */
function checkHostHealth(step: PatchingContext, host: RolloutHost, sloUnknown: Statement | null): boolean {
  const isSoaking = host.state === 'soaking';
  if (isLeftToOperator(step, host)) return false;
  const restarted =
    restartsOf(step, host, isSoaking ? 1 : lateRestarts) ??
    crashingServiceOf(step, host, isSoaking ? undefined : lateRestarts);
  const problem = wholeHostProblemOf(step, host) ?? crashingPod(step, host);
  // A service in a crash loop alternates between down and unready, so both count as one kind of fault.
  const kind = problem === null ? sloUnknown && 'slo' : problem.kind === 'unknown' ? 'unknown' : 'ill';
  const isNewFault =
    !isSoaking && problem?.kind === 'down' && patchedHostObservationsOf(step, host).trouble?.kind !== 'ill';
  const forMs = trackFaultDurationMs(step, host, kind);
  const harmMs = isSoaking ? (problem?.kind === 'down' ? patchedServiceDownMsMax : unreadyMs) : lateHarmMs;
  if (restarted !== null || (kind === 'ill' && forMs >= harmMs) || (isNewFault && countLateFault(step)))
    rollBackHarmfulPatch(step, [host], restarted ?? problem!.why);
  else if (isSoaking && kind === 'unknown' && forMs >= step.settings.returnWithin) markHostLost(step, host);
  else if (kind === 'slo' && forMs >= step.settings.returnWithin) {
    setRolloutHostState(step, host, 'unverified', sloUnknown!);
    beginRolloutAbort(step, sloUnknown!);
  }
  return restarted === null && kind === null;
}

/**
 * Counts one more service outage on a host that had passed its observation period, and returns true if there have been
 * too many. Outages are counted, not timed, because playbooks restart services quickly.
 */
function countLateFault(step: PatchingContext): boolean {
  const patched = currentRollout(step).hosts.filter(({ state }) => state === 'patched').length;
  step.agent.patching.lateFaults += 1;
  return step.agent.patching.lateFaults >= Math.max(2, patched / 10);
}

/** Faults on a host that an operator has put on hold are not attributed to the patch. */
function isLeftToOperator({ agent: { knowledge }, nowMs }: PatchingContext, { nodeId, watched }: RolloutHost): boolean {
  if (knowledge.holds.size === 0) return false;
  const keys = [`node/${nodeId}`, ...Object.keys(watched).map((id) => `instance/${id}`)];
  return knowledge.holds.values().some(({ entity, untilMs }) => untilMs > nowMs && keys.includes(entityKey(entity)));
}

function restartsOf({ inventory }: PatchingContext, { watched }: RolloutHost, atLeast: number): Statement | null {
  const { instances } = indexInventory(inventory);
  for (const [unit, before] of Object.entries(watched)) {
    const restarts = (instances.get(unit)?.restarts ?? 0) - before;
    if (restarts >= atLeast) return statement('unit-restarted', { unit, restarts });
  }
  return null;
}

/** A pod that crash-loops on this host while its peers are ready elsewhere. */
function crashingPod({ inventory }: PatchingContext, { nodeId }: RolloutHost): HostProblem | null {
  const { instancesOfNode, instancesOfWorkload } = indexInventory(inventory);
  const pod = instancesOfNode
    .get(nodeId)
    ?.find(
      ({ state, workloadId }) =>
        state === 'crash-looping' && instancesOfWorkload.get(workloadId)?.some(isInstanceReady),
    );
  return pod === undefined
    ? null
    : { kind: 'unready', why: statement('unit-down', { unit: pod.id, state: pod.state }) };
}

/**
 * Rolls back the recently patched hosts if an SLO stays missed. They are not blamed while another host is being
 * patched, or an unpatched host has a new fault.
 */
function evaluateSloMiss(step: PatchingContext, missed: Statement | null, elapsedMs: number): void {
  const { inventory, agent, settings } = step;
  const { hosts } = currentRollout(step);
  const soaking = hosts.filter(({ state }) => state === 'soaking');
  if (soaking.length === 0) agent.patching.sloMissedMs = 0;
  if (soaking.length === 0 || missed === null || hosts.some(({ state }) => state === 'patching')) return;
  const patched = new Set(hosts.flatMap(({ nodeId, patchedAtMs }) => (patchedAtMs === null ? [] : nodeId)));
  const unhealthy = unhealthyInstances(inventory, []);
  const sinceMs = Math.min(...hosts.map(({ beganAtMs }) => beganAtMs ?? Number.POSITIVE_INFINITY));
  const isNewElsewhere = agent.knowledge.signals.values().some(({ entity, sinceMs: raisedMs }) => {
    const nodeId = unhealthy.has(entity.id) ? indexInventory(inventory).instances.get(entity.id)?.nodeId : null;
    return nodeId != null && !patched.has(nodeId) && raisedMs >= sinceMs;
  });
  if (isNewElsewhere) return;
  agent.patching.sloMissedMs += elapsedMs;
  if (agent.patching.sloMissedMs >= settings.sloTolerance) rollBackHarmfulPatch(step, soaking, missed);
}
