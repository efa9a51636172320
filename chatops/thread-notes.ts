import { noIncident } from '../model/entity.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import type { Approval } from '../model/plans/approval.ts';
import type { AgentRecord, ControlRecord, JournalRow } from '../model/record.ts';
import { formatTimeOfDay } from '../model/text.ts';
import type { Knowledge } from '../views/agent-api.ts';
import { recordProgressLine } from '../views/record-line.ts';
import type { ThreadNote } from './store.ts';

/** The incident that a record is about, or null. */
export function incidentIdOfRecord(record: AgentRecord): ThreadNote['incidentId'] {
  if (record.type === 'incident') return record.id;
  return 'incidentId' in record ? record.incidentId : null;
}

/** An incident that reaches this severity is also announced in the channel. */
const channelSeverity = 2;

/**
 * The reply to post in an incident's thread for a journal row, or null. The reply also goes to the channel for an
 * escalation to SEV1 or SEV2, an approval request, an undone action, or the agent pausing itself.
 * @param knownSeverity the severity shown in the incident's message; null if there is no message yet
 */
export function threadNoteOf({ seq, record }: JournalRow, knownSeverity: number | null): ThreadNote | null {
  const note = (text: string | null, alsoInChannel = false): ThreadNote | null =>
    text === null ? null : { seq, incidentId: incidentIdOfRecord(record), text, alsoInChannel };
  // Skip records that belong to no incident, such as automatic capacity plans: they have no thread to post in.
  if (incidentIdOfRecord(record) === noIncident && record.type !== 'control') return null;
  switch (record.type) {
    case 'plan':
    case 'verdict':
    case 'action':
      return note(recordProgressLine(record));
    case 'outcome':
      return note(recordProgressLine(record), record.undone === 'undone');
    case 'approval':
      return note(approvalText(record), record.state === 'requested' && record.answers.length === 0);
    case 'incident': {
      const grew = knownSeverity !== null && knownSeverity > channelSeverity && record.severity <= channelSeverity;
      return grew
        ? note(
            t`${record.id} is now severity ${record.severity}: ${renderForDisplay(record.causeTitle ?? record.title)}`,
            true,
          )
        : null;
    }
    case 'control':
      if (record.event === 'owned' || record.event === 'handover-offered')
        return knownSeverity === null ? null : note(renderForDisplay(record.why));
      return pausedItself(record)
        ? { ...note(t`the agent stopped acting by itself: ${renderForDisplay(record.why)}`, true)!, incidentId: null }
        : null;
    default:
      return null;
  }
}

/** A give-back has no incident and thus no thread, so its approval and the reminders go to the channel. */
export function outstandingChangeNoteOf({ seq, record }: JournalRow, { decisions }: Knowledge): ThreadNote | null {
  const note = (text: string): ThreadNote => ({ seq, incidentId: null, text, alsoInChannel: true });
  if (
    record.type === 'control' &&
    record.change !== undefined &&
    (record.person !== null || record.event === 'change-reminded')
  )
    return note(`${term(record.event)} (${renderForDisplay(record.entity!.id)}): ${renderForDisplay(record.why)}`);
  if (record.type !== 'approval') return null;
  const plan = decisions.get(record.id)?.plan;
  if (plan?.kind !== 'give-back') return null;
  const answers = record.state === 'requested' ? ` (approve ${record.id} | reject ${record.id})` : '';
  return note(`${renderForDisplay(plan.summary)}; ${approvalText(record)}${answers}`);
}

function approvalText({ id, state, answers, need, expiresAtMs, why, atMs }: Approval): string {
  const last = answers.at(-1);
  if (last === undefined && state === 'requested') {
    return t`${id} needs approval from ${need.need} of ${need.from.join(', ')}, until ${formatTimeOfDay(expiresAtMs)} UTC`;
  }
  const by = last === undefined ? '' : t`, last answer ${term(last.answer)} by ${last.person.id}`;
  return `${id} ${term(state)} ${formatTimeOfDay(atMs)}${by}${why === null ? '' : `: ${renderForDisplay(why)}`}`;
}

function pausedItself({ event, person }: ControlRecord): boolean {
  return person === null && (event === 'paused' || event === 'stop-engaged' || event === 'breaker-opened');
}
