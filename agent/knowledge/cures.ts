import { type RepairStep, stepText } from '../../model/actions/repair-steps.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { IncidentId } from '../../model/entity.ts';
import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import { summaryOfRepair } from '../../model/plans/moves.ts';
import { isReadingPlan, isWrittenPlan } from '../../model/plans/written-steps.ts';
import type { ControlRecord } from '../../model/record.ts';
import { type Statement, verbatimStatement } from '../../model/statement.ts';
import { formatAction } from '../../model/text.ts';
import { decisionsOfIncidents } from './decision-index.ts';
import { withMergedIds } from './incident-queries.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';

/* What ended each earlier incident: a decision, a change by hand that the agent saw, or a command that the owner has kept. */

export interface Cure {
  readonly incidentId: IncidentId;
  readonly endedAtMs: number;
  readonly cause: Statement | null;
  /** Each step whole, on one line. */
  readonly steps: readonly string[];
  /** `action` is anything that was on the menu. */
  readonly by: 'written' | 'hand' | 'action';
  /** Its name in `commands.yaml`. */
  readonly keptAs: string | null;
  /** What it changed. */
  readonly targets: readonly ActionSpec['target'][];
}

export const hasDroppedWork = ({ outcome }: Decision): boolean => outcome !== null && 'dropped' in outcome;

/** All decisions for an incident and those merged into it, the oldest first. Its `decisionIds` name only those that have led it. */
export function decisionsFor(knowledge: Knowledge, id: IncidentId): Decision[] {
  return withMergedIds(knowledge, id)
    .flatMap((one) => decisionsOfIncidents(knowledge, [one]))
    .sort((a, b) => a.plan.atMs - b.plan.atMs);
}

/** The last decision that acted for an incident, if it ran to its end, stayed in force, and the fault has ended since. */
export function endingDecisionOf(knowledge: Knowledge, id: IncidentId): Decision | null {
  const incident = knowledge.incidents.get(id);
  const last = decisionsFor(knowledge, id)
    .filter(({ plan, actions }) => actions.size > 0 && !isPageOnlyPlan(plan) && !isReadingPlan(plan))
    .at(-1);
  if (last?.outcome?.undone !== 'not-needed') return null;
  // A written repair is wanted most when its fault returns soon. A restart that brought only relief is not.
  if (last.relapsed && !(isWrittenPlan(last.plan) && incident?.resolution === 'recovered')) return null;
  if (last.outcome.result === 'succeeded') return last;
  const hasRun = last.actions.size >= last.plan.steps.length && last.actions.values().every(({ ok }) => ok === true);
  const mayHaveEnded = last.outcome.result === 'inconclusive' && hasRun && incident?.resolution === 'recovered';
  return mayHaveEnded && isWrittenPlan(last.plan) ? last : null;
}

/**
 * The steps of a written repair as `commands.yaml` has them, except that some name an instance in place of its workload. Null if
 * it has a step that an entry cannot hold.
 */
export function repairStepsOf({ steps }: Plan): RepairStep[] | null {
  const found = steps.map(({ action }) => repairStepOf(action));
  return found.every((step) => step !== null) ? found : null;
}

function repairStepOf(action: ActionSpec): RepairStep | null {
  const workload = action.target.id;
  if (action.name === 'instance.restart' || action.name === 'workload.restart') return { workload, restart: true };
  if (action.name === 'command.run') {
    const { script, container, user, inCopy } = action.params.command;
    // On Docker, the container is the instance itself.
    const isInPod = workload.split('/').at(-1) !== container;
    const exec = ['sh', '-c', script];
    return { workload, ...(isInPod && { container }), ...(user && { user }), exec, ...(inCopy && { inCopy }) };
  }
  if (action.name !== 'setting.change') return null;
  const { container, edit, applies } = action.params.setting;
  const place = { workload, ...(container && { container }) };
  return edit.kind === 'variable'
    ? { ...place, variable: edit.name, value: edit.value }
    : { ...place, file: edit.path, before: edit.before, after: edit.after, restarts: applies !== 'nothing' };
}

/** The cause that the model named for a repair that it wrote. */
export function writtenCauseOf({ proposal }: Plan): Statement | null {
  return proposal?.written?.cause ? verbatimStatement(proposal.written.cause) : null;
}

export const stepTextsOf = ({ steps }: Plan): string[] =>
  steps.map(({ action }) => {
    const step = repairStepOf(action);
    return step ? stepText(step) : formatAction(action);
  });

/** The repairs that the owner has kept and that are accepted now, the newest last. */
const keptRepairsOf = ({ controls, acceptedCommands }: Knowledge) =>
  controls.flatMap(({ command }) =>
    command?.kept && acceptedCommands.get(command.name) === command.hash ? { ...command.kept, name: command.name } : [],
  );

/** Null if nobody has told the agent, and it has not seen, what ended the incident. */
export function cureOf(knowledge: Knowledge, incidentId: IncidentId, allKept = keptRepairsOf(knowledge)): Cure | null {
  const incident = knowledge.incidents.get(incidentId);
  const kept = allKept.findLast((one) => one.incidentId === incidentId);
  const known = {
    incidentId,
    endedAtMs: (incident ?? knowledge.oldIncidents.get(incidentId))?.resolvedAtMs ?? incident?.atMs ?? 0,
    cause: incident?.causeTitle ?? incident?.title ?? null,
    keptAs: kept?.name ?? null,
  };
  const plan = endingDecisionOf(knowledge, incidentId)?.plan;
  const isWritten = plan !== undefined && isWrittenPlan(plan);
  if (kept && !isWritten) {
    const targets = [{ kind: 'workload', id: kept.workload }] as const;
    return { ...known, cause: verbatimStatement(kept.purpose), steps: kept.text, by: 'hand', targets };
  }
  if (plan !== undefined)
    return {
      ...known,
      cause: writtenCauseOf(plan) ?? known.cause,
      steps: stepTextsOf(plan),
      by: isWritten ? 'written' : 'action',
      targets: plan.steps.map(({ action }) => action.target),
    };
  const seen = knowledge.repairs.findLast((repair) => repair.incidentId === incidentId && !repair.isModelsChoice);
  if (seen === undefined) return null;
  const { kind, target } = summaryOfRepair(seen);
  return { ...known, steps: [`${kind} ${target.id}`], by: 'hand', targets: [target] };
}

/** The cures of the incidents that ended before this time, the newest first. */
export function curesBefore(knowledge: Knowledge, beforeMs: number): Cure[] {
  const kept = keptRepairsOf(knowledge);
  const ids = new Set([
    ...knowledge.incidents
      .values()
      .filter(({ resolvedAtMs }) => resolvedAtMs !== null && resolvedAtMs <= beforeMs)
      .map(({ id }) => id),
    ...kept.map(({ incidentId }) => incidentId).filter((id) => knowledge.oldIncidents.has(id)),
  ]);
  return [...ids].flatMap((id) => cureOf(knowledge, id, kept) ?? []).sort((a, b) => b.endedAtMs - a.endedAtMs);
}

/** Who has queued an incident's repair for review. */
export const keepRequestOf = ({ controls }: Knowledge, id: IncidentId): ControlRecord | undefined =>
  controls.findLast(({ event, incidentId }) => event === 'keep-asked' && incidentId === id);

/** Whether a written repair ended the incident, and how far the owner has got with keeping it. */
export function keepStateOf(knowledge: Knowledge, id: IncidentId): 'none' | 'keepable' | 'queued' | 'kept' {
  if (keptRepairsOf(knowledge).some(({ incidentId }) => incidentId === id)) return 'kept';
  const plan = endingDecisionOf(knowledge, id)?.plan;
  if (plan === undefined || !isWrittenPlan(plan) || repairStepsOf(plan) === null) return 'none';
  return keepRequestOf(knowledge, id) ? 'queued' : 'keepable';
}
