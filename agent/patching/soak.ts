import { entityKey } from '../../model/entity.ts';
import { isReady } from '../../model/inventory.ts';
import type { RolloutHost } from '../../model/rollout.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import { openIncidents } from '../knowledge/knowledge.ts';
import { type HostProblem, problemOf } from '../monitor/hosts.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { beginAbort, reportHarm } from './end.ts';
import { downMs, loseHost } from './follow-decision.ts';
import { slowerUnit } from './slower.ts';
import { lastedMs, moveHost, type PatchStep, rolloutOf, watchOf } from './state.ts';

/** How long a host may be unready in its soak, and ill in any way after it, before that is harm, ms. */
const [unreadyMs, lateHarmMs] = [60_000, 120_000];
/** After its soak, one crash is left to the playbooks. */
const lateRestarts = 3;

/** The first SLO that is missed, or else not measured; null where all are met. */
export function sloProblem({
  agent,
  settings,
}: PatchStep): { readonly isMissed: boolean; readonly why: Statement } | null {
  const all = agent.analysis.slos;
  const slos =
    settings.slos?.map((id) => all.find(({ sloId }) => `/${sloId}`.endsWith(`/${id}`)) ?? { sloId: id, good: null }) ??
    all.filter(({ trust }) => trust !== 'pushed');
  const slo = slos.find(({ good }) => good === false) ?? slos.find(({ good }) => good === null);
  if (slo === undefined) return null;
  const isMissed = slo.good === false;
  return { isMissed, why: stated(isMissed ? 'patch-slo-missed' : 'patch-slo-unknown', { slo: slo.sloId }) };
}

/** An approval request has an incident too, without a signal. */
export function pausingIncident({ agent, settings }: PatchStep): Statement | null {
  const open = openIncidents(agent.knowledge).find(
    ({ severity, signalIds }) => severity <= settings.pauseAtSeverity && signalIds.length > 0,
  );
  return open === undefined ? null : stated('paused-for-incident', { incident: open.id });
}

/** Watches every host that has the patch for as long as the rollout lasts. A soak counts only time that was seen to be well. */
export function watchPatched(step: PatchStep, elapsedMs: number): void {
  const { hosts, soakMs } = rolloutOf(step);
  const slo = sloProblem(step);
  const isCalm = slo === null && pausingIncident(step) === null;
  for (const host of hosts) {
    if (host.state !== 'soaking' && host.state !== 'patched') continue;
    const isSloUnknown = host.state === 'soaking' && slo?.isMissed === false;
    if (!isWell(step, host, isSloUnknown ? slo.why : null) || host.state === 'patched' || !isCalm) continue;
    const watch = watchOf(step, host);
    const slower = slowerUnit(step, host);
    // A cold cache is slow too, so it gets as long as a host gets to return.
    if (slower === null) watch.soakedMs += elapsedMs;
    else watch.slowerMs += elapsedMs;
    if (slower !== null && watch.slowerMs >= step.settings.returnWithin) reportHarm(step, [host], slower);
    else if (watch.soakedMs >= soakMs) moveHost(step, host, 'patched', stated('host-patched', { soakMs }));
  }
  judgeBySlo(step, slo?.isMissed ? slo.why : null, elapsedMs);
}

/** Also acts on what has lasted too long. */
function isWell(step: PatchStep, host: RolloutHost, sloUnknown: Statement | null): boolean {
  const isSoaking = host.state === 'soaking';
  if (isLeftToOperator(step, host)) return false;
  const restarted = restartsOf(step, host, isSoaking ? 1 : lateRestarts);
  const problem = problemOf(step.inventory, host.nodeId, Object.keys(host.watched)) ?? crashingPod(step, host);
  // A unit in a crash loop is down and unready by turns.
  const kind = problem === null ? sloUnknown && 'slo' : problem.kind === 'unknown' ? 'unknown' : 'ill';
  const isNewFault = !isSoaking && problem?.kind === 'down' && watchOf(step, host).trouble?.kind !== 'ill';
  const forMs = lastedMs(step, host, kind);
  const harmMs = isSoaking ? (problem?.kind === 'down' ? downMs : unreadyMs) : lateHarmMs;
  if (restarted !== null || (kind === 'ill' && forMs >= harmMs) || (isNewFault && isOneTooMany(step)))
    reportHarm(step, [host], restarted ?? problem!.why);
  else if (isSoaking && kind === 'unknown' && forMs >= step.settings.returnWithin) loseHost(step, host);
  else if (kind === 'slo' && forMs >= step.settings.returnWithin) {
    moveHost(step, host, 'unverified', sloUnknown!);
    beginAbort(step, sloUnknown!);
  }
  return restarted === null && kind === null;
}

/** Counts a fault after a soak. A playbook restarts the unit each time, so only their number shows the harm. */
function isOneTooMany(step: PatchStep): boolean {
  const patched = rolloutOf(step).hosts.filter(({ state }) => state === 'patched').length;
  step.agent.patching.lateFaults += 1;
  return step.agent.patching.lateFaults >= Math.max(2, patched / 10);
}

/** What happens on a host that an operator holds says nothing about the patch. */
function isLeftToOperator({ agent: { knowledge }, nowMs }: PatchStep, { nodeId, watched }: RolloutHost): boolean {
  if (knowledge.holds.size === 0) return false;
  const keys = [`node/${nodeId}`, ...Object.keys(watched).map((id) => `instance/${id}`)];
  return knowledge.holds.values().some(({ entity, untilMs }) => untilMs > nowMs && keys.includes(entityKey(entity)));
}

function restartsOf({ inventory }: PatchStep, { watched }: RolloutHost, atLeast: number): Statement | null {
  const { instances } = indexInventory(inventory);
  for (const [unit, before] of Object.entries(watched)) {
    const restarts = (instances.get(unit)?.restarts ?? 0) - before;
    if (restarts >= atLeast) return stated('unit-restarted', { unit, restarts });
  }
  return null;
}

/** One that crashes here while its peers serve elsewhere. */
function crashingPod({ inventory }: PatchStep, { nodeId }: RolloutHost): HostProblem | null {
  const { instancesOfNode, instancesOfWorkload } = indexInventory(inventory);
  const pod = instancesOfNode
    .get(nodeId)
    ?.find(({ state, workloadId }) => state === 'crash-looping' && instancesOfWorkload.get(workloadId)?.some(isReady));
  return pod === undefined ? null : { kind: 'unready', why: stated('unit-down', { unit: pod.id, state: pod.state }) };
}

/** A missed SLO is blamed on the soaking hosts, unless another host is down, as planned or not. */
function judgeBySlo(step: PatchStep, missed: Statement | null, elapsedMs: number): void {
  const { inventory, agent, settings } = step;
  const { hosts } = rolloutOf(step);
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
  if (agent.patching.sloMissedMs >= settings.sloTolerance) reportHarm(step, soaking, missed);
}
