import { undoCommandOf } from '../../../model/changes/change-lines.ts';
import { isMetricsRelay } from '../../../model/cluster/entity-alias.ts';
import { fixStatements } from '../../../model/conditions/condition-lines.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { draftedFaultHint, unknownErrorHint } from '../../../model/logs/error-signatures.ts';
import { inLanguage, phrase, translated } from '../../../model/messages/language.ts';
import { someNamesOf } from '../../../model/plans/plan-title.ts';
import { hasTemplate, type Statement, statement, templated } from '../../../model/statement.ts';
import type { ApplicationWork } from '../../../model/telemetry/application-work.ts';
import { isRequestIncident } from '../incident-queries.ts';
import type { Knowledge } from '../knowledge.ts';
import { modelAnswerOf } from '../model-answer.ts';
import { likelyChangesOf } from '../undo-queries.ts';
import { blamesOwnRepair, isOnlyQuiet, namesOnlySymptom } from '../unproven-causes.ts';
import { changedNameOf, manualRepairOf, manualRollbackLines, suspectedChangeOf } from './changes.ts';
import { modelStepLine } from './model-lines.ts';
import type { SummaryScope, SummarySubject } from './summary-subject.ts';
import { workImpacts, workloadsBehind } from './work-impacts.ts';

export const alreadyDone = phrase('Already done: {0}');

/**
 * The one next step for a person, unless that is to approve a repair. It is the model's advice if it has answered, or else a known
 * fix, a suspected change, or the failing service. A suspected change is also worth a look before a repair that is only a guess.
 */
export function nextStepOf(scope: SummaryScope, subject: SummarySubject): Statement[] {
  const { knowledge } = scope;
  const { incident, decision, applications = [] } = subject;
  if (incident?.resolvedAtMs !== null || isRequestIncident(incident)) return [];
  const cause = blamesOwnRepair(knowledge, incident, subject.cause) ? undefined : subject.cause;
  const ofModel = modelStepOf(scope, incident);
  if (decision !== null) {
    const isGuess = decision.plan.move?.source === 'guess' && decision.actions.size === 0;
    return isGuess && ofModel === null ? changeAdvice(scope, incident, cause) : [];
  }
  const done = manualRepairOf(knowledge, incident);
  const already = done ? [templated(alreadyDone, done.text)] : [];
  const rollback = rollbackAdviceOf(knowledge, incident);
  const { fix, runbook } = cause?.condition ?? {};
  if (ofModel !== null) return [...already, ofModel, ...rollback, ...fixStatements({ ...(runbook && { runbook }) })];
  const advice = rollback.length > 0 ? rollback : changeAdvice(scope, incident, cause);
  const hasFix = fix !== undefined && isAdvice(fix.text);
  const isVague = namesOnlySymptom(cause) || !hasFix;
  const isRecovering = incident.pendingRecovery !== undefined || done?.isRollback;
  return [
    ...already,
    ...advice,
    ...(isVague && advice.length === 0 && !isRecovering ? [placeToLook(scope, incident, cause, applications)] : []),
    ...fixStatements({ ...(hasFix && { fix }), ...(runbook && { runbook }) }),
  ];
}

/** What the model advises a person to do; null if it has not answered. */
export function modelStepOf({ knowledge, modelWordsOf }: SummaryScope, incident: Incident): Statement | null {
  const answer = modelAnswerOf(knowledge, incident.id);
  return answer && modelStepLine(answer, modelWordsOf?.(incident.id) ?? null, incident);
}

/** How to roll back a deploy by hand, unless the model blames something else or expects an undo to do harm. */
export function rollbackAdviceOf(knowledge: Knowledge, incident: Incident): Statement[] {
  const answer = modelAnswerOf(knowledge, incident.id);
  const [blamed] = likelyChangesOf(knowledge, incident.id);
  const agrees =
    answer === null ||
    (answer.changeId !== undefined &&
      [blamed?.id, blamed?.setId].includes(answer.changeId) &&
      !answer.advice?.namesRisk &&
      !answer.advice?.ruledOut.some(({ action }) => action === 'undo'));
  return agrees ? manualRollbackLines(knowledge, incident) : [];
}

/** To resolve an error, or to read a manual, is no advice. A drafted profile holds its text in the language of its owner. */
export const isAdvice = (fix: Statement): boolean =>
  !hasTemplate(fix, unknownErrorHint) &&
  !(['en', 'ko'] as const).some((language) =>
    hasTemplate(
      fix,
      inLanguage(language, () => translated(draftedFaultHint)),
    ),
  );

function changeAdvice({ knowledge }: SummaryScope, incident: Incident, cause: RankedCause | undefined): Statement[] {
  const change = suspectedChangeOf(knowledge, incident, cause);
  if (change === undefined || change.ended || !(change.isLikely || namesOnlySymptom(cause))) return [];
  const { id, setId, deploy, whyNot, protection } = change;
  if (whyNot !== null)
    return [
      templated(
        phrase('Check the change of {0} first, and take it back yourself if it is wrong ({1}).'),
        changedNameOf(change),
        whyNot,
      ),
    ];
  return [
    templated(phrase('Check the change of {0} first. If it is wrong, this proposes its undo:'), changedNameOf(change)),
    statement('command', { command: undoCommandOf(deploy ? setId : id) }),
    ...(protection ? [templated(phrase('the undo removes a protection: {0}'), protection)] : []),
  ];
}

/** The culprit, or else the service whose work fails. A symptom may come from what that service depends on. */
function placeToLook(
  { inventory }: SummaryScope,
  incident: Incident,
  cause: RankedCause | undefined,
  applications: readonly ApplicationWork[],
): Statement {
  const { entity } = cause ?? incident;
  if (cause && !namesOnlySymptom(cause) && entity.kind !== 'queue')
    return templated(phrase('Look first at the state and the log of {0}.'), entity.id);
  // A service that merely gets no requests is a victim of whatever should send them.
  const failing = workImpacts(applications).map(({ sli }) => sli.workloadId);
  const own =
    cause?.kind === 'traffic-lost' || (isOnlyQuiet(cause) && failing.length > 0)
      ? []
      : workloadsBehind(inventory, entity);
  const ranked = cause || entity.kind === 'workload' ? [...own, ...failing] : [...failing, ...own];
  const [id = entity.id] = entity.kind === 'node' ? [] : ranked;
  const needed = (inventory?.edges ?? []).flatMap(({ from, to }) =>
    from.id === id && to.kind === 'workload' && to.id !== id && !isMetricsRelay(to.id) ? to.id : [],
  );
  return needed.length === 0
    ? templated(phrase('Look first at the state and the log of {0}.'), id)
    : templated(
        phrase('Look first at the log of {0}, and at whether it can reach {1}.'),
        id,
        someNamesOf([...new Set(needed)]),
      );
}
