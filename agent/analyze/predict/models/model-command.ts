import type { ModelCommand } from '../../../../model/command.ts';
import type { Operator } from '../../../../model/plans/approval.ts';
import type { ModelCard, ModelChange } from '../../../../model/prediction/model-card.ts';
import { type Statement, statement, verbatimStatement } from '../../../../model/statement.ts';
import { setActiveModel } from './champion.ts';
import type { LiveForecasts } from './live-forecasts.ts';
import { forecastModelCard } from './model-card.ts';

export type ModelCommandResult =
  | { readonly ok: true; readonly records: readonly (ModelChange | ModelCard)[]; readonly message: Statement }
  | { readonly ok: false; readonly code: string; readonly message: Statement; readonly hint: Statement };

/**
 * Pins, unpins or rolls back a model at an operator's request. A pinned model serves regardless of scores until it is
 * unpinned. A rollback pins the previous champion.
 */
export function applyModelCommand(
  state: LiveForecasts,
  command: ModelCommand,
  operator: Operator,
  nowMs: number,
): ModelCommandResult {
  const models = state.byKey.get(command.series);
  if (models === undefined) {
    const message = statement('no-models-compete', { series: command.series });
    return { ok: false, code: 'MODEL_SERIES_UNKNOWN', message, hint: statement('see-series') };
  }
  const { selection } = models;
  const to =
    command.type === 'pin-model'
      ? command.model
      : command.type === 'unpin-model'
        ? selection.champion
        : selection.former;
  if (to === null) {
    const message = statement('no-model-before', { series: command.series, model: selection.champion });
    return { ok: false, code: 'MODEL_NO_FORMER', message, hint: statement('see-pin') };
  }
  if (!models.boards.has(to)) {
    const message = statement('no-such-model', { model: to });
    return {
      ok: false,
      code: 'MODEL_UNKNOWN',
      message,
      hint: statement('one-of', { names: [...models.boards.keys()] }),
    };
  }
  const event = setActiveModel(selection, changes[command.type], to, verbatimStatement(command.why));
  selection.pinned = command.type !== 'unpin-model';
  models.cardAtMs = nowMs;
  const change: ModelChange = {
    type: 'model-change',
    atMs: nowMs,
    task: 'forecast',
    series: command.series,
    person: operator,
    ...event,
  };
  const message = statement(selection.pinned ? 'model-pinned' : 'model-unpinned', {
    model: to,
    series: command.series,
  });
  return { ok: true, records: [change, forecastModelCard(models, nowMs)], message };
}

const changes = { 'pin-model': 'pinned', 'unpin-model': 'unpinned', 'roll-back-model': 'rolled-back' } as const;
