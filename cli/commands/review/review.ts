import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textLayoutOf, usageError } from '../../io.ts';
import { acceptNamed, acceptUnread } from './by-flags.ts';
import { draftAfterReads, draftEntries } from './drafting.ts';
import { outcomeLines, wrapped } from './entry-text.ts';
import { InteractiveReview, type KeptEntries } from './interactive.ts';
import { declineEntry, entryNamed, isWaiting, listEntries } from './items.ts';
import { listJson, listText, readList, unprobedLines, waitingText } from './list.ts';
import { rolesFromFlag, setRole } from './roles.ts';
import { type Outcome, ReviewSession } from './session.ts';

const valuesOf = (given: CliOptions[string]): string[] => (Array.isArray(given) ? [...new Set(given)] : []);

function checkFlags({ list, accept, acceptAll, unattended, role, revoke }: CliOptions): void {
  if (list && (accept || acceptAll || role || revoke))
    throw usageError(
      '--list',
      t`it changes nothing, so it cannot go with a decision`,
      t`run the two one after the other`,
    );
  if (accept && acceptAll) throw usageError('--accept-all', t`it cannot go with ${'--accept'}`, t`choose one of them`);
  if (unattended && !accept && !acceptAll)
    throw usageError('--unattended', t`it applies only to what is accepted now`, t`add ${'--accept NAME'}`);
  const both = valuesOf(accept).find((name) => valuesOf(revoke).includes(name));
  if (both) throw usageError('--revoke', t`${both} cannot be accepted and revoked at once`, t`choose one of them`);
}

/** `homeostat review`. Without a terminal or a decision, it lists. */
export async function reviewCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  checkFlags(options);
  const session = new ReviewSession(io);
  if (options.draft) await draftEntries(session, valuesOf(options.draft));
  if (options.accept || options.acceptAll || options.role || options.revoke) return decideByFlags(session, options);
  if (!options.list && io.ask) return reviewInTerminal(session);
  const list = await readList(session);
  printResult(io, listJson(session, list), () => listText(session, list, textLayoutOf(io).width));
  if (!options.list && list.waiting.length > 0 && !io.json)
    io.log(t`To decide, run this in a terminal, or add ${'--accept NAME'}.`);
  return exitCodes.done;
}

/** @param isInstalled false right after `init`, which prints the command that installs the agent */
export async function reviewInTerminal(
  session: ReviewSession,
  isInstalled = true,
  kept?: KeptEntries,
): Promise<number> {
  const review = new InteractiveReview(session, kept);
  const isInterrupted = await review.run();
  // It also catches up with changes that were made by hand.
  await session.installed.update();
  if (review.outcomes.length > 0 || session.installed.upgrade)
    session.io.out(['', ...(await closingOf(session, review.outcomes, isInstalled)).lines].join('\n'));
  return isInterrupted ? exitCodes.interrupted : exitCodes.done;
}

/** Every name is checked before anything is written. It exits with 8 if a named entry was not accepted. */
async function decideByFlags(session: ReviewSession, options: CliOptions): Promise<number> {
  const { io } = session;
  const [entries, unattended] = [listEntries(session), options.unattended === true];
  const revoked = valuesOf(options.revoke).map((name) => entryNamed(entries, name, '--revoke'));
  const named = valuesOf(options.accept).map((name) => entryNamed(entries, name, '--accept'));
  const roles = await rolesFromFlag(session, valuesOf(options.role));
  const unread = options.acceptAll ? entries.filter((entry) => isWaiting(entry) && !revoked.includes(entry)) : [];
  if (options.acceptAll)
    io.log(`${t`warning:`} ${t`nobody has read what --accept-all accepts, and a model may have written it from logs`}`);
  const outcomes: Outcome[] = [];
  const decideAll = async (decisions: readonly (() => Outcome | Promise<Outcome>)[]) => {
    for (const decide of decisions) {
      const outcome = await session.decide(decide);
      outcomes.push(outcome);
      if (!io.json) io.out(outcomeLines(outcome, textLayoutOf(io).width).join('\n'));
    }
  };
  await decideAll([
    ...revoked.map((entry) => () => declineEntry(session, entry)),
    ...roles.map(
      ({ service, role }) =>
        () =>
          setRole(session, service, role),
    ),
    ...named.map((entry) => () => acceptNamed(session, entry, unattended)),
    ...unread.map((entry) => () => acceptUnread(session, entry, unattended)),
  ]);
  const drafted = await draftAfterReads(session, outcomes);
  const further = options.acceptAll ? listEntries(session).filter(({ name }) => drafted.includes(name)) : [];
  await decideAll(further.map((entry) => () => acceptUnread(session, entry, unattended)));
  const { lines, ...closing } = await closingOf(session, outcomes);
  printResult(io, { outcomes, ...closing }, () => lines.join('\n'));
  const hasFailed = named.some(({ name }) => outcomes.some((one) => one.name === name && one.result !== 'accepted'));
  return hasFailed ? exitCodes.findings : exitCodes.done;
}

/** What is still open, and how the decisions reach the agent. */
export async function closingOf(session: ReviewSession, outcomes: readonly Outcome[], isInstalled = true) {
  const { waiting, queued, notes, results } = await readList(session);
  const [{ width }, { upgrade }] = [textLayoutOf(session.io), session.installed];
  const paragraphs = (...texts: readonly string[]) => texts.flatMap((text) => wrapped('', text, width));
  const isApplied = results !== null && outcomes.some(({ result }) => result !== 'waiting');
  const applying = upgrade
    ? paragraphs(t`wrote ${upgrade.file}`, ...upgrade.notes)
    : paragraphs(...(isApplied ? [t`The running agent applies this within seconds.`] : []));
  if (upgrade && isInstalled)
    applying.push(
      t`To apply it, set IMAGE to the agent's image in your registry:`,
      `  ${escapeForDisplay(upgrade.command, 4_000)}`,
    );
  return {
    waiting: waiting.map(({ name }) => name),
    unprobed: session.commands().unprobed,
    notes,
    ...(upgrade && { install: upgrade }),
    lines: [...unprobedLines(session, width), ...paragraphs(...notes, waitingText(waiting, queued)), ...applying],
  };
}
