import { workloadRoles } from '../../../model/cluster/membership.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError } from '../../io.ts';
import { printProblems } from '../../problems.ts';
import { draftQueuedRepairs } from '../keep/queue.ts';
import { missingCredentials } from './credentials.ts';
import type { CommandOutcome } from './decide-command.ts';
import { correctEntry, correctionsMax, draftAfterReads, draftEntries } from './drafting.ts';
import { askForCredentials, editEntry } from './edit-entry.ts';
import { cardLines, deletionClaim, outcomeLines } from './entry-text.ts';
import {
  acceptEntry,
  declineEntry,
  type Entry,
  entryNamed,
  listEntries,
  type ReviewItem,
  whyEntryNotAcceptable,
} from './items.ts';
import { decidedLines, readList, waitingText } from './list.ts';
import { loadPolicy, mayDelete, onceAloneNote, type Repair, whyRepairAsks } from './repair-rules.ts';
import { type RoleItem, setRole } from './roles.ts';
import type { Outcome, ReviewSession } from './session.ts';
import { ReviewEnded, Terminal } from './terminal.ts';

/** What `homeostat keep` has drafted. With `unattended`, the owner has already answered that question. */
export interface KeptEntries {
  readonly names: readonly string[];
  readonly unattended: boolean;
}

/** The review in a terminal. Each answer is written before the next question. */
export class InteractiveReview {
  readonly outcomes: Outcome[] = [];
  readonly #session: ReviewSession;
  readonly #terminal: Terminal;
  readonly #kept: KeptEntries | undefined;

  constructor(session: ReviewSession, kept?: KeptEntries) {
    this.#kept = kept;
    this.#session = session;
    this.#terminal = new Terminal(session.io);
  }

  /** @returns whether it was interrupted */
  async run(): Promise<boolean> {
    try {
      await (this.#kept ? this.#walkNamed(this.#kept.names) : this.#walkAll());
      return false;
    } catch (error) {
      if (!(error instanceof ReviewEnded)) throw error;
      return error.isInterrupted;
    }
  }

  async #walkAll(): Promise<void> {
    const first = await readList(this.#session);
    await draftQueuedRepairs(this.#session, first.queued);
    const { waiting, notes } = first.queued.length > 0 ? await readList(this.#session) : first;
    await (waiting.length > 0 ? this.#walk(waiting, notes) : this.#browse());
  }

  async #walk(items: readonly ReviewItem[], notes: readonly string[] = []): Promise<void> {
    this.#terminal.say(
      waitingText(items),
      t`Nothing runs before you accept it. Each answer is saved at once, so you can stop at any time.`,
      ...notes,
    );
    const decidedBefore = this.outcomes.length;
    for (const [index, item] of items.entries()) {
      const counter = `[${index + 1}/${items.length}] `;
      await (item.kind === 'role' ? this.#chooseRole(item, counter) : this.#decide(item, counter));
    }
    await this.#walkNamed(await draftAfterReads(this.#session, this.outcomes.slice(decidedBefore)));
  }

  async #walkNamed(names: readonly string[]): Promise<void> {
    if (names.length > 0) await this.#walk(listEntries(this.#session).filter(({ name }) => names.includes(name)));
  }

  /** With nothing waiting: what is in force, and what can be done about it. */
  async #browse(): Promise<void> {
    const [session, terminal] = [this.#session, this.#terminal];
    for (;;) {
      const list = await readList(session);
      terminal.show(['', ...decidedLines(session, list, terminal.width)]);
      terminal.say(waitingText(list.waiting));
      const choice = await terminal.choose({
        ...(list.waiting.length > 0 && { w: t`review what waits` }),
        ...(list.accepted.length + list.declined.length > 0 && { o: t`open or revoke an entry` }),
        d: t`draft commands`,
      });
      try {
        if (choice === 'w') await this.#walk(list.waiting);
        else await (choice === 'o' ? this.#open() : this.#draft());
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        printProblems(session.io, error.problems);
      }
    }
  }

  async #open(): Promise<void> {
    const name = await this.#terminal.ask(t`Name of the entry (Enter to go back):`);
    if (name !== '') await this.#decide(entryNamed(listEntries(this.#session), name, 'review'), '');
  }

  async #draft(): Promise<void> {
    const answer = await this.#terminal.ask(t`Services, such as a new one or one with a new image (Enter for all):`);
    await this.#walkNamed(await draftEntries(this.#session, answer.split(/[\s,]+/).filter(Boolean)));
  }

  #record<Result extends Outcome>(decide: () => Result | Promise<Result>): Promise<Result> {
    return this.#terminal.finishing(async () => {
      const outcome = await this.#session.decide(decide);
      this.outcomes.push(outcome);
      this.#terminal.show(outcomeLines(outcome, this.#terminal.width));
      return outcome;
    });
  }

  async #chooseRole(item: RoleItem, counter: string): Promise<void> {
    const terminal = this.#terminal;
    terminal.show(['', ...cardLines(item, terminal.width, counter)]);
    terminal.say(
      t`Choose worker or gateway only if it holds no data. It may then be restarted, copied or replaced unattended.`,
    );
    const keys = { broker: 'b', worker: 'w', coordinator: 'c', storage: 'd', gateway: 'g' } as const;
    const choice = await terminal.choose({
      w: 'worker',
      g: 'gateway',
      d: t`data store`,
      b: 'broker',
      c: 'coordinator',
      s: t`skip`,
    });
    const role = workloadRoles.find((one) => keys[one] === choice);
    if (role) await this.#record(() => setRole(this.#session, item.service, role));
  }

  /** Shows an entry as the file has it now, and again after each change, until it is decided or skipped. */
  async #decide(first: Entry, counter: string): Promise<void> {
    const [session, terminal] = [this.#session, this.#terminal];
    const suspects = first.state === 'suspect' ? [first.name] : [];
    let [name, corrections, shown] = [first.name, 0, ''];
    for (;;) {
      const entry = listEntries(session, suspects).find((one) => one.name === name);
      if (entry === undefined) return;
      const card = cardLines(entry, terminal.width, counter);
      const isRepeated = card.join() === shown;
      shown = card.join();
      if (!isRepeated) terminal.show(['', ...card]);
      const choice = await this.#choiceOn(entry, isRepeated, card.length);
      if (choice === 's') return;
      if (choice === 'r') return void (await this.#record(() => declineEntry(session, entry)));
      if (choice === 'e') name = await editEntry(session, terminal, entry);
      if (choice === 'c' && entry.kind === 'command') await askForCredentials(session, terminal, entry);
      if (choice !== 'a') continue;
      const outcome = await this.#accept(entry);
      if (outcome.result === 'accepted') return;
      const mayCorrect = outcome.hasFailed && entry.state !== 'accepted' && corrections++ < correctionsMax;
      if (mayCorrect && entry.kind === 'command' && (await correctEntry(session, entry.listed, outcome)))
        terminal.say(t`The model has corrected it. Read it again.`);
    }
  }

  #choiceOn(entry: Entry, isRepeated: boolean, cardHeight: number) {
    const session = this.#session;
    const listed = entry.kind === 'command' ? entry.listed : undefined;
    const why = whyEntryNotAcceptable(session, entry);
    const deletes = listed && deletionClaim(listed);
    const isInForce = entry.state === 'accepted' || entry.state === 'suspect';
    if (cardHeight + 2 > (session.io.height || Number.POSITIVE_INFINITY))
      this.#terminal.say(
        t`Scroll up to read all of ${entry.name}.`,
        ...(deletes ? [t`It may delete: ${deletes}`] : []),
      );
    if (why) this.#terminal.say(t`It cannot be accepted: ${why}.`);
    const isTried = entry.kind === 'path' || (listed !== undefined && listed.kind !== 'repairs');
    return this.#terminal.choose({
      ...(why === null && { a: isTried ? (isRepeated ? t`try again` : t`accept and try`) : t`accept` }),
      ...(listed && missingCredentials(session, listed.entry).length > 0 && { c: t`credential` }),
      e: t`edit`,
      r: isInForce ? t`revoke` : t`reject`,
      s: t`skip`,
    });
  }

  async #accept(entry: Entry): Promise<CommandOutcome> {
    const isRepair = entry.kind === 'command' && entry.listed.kind === 'repairs';
    const accept = (unattended: boolean) =>
      this.#record(async () => {
        const outcome = await acceptEntry(this.#session, entry, unattended);
        const said = isRepair ? onceAloneNote(entry.listed.entry as Repair) : [];
        return { ...outcome, notes: outcome.notes?.filter((note) => !said.includes(note)) ?? [] };
      });
    if (!isRepair && entry.kind !== 'profile') this.#terminal.say(t`Trying it once.`);
    if (!isRepair) return accept(false);
    const unattended = await this.#asksUnattended(entry.listed.entry as Repair).catch(async (error: unknown) => {
      // The owner has accepted it already, so it is kept as a repair that asks.
      if (error instanceof ReviewEnded) await accept(false);
      throw error;
    });
    return accept(unattended);
  }

  async #asksUnattended(repair: Repair): Promise<boolean> {
    const terminal = this.#terminal;
    const why = whyRepairAsks(loadPolicy(this.#session.config()), repair);
    if (why !== null) {
      terminal.say(why);
      return false;
    }
    terminal.say(...onceAloneNote(repair));
    if (!mayDelete(repair) && this.#kept?.unattended) return true;
    if (!mayDelete(repair))
      return /^y(es)?$/i.test(await terminal.ask(`${t`May it run unattended while work is harmed?`} [y/N]`));
    return (
      (await terminal.ask(
        t`It may delete something, so it will ask first. To let it run unattended all the same, type its name; otherwise press Enter:`,
      )) === repair.name
    );
  }
}
