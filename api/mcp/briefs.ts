import { entityKey } from '../../model/entity.ts';
import type { ProposalResult } from '../../model/plans/proposal.ts';
import { formatAction } from '../../model/text.ts';
import type { DecisionView } from '../../views/decision.ts';
import type { IncidentSummary, IncidentView } from '../../views/incident.ts';
import type { IncidentPage } from '../../views/incident-page.ts';
import type { Overview } from '../../views/overview.ts';
import { rehearsalText } from '../../views/record-line.ts';

/* Copies only the given fields. MCP results are kept small because every field uses up the LLM's context. */

function pick<View, Key extends keyof View>(view: View, ...keys: Key[]): Pick<View, Key> {
  return Object.fromEntries(keys.map((key) => [key, view[key]])) as Pick<View, Key>;
}

function incidentRow(row: IncidentSummary) {
  return pick(row, 'id', 'severity', 'state', 'title', 'entity', 'openedAtMs', 'causes', 'suspects', 'blockedBy');
}

export function mcpStatusSummary(
  { status, needsYou, openIncidents, holds, outstanding, lastActions }: Overview,
  namespace?: string,
): object {
  const shown = openIncidents.filter(
    ({ entity }) => !namespace || entity.split(/[ /]/).slice(0, -1).includes(namespace),
  );
  const needs = needsYou.filter(({ incidentId }) => !namespace || shown.some(({ id }) => id === incidentId));
  return {
    ...pick(status, 'clusterId', 'ready', 'notReadyWhy', 'mode', 'stop', 'paused', 'dataAgeMs', 'warnings'),
    slos: status.slos.map((slo) =>
      pick(slo, 'sloId', 'value', 'good', 'badMs', 'budgetRatio', 'budgetUnknown', 'trust', 'why'),
    ),
    openIncidents: shown.map(incidentRow),
    ...(namespace && { incidentsElsewhere: openIncidents.length - shown.length }),
    needsPerson: needs.map((need) => pick(need, 'id', 'incidentId', 'does', 'blockedBy')),
    holds,
    outstanding: outstanding.map((one) =>
      pick(one, 'action', 'target', 'sinceMs', 'decisionId', 'endsBy', 'reason', 'waitsFor'),
    ),
    lastActions: lastActions.map((action) => pick(action, 'atMs', 'decisionId', 'does', 'result', 'isUndo')),
  };
}

export function mcpIncidentSummary(view: IncidentView): object {
  return {
    ...incidentRow(view),
    ...pick(view, 'resolvedAtMs', 'resolution', 'investigation', 'storm', 'stormId'),
    signals: view.signals.map((signal) => ({
      ...pick(signal, 'id', 'severity', 'sinceMs', 'explanation'),
      entity: entityKey(signal.entity),
    })),
    decisionsNewestFirst: view.decisions.toSorted((a, b) => b.atMs - a.atMs),
    timelineNewestFirst: view.timeline.toReversed(),
  };
}

export function mcpIncidentPage({ incidents, next }: IncidentPage): object {
  return {
    next,
    incidents: incidents.map((one) => pick(one, 'id', 'severity', 'headline', 'openedAtMs', 'resolvedAtMs')),
  };
}

export function mcpDecisionSummary({ plan, verdict, approval, actions, ...view }: DecisionView): object {
  return {
    ...pick(view, 'id', 'state', 'incident', 'blockedBy', 'patchLines'),
    plan: {
      ...pick(plan, 'playbook', 'origin', 'summary', 'risk', 'blastRadius'),
      rehearsal: rehearsalBrief((view.currentRehearsal ?? plan).rehearsal),
      steps: plan.steps.map(({ action, undo }) => ({ does: formatAction(action), undo: undo && formatAction(undo) })),
    },
    verdict: verdict && {
      ...pick(verdict, 'effect', 'rule', 'why', 'mode'),
      failedChecks: verdict.checks.filter(({ ok }) => !ok).map((check) => pick(check, 'name', 'effect', 'why')),
    },
    approval: approval && pick(approval, 'state', 'need', 'requestedBy', 'answers', 'expiresAtMs'),
    actions: actions.map((action) => ({
      does: formatAction(action.spec),
      ...pick(action, 'atMs', 'purpose', 'state', 'detail'),
    })),
    // An SLI's id holds the name of a metric or the path of a probe.
    outcome: view.outcome && { ...view.outcome, work: view.outcome.work?.map(({ id: _, ...counts }) => counts) },
  };
}

/** Describes the rehearsal result as text, because its raw numbers have no units. */
function rehearsalBrief(rehearsal: ProposalResult['rehearsal']): object {
  const assumptions = rehearsal.status === 'rehearsed' ? rehearsal.assumptions : [];
  return { status: rehearsal.status, summary: rehearsalText(rehearsal), assumptions };
}

export function mcpProposalSummary(result: ProposalResult): object {
  return {
    message: proposalMessage(result),
    ...pick(result, 'decisionId', 'incidentId', 'effect', 'summary', 'steps', 'diff', 'patch'),
    ...pick(result, 'deniedBecause', 'asksBecause', 'reasons'),
    rehearsal: rehearsalBrief(result.rehearsal),
  };
}

function proposalMessage({ decisionId, effect }: ProposalResult): string {
  if (effect === 'deny')
    return `${decisionId ?? 'This plan'} is denied by the guard, and cannot be approved: see deniedBecause. Change the plan, or tell your user what you would do.`;
  if (decisionId === null)
    return 'Dry run: if proposed, this plan would wait for the approval of a person. If the change shown is what you meant, call propose_plan with the same arguments.';
  return `${decisionId}, waiting for approval. Only a person may approve it: tell your user, and follow it with the tool why.`;
}
