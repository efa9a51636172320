import { entityEndpoints } from '../../api/entity-endpoints.ts';
import { t } from '../../model/messages/language.ts';
import { type EntityColumn, entityColumns, entityListTitle } from '../../views/entities/columns.ts';
import { type EntityListView, type EntityRow, entityListKinds } from '../../views/entities/types.ts';
import { type Html, html } from '../../views/html/html.ts';
import { sparklineSvg } from './charts.ts';
import { entityHref, headlineHtml, hrefOf, searchField, type WebScreenProps } from './screen.ts';

const tones = { critical: 'missed', warning: 'other', unknown: 'seen', ok: 'held' } as const;

/** A workload that only runs is grey, since nothing shows that it does its work. */
export function healthHtml({ health, work }: Pick<EntityRow, 'health' | 'work'>, text: string): Html {
  return html`<span class="state ${health === 'ok' && work?.state === 'unknown' ? 'idle' : tones[health]}">${text}</span>`;
}

export function entityListScreen({ agent, query, about }: WebScreenProps): Html | null {
  const asked = entityEndpoints.entities.query.safeParse({ ...query, filter: about }).data;
  if (asked === undefined) return null;
  const { kind, namespace, parent, sort, limit } = asked;
  const reverse = asked.reverse === 'true';
  const list = agent.entities({ ...asked, reverse });
  if (list === null) return headlineHtml(t`The cluster is not reporting.`);
  const { rows, offset, total, unhealthy, foldedHealthy, namespaces } = list;
  const href = (changes: Record<string, string>) => hrefOf('/entities', { ...query, offset: '', ...changes });
  const tabs = entityListKinds.map(
    (one) =>
      html`<a href="${hrefOf('/entities', { kind: one, namespace })}" aria-current="${String(one === kind)}">${entityListTitle(one)}</a>`,
  );
  const heading = ({ key, label }: EntityColumn) =>
    html`<a href="${href({ sort: key, reverse: key === sort && !reverse ? 'true' : '' })}">${label}${key !== sort ? '' : reverse ? ' ↑' : ' ↓'}</a>`;
  const scope = [kind !== 'namespaces' && namespaces.length > 0 && namespace, parent].filter(Boolean).join(', ');
  const links = [
    offset > 0 && ([href({ offset: String(Math.max(0, offset - limit)) }), t`Previous page`] as const),
    offset + rows.length < total && ([href({ offset: String(offset + limit) }), t`Next page`] as const),
    foldedHealthy > 0 && ([href({ healthy: 'show' }), t`Show ${foldedHealthy} without a fault`] as const),
  ].flatMap((link) => (link ? html`<a href="${link[0]}">${link[1]}</a>` : []));
  return html`<nav class="tabs" aria-label="${t`Lists`}">${tabs}</nav>
${headlineHtml(entityListTitle(kind), total + foldedHealthy === 0 ? '' : t`${total + foldedHealthy - unhealthy} of ${total + foldedHealthy} without a fault`)}
${scope && html`<p class="lead">${scope} · <a href="${href({ namespace: '', parent: '' })}">${t`Show all`}</a></p>`}${searchField(about, { kind, namespace, parent })}
${rows.length === 0 ? html`<p class="pager">${t`Nothing to list.`}</p>` : entityTable(list, heading)}
<p class="pager">${total > rows.length ? html`<small>${offset + 1}–${offset + rows.length} / ${total}</small>` : null}${links}</p>`;
}

export function entityTable(
  { kind, rows }: EntityListView,
  heading = ({ label }: EntityColumn) => html`${label}`,
): Html {
  const columns = entityColumns(kind);
  const hasTrend = rows.some(({ trend }) => trend.length > 1);
  const head = columns.map(
    (one) => html`<th scope="col" class="${one.isNumeric ? 'amount' : ''}">${heading(one)}</th>`,
  );
  const trendHead = html`<th scope="col">${t`${kind === 'queues' ? t`Backlog` : 'CPU'}, last 30 min`}</th>`;
  const body = rows.map(
    (row) =>
      html`<tr id="row-${row.key}">${columns.map((column) => cellHtml(column, row))}${hasTrend ? html`<td>${sparklineSvg(row.trend)}</td>` : null}</tr>`,
  );
  return html`<div class="scroll entities"><table><thead><tr>${head}${hasTrend ? trendHead : null}</tr></thead><tbody>${body}</tbody></table></div>`;
}

function cellHtml({ key, text, isNumeric }: EntityColumn, row: EntityRow): Html {
  if (key === 'name')
    return html`<th scope="row"><a href="${row.entity ? entityHref(row.key) : hrefOf('/entities', { namespace: row.name })}">${row.name}</a></th>`;
  if (key === 'health')
    return html`<td>${healthHtml(row, text(row))}${row.work ? html`<br><small>${row.work.text}</small>` : null}</td>`;
  if (key === 'node' && row.nodeId)
    return html`<td><a href="${entityHref(`node/${row.nodeId}`)}">${row.nodeId}</a></td>`;
  return html`<td class="${isNumeric ? 'amount' : ''}">${text(row)}</td>`;
}
