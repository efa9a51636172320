import { t, term } from '../../model/messages/language.ts';
import { dateText, formatTimeOfDay } from '../../model/text.ts';
import { entityColumns, stateAndWorkText } from '../../views/entities/columns.ts';
import type { EntityEvent, EntityView, PermittedAction, RelatedEntity } from '../../views/entities/types.ts';
import { type Html, html } from '../../views/html/html.ts';
import { findEntities } from '../../views/impact.ts';
import { shortcutKeyHtml } from '../dialog.ts';
import { entityChartHtml, markTone } from './charts.ts';
import { entityTable, healthHtml } from './entities.ts';
import { holdButton, holdsSection } from './holds.ts';
import { stopImpactSection } from './map.ts';
import { effectTones } from './policy.ts';
import {
  entityHref,
  headlineHtml,
  hrefOf,
  listHtml,
  omittedCountHtml,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';

const marksMax = 6;
const relatedMax = 20;

export function entityScreen({ agent, about, nowMs }: WebScreenProps): Html {
  const inventory = agent.inventory();
  if (inventory === null) return headlineHtml(t`The cluster is not reporting.`);
  const [entity] = findEntities(inventory, about);
  const view = entity && agent.entity(entity);
  if (!view)
    return html`${headlineHtml(t`${about} is not in the observed inventory`)}<p><a href="/stories">${t`Incidents`}</a></p>`;
  const { row, holds, incidents } = view;
  const figures = entityColumns()
    .filter(({ key, text }) => !['name', 'health'].includes(key) && text(row) !== '-')
    .map(({ label, text }) => html`<div><dt>${label}</dt><dd>${text(row)}</dd></div>`);
  const time = (atMs: number) =>
    html`<time>${dateText(atMs) === dateText(nowMs) ? '' : `${dateText(atMs)} `}${formatTimeOfDay(atMs)}</time>`;
  const events = (all: readonly EntityEvent[]) =>
    listHtml(
      all.map(({ atMs, text }) => html`<span>${time(atMs)} ${text}</span>`),
      'rows',
    );
  const past = incidents
    .filter(({ isOpen }) => !isOpen)
    .map(({ id, title, openedAtMs }) => html`<span>${time(openedAtMs)} <a href="/stories/${id}">${title}</a></span>`);
  const open = incidents.filter(({ isOpen }) => isOpen);
  return html`<p class="crumb">${term(view.entity.kind)}</p><div class="buttons title"><h1>${row.name} ${healthHtml(row, stateAndWorkText(row))}</h1>
${holds.some((one) => one.entity === row.key) ? null : holdButton(row.key)}<span><a href="${hrefOf('/logs', { q: row.key })}" aria-keyshortcuts="L">${t`Logs`}${shortcutKeyHtml('L')}</a></span></div>
${open.map(({ id, title }) => html`<p class="warning"><a href="/stories/${id}">${title}</a> <small>${id}</small></p>`)}
<dl class="vitals">${figures}</dl><dl class="facts">${view.facts.map(({ label, value }) => html`<dt>${label}</dt><dd>${value}</dd>`)}</dl>
${holdsSection(holds, nowMs)}${chartsHtml(view, nowMs)}${instancesSection(view)}
<div class="columns"><div>${sectionHtml(t`What the policy allows now`, permittedHtml(view.permitted))}${open[0] ? html`<p><a href="/stories/${open[0].id}/propose">${t`Propose a plan`}</a></p>` : null}
${sectionHtml(t`Changes`, events(view.changes))}${sectionHtml(t`Events`, events(view.events))}</div>
<div>${sectionHtml(t`Depends on`, relatedHtml(view.dependsOn))}${sectionHtml(t`Needed by`, relatedHtml(view.dependents))}${stopImpactSection(inventory, view.entity)}${sectionHtml(t`Earlier incidents`, listHtml(past, 'rows'))}</div></div>`;
}

function chartsHtml({ charts, changes }: EntityView, nowMs: number): Html {
  if (charts.length === 0) return html`<p class="pager"><small>${t`No source reports metrics for it.`}</small></p>`;
  const fromMs = Math.min(...charts.map(({ measured }) => measured[0]![0]));
  const marks = changes
    .filter(({ atMs }) => atMs >= fromMs && atMs <= nowMs)
    .slice(0, marksMax)
    .reverse();
  const legend = marks.map(
    (mark) =>
      html`<li class="${markTone(mark)}"><time>${formatTimeOfDay(mark.atMs)}</time><div>${mark.text}</div></li>`,
  );
  return html`<div class="gallery">${charts.map((chart) => entityChartHtml(chart, marks, fromMs, nowMs))}</div><ol class="moments">${legend}</ol>`;
}

function instancesSection({ instances, row }: EntityView): Html | null {
  if (instances === null) return null;
  const more = instances.total + instances.foldedHealthy - instances.rows.length;
  const all = html`<p class="pager"><a href="${hrefOf('/entities', { kind: 'instances', parent: row.key, healthy: 'show' })}">${t`${more} more`}</a></p>`;
  return sectionHtml(t`Instances`, html`${entityTable(instances)}${more > 0 ? all : null}`);
}

function permittedHtml(all: readonly PermittedAction[]): Html | null {
  if (all.length === 0) return null;
  const rows = all.map(
    ({ title, effect, why }) =>
      html`<div><code>${title}</code><br><small>${why}</small></div><span class="state ${effectTones[effect]}">${term(effect)}</span>`,
  );
  return html`<p><small>${t`The guard's verdicts, supposing a confident diagnosis.`}</small></p>${listHtml(rows, 'rows verdicts')}`;
}

function relatedHtml(all: readonly RelatedEntity[]): Html | null {
  const rows = all
    .slice(0, relatedMax)
    .map(
      ({ key, name, health, stateText }) =>
        html`<span><a href="${entityHref(key)}">${name}</a> <small>${term(key.split('/')[0]!)}</small></span>${healthHtml({ health }, stateText)}`,
    );
  return all.length === 0 ? null : html`${listHtml(rows, 'rows')}${omittedCountHtml(all, relatedMax)}`;
}
