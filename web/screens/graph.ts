import { type Html, html } from '../../views/html/html.ts';

export interface GraphNode {
  readonly key: string;
  readonly href: string;
  readonly name: string;
  readonly caption: string;
  readonly isUnhealthy: boolean;
  /** It no longer serves what depends on it. */
  readonly isDown: boolean;
}

/** A dependency: `from` depends on `to`. */
export type GraphEdge = readonly [from: string, to: string];

const [width, height, columnWidth, rowHeight] = [184, 56, 256, 84];
const lettersMax = 20;

/** Draws each node to the left of its dependencies. Edges that lead to a node that is down are highlighted. */
export function dependencyGraphSvg(boxes: readonly GraphNode[], all: readonly GraphEdge[]): Html | null {
  const keys = new Set(boxes.map(({ key }) => key));
  const arrows = all.filter(([from, to]) => keys.has(from) && keys.has(to));
  if (arrows.length === 0) return null;
  const depthOf = depths(arrows);
  const columns = [...Map.groupBy(boxes, ({ key }) => depthOf(key))]
    .sort(([a], [b]) => a - b)
    .map(([, column]) => column);
  const rows = Math.max(...columns.map(({ length }) => length));
  const positions = new Map(
    columns.flatMap((column, across) =>
      column.map(
        ({ key }, down) =>
          [key, { x: 2 + across * columnWidth, y: 14 + (down + (rows - column.length) / 2) * rowHeight }] as const,
      ),
    ),
  );
  const affected = new Set(boxes.filter(({ isDown }) => isDown).map(({ key }) => key));
  const lines = arrows.map(([from, to]) => {
    const [a, b] = [positions.get(from)!, positions.get(to)!];
    const [fromX, fromY, toY] = [a.x + width, a.y + height / 2, b.y + height / 2];
    return html`<path class="${affected.has(to) ? 'sick' : ''}" d="M${fromX},${fromY}C${fromX + 40},${fromY} ${b.x - 40},${toY} ${b.x - 2},${toY}m-7,-4l7,4l-7,4"/>`;
  });
  const drawn = boxes.map(({ key, href, name, caption, isUnhealthy }) => {
    const { x, y } = positions.get(key)!;
    return html`<a href="${href}" aria-label="${name} ${caption}"><rect class="${isUnhealthy ? 'sick' : ''}" x="${x}" y="${y}" width="${width}" height="${height}" rx="10"/>
<text class="name" x="${x + 14}" y="${y + 24}">${isUnhealthy ? '▲ ' : ''}${name.length > lettersMax ? `…${name.slice(2 - lettersMax)}` : name}</text> <text x="${x + 14}" y="${y + 43}">${caption}</text></a>`;
  });
  const [across, down] = [(columns.length - 1) * columnWidth + width + 4, rows * rowHeight];
  return html`<div class="scroll"><svg class="graph" viewBox="0 0 ${across} ${down}" width="${across / 16}em" height="${down / 16}em">${lines}${drawn}</svg></div>`;
}

/** The length of the longest path to each node. A cycle is broken at the first node that is revisited. */
function depths(arrows: readonly GraphEdge[]): (key: string) => number {
  const known = new Map<string, number>();
  const depthOf = (key: string): number => {
    if (!known.has(key)) {
      known.set(key, 0);
      known.set(key, Math.max(0, ...arrows.filter(([, to]) => to === key).map(([from]) => depthOf(from) + 1)));
    }
    return known.get(key)!;
  };
  return depthOf;
}
