import { inLanguage, phrase, t } from '../../model/messages/language.ts';
import { entityColumns, entityListTitle } from '../../views/entities/columns.ts';
import { healthRank } from '../../views/entities/health.ts';
import type {
  EntityHealth,
  EntityListKind,
  EntityListView,
  EntityRow,
  EntitySortKey,
} from '../../views/entities/types.ts';
import { type Glyphs, sparkline } from './glyphs.ts';
import { healthStateSymbol } from './health.ts';
import { shownView } from './live-views.ts';
import { type PanelRow, type TableCell, type TableColumn, type TuiPanel, tableCell } from './table.ts';
import type { UiState } from './ui-state.ts';

const healthStates = { critical: 'down', warning: 'warn', unknown: 'unknown', ok: 'ok' } as const;

/** Amounts are in the unit that a filter such as `cpu:>80` uses. */
const layouts: Record<EntitySortKey, Omit<TableColumn, 'title'> & { amount?(row: EntityRow): number | null }> = {
  name: { width: 12, grow: true, priority: 0, cutAt: 'middle' },
  health: { width: 14, grow: true, priority: 0 },
  ready: { width: 3, priority: 1, amount: ({ ready }) => ready?.count ?? null },
  cpu: { width: 4, priority: 1, amount: ({ cpuRatio }) => cpuRatio && cpuRatio * 100 },
  memory: { width: 4, priority: 1, amount: ({ memoryBytes }) => memoryBytes && memoryBytes / 2 ** 20 },
  restarts: { width: 2, priority: 2, amount: (row) => row.restarts },
  age: { width: 4, priority: 4, amount: ({ ageMs }) => ageMs && ageMs / 60_000 },
  version: { width: 7, grow: true, priority: 3, cutAt: 'middle' },
  node: { width: 8, grow: true, priority: 5, cutAt: 'middle' },
  depth: { width: 4, priority: 1, amount: (row) => row.depth },
  oldest: { width: 4, priority: 1, amount: ({ oldestMs }) => oldestMs && oldestMs / 1_000 },
};

export function entityStateCell(health: EntityHealth, text: string): TableCell {
  const { mark, style } = healthStateSymbol(healthStates[health]);
  return tableCell(`${mark} ${text}`, style, healthRank(health));
}

/** The list of the current screen. */
export function liveListPanel(kind: EntityListKind, ui: UiState, glyphs: Glyphs): TuiPanel {
  const { list, problem } = shownView(ui);
  const none = { kind, rows: [], offset: 0, total: 0, unhealthy: 0, foldedHealthy: 0, namespaces: [] };
  return list
    ? entityListPanel(list, glyphs)
    : {
        ...entityListPanel(none, glyphs),
        title: entityListTitle(kind).toUpperCase(),
        empty: problem ?? t`reading ...`,
      };
}

/** A response is drawn many times, and can have thousands of rows. */
const panels = new WeakMap<EntityListView, TuiPanel>();

export function entityListPanel(list: EntityListView, glyphs: Glyphs, parent: string | null = null): TuiPanel {
  if (!panels.has(list)) panels.set(list, buildPanel(list, glyphs, parent));
  return panels.get(list)!;
}

function buildPanel(list: EntityListView, glyphs: Glyphs, parent: string | null): TuiPanel {
  const { kind, total, foldedHealthy, unhealthy } = list;
  const shared = entityColumns(kind);
  const columns = inLanguage('en', () => entityColumns(kind)).map(
    ({ key, label, isNumeric }): TableColumn => ({
      ...layouts[key],
      title: label,
      align: isNumeric ? 'right' : 'left',
    }),
  );
  const trendTitle = kind === 'queues' ? phrase('LAST 30 MIN') : phrase('CPU, 30 MIN');
  if (list.rows.some(({ trend }) => trend.length > 0))
    columns.push({ title: trendTitle, width: 15, priority: 6, isGraphic: true });
  const rows = list.rows.map((row): PanelRow => {
    const cells = shared.map(({ key, text, isNumeric }) => {
      if (key === 'health') return entityStateCell(row.health, text(row));
      return tableCell(text(row), 'plain', isNumeric ? (layouts[key].amount?.(row) ?? Number.NaN) : text(row));
    });
    if (columns.length > cells.length) cells.push(tableCell(sparkline(row.trend.slice(-15), glyphs), 'dim'));
    if (row.entity !== null) return { id: row.key, cells, about: row.key, opens: { screen: 'entity', id: row.key } };
    return {
      id: row.key,
      cells,
      copyText: row.name,
      opens: { screen: 'workloads', id: null },
      sets: { namespace: row.name },
    };
  });
  const hidden = total + foldedHealthy - rows.length;
  if (hidden > 0) {
    const banner =
      unhealthy > rows.length
        ? t`${hidden} more, ${unhealthy - rows.length} of them unhealthy`
        : t`${hidden} more, all healthy`;
    rows.push({
      id: 'folded',
      banner,
      cells: columns.map(() => tableCell('')),
      opens: { screen: kind, id: parent },
      sets: { isUnfolded: true },
    });
  }
  const title = `${entityListTitle(kind).toUpperCase()} (${total + foldedHealthy})`;
  return {
    key: kind,
    title,
    note: unhealthy > 0 ? t`${unhealthy} unhealthy` : '',
    columns,
    rows,
    empty: t`none`,
    share: 2,
  };
}
