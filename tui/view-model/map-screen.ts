import type { Instance, Inventory } from '../../model/inventory.ts';
import { phrase, t, term } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { findEntities, impactView } from '../../views/impact.ts';
import { headingLine } from './bars.ts';
import { detailBlockLines, detailBlockRow, labelledRow } from './blocks.ts';
import { type ClusterPanelEntry, clusterPanelEntries } from './cluster-panel.ts';
import { dependencyTreeLines } from './dependency-tree.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { type HealthState, healthCell, healthLookup, healthStateSymbol } from './health.ts';
import { shownView } from './live-views.ts';
import { type FilteredSortedPanel, panelLines } from './panel-lines.ts';
import { fittingWidth, type TuiPanel, tableCell } from './table.ts';
import { fitToWidth, lineWidth, type ScreenLine, screenLine, styledSpan, type TextSpan } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiState } from './ui-state.ts';

/** The cluster map's list of entities, each with its health and where it runs. */
export function clusterMapPanels(snapshot: UiSnapshot): TuiPanel[] {
  const { inventory } = snapshot;
  const entries = inventory === null ? [] : entriesOf(inventory);
  const healthOf = healthLookup(snapshot);
  return [
    {
      key: 'map',
      title: t`PARTS`,
      note: inventory === null ? '' : t`${inventory.nodes.length} nodes, ${inventory.instances.length} instances`,
      columns: [
        {
          title: phrase('PART'),
          width: fittingWidth(
            entries.map(({ key }) => key),
            48,
          ),
          grow: true,
          priority: 0,
          cutAt: 'middle',
        },
        { title: phrase('HEALTH'), width: 10, priority: 0 },
        { title: phrase('STATE'), width: 16, grow: true, priority: 1 },
        { title: phrase('ON'), width: 18, grow: true, priority: 2 },
      ],
      rows: entries
        .map(({ key, state, on, entities, up }) => {
          const id = escapeForDisplay(key);
          const cells = [
            tableCell(id),
            healthCell(healthOf(entities, up)),
            tableCell(state),
            tableCell(escapeForDisplay(on)),
          ];
          return { id, about: id, opens: { screen: 'entity', id } as const, cells };
        })
        .sort((a, b) => Number(a.cells[1]!.sort) - Number(b.cells[1]!.sort)),
      empty: t`no inventory of the cluster yet`,
      share: 1,
    },
  ];
}

interface Entry extends ClusterPanelEntry {
  readonly state: string;
  readonly on: string;
}

/** Workloads, replica groups and queues, then nodes and instances. */
function entriesOf(inventory: Inventory): Entry[] {
  const leaders = new Map(inventory.replicaGroups.map(({ id, leaderId }) => [`replica-group/${id}`, leaderId]));
  const parts = clusterPanelEntries(inventory).map((part): Entry => {
    const on = leaders.has(part.key) ? t`leader ${leaders.get(part.key) ?? t`none`}` : '';
    return { ...part, state: part.units, on };
  });
  const single = (key: string, state: string, on: string, up: boolean): Entry => {
    return { key, units: '', up: up ? 'all' : 'none', entities: new Set([key]), state, on };
  };
  const nodes = inventory.nodes.map(({ id, state, cordoned, zoneId }) =>
    single(`node/${id}`, cordoned ? t`${term(state)}, cordoned` : term(state), zoneId, state !== 'not-ready'),
  );
  const instances = inventory.instances.map((instance) => {
    const state = isUp(instance) || instance.state !== 'running' ? term(instance.state) : t`running, not ready`;
    return single(`instance/${instance.id}`, state, instance.nodeId ?? '', isUp(instance));
  });
  return [...parts, ...nodes, ...instances];
}

function isUp({ state, ready }: Instance): boolean {
  return state === 'running' && ready !== false;
}

/** The cluster map screen: the dependencies, nodes by zone, the entity list, and the impact if the selected entity stops. */
export function clusterMapScreenLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  if (snapshot.inventory === null) return panelLines(panels, ui, height, view);
  const { inventory } = snapshot;
  const third = Math.floor(height / 3);
  const impact = atMost(
    impactLines(inventory, panels[0]?.selected ?? null, view),
    view.isPlain ? height : Math.max(3, third - 2),
  );
  const zones =
    view.isPlain || inventory.nodes.length < 2 ? [] : atMost(zoneLines(inventory, snapshot, view), third - 1);
  const healthOf = healthLookup(snapshot);
  const health = new Map(clusterPanelEntries(inventory).map(({ key, entities, up }) => [key, healthOf(entities, up)]));
  // The list keeps its two headings, and a row for each of the first parts that are down.
  const down = panels[0]?.rows.filter(({ cells }) => cells[1]?.sort === healthCell('down').sort).length ?? 0;
  const listRowsMin = 2 + Math.min(4, Math.max(2, down));
  const tree = atMost(
    dependencyTreeLines({ inventory, traffic: shownView(ui).traffic, health }, view),
    Math.max(3, Math.min(2 * third, height - zones.length - impact.length - listRowsMin)),
  );
  const top = [...tree, ...zones];
  return [...top, ...panelLines(panels, ui, Math.max(3, height - top.length - impact.length), view), ...impact];
}

function atMost(lines: ScreenLine[], count: number): ScreenLine[] {
  if (lines.length <= count) return lines;
  return [
    ...lines.slice(0, count - 1),
    screenLine(' ', styledSpan(t`${lines.length - count + 1} more are not shown.`, 'dim')),
  ];
}

/** One row per zone, the worst first. A zone that does not fit shows only what is unhealthy, and counts the rest. */
function zoneLines(inventory: Inventory, snapshot: UiSnapshot, view: TuiDisplayOptions): ScreenLine[] {
  const healthOf = healthLookup(snapshot);
  const onNode = Map.groupBy(inventory.instances, ({ nodeId }) => nodeId);
  const part = (kind: string, id: string, up: boolean) => ({
    id,
    health: healthOf([`${kind}/${id}`], up ? 'all' : 'none'),
  });
  const isUnwell = ({ health }: Part) => health !== 'ok';
  const zones = [...Map.groupBy(inventory.nodes, ({ zoneId }) => zoneId)].map(([zoneId, members]) => {
    const nodes = members.map(({ id, state }) => [
      part('node', id, state !== 'not-ready'),
      ...(onNode.get(id) ?? []).map((one) => part('instance', one.id, isUp(one))),
    ]);
    const unwell = nodes.filter((parts) => parts.some(isUnwell));
    const name = styledSpan(` ${fitToWidth(escapeForDisplay(zoneId), 14, 'left', 'middle')} `, 'strong');
    const whole = [name, ...nodes.slice(0, nodesDrawnMax).flatMap(nodeCells)];
    if (nodes.length <= nodesDrawnMax && lineWidth(whole) <= view.columns + 2) return { unwell, line: whole };
    const count = styledSpan(
      `${t`${nodes.length - unwell.length} of ${nodes.length} nodes healthy`}  `,
      unwell.length > 0 ? 'warn' : 'good',
    );
    const cells = unwell
      .slice(0, nodesDrawnMax)
      .flatMap(([node, ...own]) => nodeCells([node!, ...own.filter(isUnwell)]));
    return { unwell, line: [name, count, ...cells] };
  });
  return [
    headingLine(t`ZONES`, t`.. ok   ! warn   A acting   X down   ? no data`, false, view),
    ...zones.sort((a, b) => b.unwell.length - a.unwell.length).map(({ line }) => line),
  ];
}

const nodesDrawnMax = 16;

interface Part {
  readonly id: string;
  readonly health: HealthState;
}

function nodeCells(parts: readonly Part[]): TextSpan[] {
  const cells = parts.flatMap(({ id, health }, index) => {
    const { mark, style } = healthStateSymbol(health);
    return [
      styledSpan(`${index === 0 ? '[' : ' '}${escapeForDisplay(id)} `, index === 0 ? 'dim' : 'plain'),
      styledSpan(mark, style),
    ];
  });
  return [...cells, styledSpan(']  ', 'dim')];
}

function impactLines(inventory: Inventory, key: string | null, view: TuiDisplayOptions): ScreenLine[] {
  const entity = key === null ? undefined : findEntities(inventory, key)[0];
  if (entity === undefined) return [];
  const impact = renderForDisplay(impactView(inventory, entity));
  const workloads = impact.workloads.map(
    ({ id, healthyBefore, healthyAfter, desired }) => t`${id} ${healthyBefore} -> ${healthyAfter} of ${desired}`,
  );
  const groups = impact.replicaGroups
    .toSorted((a, b) => Number(a.keepsQuorum) - Number(b.keepsQuorum))
    .map(({ id, onlineAfter, quorum, keepsQuorum }) =>
      keepsQuorum
        ? t`${id} keeps quorum (${onlineAfter} online, ${quorum} needed)`
        : t`${id} LOSES quorum (${onlineAfter} online, ${quorum} needed)`,
    );
  const rows = [...groups, ...workloads].map((text) => detailBlockRow(2, text));
  if (impact.dependents.length > 0)
    rows.unshift(labelledRow(styledSpan(t`stops: `, 'bad'), impact.dependents.join(', ')));
  if (impact.weakened.length > 0)
    rows.push(labelledRow(styledSpan(t`degraded:  `, 'warn'), impact.weakened.join(', ')));
  if (rows.length === 0) rows.push(detailBlockRow(0, t`nothing else changes`));
  return detailBlockLines({ title: t`IF ${key} STOPPED`, rows }, view.columns, view);
}
