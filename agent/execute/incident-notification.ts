import type { Incident } from '../../model/incident.ts';
import { inOwnNames } from '../../model/incidents/own-names.ts';
import { phrase } from '../../model/messages/language.ts';
import { outcomeLabelOf } from '../../model/messages/outcome-label.ts';
import { doneTitleOf, planTitleOf } from '../../model/plans/plan-title.ts';
import { isAttempt } from '../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import type { AgentNotification } from '../core.ts';
import { changesMadeBy } from '../knowledge/attempts.ts';
import { explainRemediationBlock } from '../knowledge/blocked-by.ts';
import {
  isDecisionBlocked,
  lastDecision,
  type RemediationBlock,
  remediationBlocksOfDecision,
} from '../knowledge/blocks.ts';
import { afterRepairLines } from '../knowledge/briefing/after-repair.ts';
import { modelCauseLines } from '../knowledge/briefing/cause.ts';
import { manualRepairOf } from '../knowledge/briefing/changes.ts';
import { approvalLines, offeredRepairOf } from '../knowledge/briefing/offers.ts';
import { decisionsFor } from '../knowledge/cures.ts';
import { exhaustionsOfIncident } from '../knowledge/exhaustions.ts';
import { incidentStartMs } from '../knowledge/incident-start.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { modelAnswerOf } from '../knowledge/model-answer.ts';
import { decidingFaultOf, decisionsOfStorm, isStorm, partsOf } from '../knowledge/storms.ts';
import { describeExhaustions } from './exhaustion-paging.ts';
import { describeIncidentForPage, type PageScope } from './page-details.ts';
import { pageTitleOf } from './page-impact.ts';

/**
 * Builds the notification for an incident: its summary, and what the reader can do.
 * @param block the blocking rule, or null while the agent is remediating
 */
export function incidentNotification(
  scope: PageScope,
  incident: Incident,
  block: RemediationBlock | null,
  nowMs: number,
): AgentNotification {
  const { knowledge } = scope;
  const decision = lastDecision(knowledge, incident);
  const command = (template: string, verb: string) => templated(template, `homeostat ${verb} ${incident.id}`);
  const show = command(phrase('Details: {0}'), 'incident show');
  return {
    severity: incident.severity,
    title: pageTitleOf(scope, incident),
    text:
      incident.resolvedAtMs === null
        ? [
            ...describeOpenIncident(scope, incident, block, nowMs),
            show,
            command(phrase('To acknowledge this page: {0}'), 'ack'),
          ]
        : [...resolutionLines(knowledge, incident, incident.resolvedAtMs), show],
    incidentId: incident.id,
    decisionId: decision?.id ?? null,
    reason: block === null ? null : { rule: block.rule, code: block.code },
  };
}

function resolutionLines(knowledge: Knowledge, incident: Incident, resolvedAtMs: number): Statement[] {
  const { resolution = 'recovered', namePrefix } = incident;
  if (resolution !== 'recovered') return [statement('closed-unrecovered', { resolution })];
  const ms = 1_000 * Math.round((resolvedAtMs - incidentStartMs(knowledge, incident)) / 1_000);
  const lasted = templated(phrase('It lasted {0}.'), statement('time-span', { ms }));
  return [
    templated('{0} {1}', statement('incident-is-over'), lasted),
    ...modelCauseLines(knowledge, incident).map((line) => inOwnNames(line, namePrefix)),
    inOwnNames(describeEnding(knowledge, incident), namePrefix),
    ...afterRepairLines(knowledge, incident),
  ];
}

/** What repaired an incident. An incident can be resolved before its repair has been verified, and the text says so. */
function describeEnding(knowledge: Knowledge, incident: Incident): Statement {
  const repaired = isStorm(incident)
    ? decisionsOfStorm(knowledge, incident.id).filter(({ actions }) => actions.size > 0)
    : [];
  if (repaired.length > 0) return templated(phrase('The agent ran {0} repair(s) for its faults.'), repaired.length);
  const manual = manualRepairOf(knowledge, incident);
  if (manual) return templated(phrase('Last change by an operator: {0}'), manual.text);
  const last = decisionsFor(knowledge, incident.id).findLast(
    (one) => one.plan.kind !== 'give-back' && isAttempt(one.plan) && changesMadeBy(one).length > 0,
  );
  if (last === undefined) return templated(phrase('The agent ran no repair for this incident.'));
  const done = doneTitleOf(
    last.plan,
    changesMadeBy(last).map(({ spec }) => spec),
  );
  if (last.outcome === null) return templated(phrase('Repair, still being verified: {0}'), done);
  return last.outcome.result === 'succeeded'
    ? templated(phrase('Repair: {0}'), done)
    : templated(phrase('Already tried: {0}. {1}'), done, templated(outcomeLabelOf(last.outcome)));
}

function describeOpenIncident(scope: PageScope, incident: Incident, block: RemediationBlock | null, nowMs: number) {
  const { knowledge } = scope;
  const decision = offeredRepairOf(knowledge, incident);
  const exhaustions = exhaustionsOfIncident(knowledge, incident);
  const advice = modelAnswerOf(knowledge, incident.id) ? undefined : exhaustions[0]?.exhaustion.advice;
  const status = decision
    ? repairStatusLines(knowledge, decision, nowMs)
    : noRepairLines(knowledge, (isStorm(incident) && decidingFaultOf(knowledge, incident)) || incident, block);
  return describeIncidentForPage(scope, incident, nowMs, {
    decision,
    next: advice ? [...status, advice] : status,
    predicted: describeExhaustions(exhaustions, nowMs),
  });
}

/** What becomes of the repair that the page has described. */
function repairStatusLines(knowledge: Knowledge, decision: Decision, nowMs: number): Statement[] {
  if (decision.approval?.state === 'requested') return approvalLines(knowledge, decision);
  if ([decision, ...partsOf(knowledge, decision.plan)].some(({ actions }) => actions.size > 0))
    return [templated(phrase('Nothing yet. The agent is running this repair, and checks whether it helps.'))];
  const [block] = remediationBlocksOfDecision(decision, nowMs);
  if (block?.code === 'GUARD_NOT_DUE' || (block === undefined && decision.plan.waits))
    return [templated(phrase('This repair will run by itself when it is due.'))];
  // A limit that describes the moment has blocked the plan too, once it has lasted long enough to block the incident.
  const isBlocked =
    isDecisionBlocked(decision) || knowledge.incidents.get(decision.plan.incidentId)?.state === 'blocked';
  if (block === undefined || !(isBlocked || decision.approval?.state === 'expired'))
    return [templated(phrase('Nothing yet. The agent is about to start this repair, or to ask for its approval.'))];
  const { rule, why, freedBy } = explainRemediationBlock(block, decision.id, decision.plan.incidentId);
  return [
    templated(phrase('The agent may not run this repair: {0}'), why),
    statement('freed-by-line', { freedBy }),
    templated(phrase('Rule: {0}'), rule),
  ];
}

/** Why the agent offers nothing. It follows the advice on where to look first. */
function noRepairLines(knowledge: Knowledge, incident: Incident, block: RemediationBlock | null): Statement[] {
  const tried = lastDecision(knowledge, incident);
  if (block?.code === 'RECOVERY_PENDING') {
    const { why, freedBy } = explainRemediationBlock(block, tried?.id, incident.id);
    return [templated(phrase('The recovery is not confirmed yet: {0}'), why), statement('freed-by-line', { freedBy })];
  }
  if (tried?.outcome && isAttempt(tried.plan)) {
    const { outcome, plan } = tried;
    const result = statement('about', { what: templated(outcomeLabelOf(outcome)), why: outcome.why });
    return [templated(phrase('Already tried: {0}. {1}'), planTitleOf(plan), result)];
  }
  // The model's advice has said what a person should do.
  if (modelAnswerOf(knowledge, incident.id)) return [templated(phrase('The agent has no repair for this.'))];
  if (block === null) return [templated(phrase('The agent has not found a repair yet.'))];
  const why = block.code === 'PLAN_NONE' && block.found;
  return [
    why
      ? templated(phrase('The agent has no repair for this: {0}'), why)
      : templated(phrase('The agent has no repair for this.')),
  ];
}
