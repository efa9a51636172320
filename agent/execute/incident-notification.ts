import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { isStateAfterCheck } from '../../model/plans/state-after.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import type { AgentNotification } from '../core.ts';
import { explainRemediationBlock } from '../knowledge/blocked-by.ts';
import {
  lastDecision,
  noPlanRemediationBlock,
  type RemediationBlock,
  remediationBlocksOfDecision,
} from '../knowledge/blocks.ts';
import { exhaustionsOfIncident } from '../knowledge/exhaustions.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { describeExhaustions } from './exhaustion-paging.ts';
import { describeWaitingDraft } from './investigation-news.ts';
import { describeIncidentForPage } from './page-details.ts';
import { pageTitleOf } from './page-impact.ts';
import { describeWaitingPatch } from './page-patches.ts';

/**
 * Builds the notification for an incident: what is wrong, what blocks remediation, and how to unblock it.
 * @param block the blocking rule, or null while the agent is remediating
 */
export function incidentNotification(
  { knowledge, monitor }: { readonly knowledge: Knowledge; readonly monitor: Monitor },
  incident: Incident,
  block: RemediationBlock | null,
  nowMs: number,
): AgentNotification {
  const decision = lastDecision(knowledge, incident);
  const isOver = incident.resolvedAtMs !== null;
  const statusLines =
    block === null
      ? [isOver ? resolutionLine(incident) : statement('agent-is-on-it')]
      : blockLines(block, incident, decision);
  const drafted = isOver ? [] : describeWaitingDraft(knowledge, incident.id);
  const next = [
    ...(drafted.length > 0 && !block?.asks ? [] : statusLines),
    ...(drafted.length > 0 ? drafted : describeWaitingPatch(knowledge, incident.id)),
  ];
  const exhaustions = exhaustionsOfIncident(knowledge, incident);
  const advice = exhaustions[0]?.exhaustion.advice;
  const body = isOver
    ? next
    : describeIncidentForPage({ knowledge, monitor }, incident, nowMs, {
        next: advice ? [...next, advice] : next,
        predicted: describeExhaustions(exhaustions, nowMs),
      });
  const show = statement('command', { command: `homeostat incident show ${incident.id}` });
  const acknowledge = statement('command', { command: `homeostat ack ${incident.id}` });
  return {
    severity: incident.severity,
    title: pageTitleOf({ knowledge }, incident),
    text: [
      ...body,
      ...(block === null ? [] : [templated(phrase('Rule: {0}'), block.rule)]),
      show,
      ...(isOver ? [] : [acknowledge]),
    ],
    incidentId: incident.id,
    decisionId: decision?.id ?? null,
    reason: block === null ? null : { rule: block.rule, code: block.code },
  };
}

function resolutionLine({ resolution = 'recovered' }: Incident): Statement {
  return resolution === 'recovered' ? statement('incident-is-over') : statement('closed-unrecovered', { resolution });
}

const consequencesShownMax = 4;

function blockLines(block: RemediationBlock, incident: Incident, decision: Decision | null): Statement[] {
  const { rule, why, freedBy } = explainRemediationBlock(block, decision?.id, incident.id);
  const freed = statement('freed-by-line', { freedBy });
  if (
    decision === null ||
    isPageOnlyPlan(decision.plan) ||
    (block === noPlanRemediationBlock && decision.plan.waits) ||
    remediationBlocksOfDecision(decision).length === 0
  ) {
    return [statement('nothing-is-done', { rule, why }), freed];
  }
  const actions = decision.plan.steps.map(({ action }) => statement('action', { spec: action }));
  if (block.code === 'GUARD_NOT_DUE')
    return [
      templated(phrase('{0} will run by itself when it is due: {1}'), decision.id, statement('each', { all: actions })),
    ];
  const consequences = decision.verdict?.checks.filter((one) => isStateAfterCheck(one) && one.name !== rule) ?? [];
  return [
    statement(block.asks ? 'plan-asks' : 'plan-refused', { decision: decision.id, does: actions, rule, why }),
    ...consequences.slice(0, consequencesShownMax).map((check) => check.why),
    freed,
  ];
}
