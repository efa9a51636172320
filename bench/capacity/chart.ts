/** `node bench/capacity/chart.ts ROOT > docs/img/capacity.svg`: cost against violations, summed and trace by trace. */
import { numberTicks } from '../../views/html/axis.ts';
import { type Html, html } from '../../views/html/html.ts';
import { lostMinutesAtCost, paretoFrontier, type ScalerScore, sumScalerScores } from './simulate-scalers.ts';
import { simulatePublicTraces } from './traces.ts';

type Box = readonly [left: number, top: number, width: number, height: number];
const names = {
  lag: 'lag scaling',
  hpa: 'HPA, its best settings',
  static: 'static p99',
  homeostat: 'Homeostat',
} as const;

/** Draws one panel, with minutes lost on a logarithmic axis. */
function panel(
  title: string,
  scores: readonly ScalerScore[],
  [left, top, width, height]: Box,
  isLabelled: boolean,
): Html {
  const of = (family: string) => scores.filter((one) => one.family === family);
  const hoursMax = 1.15 * Math.max(...[...of('homeostat'), ...of('static')].map((one) => one.memberHours));
  const powers = isLabelled ? [2, 3, 4, 5] : [0, 1, 2, 3, 4];
  const x = (hours: number) => Math.round((width * hours) / hoursMax);
  const y = (minutes: number) =>
    Math.round(height * (1 - (Math.log10(Math.max(1, minutes)) - powers[0]!) / (powers.length - 1)));
  const curves = Object.entries(names).map(([family, name]) => {
    const points = (family === 'homeostat' ? of(family) : paretoFrontier(of(family))).map((one) => ({
      ...one,
      x: x(one.memberHours),
      y: y(one.lostMinutes),
    }));
    const [first] = points;
    const dots = family === 'homeostat' || family === 'static' ? points : [];
    const covers = isLabelled && family === 'homeostat' ? points : [];
    return html`<g class="${family}"><polyline points="${points.map((one) => html`${one.x},${one.y}`)}"/>
${dots.map((one) => html`<circle cx="${one.x}" cy="${one.y}" r="${family === 'static' ? 4 : 2.5}"/>`)}
${covers.map((one) => html`<text x="${one.x - 26}" y="${Math.min(one.y + 17, height)}">${one.setting}</text>`)}
${isLabelled ? html`<text x="${first!.x + (family === 'static' ? 78 : -10)}" y="${first!.y}" text-anchor="end">${name}</text>` : null}</g>`;
  });
  const ours = of('homeostat').find(({ setting }) => setting === 'p95')!;
  const theirs = Math.round(lostMinutesAtCost(ours.memberHours, of('hpa')));
  const isWorse = ours.lostMinutes > theirs;
  return html`<g transform="translate(${left} ${top})"><text class="title" y="-30">${title}</text>
<text y="-12" class="${isWorse ? 'worse' : ''}">${isWorse ? 'Worse:' : 'p95 loses'} ${ours.lostMinutes} min, the HPA ${theirs}${isLabelled ? ' at the same cost' : ''}</text>
${powers.map((power) => html`<path d="M0 ${y(10 ** power)}h${width}"/><text x="-6" y="${y(10 ** power) + 4}" text-anchor="end">${power === 0 ? '≤ 1' : 10 ** power}</text>`)}
${numberTicks(0, hoursMax, isLabelled ? 8 : 4).map(({ at, label }) => html`<text x="${x(at)}" y="${height + 18}" text-anchor="middle">${label}</text>`)}
<svg width="${width}" height="${height + 5}">${curves}</svg></g>`;
}

const traces = simulatePublicTraces(process.argv[2] ?? '.');
const height = 420 + 220 * Math.ceil(traces.size / 3);
const title = `SLO minutes lost (up) against member-hours (right), a week of ${traces.size} traces summed`;
console.log(
  html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 920 ${height}" role="img"><title>${title}</title>
<style>:root{--paper:#fbfaf8;--ink:#1d1c1a;--soft:#6a6760;--line:#e6e3dc;--blue:#2456a6;--amber:#a8680c;color:var(--soft);font:13px Inter,system-ui,sans-serif}
@media (prefers-color-scheme:dark){:root{--paper:#161614;--ink:#eceae5;--soft:#a19d94;--line:#33322d;--blue:#8fb4ee;--amber:#e0ab5c}}
rect{fill:var(--paper)} text,circle{fill:currentColor} path{stroke:var(--line)} polyline{fill:none;stroke:currentColor;stroke-width:1.5}
.title{font-size:15px;font-weight:600} .title,.hpa,.static{color:var(--ink)} .homeostat{color:var(--blue)} .lag{stroke-dasharray:4 4} .worse{color:var(--amber)}</style>
<rect width="920" height="${height}"/>
${panel(title, sumScalerScores([...traces.values()]), [70, 60, 820, 320], true)}
${[...traces].map(([name, scores], i) => panel(name, scores, [70 + 295 * (i % 3), 470 + 220 * Math.floor(i / 3), 230, 135], false))}
</svg>`.markup,
);
