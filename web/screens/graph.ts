import { createRequire } from 'node:module';
import type { EdgeLabel, GraphLabel, NodeLabel, Point } from '@dagrejs/dagre';
import { type Html, html } from '../../views/html/html.ts';

export interface GraphNode {
  readonly key: string;
  readonly href: string;
  readonly name: string;
  readonly caption: string;
  readonly isUnhealthy: boolean;
  /** It no longer serves what depends on it. */
  readonly isDown: boolean;
  /** Its rate, errors and latency, as far as they are measured. */
  readonly figures?: readonly string[];
}

/** A dependency: `from` depends on `to`. */
interface GraphEdge {
  readonly from: string;
  readonly to: string;
  readonly isOnFaultPath: boolean;
  /** What flows along it; empty if that is not known. */
  readonly label: string;
}

const [boxWidth, boxHeight, lineHeight] = [232, 56, 19];
const lettersMax = 24;
const letterWidth = 7;

/** Only this screen needs the library, so a daemon loads it with the first map. */
function layOut(boxes: readonly GraphNode[], arrows: readonly GraphEdge[]) {
  const { Graph, layout } = createRequire(import.meta.url)('@dagrejs/dagre') as typeof import('@dagrejs/dagre');
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({ nodesep: 24, ranksep: 56, marginx: 2, marginy: 2 });
  const height = boxHeight + (boxes.some(({ figures }) => figures?.length) ? lineHeight : 0);
  for (const { key } of boxes) graph.setNode(key, { width: boxWidth, height });
  for (const { from, to, label } of arrows)
    graph.setEdge(from, to, label ? { width: label.length * letterWidth, height: lineHeight, labelpos: 'c' } : {});
  layout(graph);
  return graph;
}

/** Draws each node above its dependencies. The path of a fault is bold, and amber where it leads to what is down. */
export function dependencyGraphSvg(boxes: readonly GraphNode[], all: readonly GraphEdge[]): Html | null {
  const byKey = new Map(boxes.map((box) => [box.key, box]));
  const arrows = all.filter(({ from, to }) => byKey.has(from) && byKey.has(to));
  if (arrows.length === 0) return null;
  const graph = layOut(boxes, arrows);
  const routes = arrows.map((arrow) => {
    const { from, to } = arrow;
    return { ...arrow, corners: cornersOf(graph.edge(from, to).points ?? [], graph.node(from), graph.node(to)) };
  });
  const lines = routes.map(({ to, isOnFaultPath, corners }) => {
    const tone = byKey.get(to)?.isDown ? 'sick' : isOnFaultPath ? 'fault' : '';
    return html`<path class="${tone}" marker-end="url(#arrow)" d="M${corners.map((corner) => corner.join()).join('L')}"/>`;
  });
  // A label stands on the first stretch of its edge, which lies between two rows of boxes.
  const labels = routes.flatMap(({ label, corners: [start, next] }) => {
    const middle = (axis: 0 | 1) => Math.round((start![axis]! + next![axis]!) / 2);
    return label
      ? html`<text class="flow" x="${middle(0)}" y="${middle(1) + 4}" text-anchor="middle">${label}</text>`
      : [];
  });
  const { width = 0, height = 0 } = graph.graph();
  return html`<div class="scroll"><svg class="graph" viewBox="0 0 ${width} ${height}" width="${width / 16}em" height="${height / 16}em">
<marker id="arrow" markerUnits="userSpaceOnUse" markerWidth="10" markerHeight="10" refX="10" refY="5" orient="auto"><polygon points="0,0 10,5 0,10"/></marker>${lines}${labels}${boxes.map((box) => boxSvg(box, graph.node(box.key)))}</svg></div>`;
}

/**
 * The library's points lie between two rows and within a row by turns. Joining them directly would cut the corners of
 * other boxes, so an edge passes each row straight, in the lane that was kept for it.
 */
function cornersOf(points: readonly Point[], from: NodeLabel, to: NodeLabel): number[][] {
  const half = (Math.sign((to.y ?? 0) - (from.y ?? 0)) * from.height) / 2;
  const lanes = points.slice(1, -1).filter((_, index) => index % 2 === 1);
  // Several edges of a box fan out towards their other ends.
  const port = ({ x = 0, y = 0 }: NodeLabel, { x: towards = 0 }: Partial<Point>, side: number) => [
    x + 0.4 * boxWidth * Math.tanh((towards - x) / (2 * boxWidth)),
    y + side,
  ];
  const corners = [
    port(from, lanes[0] ?? to, half),
    ...lanes.flatMap(({ x, y }) => [
      [x, y - half],
      [x, y + half],
    ]),
    port(to, lanes.at(-1) ?? from, -half),
  ];
  return corners.map((corner) => corner.map(Math.round));
}

function boxSvg({ href, name, caption, isUnhealthy, figures = [] }: GraphNode, place: NodeLabel): Html {
  const { width, height } = place;
  const [x, y] = [(place.x ?? 0) - width / 2, (place.y ?? 0) - height / 2];
  const traffic = figures.join(' · ');
  return html`<a href="${href}" aria-label="${name} ${caption} ${traffic}"><rect class="${isUnhealthy ? 'sick' : ''}" x="${x}" y="${y}" width="${width}" height="${height}" rx="10"/>
<text class="name" x="${x + 14}" y="${y + 24}">${isUnhealthy ? '▲ ' : ''}${name.length > lettersMax ? `…${name.slice(2 - lettersMax)}` : name}</text> <text x="${x + 14}" y="${y + 43}">${caption}</text> <text class="traffic" x="${x + 14}" y="${y + 43 + lineHeight}">${traffic}</text></a>`;
}
