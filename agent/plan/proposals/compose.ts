import { actionCatalogue, type RiskClass } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { isReady } from '../../../model/inventory.ts';
import type { Plan, PlanStep, Proposer, Verification } from '../../../model/plan.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { blastRadiusOf } from '../../guard/blast-radius.ts';
import { footprintOf } from '../../guard/footprint.ts';
import { takenBy } from '../../guard/taken.ts';
import { exitsOf } from '../../knowledge/exits.ts';
import { finishPlan, risks } from '../propose.ts';
import { withRestoreFacts } from '../restore-facts.ts';
import { withRevertedFields } from '../reverts.ts';
import type { BoundMove } from './bind-move.ts';
import { type MoveContext, showsFault } from './context.ts';

/** The timing of a move without a playbook, and the least for any proposal, ms. */
const afterMsMin = 10_000;
const withinMsMin = 5 * 60_000;
const plainPause = { cooldownMs: 10 * 60_000, backOffMs: 60_000 };

/** The plan of some moves. It is numbered when it is recorded. */
export function composePlan(
  context: MoveContext,
  moves: readonly BoundMove[],
  proposer: Proposer,
  clears: readonly Signal[] = defaultClears(context, moves),
): Plan {
  const { incident, topology, facts, nowMs } = context;
  const { inventory } = topology;
  const actions = moves.map(({ step }) => step.action);
  const targets = actions.map(({ target }) => target);
  const pauses = moves.map(({ playbook }) => playbook?.trigger ?? plainPause);
  const draft = {
    type: 'plan',
    incidentId: incident.id,
    atMs: nowMs,
    playbook: 'proposal',
    cause: causeOf(context, moves),
    summary: withRestoreFacts(withRevertedFields(summaryOf(moves, proposer), actions, inventory), actions, inventory),
    steps: stepsOf(context, moves),
    checks: [],
    verification: verificationOf(moves, clears),
    cooldownMs: Math.max(...pauses.map(({ cooldownMs }) => cooldownMs)),
    backOffMs: Math.max(...pauses.map(({ cooldownMs, backOffMs = cooldownMs }) => backOffMs)),
    risk: highestRisk(moves),
    blastRadius: blastRadiusOf(actions, {
      inventory,
      unhealthyInstances: unhealthyInstances(inventory, facts.signals),
    }),
    footprint: footprintOf(actions, inventory),
    ...exitsOf(targets, topology.instances),
    rehearsal: { status: 'none', why: stated('no-twin') },
    // A rule about plans of a model is meant for another agent's model too.
    origin: proposer.source === 'person' ? 'person' : 'model',
    proposal: {
      ...proposer,
      steps: moves.map(({ step: { action }, value, playbook }) => ({
        action: action.name,
        target: entityKey(action.target),
        value,
        playbook: playbook?.name ?? null,
      })),
      clears: clears.map(({ id, kind, entity, metric }) => ({ id, kind, entity, metric })),
    },
    ...(incident.trust && { trust: incident.trust }),
  } as const;
  return finishPlan(draft, 'D-0', 1);
}

function highestRisk(moves: readonly BoundMove[]): RiskClass {
  return risks[Math.max(...moves.map(({ step }) => risks.indexOf(actionCatalogue[step.action.name].risk)))]!;
}

/** Rules about `diagnosis.cause` see the cause that the plan acts on, or else the leading one. */
function causeOf({ diagnosis, incident }: MoveContext, moves: readonly BoundMove[]): Plan['cause'] {
  const causes = diagnosis?.causes.filter(({ suspected }) => !suspected) ?? [];
  const targets = moves.map(({ step }) => entityKey(step.action.target));
  const cause = causes.find(({ entity }) => targets.includes(entityKey(entity))) ?? causes[0];
  if (cause === undefined) return { kind: 'undiagnosed', entity: incident.entity, confidence: 0, signals: 0 };
  const { kind, entity, confidence, evidenceFor } = cause;
  return { kind, entity, confidence, signals: evidenceFor.filter(({ signalId }) => signalId !== null).length };
}

/** What the approver reads. The proposer's reason is kept out of it: that text is theirs. */
function summaryOf(moves: readonly BoundMove[], { source, by }: Proposer): Statement {
  const does = moves.map(({ step }) => stated('action', { spec: step.action }));
  const those = (which: (move: BoundMove) => boolean) => does.filter((_, index) => which(moves[index]!));
  const [unchecked, final] = [those(({ playbook }) => playbook === null), those(({ step }) => step.undo === null)];
  return stated('each', {
    all: [
      stated('proposed-by', { source, person: by?.id ?? null, does }),
      ...(unchecked.length === 0 ? [] : [stated('no-playbook-covers', { does: unchecked })]),
      ...(final.length === 0 ? [] : [stated('cannot-be-undone', { does: final })]),
    ],
  });
}

const isStopgap = ({ playbook }: BoundMove) => playbook?.verify.afterwards === 'undo';

function stepsOf(context: MoveContext, moves: readonly BoundMove[]): PlanStep[] {
  return moves.map((move, index) => ({
    ...move.step,
    id: `step-${index + 1}`,
    ...readinessGate(context, move, moves.slice(index + 1)),
    ...(moves.some(isStopgap) && !isStopgap(move) && { stays: true as const }),
  }));
}

/** Make before break: replicas that are added before a step takes some away must be ready first. */
function readinessGate({ topology }: MoveContext, { step: { action } }: BoundMove, later: readonly BoundMove[]) {
  if (action.name !== 'workload.scale') return {};
  const members = topology.instancesOfWorkload.get(action.target.id) ?? [];
  const added = action.params.to - members.length;
  const taken = later.flatMap(({ step }) => takenBy(step.action, topology.inventory).instanceIds);
  if (added <= 0 || !members.some(({ id }) => taken.includes(id))) return {};
  return { until: [`workload.ready(target.workload) >= ${members.filter(isReady).length + added}.0`], expect: [] };
}

function verificationOf(moves: readonly BoundMove[], clears: readonly Signal[]): Verification {
  const own = moves.flatMap(({ playbook }) => playbook?.verify ?? []);
  return {
    afterMs: Math.max(afterMsMin, ...own.map(({ afterMs }) => afterMs)),
    withinMs: Math.max(withinMsMin, ...own.map(({ withinMs }) => withinMs)),
    expect: [],
    clears: clears.map(({ id }) => id),
    ...(own.some(({ inconclusive }) => inconclusive === 'hold') && { inconclusive: 'hold' as const }),
    ...(moves.some(isStopgap) && { afterwards: 'undo' as const }),
  };
}

const serviceSymptoms: ReadonlySet<Signal['kind']> = new Set(['slo-burn', 'slo-at-risk', 'backlog-growing']);

/**
 * Where the proposer names no signals: those about the service and about the targets. Others may outlast a good mitigation,
 * which would then be undone: a node stays down after its work has moved. Without such signals, all must clear.
 */
function defaultClears({ signals }: MoveContext, moves: readonly BoundMove[]): readonly Signal[] {
  const faults = signals.filter(showsFault);
  const actions = moves
    .map(({ step }) => step.action)
    .filter(({ name }) => name !== 'node.drain' && name !== 'node.cordon');
  const targets = new Set(actions.map(({ target }) => entityKey(target)));
  const own = faults.filter(({ kind, entity }) => serviceSymptoms.has(kind) || targets.has(entityKey(entity)));
  return own.length > 0 ? own : faults.length > 0 ? faults : signals;
}
