import type { InvestigationProgress } from '../../model/investigation/investigation.ts';
import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import {
  type AnswerRow,
  answerLanguage,
  answerParts,
  toolCallProgressText,
  toolsUsedText,
} from '../../views/answers/answer-parts.ts';
import { typedCommand } from '../../views/usable-commands.ts';
import { type DetailBlock, detailBlockLines, detailBlockRow, visibleScrolledLines } from './blocks.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { displayWidth, type ScreenLine, styledSpan } from './text.ts';
import type { AskScreenState, UiState } from './ui-state.ts';

/** Applies an investigation's progress to the UI state. Progress of a superseded question is ignored. */
export function reduceAskProgress(ui: UiState, number: number, progress: InvestigationProgress | Error): UiState {
  const { inquiry } = ui;
  if (inquiry?.number !== number) return ui;
  if (progress instanceof Error)
    return {
      ...ui,
      notice: t`no answer: ${escapeForDisplay(progress.message)}`,
      inquiry: { ...inquiry, isOver: true },
    };
  if (progress.type === 'look') return { ...ui, inquiry: { ...inquiry, toolCalls: [...inquiry.toolCalls, progress] } };
  return { ...ui, inquiry: { ...inquiry, answer: progress.answer, isOver: progress.type === 'answer' } };
}

/** The ask screen: the question, the tool calls in progress, and the answer so far. */
export function askScreenLines(
  { question, toolCalls, answer, isOver }: AskScreenState,
  scroll: number,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const language = answerLanguage(question);
  const tools = [...new Set(toolCalls.map(({ tool }) => tool))].join(', ');
  const trail = isOver
    ? [toolsUsedText(tools || '-', language)]
    : toolCalls.slice(-3).map((call) => `${toolCallProgressText(call, language)} ...`);
  const head: DetailBlock = {
    title: escapeForDisplay(question),
    rows: [
      ...(answer === null ? [] : [detailBlockRow(0, styledSpan(answer.answer, 'strong'))]),
      ...trail.map((text) => detailBlockRow(0, styledSpan(text, 'dim'))),
    ],
  };
  const parts = (answer === null ? [] : answerParts(answer)).map(({ heading, rows, written }) => ({
    written,
    title: heading.toUpperCase(),
    rows: rows.flatMap((one) => rowsOf(one, view.columns)),
  }));
  const all = [head, ...parts].flatMap((block) => detailBlockLines(block, view.columns, view));
  return visibleScrolledLines(all, scroll, height, view);
}

/** Puts a row's evidence or command after its text if it fits, else on the next line. */
function rowsOf({ text, evidence, command }: AnswerRow, columns: number) {
  const behind = command
    ? styledSpan(`  ${typedCommand(command, 'tui') ?? command}`, 'accent')
    : styledSpan(evidence ? `  [${evidence.join(', ')}]` : '', 'dim');
  if (displayWidth(text + behind.text) < columns) return [detailBlockRow(2, text, behind)];
  return behind.text === '' ? [detailBlockRow(2, text)] : [detailBlockRow(2, text), detailBlockRow(2, behind)];
}
