import type { DecisionId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { riskTexts } from '../../views/approval-card/text.ts';
import type { ApprovalCard } from '../../views/approval-card/types.ts';
import { deniedOrderHints } from '../../views/commands/reply.ts';
import { waitingDecisions } from '../../views/current-decisions.ts';
import { decisionStateText, decisionView } from '../../views/decision.ts';
import { incidentView } from '../../views/incident.ts';
import { blockLines } from '../../views/situation/text.ts';
import { type DetailBlock, detailBlockLines, detailBlockRow, labelledRow, rowLines } from './blocks.ts';
import { demoHeadTexts } from './demo-stage.ts';
import { shortDuration } from './format.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { outcomeBlock } from './incident-plan.ts';
import { otherPlanLines } from './incident-screen.ts';
import { shownView } from './live-views.ts';
import { seriesChartLines } from './series-chart.ts';
import { fitToWidth, type ScreenLine, type SpanStyle, screenLine, styledSpan, wrapScreenLine } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, type UiState } from './ui-state.ts';
import { writtenScreenLines } from './written-dialog.ts';

/** On a shorter terminal the lines of a row run on, which leaves room for the chart. */
const compactBelowRows = 32;

/** The approval card of a plan, and its outcome once it has run. */
export function planScreenLines(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): ScreenLine[] {
  const { knowledge, nowMs } = snapshot;
  const id = currentRoute(ui).id as DecisionId;
  const decision = knowledge.decisions.get(id);
  if (decision === undefined) return [screenLine(' ', t`the agent does not know ${id}`)];
  // An answer is bound to the journal's plan, so a card that was read for another version of it must not be shown.
  const read = shownView(ui).card;
  const card = read?.folded.planHash === decision.plan.planHash ? read : buildApprovalCard(snapshot, id)!;
  const isAsking = card.expiresAtMs !== null && decision.approval?.state === 'requested';
  const state = isAsking
    ? t`${shortDuration(card.expiresAtMs! - nowMs)} left`
    : decisionStateText(decisionView(knowledge, id)!);
  const title = screenLine(
    styledSpan(` ${card.title}`, 'title'),
    ['', ...riskTexts(card), ''].join('   '),
    styledSpan(state, 'accent'),
    styledSpan(`   ${card.folded.summary}`, 'dim'),
  );
  const hasOthers = waitingDecisions(knowledge, card.incidentId).some((one) => one.id !== id);
  const incident = hasOthers && incidentView(knowledge, card.incidentId, nowMs);
  const head = [
    ...wrapScreenLine(title, view.columns),
    ...(incident ? otherPlanLines(incident, id, snapshot, view) : []),
  ];
  if (ui.showsChecks) return [...head, ...detailBlockLines(checksBlock(card), view.columns, view)];
  const outcome = outcomeBlock(decisionView(knowledge, id));
  const blocks = card.blocks.flatMap((block) => blockLines(block, '', Number.POSITIVE_INFINITY));
  const rows = [
    ...[...blocks, ...deniedOrderHints(knowledge, decision)].map((line) => detailBlockRow(2, styledSpan(line, 'warn'))),
    ...cardRows(card, view.rows < compactBelowRows && !view.isPlain),
    // The proposer's words must not stand beside the dialog's buttons.
    ...(ui.dialog === null ? card.unverified : []).map((line) => detailBlockRow(2, styledSpan(line, 'dim'))),
  ];
  const text = [
    ...head,
    ...(outcome ? [...detailBlockLines(outcome, view.columns, view), []] : []),
    // The dialog shows the text itself.
    ...(card.written && ui.dialog === null ? [...writtenScreenLines(card.written, view.columns - 1, ' '), []] : []),
    ...rowLines(rows, view.columns),
  ];
  const spareRows = view.rows - text.length - 5 - demoHeadTexts(snapshot).length;
  return [
    ...text,
    ...(spareRows > 8 ? [[]] : []),
    ...chartLines(card, Math.max(4, Math.min(14, spareRows > 8 ? spareRows - 1 : spareRows)), view),
  ];
}

function cardRows({ rows, diff }: ApprovalCard, isCompact: boolean) {
  const row = (label: string, text: string, style: SpanStyle) =>
    labelledRow(styledSpan(fitToWidth(label, 10), 'dim'), styledSpan(text, style));
  return rows.flatMap(({ key, label, lines }) => [
    ...(isCompact && key !== 'change' && key !== 'warning' ? [lines.join('; ').replaceAll('.; ', '. ')] : lines).map(
      (line, index) =>
        row(index === 0 ? label : '', line, key === 'warning' ? 'warn' : key === 'change' ? 'strong' : 'plain'),
    ),
    ...(key === 'change' ? diff : []).map((line) =>
      row('', line, /^\s*\+/.test(line) ? 'good' : /^\s*-/.test(line) ? 'bad' : 'plain'),
    ),
  ]);
}

function chartLines({ chart }: ApprovalCard, height: number, view: TuiDisplayOptions): ScreenLine[] {
  if (chart === null) return [];
  const ahead = [
    { label: t`if nothing is done`, mark: styledSpan('x', 'warn'), points: chart.without },
    { label: t`with the plan`, mark: styledSpan(view.glyphs.measured, 'good'), points: chart.withPlan },
  ];
  return seriesChartLines({ ...chart, ahead }, height, view);
}

function checksBlock({ folded }: ApprovalCard): DetailBlock {
  const hashes = t`plan ${folded.planHash.slice(0, 12)}, policy ${folded.policyHash?.slice(0, 12) ?? '-'}`;
  return {
    title: folded.summary,
    rows: [
      ...[...folded.notes, hashes, ...folded.conditions].map((text) => detailBlockRow(2, text)),
      ...folded.passedChecks.map(({ name, why }) => detailBlockRow(4, styledSpan(`${name}: `, 'good'), why)),
    ],
  };
}
