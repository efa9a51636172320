import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { lazily } from '../../../model/collections/memoize.ts';
import { type DecisionId, isSameEntity } from '../../../model/entity.ts';
import { patchReviewOf } from '../../../model/patches/patch-review.ts';
import type { Plan } from '../../../model/plan.ts';
import type { ManualRepair, UndoMove } from '../../../model/plans/moves.ts';
import { causesByElimination } from '../../analyze/services/repair-aftermath.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { knowledgeRetentionMs } from '../../knowledge/summaries.ts';
import type { Fault } from '../moves/fault.ts';
import { explainsWhy, workloadsBehind } from '../moves/workload-facts.ts';
import { effectKeyOf } from '../plan-effects.ts';
import { causeOf } from '../proposals/compose.ts';
import { type ProposalContext, proposalContext } from '../proposals/context.ts';
import { isProposalRefusal, type ProposalRefusal } from '../proposals/refusal.ts';
import type { Situation } from '../situation.ts';

/* The one memory of what has ended a fault before: an operator's change by hand, or an approved proposal. */

type Success = ManualRepair | Decision;

export interface Precedent {
  /** What is to be repeated. */
  readonly original: Success;
  readonly successes: number;
  /** The latest decision that repeated it and succeeded. */
  readonly repeatedAs: DecisionId | undefined;
}

/** One piece of evidence for or against a repair. */
interface Lesson {
  /** The same for the same change. */
  readonly key: string;
  readonly atMs: number;
  readonly from: Success;
  readonly hasHelped: boolean;
}

export const isByHand = (success: Success): success is ManualRepair => 'move' in success;
const keyOfRepair = ({ move }: ManualRepair): string => JSON.stringify({ ...move, to: 0 });

/** What ended this fault before, the latest first. */
export function precedentsOf({ agent, incident, fault, attempts, nowMs }: Situation): Precedent[] {
  const repairs = agent.knowledge.repairs.filter((repair) => fault !== null && fitsRepair(fault, repair));
  const context = lazily(() => proposalContext(agent, incident.id, nowMs));
  return precedentsIn(attempts, repairs, nowMs).filter(
    ({ original }) => isByHand(original) || fitsProposal(context(), original),
  );
}

/** The last word on a change counts: a rejection or a failure cancels its successes. */
export function precedentsIn(
  attempts: readonly Decision[],
  repairs: readonly ManualRepair[],
  nowMs: number,
): Precedent[] {
  const lessons = [
    ...repairs.map(
      (repair): Lesson => ({ key: keyOfRepair(repair), atMs: repair.atMs, from: repair, hasHelped: true }),
    ),
    ...attempts.flatMap((attempt) => lessonOf(attempt, repairs, attempts)),
  ]
    .filter(({ atMs }) => nowMs - atMs < knowledgeRetentionMs)
    .sort((a, b) => a.atMs - b.atMs)
    .reverse();
  return [...Map.groupBy(lessons, ({ key }) => key).values()].flatMap((same): Precedent[] => {
    const helped = same.filter(({ hasHelped }) => hasHelped).map(({ from }) => from);
    const original = helped.find((success) => isByHand(success) || success.plan.proposal !== undefined);
    if (!same[0]?.hasHelped || original === undefined) return [];
    // One change by hand may have ended several incidents.
    const occasions = new Set(helped.map((success) => (isByHand(success) ? success.changedAtMs : success.id)));
    const [repeatedAs] = helped.flatMap((success) => (isByHand(success) ? [] : success.id));
    return [{ original, successes: occasions.size, repeatedAs }];
  });
}

function lessonOf(attempt: Decision, repairs: readonly ManualRepair[], all: readonly Decision[]): Lesson[] {
  const { plan, approval, outcome, actions, relapsed } = attempt;
  const isRefused = approval?.state === 'rejected' || approval?.state === 'revoked';
  if (!isRefused && (outcome === null || actions.size === 0)) return [];
  const about = { atMs: plan.atMs, from: attempt };
  const hasSucceeded = !isRefused && outcome?.result === 'succeeded' && outcome.undone !== 'undone';
  const repair = repairs.find(({ incidentId }) => incidentId === plan.move?.learntFrom);
  // A repeat that brought relief for a while, or that an engine could not make, says nothing against the operator.
  if (repair !== undefined)
    return relapsed || outcome?.result === 'error'
      ? []
      : [{ ...about, key: keyOfRepair(repair), hasHelped: hasSucceeded }];
  if (plan.proposal === undefined) return [];
  // A patch is offered only once its old values are back, and they explain a relapse.
  const hasLasted = patchReviewOf(plan) === null ? !relapsed : !all.some((later) => corrects(later, plan));
  return [
    { ...about, key: effectKeyOf(plan), hasHelped: hasSucceeded && hasLasted && plan.proposal.clears.length > 0 },
  ];
}

/** Whether a later patch had to change a value that an earlier one set, which was therefore not enough. */
function corrects({ plan, actions, outcome }: Decision, earlier: Plan): boolean {
  if (plan.proposal === undefined || actions.size === 0 || outcome === null || plan.atMs <= earlier.atMs) return false;
  const [next, first] = [patchReviewOf(plan), patchReviewOf(earlier)];
  if (next === null || next.object !== first?.object) return false;
  return next.diff.some(({ field, before }) => first.diff.some((set) => set.field === field && set.after === before));
}

/** What a fault is recognized by. Instances come and go, so each stands for its workload. */
export function signatureOf(fault: Fault): Pick<ManualRepair, 'symptoms' | 'causes'> {
  const { symptoms, cause } = fault;
  const placeOf = (found: Pick<UndoMove, 'entity'>) => workloadsBehind(fault, found).join() || found.entity.id;
  return {
    symptoms: symptoms.map((signal) =>
      [signal.condition?.type ?? signal.kind, placeOf(signal), signal.metric].join(' '),
    ),
    causes: cause ? [`${causesByElimination.includes(cause.kind) ? 'unexplained' : cause.kind} ${placeOf(cause)}`] : [],
  };
}

export const editOf = ({ verb, fields }: RecordedChange): string => [verb, ...fields.map(({ path }) => path)].join(' ');

/**
 * A fault gains symptoms as it lasts, and its leading cause may change between names that only say where it shows.
 * Neither ends the match; a cause that says why does.
 */
function fitsRepair(fault: Fault, repair: ManualRepair): boolean {
  const { symptoms, causes } = signatureOf(fault);
  const earlier = fault.agent.planner.byIncident.get(fault.incident.id)?.watch?.causes.keys() ?? [];
  const seen = fault.cause && !explainsWhy(fault.cause) ? [...causes, ...earlier] : causes;
  const hasCause =
    seen.length === 0 || repair.causes.length === 0 || seen.some((cause) => repair.causes.includes(cause));
  const shared = symptoms.filter((symptom) => repair.symptoms.includes(symptom));
  const hasAll = shared.length > 0 && repair.symptoms.every((symptom) => shared.includes(symptom));
  return hasCause && (hasAll || 2 * shared.length >= symptoms.length);
}

function fitsProposal(context: ProposalContext | ProposalRefusal, { plan }: Decision): boolean {
  if (isProposalRefusal(context) || !context.signals.some((signal) => showsFault(signal, 'any'))) return false;
  const { kind, entity } = causeOf(context, []);
  // Without a diagnosis, only the symptoms tell faults apart.
  const sharesSymptom = plan.proposal?.clears.some((old) =>
    context.signals.some((signal) => signal.kind === old.kind && signal.metric === old.metric),
  );
  if (kind !== plan.cause.kind || (kind === 'undiagnosed' && !sharesSymptom)) return false;
  // Pods get new names, so an instance stands for its workload.
  const workloadId = entity.kind === 'instance' ? context.topology.instances.get(entity.id)?.workloadId : undefined;
  return isSameEntity(entity, plan.cause.entity) || plan.steps.some(({ action }) => action.target.id === workloadId);
}
