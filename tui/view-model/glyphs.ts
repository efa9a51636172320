import type { Keymap } from './keymap.ts';

/**
 * The characters used to draw charts and borders. An ASCII set exists for terminals that lack block characters or show
 * them two cells wide.
 */
export interface Glyphs {
  /** Sparkline levels, from lowest to highest. */
  readonly ramp: readonly string[];
  readonly rule: string;
  readonly doubleRule: string;
  readonly verticalRule: string;
  readonly cursor: string;
  /** The arrows of a tree: to a child that has a sibling below it, and to the last child. */
  readonly branches: readonly [inner: string, last: string];
  readonly measured: string;
  readonly expected: string;
  readonly band: string;
  readonly limit: string;
}

export const blockGlyphs: Glyphs = {
  ramp: ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'],
  rule: '─',
  doubleRule: '━',
  verticalRule: '│',
  cursor: '▶',
  branches: ['├─→', '└─→'],
  measured: '●',
  expected: '█',
  band: '░',
  limit: '╌',
};

export const asciiGlyphs: Glyphs = {
  ramp: ['.', ':', '-', '=', '+', '*', '#', '@'],
  rule: '-',
  doubleRule: '=',
  verticalRule: '|',
  cursor: '>',
  branches: ['+->', '`->'],
  measured: 'o',
  expected: '*',
  band: '.',
  limit: '-',
};

/** The terminal size and display options for rendering a screen. */
export interface TuiDisplayOptions {
  readonly columns: number;
  readonly rows: number;
  readonly glyphs: Glyphs;
  /** For screen readers: sentences instead of columns, no boxes and no graphics. */
  readonly isPlain: boolean;
  readonly isReadOnly: boolean;
  readonly isProduction: boolean;
  readonly keymap: Keymap;
}

/** One character per value, scaled from 0 to the largest value or to `max`. */
export function sparkline(values: readonly number[], glyphs: Glyphs, max = Math.max(1, ...values)): string {
  const top = glyphs.ramp.length - 1;
  return values.map((value) => glyphs.ramp[Math.min(top, Math.ceil((Math.max(0, value) / max) * top))]!).join('');
}
