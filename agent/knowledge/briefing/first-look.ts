import { undoCommandOf } from '../../../model/changes/change-lines.ts';
import { isMetricsRelay } from '../../../model/cluster/entity-alias.ts';
import { fixStatements } from '../../../model/conditions/condition-lines.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { unknownErrorHint } from '../../../model/logs/error-signatures.ts';
import { phrase } from '../../../model/messages/language.ts';
import { someNamesOf } from '../../../model/plans/plan-title.ts';
import { hasTemplate, type Statement, statement, templated } from '../../../model/statement.ts';
import type { ApplicationWork } from '../../../model/telemetry/application-work.ts';
import { isRequestIncident } from '../incident-queries.ts';
import { changedNameOf, manualRepairOf, manualRollbackLines, suspectedChangeOf } from './changes.ts';
import { namesOnlySymptom } from './explanation.ts';
import type { SummaryScope, SummarySubject } from './summary-subject.ts';
import { workImpacts, workloadsBehind } from './work-impacts.ts';

/**
 * Where a person should begin when the agent has no repair: a known fix, a suspected change, or the failing service. A
 * suspected change is also worth a look before a repair that is only a guess.
 */
export function firstLookOf(scope: SummaryScope, subject: SummarySubject): Statement[] {
  const { knowledge } = scope;
  const { incident, cause, decision, applications = [] } = subject;
  if (incident?.resolvedAtMs !== null || isRequestIncident(incident)) return [];
  if (decision !== null)
    return decision.plan.move?.source === 'guess' && decision.actions.size === 0
      ? changeAdvice(scope, incident, cause)
      : [];
  const done = manualRepairOf(knowledge, incident);
  const rollback = manualRollbackLines(knowledge, incident);
  const advice = [...rollback, ...(rollback.length > 0 ? [] : changeAdvice(scope, incident, cause))];
  const { fix, runbook } = cause?.condition ?? {};
  // To resolve an error is no advice.
  const hasFix = fix !== undefined && !hasTemplate(fix.text, unknownErrorHint);
  const isVague = namesOnlySymptom(cause) || !hasFix;
  const isRecovering = incident.pendingRecovery !== undefined || done?.isRollback;
  return [
    ...(done ? [templated(phrase('Already done: {0}'), done.text)] : []),
    ...advice,
    ...(isVague && advice.length === 0 && !isRecovering ? [placeToLook(scope, incident, cause, applications)] : []),
    ...fixStatements({ ...(hasFix && { fix }), ...(runbook && { runbook }) }),
  ];
}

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
  const own = cause?.kind === 'traffic-lost' ? [] : workloadsBehind(inventory, entity);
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
