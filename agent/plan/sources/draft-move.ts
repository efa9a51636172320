import type { CustomActionDefinition } from '../../../model/actions/custom-action.ts';
import { declaredWorkloadId } from '../../../model/actions/custom-action-scope.ts';
import { fitsMenu, isCommandStep, stepActionName } from '../../../model/actions/repair-steps.ts';
import { type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import { idNamed } from '../../../model/cluster/entity-alias.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { PlanStep } from '../../../model/plan.ts';
import type { Move, MoveBasis } from '../../../model/plans/moves.ts';
import { statement, templated } from '../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { isTextSignal } from '../../analyze/signals/trust.ts';
import { inverseActionOf } from '../../guard/inverse-action.ts';
import { lastExitsOfStoppedInstances } from '../../knowledge/exits.ts';
import { executingIntegrationOf } from '../../monitor/owners.ts';
import { grantsTrials } from '../../policy/grants-trials.ts';
import { unboundDraftParts } from '../candidates/unbound-draft.ts';
import type { Fault } from '../moves/fault.ts';
import { membersOf } from '../moves/workload-facts.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { limitOf, withLimitedContainer } from '../playbooks/limited-container.ts';
import { withRestartDelay, withStopTimeout } from '../playbooks/stop-timeout.ts';
import { customCandidateOf } from '../proposals/custom-moves.ts';
import { inRestartOrder } from '../proposals/requested.ts';

/** Null if the move would change nothing, or no engine can make it. */
export function draftMove(fault: Fault, move: Move, given: MoveBasis): PlanDraft | null {
  return draftOfSteps(fault, move.kind, stepsOf(fault, move), given);
}

/** Starts the replicas of a workload that are stopped; null if there are none. */
export function draftStart(fault: Fault, workloadId: string, basis: MoveBasis): PlanDraft | null {
  const actions = startsOf(fault, workloadId);
  const draft = draftOfSteps(fault, 'restart', stepsOfActions(fault, 'start', actions), basis);
  const targets = actions.map(({ target }) => target);
  return draft && { ...draft, ...lastExitsOfStoppedInstances(targets, fault.topology.instances) };
}

function draftOfSteps(fault: Fault, kind: Move['kind'], steps: PlanStep[], given: MoveBasis): PlanDraft | null {
  const basis = given.source === 'guess' ? { ...given, why: templated(phrase('a guess: {0}'), given.why) } : given;
  const [first] = steps;
  if (first === undefined || !steps.every(({ action }) => executingIntegrationOf(fault.agent.monitor, action)))
    return null;
  return {
    ...partsOfMove(fault, steps, basis),
    playbook: `move-${kind}`,
    summary: statement('each', {
      all: [...steps.map(({ action }) => statement('action', { spec: action })), basis.why],
    }),
    steps,
    checks: [],
    // The end of the symptoms is demanded of every repair.
    verification: {
      afterMs: 10 * secondMs,
      withinMs: 3 * minuteMs,
      expect: ['workload.ready(target.workload) >= 1.0'],
    },
    cooldownMs: 10 * minuteMs,
    backOffMs: minuteMs,
    risk: actionEntryOf(first.action).risk,
  };
}

export function partsOfMove(fault: Fault, steps: readonly PlanStep[], move: MoveBasis) {
  const { agent, topology, incident, cause, symptoms, nowMs } = fault;
  const parts = unboundDraftParts(
    { steps },
    { knowledge: agent.knowledge, inventory: topology.inventory, incident, cause, nowMs },
  );
  return {
    ...parts,
    // A rule that demands confidence must not come to permit a guess.
    cause: move.source === 'guess' ? { ...parts.cause, confidence: 0 } : parts.cause,
    move,
    rehearsal: { status: 'none', why: templated(phrase('the twin does not model this fault')) },
    trust: cause?.suspected || symptoms.every(isTextSignal) ? 'pushed' : (incident.trust ?? 'engine'),
  } satisfies Partial<PlanDraft>;
}

function stepsOf(fault: Fault, move: Move): PlanStep[] {
  if (!fault.topology.workloads.has(move.workloadId)) return [];
  if (move.kind === 'custom') return stepsOfOwnAction(fault, move);
  return stepsOfActions(fault, move.kind, move.kind === 'restart' ? restartsOf(fault, move) : increasesOf(fault, move));
}

/** A repair of several steps is one plan. It has none unless each of them can be taken. */
function stepsOfOwnAction(
  fault: Fault,
  { name, workloadId, values = {} }: Extract<Move, { kind: 'custom' }>,
): PlanStep[] {
  const { inventory } = fault.topology;
  const declared = (wanted: string) => fault.agent.guard.policy.customActions?.find((one) => one.name === wanted);
  const run = (definition: CustomActionDefinition | undefined): PlanStep[] => {
    const id = definition && declaredWorkloadId(definition, inventory);
    const found = definition && id && customCandidateOf(fault, definition, workloadRef(id), values);
    return found ? [found.step] : [];
  };
  const first = declared(name);
  if (first === undefined || first.repair?.stepOf || declaredWorkloadId(first, inventory) !== workloadId) return [];
  const steps = first.repair?.steps;
  if (steps === undefined) return run(first);
  if (!fitsMenu(steps)) return [];
  const parts = steps.map((step, index) => {
    if (isCommandStep(step)) return run(declared(stepActionName(name, index)));
    const restarted = idNamed([inventory], 'workload', step.workload) ?? '';
    // If the fault has stopped some replicas, those that still run need nothing.
    const starts = startsOf(fault, restarted);
    const actions = starts.length > 0 ? starts : restartsOf(fault, { kind: 'restart', workloadId: restarted });
    return stepsOfActions(fault, `restart-${index + 1}`, actions);
  });
  return parts.some(({ length }) => length === 0) ? [] : parts.flat();
}

function stepsOfActions({ topology, facts }: Fault, name: string, actions: readonly ActionSpec[]): PlanStep[] {
  return actions.map((action) => {
    const { undo, reason: undoReason } = inverseActionOf(action, topology);
    const step = {
      id: `${name}-${action.target.id}`,
      action,
      timeoutMs: 3 * minuteMs,
      predict: null,
      undo,
      undoReason,
    };
    return withRestartDelay(withStopTimeout(step, topology, facts.signals), topology);
  });
}

const startsOf = (fault: Fault, workloadId: string): ActionSpec[] =>
  membersOf(fault, workloadId)
    .filter(({ state }) => state === 'stopped')
    .map(restartOfInstance);

/** What is stopped or in a crash loop is started by its engine, or by a playbook. */
function restartsOf(fault: Fault, { workloadId, instanceId }: Extract<Move, { kind: 'restart' }>): ActionSpec[] {
  const running = membersOf(fault, workloadId).filter(
    ({ id, state }) => state === 'running' && id === (instanceId ?? id),
  );
  const rollout: ActionSpec = { name: 'workload.restart', target: workloadRef(workloadId), params: {} };
  // A rollout goes on once a replica is ready, but a trial must see it do work first.
  const goesInTurn = running.length > 1 && grantsTrials(fault.agent.guard.policy);
  if (
    running.length > 0 &&
    instanceId === undefined &&
    !goesInTurn &&
    executingIntegrationOf(fault.agent.monitor, rollout)
  )
    return [rollout];
  return inRestartOrder(running.sort((a, b) => a.id.localeCompare(b.id))).map(restartOfInstance);
}

const restartOfInstance = ({ id }: { readonly id: string }): ActionSpec => ({
  name: 'instance.restart',
  target: { kind: 'instance', id },
  params: { graceMs: 10 * secondMs },
});

function increasesOf(
  { topology, facts }: Fault,
  { kind, workloadId, to }: Extract<Move, { to: number }>,
): ActionSpec[] {
  const target = workloadRef(workloadId);
  const present = kind === 'scale' ? topology.workloads.get(workloadId)?.desired : limitOf(facts, workloadId, kind);
  if (!present || to <= present) return [];
  if (kind === 'scale') return [{ name: 'workload.scale', target, params: { to } }];
  const limits = { cpuCores: kind === 'cpu' ? to : null, memoryBytes: kind === 'memory' ? to : null };
  return [
    {
      name: 'workload.set-resources',
      target,
      params: { ...withLimitedContainer(facts, workloadId, limits), ...limits },
    },
  ];
}
