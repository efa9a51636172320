import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { outstandingChanges } from '../agent/knowledge/outstanding.ts';
import { type ActionName, settingsOf } from '../model/actions.ts';
import type { ChangeEnding, OutstandingChange } from '../model/changes/outstanding-change.ts';
import { type DecisionId, entityKey, type IncidentId, noIncident } from '../model/entity.ts';
import { phrase, t, term, translated } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { durationText, escapeForDisplay, formatAction, percentText } from '../model/text.ts';
import type { AnswerRow } from './answers/answer-parts.ts';
import { completedActionText } from './short-descriptions.ts';

/** A change by the agent that is still in force. */
export interface OutstandingChangeView {
  /** The name under which it is adopted or given back, such as `D-7:node-4`. */
  readonly id: string;
  readonly action: ActionName;
  /** The target's id; `entity` includes its kind. */
  readonly target: string;
  readonly entity: string;
  readonly sinceMs: number;
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId | null;
  readonly endsBy: ChangeEnding;
  readonly expiresAtMs: number | null;
  readonly does: string;
  /** The same in plain words. */
  readonly title: string;
  /** The action that restores what the owner declared; null if there is none. */
  readonly restore: string | null;
  /** Whether an operator can ask the agent to run `restore`. */
  readonly canGiveBack: boolean;
  readonly reason: string;
  /** What its end waits for. */
  readonly waitsFor: string;
}

export function outstandingView(knowledge: Knowledge, nowMs: number): OutstandingChangeView[] {
  return outstandingChanges(knowledge).flatMap((change) => {
    const { spec, restore, review, cause, sinceMs, incidentId } = change;
    const decisionId = change.decisionIds[0]!;
    const { block } = settingsOf(spec);
    const expiresAtMs = block === undefined ? null : change.changedAtMs + block.forMs;
    if (expiresAtMs !== null && expiresAtMs <= nowMs) return [];
    const isRequested = change.planKind === 'proposal' && cause.kind === 'undiagnosed';
    const unreviewed: ChangeEnding = change.predatesLedger ? 'approval' : 'plan';
    return renderForDisplay({
      id: `${decisionId}:${spec.target.id}`,
      action: spec.name,
      target: spec.target.id,
      entity: entityKey(spec.target),
      sinceMs,
      decisionId,
      incidentId: incidentId === noIncident ? null : incidentId,
      endsBy: review?.endsBy ?? unreviewed,
      expiresAtMs,
      does: formatAction(spec) + extentText(change),
      title: completedActionText(spec) + extentText(change),
      restore: restore && formatAction(restore),
      canGiveBack:
        restore !== null &&
        !['manual', 'containment'].includes(change.class) &&
        ['give-back', 'approval', 'operator'].includes(review?.endsBy ?? unreviewed),
      reason: isRequested ? t`a request` : `${term(cause.kind)} ${cause.entity.id}`,
      waitsFor: review?.why ?? t`not compared with the cluster yet`,
    });
  });
}

/** What an operator needs to undo a change by hand, and the action's own text leaves out. */
function extentText({ spec, restore }: OutstandingChange): string {
  if (spec.name === 'traffic.shed') return ` (${percentText(spec.params.ratio)})`;
  if (spec.name === 'queue.quarantine-message') return ` (${escapeForDisplay(spec.params.messageId, 80)})`;
  const declared = restore === null ? undefined : settingsOf(restore).replicas;
  return declared === undefined ? '' : ` (+${settingsOf(spec).replicas! - declared})`;
}

const endings: Readonly<Record<ChangeEnding, string>> = {
  'give-back': phrase('ends unattended'),
  approval: phrase('ends with an approval'),
  operator: phrase('needs an operator'),
  expiry: phrase('ends at its expiry'),
  plan: phrase('ends with its plan'),
  capacity: phrase('left to capacity planning'),
  patching: phrase('left to patching'),
};

export const changeEndingText = ({ endsBy, waitsFor }: OutstandingChangeView) =>
  `${translated(endings[endsBy])}: ${waitsFor}`;

export const outstandingChangeText = (one: OutstandingChangeView, nowMs: number) =>
  t`${durationText(nowMs - one.sinceMs)} ago, for ${one.reason}; ${changeEndingText(one)}`;

/** The rows of the handover and the weekly report. */
export function outstandingChangeRows(knowledge: Knowledge, nowMs: number): AnswerRow[] {
  return outstandingView(knowledge, nowMs).map((one) => ({
    lead: `${one.does}.`,
    text: `${outstandingChangeText(one, nowMs)}.`,
    evidence: [one.decisionId],
  }));
}
