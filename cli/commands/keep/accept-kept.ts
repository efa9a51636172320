import { roleOfOperator } from '../../../agent/policy/authorization.ts';
import { findTokenForHumanUser, readApiTokenFile } from '../../../api/tokens.ts';
import type { MeasuredRepair } from '../../../daemon/drafts/kept/exact-entry.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, exitCodes, textLayoutOf } from '../../io.ts';
import { localPersonId } from '../../local-person.ts';
import { acceptUnread } from '../review/by-flags.ts';
import { declineCommand } from '../review/decide-command.ts';
import { sayTo } from '../review/drafting.ts';
import { cardLines, outcomeLines } from '../review/entry-text.ts';
import { acceptEntry, type CommandItem, listEntries } from '../review/items.ts';
import { loadPolicy, mayDelete, type Repair } from '../review/repair-rules.ts';
import type { Outcome, ReviewSession } from '../review/session.ts';
import { draftExactRepair } from './draft-kept.ts';

/** A rule that lets a repair run alone changes the policy. The CLI acts as its token, or as the local user. */
export function requireAdmin(session: ReviewSession): void {
  const config = session.config();
  const known = readApiTokenFile(config.stateDir);
  // Where the agent runs elsewhere, there is no token file, and the owner is the one whom `init` has named.
  const token = known.ok ? findTokenForHumanUser(known.tokens)?.id : known.problem.code === 'TOKENS_MISSING' && 'local';
  const ids = [...(token ? [`token:${token}`] : []), localPersonId()];
  const policy = loadPolicy(config);
  if (ids.some((id) => roleOfOperator({ id, via: 'cli' }, policy) === 'admin')) return;
  throw new CliError(exitCodes.notAuthorised, {
    code: 'COMMAND_NOT_ALLOWED',
    message: t`it changes the policy, which needs the role admin; you are ${ids.join(', ')}`,
    where: '--unattended',
    hint: t`leave it out, or add yourself to a group with that role under \`people\` in the policy`,
  });
}

export const commandItemsNamed = (session: ReviewSession, names: readonly string[]): CommandItem[] =>
  listEntries(session).filter((entry): entry is CommandItem => entry.kind === 'command' && names.includes(entry.name));

export function showItem({ io }: ReviewSession, item: CommandItem): void {
  (io.json ? io.log : io.out)([...cardLines(item, textLayoutOf(io).width), ''].join('\n'));
}

/**
 * `--yes`. Each entry is shown and accepted. If an inspection fails, the general text that came with it is not trusted either.
 * @param original is then kept in its place; null for an entry that was drafted earlier
 */
export async function acceptShown(
  session: ReviewSession,
  names: readonly string[],
  { unattended, original }: { readonly unattended: boolean; readonly original: MeasuredRepair | null },
): Promise<Outcome[]> {
  const { io } = session;
  const outcomes: Outcome[] = [];
  for (const item of commandItemsNamed(session, names)) {
    showItem(session, item);
    const isRepair = item.listed.kind === 'repairs';
    const outcome = await session.decide(() =>
      isRepair ? acceptRepair(session, item, unattended) : acceptUnread(session, item, false),
    );
    outcomes.push(outcome);
    const [now] = commandItemsNamed(session, [item.name]);
    if (now && String(cardLines(now, 80)) !== String(cardLines(item, 80)) && item.state === 'draft')
      showItem(session, now);
    if (!io.json) io.out(outcomeLines(outcome, textLayoutOf(io).width).join('\n'));
    if (isRepair || outcome.result === 'accepted') continue;
    if (outcome.result !== 'left-out' || original === null) return outcomes;
    for (const name of names) await session.decide(() => declineCommand(session, name));
    sayTo(io, t`The exact text is kept, because the inspection of the general form failed.`);
    const exact = await draftExactRepair(session, original);
    return [...outcomes, ...(await acceptShown(session, exact, { unattended, original: null }))];
  }
  return outcomes;
}

async function acceptRepair(session: ReviewSession, item: CommandItem, unattended: boolean): Promise<Outcome> {
  const mustAsk = unattended && mayDelete(item.listed.entry as Repair);
  const outcome = await acceptEntry(session, item, unattended && !mustAsk);
  const why = t`It asks first, because it may delete something. Only a review in a terminal can change that.`;
  return mustAsk && outcome.result === 'accepted' ? { ...outcome, notes: [why, ...(outcome.notes ?? [])] } : outcome;
}
