import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, navigateToRoute, type UiRoute, type UiState } from './ui-state.ts';

/** The demo's lines under the header, on every screen. */
export const demoHeadTexts = ({ day }: UiSnapshot): string[] =>
  [day?.caption, day?.planner].flatMap((text) => text || []);

/** Opens the screen of each stage of the demo's walk, unless the user is typing or has gone elsewhere. */
export function followDemoStage(ui: UiState, { day }: UiSnapshot): UiState {
  const stage = day?.stage ?? null;
  if (stage?.name === ui.demoStage?.name || ui.dialog !== null || ui.typed !== null || ui.isFiltering || ui.isFrozen)
    return ui;
  const { screen, id } = currentRoute(ui);
  const isFollowing = screen === 'overview' || id === ui.demoStage?.incidentId || id === ui.demoStage?.decisionId;
  let route: UiRoute = { screen: 'overview', id: null };
  if (stage?.name === 'evidence') route = { screen: 'incident', id: stage.incidentId };
  else if (stage?.name === 'brief') route = { screen: 'brief', id: stage.incidentId };
  else if (stage) route = { screen: 'plan', id: stage.decisionId };
  return { ...(isFollowing ? navigateToRoute(ui, route) : ui), demoStage: stage };
}
