import type { CommandResult, ProposalCommand } from '../../model/command.ts';
import { type IncidentId, noIncident } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { proposalStepsMax } from '../../model/plans/proposal.ts';
import { activeCandidatePicker, candidateStepWithChosenValue, pickedProposalSteps } from './candidates-screen.ts';
import { proposeDialog } from './dialog.ts';
import type { TuiReducerResult } from './effect.ts';
import { type CandidateActionPicker, navigateToRoute, type UiState } from './ui-state.ts';

/* Opens the screen on which the user builds a plan for an incident, and requests the actions to choose from. */

export function openCandidateActionsScreen(ui: UiState, incidentId: IncidentId): TuiReducerResult {
  const picker = { incidentId, candidates: null, picked: [], values: {} };
  const next = {
    ...navigateToRoute(ui, { screen: 'moves', id: incidentId }),
    picker,
    selected: { ...ui.selected, moves: '' },
  };
  return { ui: next, effect: { type: 'query', command: { type: 'list-moves', incidentId } } };
}

/** Adds the candidate action to the plan, or removes it. */
export function toggleCandidateAction(ui: UiState, picker: CandidateActionPicker, id: string): UiState {
  const picked = picker.picked.includes(id) ? picker.picked.filter((one) => one !== id) : [...picker.picked, id];
  if (picked.length > proposalStepsMax) return { ...ui, notice: t`a plan has at most ${proposalStepsMax} steps` };
  return { ...ui, picker: { ...picker, picked } };
}

export function cycleCandidateValue(ui: UiState, picker: CandidateActionPicker, id: string): UiState {
  const candidate = picker.candidates?.find((one) => one.id === id);
  if (candidate === undefined || candidate.values.length < 2) return { ...ui, notice: t`this move has no other value` };
  const value =
    candidate.values[
      (candidate.values.indexOf(candidateStepWithChosenValue(picker, candidate).value!) + 1) % candidate.values.length
    ]!;
  return { ...ui, picker: { ...picker, values: { ...picker.values, [id]: value } } };
}

/** Starts a dry run of the picked candidate actions, or of the focused one if none is picked. */
export function rehearseSelectedActions(
  ui: UiState,
  picker: CandidateActionPicker,
  focusedId: string | undefined,
): TuiReducerResult {
  const steps = pickedProposalSteps(
    picker.picked.length === 0 && focusedId ? { ...picker, picked: [focusedId] } : picker,
  );
  if (steps.length === 0) return { ui, effect: null };
  const proposal = { steps, clears: null, reason: null };
  const command = { type: 'propose', incidentId: picker.incidentId, proposal, origin: 'person', dryRun: true } as const;
  return { ui: { ...ui, notice: t`rehearsing ...` }, effect: { type: 'query', command } };
}

/**
 * Applies the response to a proposal command. It may arrive late, so it never replaces an open dialog or changes a
 * screen that the user has moved on to.
 */
export function applyProposalResponse(ui: UiState, command: ProposalCommand, result: CommandResult): UiState {
  const { incidentId } = command;
  const notice = result.ok ? result.message : [result.message, result.hint ?? []].flat().join('; ');
  if (command.type === 'list-moves') {
    if (ui.picker?.incidentId !== incidentId || ui.picker.candidates !== null) return ui;
    const picker = { ...ui.picker, candidates: (result.ok && result.moves) || [] };
    return { ...ui, picker, notice: result.ok ? ui.notice : notice };
  }
  if (incidentId === noIncident) return showOrderedPlan({ ...ui, notice }, result);
  const picker = activeCandidatePicker(ui);
  const isPicking = picker?.incidentId === incidentId && ui.dialog === null && ui.typed === null && !ui.isFiltering;
  if (!result.ok || result.proposed === undefined || !isPicking) return { ...ui, notice };
  const { proposed } = result;
  if (command.type === 'propose' && command.dryRun)
    return {
      ...ui,
      notice: null,
      dialog: proposeDialog(incidentId, proposed),
    };
  const selected = { ...ui.selected, decision: proposed.decisionId ?? '' };
  return { ...navigateToRoute(ui, { screen: 'incident', id: incidentId }), selected, notice };
}

/** A typed order leads to its card, where it is approved and shows its result. */
export function showOrderedPlan(ui: UiState, result: CommandResult): UiState {
  const id = result.ok && result.proposed?.decisionId;
  if (!id || ui.dialog !== null || ui.typed !== null || ui.isFiltering) return ui;
  return { ...navigateToRoute(ui, { screen: 'plan', id }), scroll: 0, showsChecks: false, notice: ui.notice };
}
