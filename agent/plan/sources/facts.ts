import { declaredWorkloadId } from '../../../model/actions/custom-action-scope.ts';
import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Move, MoveBasis } from '../../../model/plans/moves.ts';
import { provenKindOf } from '../../../model/plans/plan-evidence.ts';
import { templated } from '../../../model/statement.ts';
import { cpuLimitEvidence } from '../../analyze/diagnose/service-state.ts';
import { workHealthOf } from '../../analyze/health/work.ts';
import { poolsBehind } from '../../analyze/services/pools.ts';
import { vitalsAt } from '../../analyze/services/readings.ts';
import { refusesAtLimit } from '../../analyze/services/refusals.ts';
import { calleesOf, callersOf, withAllCallees } from '../../analyze/services/service-graph.ts';
import { readSliOfSignal } from '../../analyze/slis/bad-work.ts';
import { decideVerdictWithoutHints } from '../../guard/decide.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { readsEvidence } from '../../guard/rules.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { isMetricsRelay } from '../../monitor/counter-subjects.ts';
import type { Offer } from '../candidate.ts';
import { scaleOutCeiling } from '../conditions/needed-instances.ts';
import type { Fault } from '../moves/fault.ts';
import { mayOnlyRest, onlyReports } from '../moves/victims.ts';
import { countsMoreWork, isCulprit, isStuck, membersOf, workloadsBehind } from '../moves/workload-facts.ts';
import { covers, startsStopped } from '../plan-effects.ts';
import { finalizePlan } from '../playbooks/bind-playbook.ts';
import { limitOf } from '../playbooks/limited-container.ts';
import { ownAttemptsOf, type Situation } from '../situation.ts';
import { draftMove } from './draft-move.ts';
import { byHolding } from './holders.ts';

interface Suggestion extends MoveBasis {
  readonly move: Move;
}

const reasons = {
  killed: phrase('{0} was killed at its memory limit'),
  stuck: phrase('{0} runs, but does no work'),
  throttled: phrase('{0} is at its CPU limit'),
  saturated: phrase('{0} gets more work than it can do'),
  failing: phrase('{0} fails or is slow, and no dependency explains that'),
  declared: phrase('the owner has declared this action for {0}'),
  holds: phrase('{0} may hold the connections or locks of {1}'),
  stale: phrase('{0} may have a stale address or connection to {1}'),
  unmeasured: phrase('{1} depends on {0}, whose work is not measured'),
};

/** The moves that follow from what is known of an incident's suspects, the likeliest to help first. */
export function movesFromFacts(situation: Situation): Offer[] {
  const { fault } = situation;
  const [culprit, ...others] = fault === null ? [] : suspectsOf(fault);
  if (fault === null || culprit === undefined) return [];
  const attempts = ownAttemptsOf(situation);
  const around = movesAround(fault, culprit);
  // A restart of the server would interrupt all its clients, and the holder would take the slots again.
  // Log text is too weak to put another workload ahead of the suspect.
  const counted = fault.symptoms.filter(({ condition }) => condition === undefined);
  const [holders, neighbours] = refusesAtLimit(fault.services, counted, culprit) ? [around, []] : [[], around];
  const further = [...neighbours, ...others.flatMap((id) => movesOn(fault, id, attempts))];
  const offers: Offer[] = [];
  for (const suggestion of [...holders, ...movesOn(fault, culprit, attempts), ...further]) {
    const { move, ...basis } = suggestion;
    const draft = draftMove(fault, move, basis);
    if (draft !== null && !offers.some((earlier) => covers(earlier.draft, draft)))
      offers.push({ draft, isNeighbour: further.includes(suggestion) || undefined });
  }
  return offers;
}

const suspectsMax = 3;

/** Without a diagnosis, the workloads with symptoms. Those that wait for the fewest others of them come first. */
function suspectsOf(fault: Fault): string[] {
  const { cause, diagnosis, symptoms, services, topology } = fault;
  // The fault of a node or of an object lies in no workload.
  if (cause !== undefined && workloadsBehind(fault, cause).length === 0) return [];
  const found = cause
    ? (diagnosis?.causes ?? []).filter((other) => !onlyReports(fault, other))
    : symptoms.filter((signal) => !mayOnlyRest(fault, signal));
  const ids = new Set(found.flatMap((about) => workloadsBehind(fault, about)));
  const depthOf = (id: string) => (cause ? 0 : withAllCallees(services.topology, [id]).intersection(ids).size);
  return [...ids]
    .filter((id) => topology.workloads.has(id) && !isMetricsRelay(id))
    .sort((a, b) => depthOf(a) - depthOf(b))
    .slice(0, suspectsMax);
}

/** Sizes are doubled: the guard would not let a larger step be undone. */
function movesOn(fault: Fault, workloadId: string, attempts: readonly Decision[]): Suggestion[] {
  const { cause, facts, services, topology, onsetMs } = fault;
  const when = (holds: boolean, source: MoveBasis['source'], reason: string, move: Move): Suggestion[] =>
    holds ? [{ move, source, why: templated(reason, workloadId) }] : [];
  const own = isCulprit(fault, workloadId) ? cause : undefined;
  const restart: Move = {
    kind: 'restart',
    workloadId,
    ...(own?.entity.kind === 'instance' && { instanceId: own.entity.id }),
  };
  const raise = (kind: 'cpu' | 'memory'): Move => ({ kind, workloadId, to: 2 * limitOf(facts, workloadId, kind) });
  const replicas = Math.min(2 * (topology.workloads.get(workloadId)?.desired ?? 0), scaleOutCeiling(facts, workloadId));
  const scale: Move = { kind: 'scale', workloadId, to: replicas };
  const wasKilled = membersOf(fault, workloadId).some(({ exits, state }) => {
    const last = exits.at(-1);
    return last?.reason === 'out-of-memory' && (state !== 'running' || last.atMs >= onsetMs);
  });
  const losesProcesses = own?.kind === 'process-oom-killed';
  // Starting again and again takes all the CPU there is.
  const isBusy =
    (!wasKilled && cpuLimitEvidence(services, workloadId) !== null) ||
    own?.condition?.field?.path.endsWith('.limits.cpu') === true;
  // The samples after a failed attempt still describe the higher limit.
  const wasBusy = attempts.some(
    ({ plan, outcome }) =>
      outcome?.result === 'failed' && plan.playbook === 'move-cpu' && plan.steps[0]?.action.target.id === workloadId,
  );
  // The other replicas are busy because one has crashed, so more capacity does not come before its start.
  const awaitsStart = own?.kind === 'instance-crash' && !attempts.some(({ plan }) => startsStopped(plan));
  const capacity = [
    ...when(own?.kind === 'load-surge' || countsMoreWork(fault, workloadId), 'fact', reasons.saturated, scale),
    ...when(isBusy, 'fact', reasons.throttled, raise('cpu')),
    ...when(isBusy || wasBusy, 'fact', reasons.saturated, scale),
  ];
  return [
    ...when(wasKilled || losesProcesses, 'fact', reasons.killed, raise('memory')),
    ...when(
      isStuck(fault, workloadId) || (own !== undefined && isProvenHung(fault, restart)),
      'fact',
      reasons.stuck,
      restart,
    ),
    ...(awaitsStart ? [] : capacity),
    // A service that gets no requests is rarely the one to restart.
    ...(own?.kind === 'traffic-lost'
      ? restartsOf(callersOf(services.topology, workloadId), reasons.stale, workloadId)
      : []),
    ...when(true, 'guess', reasons.failing, restart),
    ...ownersActionsFor(fault, workloadId).flatMap((name) =>
      when(true, 'guess', reasons.declared, { kind: 'custom', workloadId, name }),
    ),
  ];
}

/** An action that a playbook runs is meant for that playbook's fault, and an accepted repair for the one that its purpose names. */
function ownersActionsFor({ agent: { guard, options }, topology }: Fault, workloadId: string): string[] {
  return (guard.policy.customActions ?? [])
    .filter(({ repair }) => repair === undefined)
    .filter((action) => action.for.length === 0 && declaredWorkloadId(action, topology.inventory) === workloadId)
    .map(({ name }) => name)
    .filter((name) => !options.playbooks.some(({ steps }) => steps.some(({ action }) => action === name)));
}

const restartsOf = (ids: readonly string[], reason: string, culprit: string): Suggestion[] =>
  ids.slice(0, suspectsMax).map((workloadId) => ({
    move: { kind: 'restart', workloadId },
    source: 'guess',
    why: templated(reason, workloadId, culprit),
  }));

/** The fault may be at the other end of one of the culprit's edges. */
function movesAround(fault: Fault, culprit: string): Suggestion[] {
  const { cause, services, symptoms, topology, onsetMs } = fault;
  const hurt = new Set(symptoms.flatMap((signal) => workloadsBehind(fault, signal)));
  const callers = callersOf(services.topology, culprit).sort((a, b) => Number(hurt.has(b)) - Number(hurt.has(a)));
  if (cause?.condition?.program?.heldByClients || refusesAtLimit(services, symptoms, culprit))
    return restartsOf(byHolding(fault, callers), reasons.holds, culprit);
  // A pool does the work, and its restart costs less than that of its coordinator.
  const unmeasured = [...poolsBehind(services, culprit), ...calleesOf(services.topology, culprit)].filter(
    (id) =>
      !isMetricsRelay(id) &&
      !isDataStore(topology.workloads.get(id)) &&
      workHealthOf(services, id, 0, onsetMs) === null,
  );
  const { durationMs, blocked } = vitalsAt(services, culprit);
  // A caller's stale connection does not slow down the requests that arrive.
  const isSlowItself = cause?.kind === 'slow-service' && Number.isFinite(durationMs) && !blocked;
  // Nor does it make them fail.
  const failsItself = symptoms.some(
    (signal) =>
      signal.kind === 'bad-work' &&
      signal.entity.id === culprit &&
      readSliOfSignal(services, signal)?.reason === 'failing',
  );
  const complaining = (isSlowItself || failsItself ? [] : callers).filter(
    (id) => hurt.has(id) || cause?.condition?.explains.some((felt) => felt.id === id),
  );
  return [...restartsOf(unmeasured, reasons.unmeasured, culprit), ...restartsOf(complaining, reasons.stale, culprit)];
}

/** Whatever the diagnosis calls the fault, a restart is no guess once the guard has measured a hang. */
function isProvenHung(fault: Fault, restart: Move): boolean {
  const { agent, nowMs } = fault;
  const draft =
    readsEvidence(agent.guard.policy) &&
    draftMove(fault, restart, { source: 'fact', why: templated(reasons.stuck, restart.workloadId) });
  if (!draft) return false;
  const verdict = evaluatePlan(
    agent,
    finalizePlan(draft, 'D-0', 0),
    'apply',
    nowMs,
    undefined,
    decideVerdictWithoutHints,
  );
  return provenKindOf(verdict?.evidence) === 'hang';
}
