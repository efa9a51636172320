import { sum } from '../../model/statistics.ts';
import { themeOf } from '../../tui/theme.ts';
import { blockGlyphs } from '../../tui/view-model/glyphs.ts';
import { displayWidth, lineWidth, type ScreenLine, type TextSpan } from '../../tui/view-model/text.ts';

export interface Frame {
  readonly lines: readonly ScreenLine[];
  readonly seconds: number;
}

const [cellWidth, cellHeight, margin] = [9, 18, 12];
const colors: Readonly<Record<string, string>> = {
  cyan: '#56c8d8',
  green: '#7ec87e',
  yellow: '#e5c07b',
  red: '#f47067',
  magenta: '#d2a8ff',
};
const escaped = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

/** Every run of text has its own position and length, and blocks are shapes, so that any font keeps the grid. */
function spanSvg({ text, style }: TextSpan, column: number): string[] {
  return [...text.matchAll(/([▁-█─━])\1*|[^ ▁-█─━]+(?: [^ ▁-█─━]+)*/g)].map(({ 0: run, 1: shape, index }) => {
    const start = `class="${style}" x="${(column + displayWidth(text.slice(0, index))) * cellWidth}"`;
    const width = displayWidth(run) * cellWidth;
    if (shape === undefined) return `<text ${start} y="14" textLength="${width}">${escaped(run)}</text>`;
    const height = ((blockGlyphs.ramp.indexOf(shape) + 1) * cellHeight) / 8;
    return `<rect ${start} y="${height ? cellHeight - height : 9}" width="${width}" height="${height || 1}"/>`;
  });
}

/** Plays the frames in a loop. A reader who has turned off animations sees the first. */
export function terminalSvg(
  frames: readonly Frame[],
  { columns }: { readonly columns: number },
  title: string,
): string {
  const width = columns * cellWidth + 2 * margin;
  const height = Math.max(...frames.map(({ lines }) => lines.length)) * cellHeight + 2 * margin;
  // Most rows appear in several frames, and are stored once.
  const rows = new Map<string, number>();
  const uses = frames.flatMap(({ lines }, frame) =>
    lines.flatMap((line, row) => {
      const svg = line.flatMap((span, index) => spanSvg(span, lineWidth(line.slice(0, index)))).join('');
      if (svg === '') return [];
      if (!rows.has(svg)) rows.set(svg, rows.size);
      return `<use href="#r${rows.get(svg)}" y="${frame * height + row * cellHeight}"/>`;
    }),
  );
  const seconds = frames.map((frame) => frame.seconds);
  const steps = frames.map(
    (_, index) =>
      `${((100 * sum(seconds.slice(0, index))) / sum(seconds)).toFixed(2)}%{transform:translateY(${-index * height}px)}`,
  );
  const classes = Object.entries(themeOf('dark', undefined)).map(
    ([name, { color = '', bold, dimColor }]) =>
      `.${name}{fill:${colors[color] ?? (dimColor ? '#949ba4' : '#dde1e6')}${bold ? ';font-weight:bold' : ''}}`,
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="${-margin} ${-margin} ${width} ${height}" role="img" shape-rendering="crispEdges">`,
    `<title>${escaped(title)}</title>`,
    `<style>text{font:15px "DejaVu Sans Mono",Menlo,Consolas,monospace}${classes.join('')}`,
    `@keyframes play{${steps.join('')}}@media (prefers-reduced-motion:no-preference){#film{animation:play ${sum(seconds)}s step-end infinite}}</style>`,
    `<rect x="${-margin}" y="${-margin}" width="${width}" height="${height}" fill="#14171c"/><defs>`,
    ...[...rows].map(([svg, id]) => `<g id="r${id}">${svg}</g>`),
    `</defs><g id="film">${uses.join('')}</g></svg>\n`,
  ].join('\n');
}
