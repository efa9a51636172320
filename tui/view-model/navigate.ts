import { t } from '../../model/messages/language.ts';
import { currentDecisions } from '../../views/current-decisions.ts';
import { namespacesOf } from '../../views/entities/namespaces.ts';
import { activeCandidatePicker } from './candidates-screen.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import type { KeyAction } from './keymap.ts';
import {
  cyclePanelFocus,
  moveCursor,
  panelInFocus,
  pinSelection,
  reverseSortOrder,
  rowInFocus,
  sortByNextColumn,
  subjectInFocus,
} from './panel-focus.ts';
import { cycleCandidateValue, toggleCandidateAction } from './proposal-flow.ts';
import { resolveEntityKey } from './row-entities.ts';
import { findColumnIndex } from './row-filter.ts';
import { subjectOf } from './subject.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import {
  currentRoute,
  isListScreen,
  navigateToRoute,
  numberedScreens,
  routeKey,
  type ScreenName,
  type UiState,
} from './ui-state.ts';

const halfPageRows = 8;

type NavigationAction = Exclude<
  KeyAction,
  | 'quit'
  | 'faster'
  | 'slower'
  | 'hold-time'
  | 'approve'
  | 'reject'
  | 'own'
  | 'override'
  | 'feedback'
  | 'mute'
  | 'draft'
  | 'propose'
  | 'command'
  | 'pause'
  | 'pause-entity'
  | 'adopt'
  | 'copy'
  | 'copy-text'
>;

/** The actions that only change what is shown. */
export function navigate(
  ui: UiState,
  action: NavigationAction,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): UiState {
  switch (action) {
    case 'up':
      return moveCursor(ui, -1, snapshot, view);
    case 'down':
      return moveCursor(ui, 1, snapshot, view);
    case 'half-up':
      return moveCursor(ui, -halfPageRows, snapshot, view);
    case 'half-down':
      return moveCursor(ui, halfPageRows, snapshot, view);
    case 'first':
      return currentRoute(ui).screen === 'logs'
        ? followNewest(ui)
        : moveCursor(ui, Number.NEGATIVE_INFINITY, snapshot, view);
    case 'last':
      return moveCursor(ui, Number.POSITIVE_INFINITY, snapshot, view);
    case 'open':
    case 'value':
      return onRow(ui, action, snapshot, view);
    case 'decision':
      return nextDecision(ui, snapshot);
    case 'back':
      return back(ui);
    case 'history-back':
      return { ...ui, historyIndex: Math.max(0, ui.historyIndex - 1), scroll: 0 };
    case 'history-forward':
      return { ...ui, historyIndex: Math.min(ui.history.length - 1, ui.historyIndex + 1), scroll: 0 };
    case 'next-panel':
      return cyclePanelFocus(ui, 1, snapshot, view);
    case 'previous-panel':
      return cyclePanelFocus(ui, -1, snapshot, view);
    case 'filter':
      return { ...ui, isFiltering: true };
    case 'sort':
      return sortByNextColumn(ui, snapshot, view);
    case 'flip':
      return reverseSortOrder(ui, snapshot, view);
    case 'clear':
      return { ...ui, filter: { ...ui.filter, [routeKey(ui)]: '' }, sort: {}, namespace: '' };
    case 'fold':
      return { ...ui, isUnfolded: !ui.isUnfolded };
    case 'evidence':
      return go(ui, 'incident', snapshot, view);
    case 'checks': {
      const id = subjectInFocus(ui, snapshot, view).decisionId;
      const next = id && navigateToRoute(ui, { screen: 'plan', id });
      return next ? { ...next, scroll: 0, showsChecks: !next.showsChecks } : ui;
    }
    case 'freeze':
      return { ...ui, isFrozen: !ui.isFrozen };
    default:
      return go(ui, action.slice('go-'.length) as ScreenName, snapshot, view);
  }
}

/** Switches to a screen. The incident screen shows the focused incident, or else the newest. */
function go(ui: UiState, screen: ScreenName, snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const { entity, incidentId, decisionId = '' } = subjectInFocus(ui, snapshot, view);
  if (screen === 'logs' || screen === 'entity') {
    const id = entity === null ? null : resolveEntityKey(snapshot, entity);
    if (id === null) return { ...ui, typed: `${screen} ` };
    return screen === 'logs' ? openLogs(ui, id) : navigateToRoute(ui, { screen, id });
  }
  if (screen !== 'incident' && screen !== 'brief')
    return { ...navigateToRoute(ui, { screen, id: null }), isUnfolded: false };
  const id = incidentId ?? [...snapshot.knowledge.incidents.keys()].at(-1);
  if (id === undefined) return { ...ui, notice: t`there is no incident` };
  return { ...navigateToRoute(ui, { screen, id }), selected: { ...ui.selected, decision: decisionId } };
}

function openLogs(ui: UiState, id: string): UiState {
  return followNewest(navigateToRoute(ui, { screen: 'logs', id }));
}

/** Clears the log selection, so that the cursor follows the newest line. */
function followNewest(ui: UiState): UiState {
  return { ...ui, selected: { ...ui.selected, logs: '' } };
}

function nextDecision(ui: UiState, snapshot: UiSnapshot): UiState {
  const { incidentId, decisionId } = subjectOf([], snapshot, ui);
  const ids = incidentId ? currentDecisions(snapshot.knowledge, incidentId).map((one) => one.id) : [];
  const at = ids.indexOf(decisionId!);
  const decision = ids[(at + 1) % ids.length];
  if (decision === undefined || decision === ids[at]) return { ...ui, notice: t`no other plan is open here` };
  const next = currentRoute(ui).screen === 'plan' ? navigateToRoute(ui, { screen: 'plan', id: decision }) : ui;
  return { ...next, scroll: 0, selected: { ...ui.selected, decision } };
}

function onRow(ui: UiState, action: 'open' | 'value', snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const [picker, row] = [activeCandidatePicker(ui), rowInFocus(ui, snapshot, view)];
  if (picker === null || row === undefined) return action === 'open' ? open(ui, snapshot, view) : ui;
  return (action === 'open' ? toggleCandidateAction : cycleCandidateValue)(ui, picker, row.id);
}

function open(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const { opens, sets } = rowInFocus(ui, snapshot, view) ?? {};
  if (!opens) return ui;
  const { screen, id } = opens;
  if (screen !== 'audit' && screen !== 'map')
    return { ...navigateToRoute(pinSelection(ui, snapshot, view), opens), ...sets };
  return { ...navigateToRoute(ui, { screen, id: null }), selected: { ...ui.selected, [screen]: id! } };
}

function back(ui: UiState): UiState {
  if (ui.showsChecks) return { ...ui, showsChecks: false, scroll: 0 };
  if ((ui.filter[routeKey(ui)] ?? '') !== '') return { ...ui, filter: { ...ui.filter, [routeKey(ui)]: '' } };
  if (ui.historyIndex > 0) return { ...ui, historyIndex: ui.historyIndex - 1, scroll: 0 };
  return navigateToRoute(ui, { screen: numberedScreens[0], id: null });
}

export function runWithArgument(
  ui: UiState,
  action: KeyAction,
  given: string,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): UiState {
  const unknown = { ...ui, notice: t`nothing here is named ${given}; Tab lists the names` };
  const list = action.slice('go-'.length);
  if (isListScreen(list)) {
    const screen = list === 'namespaces' ? 'workloads' : list;
    if (given === 'all' || namespacesOf(snapshot.inventory).includes(given))
      return { ...navigateToRoute(ui, { screen, id: null }), namespace: given === 'all' ? '' : given };
    const id = list === 'namespaces' ? null : resolveEntityKey(snapshot, given);
    return id === null ? unknown : navigateToRoute(ui, { screen, id });
  }
  switch (action) {
    case 'go-brief':
    case 'go-incident': {
      if (/^D-\d+$/i.test(given)) return navigateToRoute(ui, { screen: 'plan', id: given.toUpperCase() });
      const id = `INC-${given.replace(/^INC-/i, '').padStart(4, '0')}` as const;
      const screen = action === 'go-brief' ? 'brief' : 'incident';
      return snapshot.knowledge.incidents.has(id) ? navigateToRoute(ui, { screen, id }) : unknown;
    }
    case 'go-entity':
    case 'go-logs':
    case 'go-map': {
      const id = resolveEntityKey(snapshot, given);
      if (id === null) return unknown;
      if (action === 'go-entity') return navigateToRoute(ui, { screen: 'entity', id });
      if (action === 'go-logs') return openLogs(ui, id);
      return {
        ...navigateToRoute(ui, { screen: 'map', id: null }),
        filter: { ...ui.filter, map: '' },
        selected: { ...ui.selected, map: id },
      };
    }
    case 'go-policy':
      return { ...navigateToRoute(ui, { screen: 'policy', id: null }), filter: { ...ui.filter, policy: given } };
    case 'sort': {
      const { key = '', columns = [] } = panelInFocus(ui, snapshot, view)?.panel ?? {};
      const column = findColumnIndex(columns, given);
      return column < 0
        ? unknown
        : { ...ui, sort: { ...ui.sort, [key]: { column, isFlipped: given.startsWith('-') } } };
    }
    case 'filter':
      return { ...ui, filter: { ...ui.filter, [routeKey(ui)]: given } };
    default:
      return { ...ui, notice: t`this command takes no arguments` };
  }
}
