import type { AgentCommand, CommandResult } from '../../model/command.ts';
import type { IncidentId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { commandReplyText } from '../../views/commands/reply.ts';
import { activeCandidatePicker } from './candidates-screen.ts';
import { commandCompletions, reduceCommandPromptKey } from './command-line.ts';
import { followDemoStage } from './demo-stage.ts';
import {
  closeAnsweredDialog,
  dialogLines,
  feedbackDialog,
  muteDialog,
  overrideDialog,
  pauseDialog,
  reduceDialogKey,
  requestLlmDraftDialog,
  takeOwnershipDialog,
} from './dialog.ts';
import type { TuiReducerResult } from './effect.ts';
import { currentPanels, fullTextScreenLines } from './frame.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { actionOfKey, isMutatingKeyAction, type KeyAction } from './keymap.ts';
import { mouseReport, reduceMouse } from './mouse.ts';
import { navigate, runWithArgument } from './navigate.ts';
import { moveCursor, panelInFocus, rowInFocus, subjectInFocus } from './panel-focus.ts';
import {
  applyProposalResponse,
  openCandidateActionsScreen,
  rehearseSelectedActions,
  showOrderedPlan,
} from './proposal-flow.ts';
import { planToOfferAgain } from './subject.ts';
import type { PanelRow } from './table.ts';
import { applyEditKey, lineText } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, navigateToRoute, routeKey, type UiState } from './ui-state.ts';
import { openAdopt, openAnswer, openHold, runSharedCommand } from './writes.ts';
import { reduceWrittenKey } from './written-dialog.ts';

/** Pure reducer for one key press: returns the next UI state and at most one effect. */
export function reduceKeyPress(
  ui: UiState,
  key: string,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): TuiReducerResult {
  if (mouseReport.test(key)) {
    const next = reduceMouse(ui, key, snapshot, view);
    return typeof next === 'string' ? doAction(ui, next, snapshot, view) : withoutEffect(next);
  }
  const read = ui.dialog && reduceWrittenKey(ui.dialog, key, snapshot, view);
  if (read) return withoutEffect({ ...ui, dialog: read });
  // The card above an approval dialog can be longer than the space that is left.
  if (ui.dialog?.kind === 'answer' && ui.dialog.typing === null && (key === 'j' || key === 'k'))
    return withoutEffect(
      moveCursor(ui, key === 'j' ? 1 : -1, snapshot, view, dialogLines(ui.dialog, snapshot, view).length - 1),
    );
  if (ui.dialog !== null) {
    const { dialog, command } = reduceDialogKey(ui.dialog, key);
    const notice = dialog === null && command !== null ? t`waiting for the agent ...` : ui.notice;
    return { ui: { ...ui, dialog, notice }, effect: command === null ? null : { type: 'submit', command } };
  }
  if (ui.isFiltering) return withoutEffect(filterKey(ui, key));
  if (ui.typed !== null) {
    const {
      ui: next,
      action,
      argument,
    } = reduceCommandPromptKey(ui, key, commandCompletions(ui, currentPanels(snapshot, ui, view), snapshot, view));
    if (action === null) return withoutEffect(next);
    if (action === 'shared') return runSharedCommand(next, argument, snapshot, view);
    if (action === 'ask') return ask(next, argument);
    return argument === ''
      ? doAction(next, action, snapshot, view)
      : withoutEffect(runWithArgument(next, action, argument, snapshot, view));
  }
  const action = actionOfKey(key, view.keymap);
  return action === undefined ? withoutEffect(ui) : doAction(ui, action, snapshot, view);
}

function ask(ui: UiState, question: string): TuiReducerResult {
  const inquiry = { number: (ui.inquiry?.number ?? 0) + 1, question, toolCalls: [], answer: null, isOver: false };
  return {
    ui: { ...navigateToRoute(ui, { screen: 'ask', id: null }), typed: null, scroll: 0, inquiry },
    effect: { type: 'ask', inquiry },
  };
}

function doAction(ui: UiState, action: KeyAction, snapshot: UiSnapshot, view: TuiDisplayOptions): TuiReducerResult {
  if (isMutatingKeyAction(action) && view.isReadOnly)
    return withoutEffect({ ...ui, notice: t`this screen is read-only` });
  return reduceAction({ ...ui, notice: null }, action, snapshot, view);
}

function copy(ui: UiState, text: string | null | undefined): TuiReducerResult {
  if (!text) return withoutEffect({ ...ui, notice: t`nothing to copy here` });
  const { length } = text.split('\n');
  const notice = length === 1 ? t`copied: ${text}` : t`copied ${length} lines`;
  return { ui: { ...ui, notice }, effect: { type: 'copy', text } };
}

/** The text for "copy all": the focused table's filtered rows, tab-separated, or the whole content of a text screen. */
function wholeText(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): string {
  const list = panelInFocus(ui, snapshot, view);
  if (list === undefined)
    return fullTextScreenLines(snapshot, ui, { ...view, isPlain: true, columns: Number.MAX_SAFE_INTEGER })
      .map(lineText)
      .join('\n');
  const texts = ({ cells }: PanelRow) =>
    cells.filter((_, index) => !list.panel.columns[index]!.isGraphic).map(({ text }) => text);
  return list.rows.map((row) => texts(row).join('\t')).join('\n');
}

function withoutEffect(ui: UiState): TuiReducerResult {
  return { ui, effect: null };
}

const incidentDialogs = {
  own: takeOwnershipDialog,
  feedback: feedbackDialog,
  override: overrideDialog,
  mute: muteDialog,
  draft: requestLlmDraftDialog,
};

/**
 * Handles the propose key. The first press lists the actions that can be proposed; the next starts a dry run of the
 * picked ones.
 */
function propose(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): TuiReducerResult {
  const picker = activeCandidatePicker(ui);
  if (picker?.candidates?.length) return rehearseSelectedActions(ui, picker, rowInFocus(ui, snapshot, view)?.id);
  const id = subjectInFocus(ui, snapshot, view).incidentId;
  return id === null
    ? withoutEffect({ ...ui, notice: t`choose an incident first` })
    : openCandidateActionsScreen(ui, id as IncidentId);
}

/** Needs no dialog, because nothing changes until the new card is approved. */
function offerAgain(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): TuiReducerResult {
  const id = planToOfferAgain(subjectInFocus(ui, snapshot, view), snapshot);
  if (id === undefined) return withoutEffect({ ...ui, notice: t`nothing to offer again here` });
  return {
    ui: { ...ui, notice: t`waiting for the agent ...` },
    effect: { type: 'submit', command: { type: 'offer-again', id } },
  };
}

function reduceAction(ui: UiState, action: KeyAction, snapshot: UiSnapshot, view: TuiDisplayOptions): TuiReducerResult {
  switch (action) {
    case 'quit':
      return { ui, effect: { type: 'quit' } };
    case 'faster':
    case 'slower':
      return { ui, effect: snapshot.day === null ? null : { type: 'time', change: action } };
    case 'hold-time':
      return { ui, effect: snapshot.day === null ? null : { type: 'time', change: 'hold' } };
    case 'approve':
    case 'reject':
      return withoutEffect(openAnswer(ui, subjectInFocus(ui, snapshot, view).decisionId, action, snapshot));
    case 'reoffer':
      return offerAgain(ui, snapshot, view);
    case 'pause-entity':
      return withoutEffect(openHold(ui, subjectInFocus(ui, snapshot, view).entity, snapshot));
    case 'adopt':
      return withoutEffect(openAdopt(ui, rowInFocus(ui, snapshot, view)?.change));
    case 'own':
    case 'feedback':
    case 'mute':
    case 'draft':
    case 'override': {
      const id = subjectInFocus(ui, snapshot, view).incidentId;
      return withoutEffect(
        id === null
          ? { ...ui, notice: t`choose an incident first` }
          : { ...ui, dialog: incidentDialogs[action](id, snapshot) },
      );
    }
    case 'propose':
      return propose(ui, snapshot, view);
    case 'copy': {
      const row = rowInFocus(ui, snapshot, view);
      return copy(ui, row?.copyText ?? row?.about ?? currentRoute(ui).id);
    }
    case 'copy-text':
      return copy(ui, wholeText(ui, snapshot, view));
    case 'command':
      return withoutEffect({ ...ui, typed: '' });
    case 'pause':
      return withoutEffect({ ...ui, dialog: pauseDialog(snapshot) });
    default:
      return withoutEffect(navigate(ui, action, snapshot, view));
  }
}

function filterKey(ui: UiState, key: string): UiState {
  const screen = routeKey(ui);
  const text = ui.filter[screen] ?? '';
  const write = (filter: string): UiState => ({ ...ui, filter: { ...ui.filter, [screen]: filter } });
  if (key === 'enter') return { ...ui, isFiltering: false };
  if (key === 'esc') return { ...write(''), isFiltering: false };
  return write(applyEditKey(text, key));
}

/** Applies the daemon's response to a command sent from this UI. */
export function reduceCommandResult(ui: UiState, result: CommandResult, command?: AgentCommand): UiState {
  if (command?.type === 'list-moves' || command?.type === 'propose' || command?.type === 'draft-plan')
    return applyProposalResponse(ui, command, result);
  if (result.ok && command?.type === 'offer-again' && ui.dialog === null)
    return showOrderedPlan({ ...ui, notice: result.message }, result);
  if (result.ok) return { ...ui, dialog: null, notice: commandReplyText(result.message, 'tui') };
  const error = result.hint === null ? result.message : `${result.message}; ${result.hint}`;
  if (ui.dialog === null) return { ...ui, notice: error };
  return { ...ui, dialog: { ...ui.dialog, isSending: false, typing: null, focus: 0, error } };
}

/** On new data, closes the dialog of an approval request that was answered elsewhere. */
export function reduceSnapshotUpdate(ui: UiState, snapshot: UiSnapshot): UiState {
  return followDemoStage(closeAnsweredDialog(ui, snapshot.knowledge), snapshot);
}
