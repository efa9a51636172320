import { type DecisionId, type IncidentId, noIncident } from '../../model/entity.ts';
import { canOverrideIncident } from '../../views/needs-you.ts';
import { canOfferAgain, repairToOfferAgain } from '../../views/situation/offers.ts';
import { shownDecisionId } from './incident-screen.ts';
import type { KeyAction } from './keymap.ts';
import { shownView } from './live-views.ts';
import type { FilteredSortedPanel } from './panel-lines.ts';
import { incidentOfRoute, rowEntityOf } from './row-entities.ts';
import { shownSituation } from './situation-panels.ts';
import type { PanelRow } from './table.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, type UiState } from './ui-state.ts';

/** What the keys apply to: the selected row, or else what the screen shows. */
export interface Subject {
  readonly row: PanelRow | undefined;
  readonly incidentId: IncidentId | null;
  readonly decisionId: DecisionId | undefined;
  /** A name or a key. On an entity's screen it is that entity, whichever row is selected. */
  readonly entity: string | null;
}

export function subjectOf(panels: readonly FilteredSortedPanel[], snapshot: UiSnapshot, ui: UiState): Subject {
  const here = currentRoute(ui);
  const panel = panels.find(({ isFocused }) => isFocused);
  const row = panel?.rows.find(({ id }) => id === panel.selected);
  const route = row?.opens ?? here;
  const found = incidentOfRoute(route, snapshot) ?? shownView(ui).entity?.incidents.find(({ isOpen }) => isOpen)?.id;
  const incidentId = found === undefined || found === noIncident ? null : found;
  const ofIncident = incidentId === null ? undefined : shownDecisionId(incidentId, snapshot, ui);
  return {
    row,
    incidentId,
    decisionId: route.screen === 'plan' ? (route.id as DecisionId) : ofIncident,
    entity: here.screen === 'entity' ? here.id : rowEntityOf(row ?? { opens: here }, snapshot),
  };
}

/** The plan that the key would offer again: the selected one, or else the latest of the incident. */
export function planToOfferAgain({ decisionId, incidentId }: Subject, snapshot: UiSnapshot): DecisionId | undefined {
  const selected = decisionId && snapshot.knowledge.decisions.get(decisionId);
  if (selected && canOfferAgain(snapshot, selected)) return selected.id;
  return incidentId === null ? undefined : repairToOfferAgain(snapshot, incidentId)?.id;
}

/** The actions that would do nothing now, or that the agent would refuse. The bottom row leaves them out. */
export function idleActions(panels: readonly FilteredSortedPanel[], snapshot: UiSnapshot, ui: UiState): KeyAction[] {
  const subject = subjectOf(panels, snapshot, ui);
  const { row, incidentId, decisionId, entity } = subject;
  const { screen } = currentRoute(ui);
  const { knowledge } = snapshot;
  const isOpen = incidentId !== null && knowledge.incidents.get(incidentId)?.resolvedAtMs === null;
  const isAsking = decisionId !== undefined && knowledge.decisions.get(decisionId)?.approval?.state === 'requested';
  const step = isAsking ? shownSituation(snapshot).steps.find(({ id }) => id === decisionId) : undefined;
  const works: Partial<Record<KeyAction, unknown>> = {
    approve: isAsking && (step?.commands.some(({ kind }) => kind === 'approve') ?? true),
    reject: isAsking,
    reoffer: planToOfferAgain(subject, snapshot),
    override: isOpen && canOverrideIncident(knowledge, incidentId),
    own: isOpen,
    propose: isOpen && !(isAsking && screen === 'overview'),
    evidence: incidentId,
    adopt: row?.change,
    'pause-entity': entity && (screen !== 'overview' || row?.opens?.screen === 'entity'),
    'go-logs': entity,
    open: screen === 'moves' ? row : row?.opens,
    'next-panel': panels.length > 1 || screen === 'incident',
    down: row,
    sort: row,
  };
  return (Object.keys(works) as KeyAction[]).filter((action) => !works[action]);
}
