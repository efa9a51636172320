import type { EntityRef } from '../../../model/entity.ts';
import type { DraftSubjects } from '../../../model/investigation/findings.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { PlanStep } from '../../../model/plan.ts';
import type { BriefQuestion, MenuChoice } from '../../../model/plans/brief.ts';
import type { Proposal, ProposedStep } from '../../../model/plans/proposal.ts';
import {
  readingCommandsMax,
  type SettingEdit,
  type WrittenStepRequest,
  writtenStepsMax,
} from '../../../model/plans/written-repair.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import type { ProposalContext } from '../proposals/context.ts';
import { type DraftRefusal, isProposalRefusal, type ProposalRefusal, proposalRefusal } from '../proposals/refusal.ts';
import { type BriefReply, entityNamed, withValues } from './reply.ts';
import type { ReplyStep } from './step-grammar.ts';
import type { OfferedSteps } from './step-kinds.ts';
import { actionOfStep, patchOfStep } from './tool-steps.ts';
import { displayable } from './words.ts';

/** An entry of the menu, whose steps are drafted from the present state whenever the repair is composed. */
export interface MenuStep {
  readonly kind: 'menu';
  readonly choice: MenuChoice;
  draft(context: ProposalContext, followsWrittenStep: boolean): readonly PlanStep[] | ProposalRefusal;
}

/** A step whose names are all among those that the model was given. A written one still needs its preview. */
export type ResolvedStep = { readonly purpose: string } & (
  | MenuStep
  | { readonly kind: 'action'; readonly step: ProposedStep }
  | { readonly kind: 'written'; readonly request: WrittenStepRequest }
);

/** The steps of one reply, which become one proposal. */
export interface ModelRepair {
  readonly steps: readonly ResolvedStep[];
  readonly isReading: boolean;
  readonly mayLose: string;
  readonly cause: string;
}

interface StepScope {
  readonly reply: BriefReply;
  readonly question: BriefQuestion;
  /** What the model has read with its tools. */
  readonly subjects: DraftSubjects | undefined;
  readonly offered: OfferedSteps;
  readonly context: ProposalContext;
  menuStepOf(choice: MenuChoice): MenuStep;
}

const invalid = (why: Statement): ProposalRefusal => proposalRefusal('WRITTEN_INVALID', why);

export const refusalOfStep = (index: number, { code, message }: ProposalRefusal): ProposalRefusal =>
  proposalRefusal(code, templated(phrase('step {0} was refused: {1}'), index + 1, message));

export const repairOfEntry = (step: MenuStep): ModelRepair => ({
  steps: [{ ...step, purpose: '' }],
  isReading: false,
  mayLose: '',
  cause: '',
});

/** Checks the steps of a reply against what the model was offered. A patch or an undo is a proposal by itself. */
export function resolveSteps(scope: StepScope): ModelRepair | Proposal | DraftRefusal {
  const { steps: given, mayLose, cause } = scope.reply;
  const { whyNoPatch, stepKinds = [] } = scope.offered;
  const isPatch = given.some(({ kind }) => kind === 'patch');
  // The findings show the patch as a diff, and no correction would get further.
  if (whyNoPatch !== null && (isPatch || !stepKinds.includes('menu')))
    return { ...proposalRefusal('DRAFT_DENIED', whyNoPatch), ...(!stepKinds.includes('command') && { isFinal: true }) };
  const isReading = given.some(({ kind }) => kind === 'read');
  const stepsMax = isReading ? readingCommandsMax : writtenStepsMax;
  if (given.length > stepsMax) return invalid(templated(phrase('there may be at most {0} steps'), stepsMax));
  if (isReading && given.some(({ kind }) => kind !== 'read' && kind !== 'unreadable'))
    return invalid(templated(phrase('a request to read may hold no step that repairs')));
  const steps: ResolvedStep[] = [];
  for (const [index, step] of given.entries()) {
    const resolved = resolveStep(step, steps, scope);
    if (isProposalRefusal(resolved)) return refusalOfStep(index, resolved);
    if ('kind' in resolved) steps.push(resolved);
    else if (given.length === 1) return { ...resolved, steps: [], clears: null, reason: null };
    else return proposalRefusal('STEP_NOT_OFFERED', templated(phrase('a patch or an undo must be the only step')));
  }
  return { steps, isReading, mayLose: displayable(mayLose), cause: displayable(cause) };
}

function resolveStep(
  step: ReplyStep,
  earlier: readonly ResolvedStep[],
  { reply, question, subjects, context, menuStepOf }: StepScope,
): ResolvedStep | Pick<Proposal, 'patch' | 'undo'> | ProposalRefusal {
  if (step.kind === 'unreadable')
    return invalid(templated(phrase('these fields are missing or have the wrong type: {0}'), step.fields));
  const kinds = question.stepKinds ?? [];
  if (!kinds.includes(step.kind))
    return proposalRefusal('STEP_NOT_OFFERED', templated(phrase('its kind must be one of {0}'), kinds.join(', ')));
  const purpose = displayable(step.purpose);
  if (step.kind === 'patch') {
    const patch = patchOfStep(step, subjects?.entities ?? []);
    return isProposalRefusal(patch) ? patch : { patch };
  }
  if (step.kind === 'action') {
    const found = actionOfStep(step, question, subjects);
    return 'action' in found ? { kind: 'action', purpose, step: found } : found;
  }
  if (purpose === '') return invalid(templated(phrase('it needs one sentence that says what it is for')));
  if (step.kind === 'menu') {
    const entry = question.menu.find(({ id, target }) => id === step.entry && target !== null);
    const choice = entry && withValues(entry, reply.values);
    if (choice) return { ...menuStepOf(choice), purpose };
    const why = phrase('it must name an action of the menu, with a valid value for each parameter');
    return proposalRefusal('STEP_NOT_OFFERED', templated(why));
  }
  const places = question.subjects.filter(({ kind }) => kind === 'workload' || kind === 'instance');
  const place = entityNamed(step.in, places);
  if (place === undefined) return invalid(templated(phrase('it must name a workload or a replica of the brief')));
  const { container } = step;
  if (step.kind === 'variable' || step.kind === 'file') {
    const edit: SettingEdit =
      step.kind === 'variable'
        ? { kind: 'variable', name: step.name, value: step.value }
        : { kind: 'file', path: step.path, before: step.old, after: step.new };
    const [target, restarts] = [workloadRef(workloadIdOf(place, context)), step.kind === 'variable' || step.restart];
    return { kind: 'written', purpose, request: { kind: 'setting', target, container, edit, restarts } };
  }
  const target = replicaOf(place, context);
  if (target === undefined) return invalid(templated(phrase('{0} has no container to run it in'), place.id));
  const { user, run: script } = step;
  const isReading = step.kind === 'read';
  const followsStart = earlier.some((one) => starts(one, target, context));
  return {
    kind: 'written',
    purpose,
    request: { kind: 'command', target, container, user, script, isReading, followsStart },
  };
}

const workloadIdOf = ({ kind, id }: EntityRef, { topology }: ProposalContext): string =>
  (kind === 'instance' && topology.instances.get(id)?.workloadId) || id;

/** If the model names a whole workload, the command runs in a replica that has a symptom, or else in the first. */
function replicaOf(place: EntityRef, { topology, facts }: ProposalContext): EntityRef | undefined {
  if (place.kind === 'instance') return place;
  const ids = (topology.instancesOfWorkload.get(place.id) ?? []).map(({ id }) => id).sort();
  const unhealthy = unhealthyInstances(topology.inventory, facts.signals);
  const id = ids.find((one) => unhealthy.has(one)) ?? ids[0];
  return id === undefined ? undefined : { kind: 'instance', id };
}

/** Whether a step starts or restarts a replica, so that a later command finds it running although it is down now. */
function starts(step: ResolvedStep, replica: EntityRef, context: ProposalContext): boolean {
  const isAbout = (target: EntityRef | null) =>
    target?.id === (target?.kind === 'workload' ? workloadIdOf(replica, context) : replica.id);
  if (step.kind === 'menu')
    return ['start', 'restart', 'undo'].includes(step.choice.action) && isAbout(step.choice.target);
  const request = step.kind === 'written' ? step.request : null;
  return request?.kind === 'setting' && request.restarts && isAbout(request.target);
}
