import { t, translated } from '../../model/messages/language.ts';
import type { WorkChart } from '../../model/telemetry/application-work.ts';
import { sumWork, totalWork, type WorkCounts } from '../../model/telemetry/sli.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { stateAndWorkText } from '../../views/entities/columns.ts';
import type { EntityRow } from '../../views/entities/types.ts';
import { type Html, html } from '../../views/html/html.ts';
import { markLabels, type WorkMark, type WorkPanel } from '../../views/work/panels.ts';
import { sliStateText } from '../../views/work/text.ts';
import { shortNamer } from '../../views/work/workloads.ts';
import { healthHtml } from './entities.ts';
import { entityHref, listHtml } from './screen.ts';

const stateTones = { good: 'held', bad: 'missed', unknown: 'other' } as const;
const markTones = { change: 'other', action: 'acted', repair: 'held' } as const;
const marksMax = 3;
/** In pixels. Good work rises from the axis and bad work hangs from it, so that neither needs a colour. */
const [axisY, barHeight] = [42, 26];

/** Each application's good and bad work over time. */
export function workHtml(panels: readonly WorkPanel[]): Html | null {
  return panels.length === 0 ? null : html`<div class="work">${panels.map(panelHtml)}</div>`;
}

/** Each workload with its state and its work. Only counted good work is green. */
export function workloadsHtml(rows: readonly EntityRow[]): Html | null {
  const shortName = shortNamer(rows.map(({ application }) => application));
  const items = rows.map(
    (row) =>
      html`<span><a href="${entityHref(row.key)}">${shortName(row.name)}</a> <small>${row.ready && t`${row.ready.count} of ${row.ready.of} ready`}</small></span>${healthHtml(row, stateAndWorkText(row))}`,
  );
  return listHtml(items, 'rows workloads');
}

function panelHtml({ rows, marks }: WorkPanel): Html {
  const charts = rows.map(
    ({ title, state, text, chart }) =>
      html`<figure><p><b>${title}</b> <span class="state ${stateTones[state]}">${sliStateText(state)}</span> <small>${text}</small></p>${chartSvg(chart, marks)}</figure>`,
  );
  const listed = marks
    .slice(-marksMax)
    .map(
      ({ kind, atMs, text }) =>
        html`<li><small><time>${minuteText(atMs)}</time> <span class="state ${markTones[kind]}">${translated(markLabels[kind])}</span>: ${text}</small></li>`,
    );
  return html`<div><div class="charts">${charts}</div>${listed.length === 0 ? null : html`<ul>${listed}</ul>`}</div>`;
}

const minuteText = (atMs: number): string => formatTimeOfDay(atMs).slice(0, 5);

function chartSvg({ fromMs, stepMs, steps }: WorkChart, marks: readonly WorkMark[]): Html {
  const x = (step: number) => `${((100 * step) / steps.length).toFixed(2)}%`;
  const counted = steps.filter((step) => step !== null);
  const max = Math.max(1, ...counted.map(totalWork));
  const heightOf = (count: number) => Math.ceil((barHeight * count) / max);
  const countsText = (atMs: number, { good, bad }: WorkCounts) => t`from ${minuteText(atMs)}: ${good} good, ${bad} bad`;
  const bars = steps.flatMap((counts, step) => {
    if (counts === null) return [];
    const bar = (tone: string, y: number, height: number) =>
      html`<rect class="${tone}" x="${x(step + 0.05)}" width="${x(0.9)}" y="${y}" height="${height}"/>`;
    const [good, bad] = [heightOf(counts.good), heightOf(counts.bad)];
    return html`<g><title>${countsText(fromMs + step * stepMs, counts)}</title>${bar('held', axisY - good, good)}${bar('missed', axisY + 1, bad)}</g>`;
  });
  const lines = marks.map(({ kind, atMs, text }) => {
    const at = x((atMs - fromMs) / stepMs);
    return html`<g class="${markTones[kind]}"><title>${text}</title><line x1="${at}" x2="${at}" y1="8" y2="${axisY + barHeight}"/><circle cx="${at}" cy="8" r="4"/></g>`;
  });
  const summary = countsText(fromMs, sumWork(counted));
  const bottom = axisY + barHeight + 14;
  return html`<svg role="img" aria-label="${summary}" height="${bottom + 4}">${bars}<rect width="100%" y="${axisY}" height="1"/>${lines}
<text x="-6" y="${axisY - 8}" text-anchor="end">${t`good`}</text><text x="-6" y="${axisY + 16}" text-anchor="end">${t`bad`}</text>
<text y="${bottom}">${minuteText(fromMs)}</text><text x="100%" y="${bottom}" text-anchor="end">${t`now`}</text></svg>`;
}
