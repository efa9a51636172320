import { inLanguage, phrase, t } from '../../model/messages/language.ts';
import { type EntityColumn, entityColumns, entityListTitle, stateAndWorkText } from '../../views/entities/columns.ts';
import { healthRank } from '../../views/entities/health.ts';
import type {
  EntityHealth,
  EntityListKind,
  EntityListView,
  EntityRow,
  EntitySortKey,
} from '../../views/entities/types.ts';
import { shortNamer } from '../../views/work/workloads.ts';
import { type Glyphs, sparkline } from './glyphs.ts';
import { healthStateSymbol } from './health.ts';
import { shownView } from './live-views.ts';
import { fittingWidth, type PanelRow, type TableCell, type TableColumn, type TuiPanel, tableCell } from './table.ts';
import { currentRoute, type UiState } from './ui-state.ts';

const healthStates = { critical: 'down', warning: 'warn', unknown: 'unknown', ok: 'ok' } as const;

/** Amounts are in the unit that a filter such as `cpu:>80` uses. */
const layouts: Record<EntitySortKey, Omit<TableColumn, 'title'> & { amount?(row: EntityRow): number | null }> = {
  name: { width: 12, grow: true, priority: 0, cutAt: 'middle' },
  health: { width: 14, grow: true, priority: 0 },
  ready: { width: 3, priority: 1, amount: ({ ready }) => ready?.count ?? null },
  cpu: { width: 4, priority: 2, amount: ({ cpuRatio }) => cpuRatio && cpuRatio * 100 },
  memory: { width: 4, priority: 2, amount: ({ memoryBytes }) => memoryBytes && memoryBytes / 2 ** 20 },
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

/** The list of the current screen. On the overview, it shows each workload's work beside its state. */
export function liveListPanel(kind: EntityListKind, ui: UiState, glyphs: Glyphs): TuiPanel {
  const { list, problem } = shownView(ui);
  const none = { kind, rows: [], offset: 0, total: 0, unhealthy: 0, foldedHealthy: 0, namespaces: [] };
  return list
    ? currentRoute(ui).screen === 'overview'
      ? workPanel(list, glyphs)
      : entityListPanel(list, glyphs)
    : {
        ...entityListPanel(none, glyphs),
        title: entityListTitle(kind).toUpperCase(),
        empty: problem ?? t`reading ...`,
      };
}

/** A response is drawn many times, and can have thousands of rows. */
const panels = new WeakMap<EntityListView, TuiPanel>();
const workPanels = new WeakMap<EntityListView, TuiPanel>();

export function entityListPanel(list: EntityListView, glyphs: Glyphs, parent: string | null = null): TuiPanel {
  if (!panels.has(list)) panels.set(list, buildPanel(list, glyphs, parent, entityColumns(list.kind)));
  return panels.get(list)!;
}

/** Names and work come first, and usage only as far as there is room. */
function workPanel(list: EntityListView, glyphs: Glyphs): TuiPanel {
  if (!workPanels.has(list)) {
    const shortName = shortNamer(list.rows.map(({ application }) => application));
    const texts: Partial<Record<EntitySortKey, EntityColumn['text']>> = {
      name: ({ name }) => shortName(name),
      health: stateAndWorkText,
    };
    const columns = entityColumns(list.kind).map((column) => ({ ...column, text: texts[column.key] ?? column.text }));
    workPanels.set(list, buildPanel(list, glyphs, null, columns));
  }
  return workPanels.get(list)!;
}

/** These columns are as wide as their texts, up to a limit. One that does not fit is dropped rather than cut. */
const wholeTextMax: Partial<Record<EntitySortKey, number>> = { name: 30, health: 51, version: 32 };

function buildPanel(
  list: EntityListView,
  glyphs: Glyphs,
  parent: string | null,
  shared: readonly EntityColumn[],
): TuiPanel {
  const { kind, total, foldedHealthy, unhealthy } = list;
  const nameWidth = fittingWidth(list.rows.map(shared[0]!.text), wholeTextMax.name!);
  const columns = inLanguage('en', () => entityColumns(kind)).map(({ key, label, isNumeric }, index): TableColumn => {
    // Names and states are never dropped, so together they must fit a terminal of 80 columns.
    const max = key === 'health' ? Math.min(wholeTextMax.health!, 68 - nameWidth) : wholeTextMax[key];
    const texts = list.rows.map((row) => `${key === 'health' ? '.. ' : ''}${shared[index]!.text(row)}`);
    const width = max === undefined ? layouts[key].width : fittingWidth(texts, max);
    return { ...layouts[key], width, title: label, align: isNumeric ? 'right' : 'left' };
  });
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
        : t`${hidden} more, none with a fault`;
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
