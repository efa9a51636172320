/**
 * Draws a real terminal as an SVG, as for the README's picture of the terminal UI in its dark theme:
 * `tmux capture-pane -pe | node tools/tui-recording/screen.ts TITLE > docs/img/repair.svg`
 */
import { text } from 'node:stream/consumers';
import { lineWidth, type SpanStyle, styledSpan } from '../../tui/view-model/text.ts';
import { terminalSvg } from './svg.ts';

/** By SGR code. */
const colors: Readonly<Record<string, SpanStyle>> = { 31: 'bad', 32: 'good', 33: 'warn', 35: 'acting', 36: 'accent' };
const weights: Readonly<Record<string, SpanStyle>> = { 1: 'strong', 2: 'dim' };

let color: SpanStyle | undefined;
let weight: SpanStyle | undefined;
const lines = (await text(process.stdin))
  .trimEnd()
  .split('\n')
  .map((line) =>
    line.split('\x1b[').map((part, index) => {
      const codesEnd = index === 0 ? -1 : part.indexOf('m');
      for (const code of codesEnd < 0 ? [] : part.slice(0, codesEnd).split(';')) {
        color = ['0', '39'].includes(code) ? undefined : (colors[code] ?? color);
        weight = ['0', '22'].includes(code) ? undefined : (weights[code] ?? weight);
      }
      return styledSpan(part.slice(codesEnd + 1), color ?? weight ?? 'plain');
    }),
  );
const columns = Math.max(...lines.map((line) => lineWidth(line)));
process.stdout.write(terminalSvg([{ lines, seconds: 1 }], { columns }, process.argv[2] ?? ''));
