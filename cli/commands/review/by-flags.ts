import { t } from '../../../model/messages/language.ts';
import { declineCommand } from './decide-command.ts';
import { correctEntry, correctionsMax } from './drafting.ts';
import { acceptEntry, type Entry } from './items.ts';
import { mayDelete, type Repair } from './repair-rules.ts';
import type { Outcome, ReviewSession } from './session.ts';

/* Accepts entries without asking. */

/** Why `--unattended` does not apply to a repair; null if it does. */
function whyFlagIsIgnored(repair: Repair): string | null {
  if (mayDelete(repair))
    return t`It asks first, because it may delete something. Only a review in a terminal can change that.`;
  return repair.advice === 'unattended' ? null : t`It asks first, because its draft does not advise otherwise.`;
}

async function acceptOnce(session: ReviewSession, entry: Entry, unattended: boolean) {
  const isRepair = entry.kind === 'command' && entry.listed.kind === 'repairs';
  const why = unattended && isRepair ? whyFlagIsIgnored(entry.listed.entry as Repair) : null;
  const outcome = await acceptEntry(session, entry, unattended && why === null);
  return why && outcome.result === 'accepted' ? { ...outcome, notes: [why, ...(outcome.notes ?? [])] } : outcome;
}

/** `--accept NAME`. The owner has not seen a correction, so it waits. */
export async function acceptNamed(session: ReviewSession, entry: Entry, unattended: boolean): Promise<Outcome> {
  const { hasFailed, ...outcome } = await acceptOnce(session, entry, unattended);
  if (!hasFailed || entry.kind !== 'command') return outcome;
  if (entry.state === 'accepted') return { ...outcome, notes: [t`Its earlier acceptance stays in force.`] };
  const corrected = await correctEntry(session, entry.listed, outcome);
  return corrected
    ? { ...outcome, notes: [t`The model has corrected it, and the new text waits for review.`] }
    : outcome;
}

/** `--accept-all`. An entry that still fails after its corrections is left out. */
export async function acceptUnread(
  session: ReviewSession,
  entry: Entry,
  unattended: boolean,
  corrections = 0,
): Promise<Outcome> {
  const { hasFailed, ...outcome } = await acceptOnce(session, entry, unattended);
  const notes = [...(outcome.notes ?? []), ...(corrections > 0 ? [t`Corrections by the model: ${corrections}.`] : [])];
  if (!hasFailed || entry.kind !== 'command') return { ...outcome, notes };
  const listed = corrections < correctionsMax ? await correctEntry(session, entry.listed, outcome) : null;
  if (listed) return acceptUnread(session, { ...entry, listed }, unattended, corrections + 1);
  declineCommand(session, entry.name);
  return { ...outcome, result: 'left-out', notes };
}
