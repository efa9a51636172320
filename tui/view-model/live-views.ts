import type { DecisionId } from '../../model/entity.ts';
import type { EntityListKind } from '../../views/entities/types.ts';
import { currentRoute, isListScreen, type LiveView, type UiState } from './ui-state.ts';

/** What a screen needs beyond the journal, because only the agent holds the series. */
export type ViewRequest =
  | { readonly kind: 'entity'; readonly id: string }
  | { readonly kind: 'investigation'; readonly id: string }
  | { readonly kind: 'brief'; readonly id: string }
  | { readonly kind: 'traffic' }
  | { readonly kind: 'card'; readonly id: DecisionId }
  | {
      readonly kind: 'list';
      readonly id: EntityListKind;
      readonly namespace: string;
      readonly parent: string;
      /** All rows instead of the first page. Filters and sorting run in this process, and must see every row. */
      readonly isWhole: boolean;
    };

/** Enough for Esc to show the earlier screens at once. */
const viewsKept = 8;

export function wantedView(ui: UiState): ViewRequest | null {
  const { screen, id } = currentRoute(ui);
  if (screen === 'entity') return { kind: 'entity', id: id! };
  if (screen === 'incident' && id !== null) return { kind: 'investigation', id };
  if (screen === 'brief' && id !== null) return { kind: 'brief', id };
  if (screen === 'map') return { kind: 'traffic' };
  if (screen === 'plan') return { kind: 'card', id: id as DecisionId };
  const list = screen === 'overview' ? 'workloads' : screen;
  if (!isListScreen(list)) return null;
  const isWhole = ui.isUnfolded || Boolean(ui.filter[screen]) || list in ui.sort;
  return { kind: 'list', id: list, namespace: id === null ? ui.namespace : '', parent: id ?? '', isWhole };
}

const keyOf = (request: ViewRequest | null) => JSON.stringify({ ...request, isWhole: undefined });

export const shownView = (ui: UiState): LiveView => ui.views[keyOf(wantedView(ui))] ?? {};

export function withLiveView(ui: UiState, request: ViewRequest, read: LiveView): UiState {
  const { [keyOf(request)]: earlier, ...others } = ui.views;
  const view = read.problem === undefined ? read : { ...earlier, ...read };
  const views = Object.fromEntries([...Object.entries(others), [keyOf(request), view]].slice(-viewsKept));
  return { ...ui, views };
}
