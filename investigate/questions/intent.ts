import type { ToolName } from '../../model/investigation/investigation-tools.ts';
import type { DirectAnswer, LiveQuery, RecordQuery } from './direct/query.ts';
import type { QuestionSlots } from './slots.ts';

/** A kind of question. One without an answer of its own goes to the investigator's tools. */
export interface Intent {
  readonly name?: string;
  readonly pattern?: RegExp;
  /** The one tool to read, also where another intent gives the answer; null for a full investigation. */
  readonly tool?: ToolName | null;
  /** What selects the tool, if not the pattern. */
  readonly keywords?: RegExp;
  readonly needs?: (slots: QuestionSlots) => unknown;
  /** Null leaves the question to the investigator's tools. */
  readonly live?: (query: LiveQuery) => DirectAnswer | null;
  /** Also works on a journal alone. */
  readonly recorded?: (query: RecordQuery) => DirectAnswer;
  /** It can only describe the present, so a question about the past is not answered by it. */
  readonly isPresentOnly?: true;
}

export const anyOf = (...patterns: RegExp[]) => new RegExp(patterns.map(({ source }) => source).join('|'));
