import { diagnosisConfidenceMin } from '../../model/incident.ts';
import type {
  AnswerSummary,
  InvestigationAnswer,
  InvestigationProgress,
} from '../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import type { DisplayLanguage } from '../../model/messages/language.ts';
import { currentDisplayLanguage, inLanguage, t, translated } from '../../model/messages/language.ts';
import type { ShownWrittenLine } from '../../model/plans/written-line.ts';
import { failureSparkline } from '../breaks-next/sparkline.ts';
import type { UpcomingFailureChart } from '../breaks-next/types.ts';

/** A question in Korean is answered in Korean, regardless of the configured language. */
export function answerLanguage(question: string): DisplayLanguage {
  return /\p{Script=Hangul}/u.test(question) ? 'ko' : currentDisplayLanguage();
}

/** One section of an answer: a heading and its rows. All front ends show the same sections in the same order. */
export interface AnswerPart {
  readonly heading: string;
  readonly rows: readonly AnswerRow[];
  /** What the model wrote, in place of rows. Show all of the lines or none. */
  readonly written?: readonly ShownWrittenLine[];
}

export interface AnswerRow {
  /** Opening words of the row, shown in bold in HTML. */
  readonly lead?: string;
  readonly text: string;
  readonly evidence?: readonly string[];
  readonly command?: string;
  readonly chart?: UpcomingFailureChart;
}

export function answerRowText({ lead, text, evidence, command, chart }: AnswerRow): string {
  const parts = [
    lead,
    chart && failureSparkline(chart),
    text,
    evidence && `[${evidence.join(', ')}]`,
    command && `$ ${command}`,
  ];
  return parts.filter(Boolean).join('  ');
}

export function answerClaimSections({
  claims,
  language,
}: Pick<InvestigationAnswer, 'claims' | 'language'>): AnswerPart[] {
  return inLanguage(language, () =>
    [...Map.groupBy(claims, ({ from }) => from)].map(([from, own]) => ({
      heading: translated(words.headings[from]),
      rows: own.map(({ text, evidence, hearsay }) => ({
        text: hearsay && from === 'model' ? `(${words.unverified()}) ${text}` : text,
        evidence,
      })),
    })),
  );
}

const summarySection = ({ incidentId, rows }: AnswerSummary): AnswerPart => ({
  heading: t`Summary of ${incidentId}`,
  rows: rows.map(({ label, text }, index) => ({
    ...(rows[index - 1]?.label !== label && { lead: `${label}:` }),
    text,
  })),
});

const writtenPart = (written: readonly ShownWrittenLine[]): AnswerPart => ({
  heading: t`Written by the model`,
  rows: [],
  written,
});

export function answerParts(answer: InvestigationAnswer): AnswerPart[] {
  const { summary, claims, language, written } = answer;
  const shown = summary?.standsAlone ? claims.filter(({ from }) => from === 'model') : claims;
  return inLanguage(language, (): AnswerPart[] => [
    ...(summary ? [summarySection(summary)] : []),
    ...answerClaimSections({ claims: shown, language }),
    { heading: translated(words.headings.sure), rows: confidenceLines(answer).map((text) => ({ text })) },
    ...(written ? [writtenPart(written)] : []),
    { heading: translated(words.headings.next), rows: answer.nextSteps },
  ]).filter((part) => part.rows.length > 0 || part.written);
}

/** The rows of `answer` that were not already in the `earlier` answer. */
export function newAnswerParts(earlier: InvestigationAnswer | null, answer: InvestigationAnswer): AnswerPart[] {
  const read = new Set(
    earlier === null
      ? []
      : answerParts(earlier).flatMap(({ heading, rows }) => rows.map((row) => heading + answerRowText(row))),
  );
  return answerParts(answer)
    .map((part) => ({ ...part, rows: part.rows.filter((row) => !read.has(part.heading + answerRowText(row))) }))
    .filter(({ rows, written }) => rows.length > 0 || (written && !earlier?.written));
}

function confidenceLines({ sure, causes, wouldSettle, dropped, model, foundNothing }: InvestigationAnswer): string[] {
  const ruleCause = causes.find(({ by }) => by === 'rules');
  const modelCause = causes.find(({ by }) => by === 'model');
  const isBesideQuestion = sure === 'unsure' && (ruleCause?.confidence ?? 0) >= diagnosisConfidenceMin;
  const isPlain = sure === 'sure' && ruleCause === undefined;
  return [
    !isPlain &&
      translated(words.sure[sure]) +
        (ruleCause && sure !== 'disputed' && !isBesideQuestion ? ` (${words.confidence(ruleCause.confidence)})` : ''),
    modelCause &&
      (sure === 'disputed' || !ruleCause) &&
      words.modelCause(words.cause(modelCause.kind, modelCause.entity)),
    foundNothing.length > 0 && words.noRecordOf(foundNothing),
    wouldSettle.length > 0 && words.wouldSettle(wouldSettle.join('; ')),
    dropped.length > 0 &&
      words.dropped(dropped.length, [...new Set(dropped)].map((flaw) => translated(words.flaws[flaw])).join('; ')),
    model?.problem && words.modelFailed([model.problem, model.reason].filter(Boolean).join(': ')),
  ].filter((line) => typeof line === 'string');
}

/** Progress line for a tool call: `looking at series queue/orders (4)`. */
export function toolCallProgressText(
  { tool, about, found }: InvestigationProgress & { type: 'look' },
  language: DisplayLanguage,
): string {
  return inLanguage(language, () => words.toolRunning(`${`${tool} ${about}`.trim()} (${found})`));
}

export function toolsUsedText(tools: string, language: DisplayLanguage): string {
  return inLanguage(language, () => words.toolsUsed(tools));
}
