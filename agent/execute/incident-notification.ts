import { suspectChangeLines } from '../../model/changes/change-lines.ts';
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
import { datedDiagnosis } from '../knowledge/dated-figures.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { likelyChangesOf } from '../knowledge/undo-queries.ts';
import { describeExhaustions } from './exhaustion-paging.ts';
import { describeWaitingDraft } from './investigation-news.ts';
import { describeCauseForPage, describeSharedFailureTraits, type LogsAndInventory } from './page-details.ts';
import { describeImpactForPage, pageTitleOf } from './page-impact.ts';
import { describeWaitingPatch } from './page-patches.ts';

/** Their evidence is the prediction, which a notification already gives with the current time left. */
const predictedCauses: readonly string[] = ['memory-leak', 'resource-leak', 'resource-exhaustion', 'disk-fill'];

/**
 * Builds the notification for an incident: what is wrong, what blocks remediation, and how to unblock it.
 * @param block the blocking rule, or null while the agent is remediating
 */
export function incidentNotification(
  { knowledge, monitor }: { readonly knowledge: Knowledge; readonly monitor: LogsAndInventory },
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
  const diagnosis = knowledge.diagnoses.get(incident.id);
  const [cause] = diagnosis?.causes ?? [];
  const predicted = isOver ? [] : describeExhaustions(knowledge, incident, nowMs);
  const known =
    isOver || (predicted.length > 0 && predictedCauses.includes(cause?.kind ?? ''))
      ? []
      : cause === undefined
        ? describeSharedFailureTraits(incident.entity, monitor)
        : describeCauseForPage(cause, datedDiagnosis({ knowledge, nowMs }, diagnosis), monitor);
  const show = statement('command', { command: `homeostat incident show ${incident.id}` });
  const acknowledge = statement('command', { command: `homeostat ack ${incident.id}` });
  return {
    severity: incident.severity,
    title: pageTitleOf({ knowledge, monitor }, incident),
    text: [
      ...describeImpactForPage({ knowledge, monitor }, incident, nowMs),
      ...predicted,
      ...(drafted.length > 0 && !block?.asks ? [] : statusLines),
      ...drafted,
      ...(drafted.length > 0 ? [] : describeWaitingPatch(knowledge, incident.id)),
      ...known,
      ...recentChangeLines(knowledge, incident),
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

const pagedFieldsMax = 3;

/** The change on which the incident is blamed, or else the nearest one, if there is any. */
function recentChangeLines(
  { contexts, changesMade }: Knowledge,
  { id, openedAtMs, resolvedAtMs }: Incident,
): Statement[] {
  const [best, ...more] = resolvedAtMs === null ? likelyChangesOf({ contexts }, id) : [];
  if (best !== undefined) {
    const others = more.length > 0 ? [templated(phrase('and {0} more of the same change set'), more.length)] : [];
    return [...suspectChangeLines(best, pagedFieldsMax), ...others];
  }
  const nearest = contexts.get(id)?.changes.find(({ nearness }) => nearness !== 'elsewhere');
  const change = nearest === undefined ? undefined : changesMade.get(nearest.id);
  if (change === undefined || resolvedAtMs !== null) return [];
  return [statement('changed-before', { text: change.what, beforeMs: openedAtMs - change.atMs })];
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
