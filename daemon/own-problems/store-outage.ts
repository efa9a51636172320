import type { AgentState } from '../../agent/agent-state.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { stateFiles } from '../../config/state-files.ts';
import { ownProblemTypes } from '../../model/alerts/own-problem.ts';
import { isDeliveryOutstanding } from '../../model/alerts/paging.ts';
import { phrase } from '../../model/messages/language.ts';
import type { JournalError } from '../../stores/journal-error.ts';
import type { LeadershipOptions } from '../daemon-options.ts';
import type { SharedPages } from '../ha/shared-pages.ts';
import { notifiersOf } from '../notifiers.ts';
import { storeProblemKeyOf } from '../self-fault.ts';
import { diskSpaceOf, hasRoomToResume } from './disk-space.ts';
import { OutagePager } from './outage-pager.ts';
import { PageBacklog } from './page-backlog.ts';

const ticksPerExchange = 5;
/** A leader may lose its lease before a database that hangs is reported. */
const ticksToStepDown = 60;
/** Delay before a failed state directory is tried again, in ms. After a relapse it leaves time to find and page a fault. */
const retryMs = { first: 10_000, relapse: 90_000 };
/** A failure this soon after the last one is a relapse, in ms. */
const relapseMs = 180_000;

/** Tracks whether the store can be used, and keeps paging going while it cannot. */
export class StoreOutage {
  /** Why the store cannot be used; null while it can. */
  problem: JournalError | null = null;
  /** Set if replicas share a database. */
  shared: SharedPages | null = null;
  readonly #options: LeadershipOptions;
  /** Null if this process pages no one. */
  readonly #paging: { readonly backlog: PageBacklog; readonly pager: OutagePager } | null = null;
  #ticksToExchange = 0;
  #ticksSinceLeading = Number.POSITIVE_INFINITY;
  #hasExchanged = false;
  #exchangeFails = false;
  #failedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: LeadershipOptions) {
    const { config, time, logger, trouble } = options;
    this.#options = options;
    if (options.shadows || options.notifiers.length === 0) return;
    const notifiers = notifiersOf(
      config,
      time.clock,
      ({ key }) => backlog.all().find((one) => one.key === key)?.team ?? null,
    );
    const backlog: PageBacklog = new PageBacklog(stateFiles(config.stateDir).pages, { ...time, notifiers, logger });
    this.#paging = { backlog, pager: new OutagePager(backlog, config.language) };
    trouble.onNotification = (sent) => {
      if (sent.deliveries.some(isDeliveryOutstanding)) return;
      backlog.put({
        id: sent.id,
        key: sent.note.key!,
        subjects: [],
        team: null,
        isNumbered: false,
        notifications: [sent],
      });
    };
  }

  /** With damaged files the agent starts if it has someone to page. A wrong setting or release fails the start. */
  readonly preventsStart = (error: JournalError): boolean =>
    !error.passes && (this.#paging === null || storeProblemKeyOf(error) === 'database');

  /** @throws JournalError while a disk that was full would fill again at once */
  assertRoom(): void {
    if (this.problem?.code === 'JOURNAL_FULL' && !hasRoomToResume(diskSpaceOf(this.#options.config.stateDir)))
      throw this.problem;
  }

  retryDelayMs(wasActive: boolean): number {
    if (!wasActive) return retryMs.first;
    const before = this.#failedAtMs;
    this.#failedAtMs = this.#options.time.clock.nowMs();
    return Math.abs(this.#failedAtMs - before) < relapseMs ? retryMs.relapse : retryMs.first;
  }

  setProblem(problem: JournalError | null): void {
    const { trouble } = this.#options;
    // The first error names the rescued rows; those that follow from it do not.
    if (this.problem?.code === 'JOURNAL_REPLACED' && problem?.code.startsWith('JOURNAL_')) return;
    this.problem = problem;
    const then = problem?.code === 'STORE_BEHIND' ? phrase('then start them again') : undefined;
    for (const key of ['store', 'database'] as const) {
      if (problem !== null && key === storeProblemKeyOf(problem)) void trouble.report(key, problem, then);
      else trouble.clear(key);
    }
  }

  keepPagesOf(leader: AgentState): void {
    this.#paging?.pager.keepPagesOf(leader.knowledge, leader);
  }

  /**
   * Call once a second.
   * @param leader returns the control loop, if this process holds the lease
   * @param seeing the state of the loop that only monitors, if that runs
   * @param known returns what the journal said last
   */
  tick(leader: () => AgentShell | null, seeing: AgentState | undefined, known: () => Knowledge): void {
    if (this.#paging === null) return;
    const { pager, backlog } = this.#paging;
    const { trouble, time } = this.#options;
    const shell = leader();
    if (shell === null || shell.agent.guard.policyProblem !== null) trouble.keepOpen('policy');
    this.#ticksSinceLeading = shell === null ? this.#ticksSinceLeading + 1 : 0;
    if (this.problem === null) {
      pager.hasOtherLeader = this.shared !== null && seeing !== undefined && this.#ticksSinceLeading > ticksToStepDown;
      if (shell !== null) pager.asLeader(shell, time.clock.nowMs());
      // A shared database already has a second copy in each replica's journal.
      if (shell !== null && this.shared === null) pager.copyOpenPages(shell.agent);
    } else if (shell !== null) this.keepPagesOf(shell.agent);
    else if (seeing !== undefined) {
      pager.keepPagesOf(known(), seeing);
      pager.withoutStore(known(), seeing, trouble.now, time.clock.nowMs());
    }
    if (this.shared !== null && !trouble.has('database') && --this.#ticksToExchange <= 0)
      void this.#exchange(this.shared, backlog, () => leader() !== null);
  }

  async #exchange(shared: SharedPages, backlog: PageBacklog, isLeader: () => boolean): Promise<void> {
    const { trouble, logger } = this.#options;
    this.#ticksToExchange = Number.POSITIVE_INFINITY;
    try {
      const theirs = await shared.exchangeProblems(trouble.problems().map(({ key }) => key));
      // Their process may be replaced, and so never resolve its page. This one may itself replace a replica that was
      // cut off, and so could tell nobody what it had paged.
      trouble.resolveInherited(this.#hasExchanged ? theirs : Object.keys(ownProblemTypes));
      this.#hasExchanged = true;
      if (this.problem === null) await shared.exchangePages(backlog, isLeader);
      this.#exchangeFails = false;
    } catch (error) {
      if (!this.#exchangeFails)
        logger.warn({ source: 'store' }, `cannot share pages with the other replicas: ${(error as Error).message}`);
      this.#exchangeFails = true;
    }
    this.#ticksToExchange = ticksPerExchange;
  }
}
