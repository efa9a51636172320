import type { DecisionId, IncidentId } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';
import { usageError } from './io.ts';

/** Parses a decision id: `D-4127`, `d-4127`, `4127`, or `D-4127.2` (an action of that decision). */
export function parseDecisionIdArgument(text: string): DecisionId {
  const match = /^(?:d-)?(\d{1,12})(?:\.\d+)?$/i.exec(text);
  const hint = /^r-\d/i.test(text)
    ? t`homeostat patch status lists the decisions of a rollout`
    : t`such as INC-0042 or D-4127`;
  if (match === null) throw usageError('<id>', t`"${text}" is not the id of a decision`, hint);
  return `D-${Number(match[1])}`;
}

/** Parses the id that names a plan: that of an incident, with its prefix, or else that of a decision. */
export function parsePlanIdArgument(text: string): IncidentId | DecisionId {
  return /^inc-/i.test(text) ? parseIncidentIdArgument(text) : parseDecisionIdArgument(text);
}

export const isIncidentId = (id: string): id is IncidentId => id.startsWith('INC-');

/** Parses an incident id: `INC-0042`, `inc-42` or `42`. */
export function parseIncidentIdArgument(text: string): IncidentId {
  const match = /^(?:inc-)?(\d{1,12})$/i.exec(text);
  if (match === null) throw usageError('<id>', t`"${text}" is not the id of an incident`, t`such as INC-0042`);
  return `INC-${String(Number(match[1])).padStart(4, '0')}`;
}
