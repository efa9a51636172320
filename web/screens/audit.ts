import { t, term } from '../../model/messages/language.ts';
import { dateText, formatTimeOfDay } from '../../model/text.ts';
import { type AuditRow, auditEffectLabel, auditRows } from '../../views/audit.ts';
import { type Html, html } from '../../views/html/html.ts';
import {
  headlineHtml,
  hrefOf,
  listHtml,
  matchesSearch,
  searchField,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';

const pageRows = 50;
const batchRows = 200;
/** A search that finds nothing must not read a year's journal inside the agent's process. */
const scannedMax = 2_000;

/** The journal, newest first. Pages are cut by sequence number, so new rows do not shift an older page. */
export function auditScreen({ agent, query, about }: WebScreenProps): Html | null {
  if (!/^\d*$/.test(query.before ?? '')) return null;
  const all = query.all === 'true';
  const end = Math.min(agent.headSeq() + 1, Number(query.before || Number.POSITIVE_INFINITY));
  const found: AuditRow[] = [];
  let from = end;
  while (from > 1 && found.length <= pageRows && end - from < scannedMax) {
    const to = from;
    from = Math.max(1, to - batchRows);
    const batch = Iterator.from(agent.rows(from))
      .take(to - from)
      .filter(({ seq }) => seq < to)
      .toArray();
    const incidentIds = new Map(
      batch.map(({ seq, record }) => [seq, 'incidentId' in record ? record.incidentId : null]),
    );
    const wanted = auditRows(batch, { sinceMs: 0, all }).filter(({ seq, id, who, what, target, result }) =>
      matchesSearch([id, incidentIds.get(seq), who, what, target, result].join(' '), about),
    );
    found.push(...wanted.reverse());
  }
  const rows = found.slice(0, pageRows);
  const before = found.length > pageRows ? rows.at(-1)!.seq : from;
  const link = (changes: Record<string, string>, text: string) =>
    html`<a href="${hrefOf('/audit', { ...query, ...changes })}">${text}</a>`;
  return html`${headlineHtml(t`Audit log`)}${searchField(about, { all: query.all })}
${[...Map.groupBy(rows, ({ atMs }) => dateText(atMs))].map(([day, own]) => sectionHtml(day, listHtml(own.map(rowHtml), 'rows audit'))!)}
<p class="pager">${rows.length === 0 ? html`<span>${t`Nothing found in ${end - from} records.`}</span>` : null}${query.before ? link({ before: '' }, t`Newest`) : null}${before > 1 ? link({ before: String(before) }, t`Older`) : null}${all ? link({ all: '' }, t`Decisions only`) : link({ all: 'true' }, t`Also signals and incidents`)}</p>`;
}

function rowHtml(row: AuditRow): Html {
  const { seq, atMs, id, who, what, target, result } = row;
  const subject = [what, target !== null && !what.includes(target) && target, term(auditEffectLabel(row) ?? '')]
    .filter(Boolean)
    .join(' · ');
  const href = id?.startsWith('INC-') ? `/stories/${id}` : hrefOf('/audit', { q: id?.split('.')[0] });
  return html`<time id="seq-${seq}">${formatTimeOfDay(atMs)}</time><span>${id && html`<a href="${href}">${id}</a>`}</span><div>${subject}<br><small>${result && term(result)}</small></div><small>${term(who)}</small>`;
}
