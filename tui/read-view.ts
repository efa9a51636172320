import { t } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import { healthRank } from '../views/entities/health.ts';
import type { EntityListView } from '../views/entities/types.ts';
import { fetchErrorText } from './api-client.ts';
import { poll } from './poll.ts';
import type { ViewReader } from './source.ts';
import type { ViewRequest } from './view-model/live-views.ts';
import type { LiveView } from './view-model/ui-state.ts';

/** The largest page that the API serves. */
const pageRows = 500;
/** Per page, so that a long list costs the agent no more requests than a short one. */
const pollIntervalMs = 2_000;
/** A brief has the guard evaluate its whole menu, and its lines should stay in place while they are read. */
const briefIntervalMs = 15_000;

export async function readView(reader: ViewReader, request: ViewRequest): Promise<LiveView> {
  try {
    if (request.kind === 'list') return { list: await readList(reader, request) };
    if (request.kind === 'brief') {
      const brief = await reader.brief?.(request.id);
      return brief ? { brief: brief.text } : { problem: t`the agent does not know ${request.id}` };
    }
    if (request.kind === 'traffic') return { traffic: (await reader.traffic?.()) ?? null };
    if (request.kind === 'investigation') {
      const {
        briefing,
        investigation = null,
        newLogLines = [],
        abnormalSeries = [],
      } = (await reader.incident?.(request.id)) ?? {};
      return { investigation, newLogLines, abnormalSeries, ...(briefing && { briefing }) };
    }
    const found = await (request.kind === 'card' ? reader.card(request.id) : reader.entity(request.id));
    return found ? { [request.kind]: found } : { problem: t`the agent does not know ${request.id}` };
  } catch (error) {
    return { problem: escapeForDisplay(fetchErrorText(error)) };
  }
}

async function readList(reader: ViewReader, request: ViewRequest & { kind: 'list' }): Promise<EntityListView> {
  const { id: kind, namespace, parent, isWhole } = request;
  const page = async (offset: number) => {
    // By name, since a change of health between two requests would move a row to another page.
    const paging = isWhole && ({ sort: 'name', limit: pageRows, offset } as const);
    const list = await reader.entities({ kind, ...(namespace && { namespace }), ...(parent && { parent }), ...paging });
    if (list === null) throw new Error(t`no inventory of the cluster yet`);
    return list;
  };
  const first = await page(0);
  if (!isWhole) return first;
  const rows = new Map(first.rows.map((row) => [row.key, row]));
  for (let offset = pageRows; offset < first.total; offset += pageRows)
    for (const row of (await page(offset)).rows) rows.set(row.key, row);
  const worstFirst = [...rows.values()].sort((a, b) => healthRank(a.health) - healthRank(b.health));
  return { ...first, rows: worstFirst, total: rows.size };
}

/** Polls a view; returns a function that stops polling. */
export function followView(reader: ViewReader, request: ViewRequest, onRead: (view: LiveView) => void): () => void {
  const intervalMsAfter = (view: LiveView) =>
    request.kind === 'brief' ? briefIntervalMs : pollIntervalMs * Math.ceil((view.list?.rows.length || 1) / pageRows);
  return poll(() => readView(reader, request), intervalMsAfter, onRead);
}
