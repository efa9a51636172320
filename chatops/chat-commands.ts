import { t, term, translated } from '../model/messages/language.ts';
import { entityDisplayName, escapeForDisplay, formatTimeOfDay } from '../model/text.ts';
import { dayMs } from '../model/time.ts';
import { isVerdictDueToApproval } from '../model/verdict.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { modelAnswerOf, recall } from '../views/agent-api.ts';
import { buildApprovalCard } from '../views/approval-card/approval-card.ts';
import { whatBreaksNext } from '../views/breaks-next/breaks-next.ts';
import { changeSetLines, changeSetsView } from '../views/changes.ts';
import { parseDecisionId, parseIncidentId } from '../views/commands/arguments.ts';
import { commandReplyText } from '../views/commands/reply.ts';
import { type CommandName, commandNamed } from '../views/commands/table.ts';
import { decisionsOfIncidentId } from '../views/current-decisions.ts';
import { decisionStateText, decisionView } from '../views/decision.ts';
import { fleetHeadline, fleetRowText, fleetTables } from '../views/fleet/tables.ts';
import { expectationMetSuffix } from '../views/format-amounts.ts';
import { findEntities, formatEntityCandidates, impactView } from '../views/impact.ts';
import { incidentView } from '../views/incident.ts';
import { outstandingChangeText } from '../views/outstanding.ts';
import { buildOverview } from '../views/overview.ts';
import { proposalModelAndReasonLines } from '../views/proposal.ts';
import { recallWithSimilar } from '../views/query/similar-incidents.ts';
import { faultLineText } from '../views/reporting/faults.ts';
import { onCallHandoverReport, onCallShiftMs } from '../views/reporting/handover.ts';
import { incidentSummaryReport } from '../views/reporting/incident-sheet.ts';
import { periodReportScreen } from '../views/reporting/report-screen.ts';
import type { ReportSheet } from '../views/reporting/sheet.ts';
import { todoText } from '../views/reporting/todo.ts';
import { weeklyReport } from '../views/reporting/week.ts';
import { withSituation } from '../views/situation/situation.ts';
import { situationSourcesOf } from '../views/situation/sources.ts';
import { blockLines } from '../views/situation/text.ts';
import { approvalParts, approvalsMessage } from './approval-message.ts';
import { breaksNextMessage } from './breaks-next-message.ts';
import { briefingFacts, type CardOptions, chartAndLink, dotted, typedOffers } from './card-parts.ts';
import { diagnosisFacts } from './diagnosis-facts.ts';
import { chatHelpMessage } from './help-message.ts';
import { answerSectionsMessage } from './investigate.ts';
import { type ChatMessage, clipText, textChatMessage } from './message.ts';
import { policyChatMessage } from './policy-message.ts';
import { statusMessage, stepFact, writtenOfStep } from './status-message.ts';

/** Maximum lines in a reply; the CLI shows the full output. */
const linesMax = 12;
const reportItemsMax = 5;

/** Answers a read-only command from the same views that every front end shows. */
export function runReadOnlyChatCommand(
  api: AgentApi,
  command: CommandName,
  about: string,
  nowMs: number,
  options: CardOptions = {},
): ChatMessage {
  switch (command) {
    case 'status':
      return statusMessage(api, nowMs, options);
    case 'approvals':
      return approvalsMessage(situationSourcesOf(api, nowMs), options);
    case 'incidents':
    case 'outstanding':
      return listMessage(api, command, nowMs);
    case 'changes':
      return changesMessage(api, nowMs);
    case 'incident':
      return incidentMessage(api, about, nowMs);
    case 'why':
      return whyMessage(api, about);
    case 'forecast':
      return forecastMessage(api, about, nowMs);
    case 'impact':
      return impactMessage(api, about);
    case 'policy':
      return policyChatMessage(api, about);
    case 'report':
      return about === '' ? reportMessage(api, nowMs) : namedReport(api, about, nowMs);
    case 'fleet':
      return fleetMessage(api);
    default:
      return chatHelpMessage(about, api.status());
  }
}

function listMessage(api: AgentApi, name: 'incidents' | 'outstanding', nowMs: number): ChatMessage {
  const { openIncidents, outstanding } = buildOverview(api.knowledge(), api.status(), nowMs);
  const rows = {
    incidents: openIncidents.map(
      ({ id, severity, state, headline }) => `${id} SEV${severity} ${term(state)}: ${headline}`,
    ),
    outstanding: outstanding.map(
      (one) => `${one.does}: ${commandReplyText(outstandingChangeText(one, nowMs), 'chat')}`,
    ),
  }[name];
  const shown = rows.slice(0, linesMax - 1).map((row) => escapeForDisplay(row));
  const more = rows.length > shown.length ? [t`${rows.length - shown.length} more are not shown.`] : [];
  return textChatMessage(`${translated(commandNamed(name)!.summary)}: ${rows.length}`, [...shown, ...more]);
}

/** Everyone in the channel reads it, so it names the fields, and leaves their values to the CLI. */
function changesMessage(api: AgentApi, nowMs: number): ChatMessage {
  const sets = changeSetsView(api.knowledge(), api.inventory(), {
    nowMs,
    undoProtections: api.status().undoProtections,
    checks: api.changeChecks?.(),
    seesValues: false,
  });
  const lines = sets.flatMap(changeSetLines).map((line) => escapeForDisplay(commandReplyText(line, 'chat')));
  const more = lines.length > 2 * linesMax ? [t`${lines.length - 2 * linesMax} more are not shown.`] : [];
  const values = sets.length > 0 ? [t`The values: homeostat change ls`] : [];
  return textChatMessage(t`Change sets of the last day: ${sets.length}`, [
    ...lines.slice(0, 2 * linesMax),
    ...more,
    ...values,
  ]);
}

function incidentMessage(api: AgentApi, about: string, nowMs: number): ChatMessage {
  const id = parseIncidentId(about);
  const view = id === null ? null : incidentView(api.knowledge(), id, nowMs);
  if (view === null) return textChatMessage(t`there is no incident ${escapeForDisplay(about, 40)}; try: status`);
  const lines = view.timeline.slice(-linesMax).map(({ atMs, text }) => `${formatTimeOfDay(atMs)} ${text}`);
  const message = textChatMessage(
    `${view.incident.id} ${term(view.incident.state)}: ${view.headline ?? view.incident.title}`,
    [...(view.suspectChanges ?? []).slice(0, linesMax).map((line) => commandReplyText(line, 'chat')), ...lines],
  );
  const { briefing } = withSituation(situationSourcesOf(api, nowMs), view);
  const knowledge = recall(api.knowledge(), view.id);
  const isExplained = briefing !== undefined && modelAnswerOf(knowledge, view.id) !== null;
  const answers = briefing
    ? [...briefingFacts(briefing), ...briefing.steps.slice(0, 2).flatMap((step) => stepFact(t`To do`, step))]
    : [];
  return {
    ...message,
    ...writtenOfStep(briefing?.steps[0]),
    facts: [...answers, ...(isExplained ? [] : diagnosisFacts(knowledge, view.id, nowMs))],
  };
}

function whyMessage(api: AgentApi, about: string): ChatMessage {
  const incidentId = parseIncidentId(about);
  const [latest, ...others] = incidentId === null ? [] : decisionsOfIncidentId(api.knowledge(), incidentId);
  const id = parseDecisionId(about) ?? latest?.id ?? null;
  const view = id === null ? null : decisionView(api.knowledge(), id);
  if (view === null) return textChatMessage(t`nothing was decided about ${escapeForDisplay(about, 40)}`);
  const sources = situationSourcesOf(api);
  const card = buildApprovalCard(sources, view.id)!;
  const { verdict } = view;
  const isExplained = verdict === null || card.blocks.length > 0 || card.expiresAtMs !== null;
  const lines = [
    ...card.blocks.slice(0, 2).flatMap((block) => blockLines(block, '', Number.POSITIVE_INFINITY)),
    ...(isExplained
      ? []
      : [
          isVerdictDueToApproval(verdict) ? verdict.why : t`${term(verdict.effect)} by ${verdict.rule}: ${verdict.why}`,
        ]),
    ...view.said
      .slice(0, 3)
      .map(({ said, was, hit }) => t`expected ${said}; measured ${was}${expectationMetSuffix(hit)}`),
    ...proposalModelAndReasonLines(view.proposal),
    ...(others.length === 0 ? [] : [t`also open: ${others.map((one) => `why ${one.id}`).join(' | ')}`]),
    dotted(card.folded.summary, typedOffers(card)),
  ];
  return {
    ...textChatMessage(
      `${view.id} ${decisionStateText(view)}: ${card.title}`,
      lines.map((line) => commandReplyText(line, 'chat')),
    ),
    ...approvalParts(sources, recall(sources.knowledge, view.id).decisions.get(view.id)!.plan),
    ...chartAndLink(card.chart, {}, ''),
  };
}

function forecastMessage(api: AgentApi, about: string, nowMs: number): ChatMessage {
  const scope = { nowMs, inventory: api.inventory(), about: about === '' ? null : about };
  return breaksNextMessage(whatBreaksNext(api.knowledge(), scope), api.status().predictionHorizonMs);
}

function impactMessage(api: AgentApi, about: string): ChatMessage {
  const inventory = api.inventory();
  const found = inventory === null ? [] : findEntities(inventory, about);
  if (inventory === null || found.length !== 1) {
    const name = escapeForDisplay(about, 80);
    return textChatMessage(
      found.length === 0
        ? t`${name} is not in the inventory`
        : t`${name} is ambiguous: it matches ${escapeForDisplay(formatEntityCandidates(found), 400)}`,
    );
  }
  const view = impactView(inventory, found[0]!);
  return textChatMessage(
    t`If ${entityDisplayName(view.entity)} stops`,
    [
      ...view.workloads.map(
        ({ id, healthyBefore, healthyAfter }) => t`${id}: ${healthyBefore} healthy, then ${healthyAfter}`,
      ),
      ...view.replicaGroups.map(({ id, keepsQuorum }) =>
        keepsQuorum ? t`${id}: keeps quorum` : t`${id}: loses quorum`,
      ),
      ...(view.dependents.length === 0 ? [] : [t`stops with it: ${view.dependents.join(', ')}`]),
    ].slice(0, linesMax),
  );
}

function fleetMessage(api: AgentApi): ChatMessage {
  const view = api.fleet();
  const shown = linesMax / 2;
  const lists = fleetTables(view).map((table) => {
    const rows = table.rows.slice(0, shown).map((row) => fleetRowText(table, row));
    const more = table.rows.length > shown ? [t`${table.rows.length - shown} more are not shown.`] : [];
    return {
      heading: table.title,
      items: [...rows.map(({ lead, text }) => clipText(`${lead} – ${text}`, 200)), ...more],
    };
  });
  return { ...textChatMessage(fleetHeadline(view)), lists };
}

function reportMessage(api: AgentApi, nowMs: number): ChatMessage {
  const { headline, faults, todo, notes } = periodReportScreen(situationSourcesOf(api, nowMs), nowMs - dayMs);
  const latest = faults.toSorted((a, b) => +b.isOpen - +a.isOpen || b.startMs - a.startMs).slice(0, reportItemsMax);
  const hidden = [
    ...(faults.length > latest.length ? [t`${faults.length - latest.length} more faults`] : []),
    ...notes,
  ];
  const steps = todo.slice(0, reportItemsMax).map((item) => commandReplyText(todoText(item), 'chat'));
  return {
    ...textChatMessage(headline, hidden.length === 0 ? [] : [t`Not listed: ${hidden.join(', ')}.`]),
    lists: [
      { heading: t`Faults`, items: latest.map((fault) => faultLineText(fault)) },
      { heading: t`To do`, items: steps },
    ].filter(({ items }) => items.length > 0),
  };
}

function namedReport(api: AgentApi, about: string, nowMs: number): ChatMessage {
  const [knowledge, { clusterId }] = [api.knowledge(), api.status()];
  if (about === 'week') return sheetMessage(weeklyReport(knowledge, clusterId, nowMs));
  if (about === 'handover')
    return sheetMessage(onCallHandoverReport(knowledge, clusterId, nowMs - onCallShiftMs, nowMs));
  const id = parseIncidentId(about) ?? 'INC-';
  const recalled = recallWithSimilar(knowledge, id);
  const incident = recalled.incidents.get(id);
  const timeline = incidentMessage(api, about, nowMs);
  if (incident === undefined) return timeline;
  const sheet = incidentSummaryReport({
    knowledge: recalled,
    clusterId,
    nowMs,
    incident,
    ...api.investigator.annex(incident.id),
  });
  return sheetMessage({
    ...sheet,
    parts: [{ heading: t`How it happened`, rows: timeline.lines.map((text) => ({ text })) }, ...sheet.parts],
  });
}

function sheetMessage({ answer, figures, parts, crumbs }: ReportSheet): ChatMessage {
  const facts = figures.map(({ of, value, beside }) => ({ label: of, value: [`${value} (${beside})`] }));
  return { ...answerSectionsMessage(answer, parts), facts, lines: [crumbs.join(' · ')] };
}
