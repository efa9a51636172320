import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, navigateToRoute, type UiRoute, type UiState } from './ui-state.ts';

/** Opens the screen of each stage of the demo's walk, unless the user is typing or has gone elsewhere. */
export function followDemoStage(ui: UiState, { day }: UiSnapshot): UiState {
  const stage = day?.stage ?? null;
  if (stage?.name === ui.demoStage?.name || ui.dialog !== null || ui.typed !== null || ui.isFiltering || ui.isFrozen)
    return ui;
  const { screen, id } = currentRoute(ui);
  const isFollowing = screen === 'overview' || id === ui.demoStage?.incidentId || id === ui.demoStage?.decisionId;
  let route: UiRoute = { screen: 'overview', id: null };
  if (stage)
    route =
      stage.name === 'evidence'
        ? { screen: 'incident', id: stage.incidentId }
        : { screen: 'plan', id: stage.decisionId };
  return { ...(isFollowing ? navigateToRoute(ui, route) : ui), demoStage: stage };
}
