import type { Statement } from '../statement.ts';

/** One line of what the model wrote, or of what the agent says about it. Show all of a plan's lines, or none. */
export interface WrittenLine<Text = Statement> {
  /**
   * `command`, `diff` and `by-hand` are exact text, and `claim` is the model's prose. The other kinds are the agent's words.
   */
  readonly kind: 'heading' | 'command' | 'diff' | 'by-hand' | 'fact' | 'warning' | 'claim';
  readonly text: Text;
}

export type ShownWrittenLine = WrittenLine<string>;

export const isExactText = ({ kind }: Pick<WrittenLine, 'kind'>): boolean =>
  kind === 'command' || kind === 'diff' || kind === 'by-hand';

/** What begins a line in plain text. The model cannot write a line break, so its words never appear without their mark. */
export const writtenLineMarks = {
  heading: '',
  command: '| ',
  diff: '| ',
  'by-hand': '$ ',
  fact: '',
  warning: '! ',
  claim: '> ',
} as const satisfies Record<WrittenLine['kind'], string>;

/** The part of a plan's hash that people see and type. */
export const shortPlanHash = (planHash: string): string => planHash.slice(0, 12);
