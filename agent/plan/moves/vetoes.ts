import { isDataDurable, isDataStore } from '../../../model/cluster/stored-data.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { wasNotEnough } from '../../../model/outcome.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { onlyRestarts, optionKeyOf } from '../../../model/plans/moves.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { settlesMs } from '../../analyze/diagnose/service-changes.ts';
import { readWork } from '../../analyze/health/work.ts';
import { vitalsAt } from '../../analyze/services/readings.ts';
import { withAllCallees, withAllCallers } from '../../analyze/services/service-graph.ts';
import { isTextSignal } from '../../analyze/signals/trust.ts';
import { mustRunOnce } from '../../guard/run-once.ts';
import { lastDecision } from '../../knowledge/blocks.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { openProposalsOf } from '../proposals/state.ts';
import type { Fault } from './fault.ts';
import type { Suggestion } from './from-facts.ts';
import { explainsWhy, membersOf, stillServes, workloadsBehind } from './workload-facts.ts';

const trialsMax = 3;

const memoryOf = ({ steps: [step] }: PlanDraft): number =>
  (step?.action.name === 'workload.set-resources' && step.action.params.memoryBytes) || 0;

/** Whether one plan does all that another would. A restart in turn and a rolling restart are the same. */
export function covers(plan: PlanDraft, other: PlanDraft): boolean {
  if (plan.move === undefined && memoryOf(other) > memoryOf(plan)) return false;
  if (!onlyRestarts(plan) || !onlyRestarts(other)) return optionKeyOf(plan) === optionKeyOf(other);
  return other.blastRadius.instances.every((id) => plan.blastRadius.instances.includes(id));
}

/** Each move is tried once, whichever playbook or person chose it. */
export function whyNotAgain({ decisions }: Fault, draft: PlanDraft): Statement | null {
  const spent = decisions.filter(({ actions, approval }) => actions.size > 0 || approval?.state === 'rejected');
  const same = spent.findLast(({ plan, outcome }) => covers(plan, draft) && !wasNotEnough(outcome));
  if (same !== undefined)
    return templated(
      same.actions.size > 0 ? phrase('{0} has tried it, and the fault lasts') : phrase('it was rejected as {0}'),
      same.id,
    );
  const failures = spent.filter(({ outcome }) => outcome?.result !== 'succeeded').length;
  return failures >= trialsMax
    ? templated(phrase('{0} plans have failed or were rejected, so an operator takes over'), failures)
    : null;
}

/** What no approver is asked for, even if an operator once did it. */
export function whyUnsafe(fault: Fault, { move: { kind, workloadId: id } }: Suggestion): Statement | null {
  const workload = fault.topology.workloads.get(id);
  const facts = { inventory: fault.topology.inventory, ranSeveral: fault.agent.guard.replicas.ranSeveral };
  if (kind === 'scale')
    return workload === undefined || isDataStore(workload) || mustRunOnce(workload, facts) !== null
      ? templated(phrase('{0} holds data or must run once, so it is not copied'), id)
      : null;
  const interrupts = kind === 'restart' || (kind !== 'custom' && !workload?.pace?.resizesInPlace);
  if (!interrupts || !isDataStore(workload)) return null;
  if (stillServes(fault, id))
    return templated(phrase('{0} is a data store that still serves, so it is not restarted'), id);
  const isVolatile = workload === undefined || !isDataDurable(workload);
  const hasData = membersOf(fault, id).some(({ state }) => state === 'running' || state === 'paused');
  return isVolatile && hasData ? templated(phrase('a restart of {0} may lose its data'), id) : null;
}

/** What is known of the fault speaks against the move. An operator's success outweighs that. */
export function whyUseless(fault: Fault, { move: { kind, workloadId: id }, source }: Suggestion): Statement | null {
  const { cause, symptoms, services, onsetMs, incident } = fault;
  if (source === 'operator') return null;
  // A burst keeps a healthy service busy, but does not stop or kill it.
  const isCertain = source === 'fact' && (kind === 'restart' || kind === 'memory');
  const countsFailures = symptoms.some((signal) => signal.kind === 'counter-started');
  if (incident.severity > 3 && !isCertain && !countsFailures) return templated(phrase('no harm is measured yet'));
  const program = cause?.condition?.program;
  const isOwn = cause !== undefined && workloadsBehind(fault, cause).includes(id);
  const isFutile = isOwn && program?.futile.some((remedy) => remedy === kind);
  const isRemedy = kind === 'custom' || (isOwn ? program?.remedy === kind : program?.heldByClients);
  if (isFutile || (source === 'guess' && cause && explainsWhy(cause) && !isRemedy))
    return templated(phrase('it does not remove the diagnosed cause'));
  const isWell = (hurtId: string) => readWork(services, hurtId, 0, onsetMs)?.state === 'good';
  // An alert may be about anything, such as a certificate, and a log may be noisy.
  const isHarmless = symptoms.every(
    (signal) => signal.kind === 'alert' || (isTextSignal(signal) && workloadsBehind(fault, signal).every(isWell)),
  );
  const isOnlyQuiet = isOwn && symptoms.every((signal) => signal.kind === 'traffic-lost');
  if (source === 'guess' && (isHarmless || (isOnlyQuiet && vitalsAt(services, id).donePerS > 0)))
    return templated(phrase('no harm is measured yet'));
  if (kind === 'restart' && membersOf(fault, id).every(({ startedAtMs }) => (startedAtMs ?? 0) > onsetMs))
    return templated(phrase('{0} has restarted since the fault began'), id);
  const faulty = kind === 'restart' || kind === 'scale' ? faultyDependencyOf(fault, id) : undefined;
  return faulty === undefined
    ? null
    : templated(phrase('{0} depends on {1}, which has a fault of its own'), id, faulty);
}

function faultyDependencyOf(fault: Fault, workloadId: string): string | undefined {
  const { agent, services, incident, topology } = fault;
  const blamedElsewhere = openIncidents(agent.knowledge)
    .filter(
      ({ id, severity, trust, pendingRecovery }) =>
        id !== incident.id && severity <= 3 && trust !== 'pushed' && !pendingRecovery,
    )
    .flatMap(({ id }) => agent.knowledge.diagnoses.get(id)?.causes.slice(0, 1) ?? [])
    // Log text must not hold up the repair of a measured fault.
    .filter(({ suspected, condition }) => !condition?.advisory && (!suspected || fault.cause?.suspected))
    .flatMap((cause) => workloadsBehind(fault, cause));
  const isDown = (id: string) => (topology.workloads.get(id)?.desired ?? 0) > 0 && !stillServes(fault, id);
  return [...withAllCallees(services.topology, [workloadId])].find(
    (id) => id !== workloadId && (isDown(id) || blamedElsewhere.includes(id)),
  );
}

/** The move may come later: samples need time to show a fault's cause, or the effect of a change. */
export function whyNotYet(fault: Fault, { move: { kind, workloadId }, source }: Suggestion): Statement | null {
  const { agent, services, incident, cause, onsetMs, nowMs } = fault;
  const restartsStore = kind === 'restart' && isDataStore(fault.topology.workloads.get(workloadId));
  if ((source === 'guess' || cause === undefined || restartsStore) && nowMs - onsetMs < settlesMs)
    return templated(phrase('the fault has just begun, and may pass or show its cause'));
  const related = withAllCallees(services.topology, [workloadId]).union(
    withAllCallers(services.topology, [workloadId]),
  );
  const other = openIncidents(agent.knowledge)
    .flatMap((open) => lastDecision(agent.knowledge, open) ?? [])
    .filter(({ plan, outcome }) => outcome === null && !isPageOnlyPlan(plan) && plan.prevents === undefined)
    .filter(
      ({ plan, actions, approval }) =>
        actions.size > 0 || (plan.incidentId !== incident.id && approval?.state === 'requested'),
    )
    .find(({ plan }) =>
      plan.steps.some(({ action }) => workloadsBehind(fault, { entity: action.target }).some((id) => related.has(id))),
    );
  const [proposed] = source === 'guess' ? openProposalsOf(agent.proposals, agent.knowledge, incident.id) : [];
  const awaited = incident.waitsFor ?? other?.id ?? proposed?.id;
  if (awaited !== undefined) return templated(phrase('{0} may end this fault too'), awaited);
  const judgedAtMs = Math.max(...fault.decisions.map(({ outcome }) => outcome?.atMs ?? 0));
  const sinceMs = Math.max(onsetMs, judgedAtMs, nowMs - settlesMs);
  const started = [...related].find((id) =>
    membersOf(fault, id).some(
      (member) =>
        member.restarts === 0 &&
        (member.startedAtMs ?? 0) > sinceMs &&
        (isInstanceReady(member) || member.state === 'starting'),
    ),
  );
  return started === undefined
    ? null
    : templated(phrase('{0} has just started, and the effect is not measured yet'), started);
}
