import { declaredSurgeOf } from '../../agent/guard/run-once.ts';
import { isDangerCheck } from '../../agent/knowledge/briefing/dangers.ts';
import { type FaultSummary, inOwnersNames } from '../../agent/knowledge/briefing/summary.ts';
import type { SummaryKey } from '../../agent/knowledge/briefing/summary-rows.ts';
import { currentRehearsalOf } from '../../agent/knowledge/current-rehearsals.ts';
import { isRequestIncident } from '../../agent/knowledge/incident-queries.ts';
import type { Decision } from '../../agent/knowledge/knowledge.ts';
import { recall } from '../../agent/knowledge/recall.ts';
import { leavesBadVersion } from '../../agent/knowledge/rejected-versions.ts';
import { partsOf } from '../../agent/knowledge/storms.ts';
import { type ActionSpec, actionEntryOf, isCustomAction, settingsOf } from '../../model/actions.ts';
import type { DecisionId } from '../../model/entity.ts';
import type { RankedCause } from '../../model/incident.ts';
import { confidenceLevelText } from '../../model/incidents/confidence-level.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Plan } from '../../model/plan.ts';
import { needsConfirmation } from '../../model/plans/confirmation.ts';
import { returnOf } from '../../model/plans/experiment.ts';
import { hasUndoStep } from '../../model/plans/moves.ts';
import { planTitleOf, someNamesOf } from '../../model/plans/plan-title.ts';
import { isWrittenAction, isWrittenPlan } from '../../model/plans/written-steps.ts';
import { entityDisplayName, formatAction, percentText } from '../../model/text.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import { rolloutOfApproval } from '../approvals.ts';
import { rollbackDiffLines } from '../changes.ts';
import { consequencesOf } from '../consequences.ts';
import { passedChecksOf } from '../evidence-row.ts';
import { faultSummaryOf, faultSummaryRowsOf } from '../fault-summary.ts';
import { patchLinesOf } from '../patch.ts';
import { proposalApprovalWarnings, proposalReasonLines, proposalView } from '../proposal.ts';
import { rolloutApprovalTerminalLines } from '../rollout-text.ts';
import { causeText } from '../short-descriptions.ts';
import { diagnosedCauseOf, hasFault, laterDiagnosisOf, withoutOutdatedRehearsal } from '../situation/benefit.ts';
import { roughDuration } from '../situation/chart.ts';
import { impactsOfIncident } from '../situation/impacts.ts';
import { type SituationApi, type SituationSources, situationSourcesOf } from '../situation/sources.ts';
import { stepOfDecision } from '../situation/steps.ts';
import { planTitle, someNames } from '../situation/titles.ts';
import { optionalWrittenField } from '../written-text.ts';
import { changeLines, declarationLines } from './changes.ts';
import { effectChart, expectLines, waitingLines } from './effect.ts';
import type { ApprovalCard, CardRow } from './types.ts';

export const approvalCardOf = (
  api: SituationApi,
  id: DecisionId,
  logLinesOf?: SituationSources['logLinesOf'],
): ApprovalCard | null => buildApprovalCard({ ...situationSourcesOf(api), logLinesOf }, id);

/** The card of any decision; null if the id is unknown. */
export function buildApprovalCard(given: SituationSources, id: DecisionId): ApprovalCard | null {
  const present = { ...given, knowledge: recall(given.knowledge, id) };
  const { knowledge } = present;
  const decision = knowledge.decisions.get(id);
  if (decision === undefined) return null;
  const plan = withoutOutdatedRehearsal(present, decision);
  const incident = knowledge.incidents.get(plan.incidentId);
  const isAhead = decision.actions.size === 0 && decision.outcome === null && incident?.resolvedAtMs == null;
  // Once a plan has started, the cluster no longer shows the state before it.
  const sources = isAhead ? present : { ...present, inventory: null };
  const { title, helps, state, untilMs, blocks, commands } = stepOfDecision(sources, decision);
  const cause = diagnosedCauseOf(sources, plan);
  const summary = faultSummaryOf(present, { incident, decision, cause });
  const isRollout = rolloutOfApproval(knowledge, id) !== null;
  return renderForDisplay<ApprovalCard>({
    id,
    incidentId: plan.incidentId,
    title: isRollout ? title : renderStatement(inOwnersNames(planTitleOf(plan), summary)),
    helps,
    risk: plan.risk,
    showsRisk: needsConfirmation(plan.risk) || summary.dangers.length > 0 || !hasUndoStep(plan),
    expiresAtMs: state === 'approval' ? untilMs : null,
    ...optionalWrittenField(present, decision),
    rows: rowsOf(sources, { ...decision, plan }, summary, isAhead),
    unverified: proposalReasonLines(proposalView(plan)),
    diff: decisionsOf(sources, { ...decision, plan }).flatMap(({ plan: one }) => [
      ...patchLinesOf(one),
      ...rollbackDiffLines(one, sources.inventory ?? null),
    ]),
    chart: isAhead ? effectChart(sources, plan, incident ? impactsOfIncident(sources, incident) : []) : null,
    blocks: isAhead ? blocks : [],
    commands,
    folded: foldedPart(decision, notesOf(plan, decision, summary, cause)),
  });
}

/** The decisions that an approval lets run. */
const decisionsOf = ({ knowledge }: SituationSources, decision: Decision): Decision[] =>
  decision.plan.parts ? partsOf(knowledge, decision.plan) : [decision];

/** A storm's request has a line for every step of every part, so its card shows each target that an approval covers. */
function stormChangeLines(sources: SituationSources, plan: Plan): string[] {
  const lines = partsOf(sources.knowledge, plan).flatMap(({ plan: part }) =>
    part.undoes ? planTitle(part) : changeLines(sources, part),
  );
  return [renderStatement(plan.summary), ...lines];
}

/** The summary of the fault, with what only an approver needs: every step, the way back, and the expected effect. */
function rowsOf(sources: SituationSources, decision: Decision, summary: FaultSummary, isAhead: boolean): CardRow[] {
  const { id, plan } = decision;
  const checks = decisionsOf(sources, decision).flatMap(({ verdict }) => verdict?.checks ?? []);
  const summarized = faultSummaryRowsOf(summary);
  const linesOf = (...keys: SummaryKey[]) => summarized.flatMap(({ key, lines }) => (keys.includes(key) ? lines : []));
  const rollout = rolloutOfApproval(sources.knowledge, id);
  const downtime = linesOf('downtime');
  const isOutage = checks.some(({ name }) => name === 'stateAfter.downtime');
  const consequences = consequencesOf({ checks: checks.filter(isPlainConsequence) }, plan);
  const isWritten = isWrittenPlan(plan);
  // The written steps describe themselves.
  const others = { ...plan, steps: plan.steps.filter(({ action }) => !isWrittenAction(action.name)) };
  const why =
    (isWritten || summary.causeBy === 'model' ? null : undiagnosedWhyLines(sources, decision)) ??
    linesOf('cause', 'changed', 'evidence');
  return [
    row('warning', linesOf('danger').length > 0 ? t`Danger` : t`Caution`, [
      ...linesOf('danger'),
      ...(isWritten ? [] : proposalApprovalWarnings(proposalView(plan))),
      plan.proposal?.leftOut
        ? t`leaves out ${someNames(plan.proposal.leftOut)}, since too few healthy instances would remain; ask again once all are healthy`
        : '',
      ...(isAhead ? [...repeatLines(sources, others), ...secondReplicaLines(sources, plan)] : []),
    ]),
    row('impact', t`Impact`, isAhead ? linesOf('impact', 'affected') : []),
    row('why', t`Why`, why),
    row('log', t`Log`, linesOf('log')),
    row('earlier', t`Earlier`, isAhead ? linesOf('earlier') : []),
    row(
      'change',
      t`Change`,
      rollout ? rolloutApprovalTerminalLines(rollout) : (plan.parts ? stormChangeLines : changeLines)(sources, others),
    ),
    row('downtime', t`Downtime`, isOutage ? downtime : []),
    row('affects', t`Affects`, [
      ...(rollout || isOutage || others.steps.length === 0 ? [] : affectsLines(plan, summary)),
      ...renderForDisplay(consequences),
    ]),
    row('undo', t`Undo`, rollout ? [] : undoLines({ ...decision, plan: others })),
    row('expect', t`Expect`, rollout ? [] : expectLines(sources, plan)),
    row('waiting', t`If not`, isAhead ? waitingLines(plan, linesOf('impact').length > 0, sources.nowMs) : []),
    row('asked', t`Approval`, askedLines(decision, linesOf('asks'))),
    row('output', t`Output`, outputLines(decision)),
  ].filter(({ lines }) => lines.length > 0);
}

/** How an undo is tried, and that the next deploy may revert a repair, are true of every such plan. */
const isRoutineNote = ({ name, ok }: GuardCheck): boolean => ok && /^stateAfter\.(experiment|source\.)/.test(name);

/** What a plan leaves behind, apart from its dangers and its downtime. */
const isPlainConsequence = (check: GuardCheck): boolean =>
  (check.ok || check.effect === 'deny') && !isDangerCheck(check) && !isRoutineNote(check);

/** What an approver can do without. The passed checks follow it. */
function notesOf(plan: Plan, { approval }: Decision, summary: FaultSummary, cause: RankedCause | undefined): string[] {
  const { rehearsal } = currentRehearsalOf(plan);
  const others = approval?.state === 'requested' ? (summary.repair?.otherReasons ?? []) : [];
  return [
    ...others.map((why) => renderStatement(inOwnersNames(why, summary))),
    ...(cause && summary.causeBy !== 'model' ? [`${causeText(cause)} (${confidenceLevelText(cause.confidence)})`] : []),
    ...(rehearsal.status === 'rehearsed' || plan.graphRehearsal
      ? []
      : [t`not rehearsed: ${renderStatement(rehearsal.why)}`]),
  ];
}

function row(key: CardRow['key'], label: string, lines: readonly string[]): CardRow {
  return {
    key,
    label,
    lines: (key === 'change' || key === 'output' ? lines : [...new Set(lines)]).filter((line) => line !== ''),
  };
}

const recentMs = 15 * 60_000;

/** An order may repeat what was just done, and a fault that follows an order may be its late effect. */
function repeatLines({ knowledge, nowMs }: SituationSources, { steps, proposal }: Plan): string[] {
  const changeOf = (spec: ActionSpec) => `${formatAction(spec)} ${settingsOf(spec).version}`;
  const does = steps.map(({ action }) => changeOf(action));
  return [...knowledge.decisions.values()]
    .flatMap(({ id, plan, actions, outcome }) => {
      const isRecent = outcome === null || (outcome.result === 'succeeded' && nowMs - outcome.atMs <= recentMs);
      if (!isRecent || !(plan.proposal || proposal)) return [];
      const same = actions
        .values()
        .find(({ spec, ok, state }) => (ok || state === 'intended') && does.includes(changeOf(spec)));
      return same ? t`${id} made the same change ${roughDuration(nowMs - same.atMs)} ago` : [];
    })
    .slice(-1);
}

/** No engine says whether a program is a scheduler, of which two would run every job twice. */
function secondReplicaLines({ inventory }: SituationSources, { steps }: Plan): string[] {
  return steps.flatMap(({ action }) => {
    const workload =
      (settingsOf(action).replicas ?? 0) > 1
        ? inventory?.workloads.find(({ id }) => id === action.target.id)
        : undefined;
    if (!inventory || workload?.desired !== 1 || declaredSurgeOf(workload, inventory) !== undefined) return [];
    return t`${workload.id} runs alone now; reject this if it must, as a scheduler does`;
  });
}

/** Why a plan was made if the present diagnosis does not name its cause; null if it does. */
function undiagnosedWhyLines(sources: SituationSources, decision: Decision): string[] | null {
  const { plan } = decision;
  const later = laterDiagnosisOf(sources, decision);
  if (later) {
    const current = later.causes.find(({ suspected }) => !suspected);
    return [current ? t`the diagnosis has changed to: ${causeText(current)}` : '', renderStatement(plan.summary)];
  }
  const incident = sources.knowledge.incidents.get(plan.incidentId);
  if (incident && !isRequestIncident(incident) && (plan.undoes || plan.parts || diagnosedCauseOf(sources, plan)))
    return null;
  return [...(hasFault(plan) ? [causeText(plan.cause)] : []), renderStatement(plan.summary)];
}

function affectsLines({ steps, blastRadius }: Plan, summary: FaultSummary): string[] {
  const { instances, healthyInstances, capacityRatio } = blastRadius;
  // Killing a job or shedding load takes no instance away, and is far from harmless.
  if (instances.length === 0)
    return [someNames([...new Set(steps.map(({ action }) => entityDisplayName(action.target)))])];
  // The guard assumes the worst choice of replicas; the real one is up to the engine.
  if (steps.every(({ action }) => action.name === 'workload.scale')) {
    const workloads = someNames(steps.map(({ action }) => action.target.id));
    return [
      t`${instances.length} of the replicas of ${workloads}, chosen by the engine; ${percentText(capacityRatio)} of capacity`,
    ];
  }
  const names = renderStatement(inOwnersNames(someNamesOf(instances), summary));
  return healthyInstances.length === 0
    ? [t`${names}; it stops nothing that is healthy`]
    : [t`${names}; ${healthyInstances.length} healthy, ${percentText(capacityRatio)} of capacity`];
}

function undoLines({ plan, verdict }: Decision): string[] {
  const isExperiment = verdict?.checks.some(({ name }) => name === 'stateAfter.experiment');
  const { steps } = plan;
  const undos = steps.flatMap((step) => (step.undo ? { ...step, action: step.undo, undo: step.action } : []));
  const others = steps.flatMap((step) => {
    const { action, undo, undoReason } = step;
    if (isExperiment && returnOf(step, plan)) return t`automatic, if it makes things worse`;
    if (undo)
      return leavesBadVersion(plan, step) ? t`only if an operator asks, since that version is diagnosed as bad` : [];
    const { reversible, inverse } = actionEntryOf(action);
    const why = undoReason ? renderStatement(undoReason) : '-';
    return reversible && inverse === null ? t`none: ${why}` : t`${action.name} cannot be undone: ${why}`;
  });
  // The title of the way back from an undo would only name the ids of changes.
  return [
    plan.undoes ? '' : planTitle({ steps: undos.reverse() }),
    ...undos.flatMap(({ action }) => declarationLines(action)),
    ...others,
  ];
}

const outputLinesMax = 12;

/** What the owner's actions and the model's commands printed. The knowledge holds only what its reader may inspect. */
function outputLines({ actions, plan }: Decision): string[] {
  const lines = [...actions.values()].flatMap(
    ({ spec, evidence }) => ((isCustomAction(spec) || spec.name === 'command.run') && evidence?.text) || [],
  );
  if (lines.length <= outputLinesMax) return lines;
  return [...lines.slice(0, outputLinesMax), `… homeostat incident show ${plan.incidentId}`];
}

function askedLines({ approval }: Decision, reason: readonly string[]): string[] {
  if (approval?.state !== 'requested') return [];
  const { need, from } = approval.need;
  const given = approval.answers.filter(({ answer }) => answer === 'approve').map(({ person }) => person.id);
  return [
    ...reason,
    t`needs ${need} of ${from.join(', ')}`,
    ...(given.length > 0 ? [t`approved by ${given.join(', ')}`] : []),
  ];
}

function foldedPart({ plan, verdict }: Decision, notes: readonly string[]): ApprovalCard['folded'] {
  const passed = verdict ? passedChecksOf(verdict) : [];
  const declared = plan.steps.flatMap(({ action }) => (isCustomAction(action) ? action.definition.verify : []));
  const ofSteps = plan.steps.flatMap(({ checks = [], until = [], expect = [] }) => [...checks, ...until, ...expect]);
  return {
    summary: t`${passed.length} checks passed`,
    notes,
    passedChecks: passed.map(({ name, why }) => ({ name, why: renderStatement(why) })),
    conditions: [
      ...new Set([
        ...(plan.waits ? [plan.waits.until] : []),
        ...plan.checks,
        ...ofSteps,
        ...declared,
        ...plan.verification.expect,
      ]),
    ],
    planHash: plan.planHash,
    policyHash: verdict?.policyHash ?? null,
  };
}

/** Adds its card to the view of a known decision. */
export function withCard<View extends { readonly id: DecisionId }>(sources: SituationSources, view: View) {
  return { ...view, card: buildApprovalCard(sources, view.id)! };
}
