import type { AgentCommand } from '../../model/command.ts';
import { entityKey } from '../../model/entity.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { hourMs } from '../../model/time.ts';
import { parseCommandLine } from '../../views/commands/parse.ts';
import { waitingDecisions } from '../../views/current-decisions.ts';
import { findEntities } from '../../views/impact.ts';
import type { OutstandingChangeView } from '../../views/outstanding.ts';
import { approvalDialog, choiceDialog } from './dialog.ts';
import type { TuiReducerResult } from './effect.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { navigateToRoute, type UiState } from './ui-state.ts';

/** Shows a plan's card with the dialog that answers its request. */
export function openAnswer(
  ui: UiState,
  id: string | undefined,
  answer: 'approve' | 'reject',
  snapshot: UiSnapshot,
): UiState {
  const dialog = approvalDialog(snapshot, id, answer);
  if (dialog === null) return { ...ui, notice: t`nothing to answer here` };
  return { ...navigateToRoute(ui, { screen: 'plan', id: id! }), scroll: 0, showsChecks: false, dialog };
}

export function openHold(ui: UiState, name: string | null, { knowledge, inventory, nowMs }: UiSnapshot): UiState {
  // A hold can outlast its entity.
  const entity =
    name &&
    ((inventory && findEntities(inventory, name)[0]) ?? [...knowledge.holds].find(([key]) => key === name)?.[1].entity);
  if (!entity) return { ...ui, typed: 'pause ' };
  const key = escapeForDisplay(entityKey(entity));
  const hold = (hours: number): AgentCommand => ({ type: 'hold', entity, forMs: hours * hourMs, why: '' });
  const dialog =
    (knowledge.holds.get(entityKey(entity))?.untilMs ?? 0) > nowMs
      ? choiceDialog(t`Resume ${key}? The agent may then act on it again.`, {
          [phrase('Resume')]: { type: 'release', entity, why: '' },
        })
      : choiceDialog(t`Pause ${key}? The agent will not act on it.`, {
          [phrase('Pause for 1 h')]: hold(1),
          [phrase('Pause for 8 h')]: hold(8),
        });
  return { ...ui, dialog };
}

export function openAdopt(ui: UiState, change: OutstandingChangeView | undefined): UiState {
  if (change === undefined) return { ...ui, typed: 'adopt ' };
  const about = { change: change.id, why: '' };
  const dialog = choiceDialog(t`${change.title}: if you adopt this change, the agent will not undo it.`, {
    [phrase('Adopt')]: { type: 'adopt-change', ...about },
    ...(change.canGiveBack && { [phrase('Give back')]: { type: 'give-back', ...about } as const }),
  });
  return { ...ui, dialog };
}

/** Runs a line of the command table that all front ends share. */
export function runSharedCommand(
  ui: UiState,
  text: string,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): TuiReducerResult {
  const show = (more: Partial<UiState>) => ({ ui: { ...ui, ...more }, effect: null });
  const parsed = parseCommandLine(text, { ...snapshot, frontEnd: 'tui' });
  if (
    parsed.kind === 'question' ||
    (parsed.kind === 'refused' && parsed.code === 'unknown-command' && !text.includes(' ') && parsed.meant.length === 0)
  )
    return show({ notice: t`there is no :${text.split(' ')[0]}; ? lists the commands` });
  if (parsed.kind === 'refused') return show({ notice: escapeForDisplay(parsed.message) });
  if (view.isReadOnly) return show({ notice: t`this screen is read-only` });
  if (parsed.kind === 'call') {
    const { decisionId, incidentId } = parsed.args;
    const ids = incidentId ? waitingDecisions(snapshot.knowledge, incidentId).map(({ id }) => id) : [decisionId];
    if (ids.length > 1) return show({ notice: t`several plans wait; name one of ${ids.join(', ')}` });
    const next = openAnswer(ui, ids[0], parsed.entry.name === 'approve' ? 'approve' : 'reject', snapshot);
    return show({ ...next, dialog: next.dialog && { ...next.dialog, reason: parsed.args.why ?? '' } });
  }
  const { command, confirm, line, warning, args } = parsed;
  // A proposal changes nothing until its card is approved.
  if (
    confirm === null &&
    (!view.isProduction || command.type === 'propose' || command.type === 'offer-again' || args.now)
  )
    return {
      ui: { ...ui, notice: t`waiting for the agent ...` },
      effect: { type: 'submit', command, ...(warning && { warning }) },
    };
  return show({ dialog: choiceDialog(confirm ?? t`Run "${line}"?`, { [phrase('Run it')]: command }) });
}
