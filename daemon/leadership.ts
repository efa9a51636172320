import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { type AgentOptions, createAgentState } from '../agent/agent-state.ts';
import { applyReview } from '../agent/apply-review.ts';
import { alignKnowledgeToClock } from '../agent/knowledge/align-to-clock.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { Timer } from '../agent/ports.ts';
import { type AgentShell, createAgentShell } from '../agent/shell.ts';
import { stateFiles } from '../config/state-files.ts';
import type { StoreConfig } from '../config/store.ts';
import type { JournalRow } from '../model/record.ts';
import { threadedTwin } from '../sim/twin/threaded-twin.ts';
import { catchDiskError, type JournalError } from '../stores/journal-error.ts';
import { fileKillSwitch } from '../stores/kill-switch-file.ts';
import { openSqliteLease, type SqliteLease } from '../stores/lease-sqlite.ts';
import { createKnowledgeSnapshotWriter, restoreKnowledgeFromJournalFile } from '../stores/snapshot-file.ts';
import { ClockWatch } from './clock-watch.ts';
import type { LeadershipOptions } from './daemon-options.ts';
import { submitToReplica } from './ha/commands.ts';
import { JournalFollower } from './ha/journal-follower.ts';
import { shareLeaderStatus } from './ha/leader-status.ts';
import type { AgentReplica } from './ha/replica.ts';
import { SharedPages } from './ha/shared-pages.ts';
import { StandbyReplica } from './ha/standby.ts';
import type { LiveAgentApi } from './live-api.ts';
import { type LeaderStores, openLocalStores } from './local-stores.ts';
import type { OpenedIntegrations } from './open-integrations.ts';
import { repeat } from './own-problems/repeat.ts';
import { StoreOutage } from './own-problems/store-outage.ts';
import type { ResourceUseWatcher } from './resource-use.ts';
import { retainJournal } from './retain-journal.ts';
import { type ReviewReload, reviewReloadOf } from './reviewed/review-reload.ts';
import { standbyJournalReader } from './standby-rows.ts';
import type { TimeSource } from './system-clock.ts';
import { PolicyWatcher } from './watch-policy.ts';

/** Interval of the control loop and of a standby's lease attempts, in ms. */
/** How often the policy and the reviewed files are checked for a change. */
const filePollMs = 2_000;
const tickMs = 1_000;
/**
 * Lifetime of the lease, in ms. It is longer than the slowest action, so that the lease cannot expire during one. A
 * standby waits at most this long to take over.
 */
const leaseTtlMs = 30_000;
/** How long a handover waits for in-flight calls, in ms. Slightly longer than the slowest call. */
const drainMs = 22_000;

/** Switches the process between standby and active as it acquires and loses the lease. */
export class Leadership {
  readonly #outage: StoreOutage;
  readonly #stopPaging: () => void;
  readonly #options: LeadershipOptions;
  readonly #firstOptions: AgentOptions;
  readonly #opened: OpenedIntegrations;
  readonly #api: LiveAgentApi;
  readonly #watch: ResourceUseWatcher;
  readonly #time: TimeSource;
  readonly #holder = `${hostname()}/${process.pid}/${randomUUID().slice(0, 8)}`;
  readonly #journalPath: string;
  readonly #twin = threadedTwin();
  /** Timer for the control loop. It catches disk errors that its callbacks throw. */
  readonly #timer: Timer = { setAt: (atMs, fire) => this.#time.timer.setAt(atMs, () => this.#catchDiskErrors(fire)) };
  readonly #clockWatch: ClockWatch;
  readonly #loopTimer: Timer;
  readonly #policyFile: PolicyWatcher;
  #stopWatchingFiles = () => {};
  /** What the reviewed files said when they were last read. */
  #review: ReviewReload;
  readonly #follower: JournalFollower;
  #lease: SqliteLease | null = null;
  #shell: AgentShell | null = null;
  /** Set only if several agent processes share a database. */
  #replica: AgentReplica | null = null;
  /** Monitors while another replica is active, or while the store is away. */
  #standby: StandbyReplica | null = null;
  #stopLeaderStatus: () => void = () => {};
  #stopBot: () => Promise<void> = async () => {};
  #onActing: () => void = () => {};
  #cancel: () => void = () => {};
  /** Cleanups to run, in reverse order, when this process stops being active. */
  #cleanups: (() => void)[] = [];

  constructor(
    options: LeadershipOptions,
    agentOptions: AgentOptions,
    opened: OpenedIntegrations,
    api: LiveAgentApi,
    watch: ResourceUseWatcher,
  ) {
    const { config, time } = options;
    this.#time = time;
    this.#clockWatch = new ClockWatch(time, options.trouble);
    this.#loopTimer = this.#clockWatch.guard(this.#timer, () => this.#startOver('the clock was stepped'));
    this.#watch = watch;
    this.#options = options;
    this.#firstOptions = agentOptions;
    this.#review = reviewReloadOf(options.reviewed, options, opened);
    this.#opened = opened;
    this.#api = api;
    this.#policyFile = new PolicyWatcher(options, api);
    this.#outage = new StoreOutage(options);
    this.#stopPaging = repeat(time, tickMs, () => this.#catchDiskErrors(() => this.#pageThroughOutage()));
    api.viewWhileInactive(() => this.#standby?.view(this.#follower.lastKnown(), this.#outage.problem !== null) ?? null);
    this.#journalPath = stateFiles(config.stateDir).journal;
    this.#follower = new JournalFollower(this.#journalPath, api.emitRow);
  }

  /**
   * @param onActing called whenever this process becomes active
   * @throws JournalError if the state files have a permanent error
   */
  async begin(onActing: () => void): Promise<void> {
    this.#onActing = onActing;
    if (this.#options.config.store) await this.#join(this.#options.config.store);
    const found = catchDiskError(this.#options.config.stateDir, () => this.#standBy());
    if (found !== null && this.#outage.preventsStart(found)) throw found;
    if (found !== null) {
      this.#backOff(found);
      this.#attempt(onActing);
    }
    this.reloadFiles();
    this.#stopWatchingFiles = repeat(this.#time, filePollMs, () => this.reloadFiles());
  }

  /**
   * Reads the files that have changed. The commands come before the policy, so that a newly accepted text never meets the rule
   * of the text before it.
   * @returns whether the policy file is valid
   */
  reloadFiles(): boolean {
    const { reviewed } = this.#options;
    const shell = this.#shell ?? this.#standby?.shell;
    if (reviewed.refresh()) {
      this.#review = reviewReloadOf(reviewed, this.#options, this.#opened);
      if (shell) this.#applyReview(shell);
    }
    const reload = this.#policyFile.reload(reviewed.definitions);
    if (reload) shell?.push(reload);
    return this.#policyFile.isValid;
  }

  #applyReview(shell: AgentShell): void {
    const { options, accepted } = this.#review;
    // A standby only watches, and has no playbooks.
    applyReview(shell.agent, shell === this.#shell ? options : { ...options, playbooks: [] });
    if (accepted.length + shell.agent.knowledge.acceptedCommands.size > 0)
      shell.push({ type: 'accepted-commands', accepted });
  }

  get #agentOptions(): AgentOptions {
    return { ...this.#firstOptions, ...this.#review.options };
  }

  async end(): Promise<void> {
    this.#stopPaging();
    this.#cancel();
    this.#stopWatchingFiles();
    if (this.#replica !== null) await this.#handOver(this.#replica);
    this.#attempt(() => this.#shell?.halt());
    // Release the lease even if the process never became active.
    this.#attempt(() => this.#lease?.release(this.#holder));
    await this.#stopBot();
    this.#stepDown();
  }

  async #join(store: StoreConfig): Promise<void> {
    const { config, logger, leaseTtlMs: ttlMs = leaseTtlMs } = this.#options;
    const { AgentReplica } = await import('./ha/replica.ts');
    const onProblem = (problem: string) => logger.warn({ source: 'store' }, redactText(problem));
    const replica = new AgentReplica({
      ...store,
      ...config.audit,
      stateDir: config.stateDir,
      holder: this.#holder,
      ttlMs,
      follower: this.#follower,
      adoptState: this.#opened.adoptState,
      onProblem,
    });
    this.#replica = replica;
    this.#outage.shared = new SharedPages(replica.store.auxiliary.query, store.agent, this.#holder);
    const leaderStatus = shareLeaderStatus(replica.store, store.agent, this.#api);
    this.#stopLeaderStatus = leaderStatus.end;
    this.#api.joinReplicas({
      leaderStatus: () => this.#standby && leaderStatus.latest(),
      leader: () =>
        this.#standby && replica.problem === null && replica.store.leader !== this.#holder
          ? replica.store.leader
          : null,
      submit: (agent, request) => submitToReplica(replica, this.#shell, agent, request),
    });
    await replica.begin(() => this.#catchDiskErrors(() => this.#syncRole(replica)), this.#outage.preventsStart);
    // With a shared database, each replica has its own state directory, so even a standby may write its API address
    // there.
    this.#attempt(this.#onActing);
  }

  /** After each sync with the database, switches to active or standby according to the lease. */
  #syncRole({ store, problem, wantsLease }: AgentReplica): void {
    if (this.#shell !== null && store.term === null) {
      this.#options.logger.warn('lost the lease');
      this.#stepDown();
    }
    if (!wantsLease) return;
    this.#outage.setProblem(problem);
    if (this.#shell === null) {
      if (store.term === null) this.#standby ??= this.#startStandby();
      if (store.term !== null) this.#becomeActive(store.term);
    }
    this.#api.setShell(
      this.#shell,
      standbyJournalReader(this.#journalPath),
      problem === null ? undefined : this.#options.trouble.now,
    );
  }

  #pageThroughOutage(): void {
    const leader = () => this.#shell;
    this.#outage.tick(leader, this.#standby?.shell.agent, () => this.#follower.lastKnown());
  }

  #startStandby(): StandbyReplica {
    const killSwitch = this.#replica?.store.stop ?? fileKillSwitch(this.#options.config.stateDir);
    const ports = { clock: this.#time.clock, timer: this.#loopTimer, collectors: this.#opened.collectors, killSwitch };
    const standby = new StandbyReplica(this.#agentOptions, this.#policyFile.policy, ports, this.#shellOptions());
    this.#policyFile.restore(standby.shell.agent);
    this.#options.logger.info('on standby');
    standby.shell.start();
    return standby;
  }

  /**
   * Hands over the lease on shutdown. First waits for in-flight actions, so that the next leader finds none pending.
   */
  async #handOver(replica: AgentReplica): Promise<void> {
    replica.wantsLease = false;
    const untilMs = performance.now() + drainMs;
    const isDrained = () => this.#shell?.drain() ?? true;
    while (!isDrained() && performance.now() < untilMs) await pause(50);
    const releasesLease = isDrained();
    this.#shell?.halt();
    this.#stopLeaderStatus();
    await replica
      .end(releasesLease)
      .catch(({ message }) => this.#options.logger.warn(`cannot release the lease: ${message}`));
    this.#cancel();
  }

  #standBy(): void {
    this.#outage.assertRoom();
    if (this.#replica !== null) {
      this.#replica.wantsLease = true;
      this.#syncRole(this.#replica);
      return;
    }
    const nowMs = this.#time.clock.nowMs();
    this.#lease ??= openSqliteLease(stateFiles(this.#options.config.stateDir).lease);
    if (this.#lease.acquire(this.#holder, leaseTtlMs, nowMs) !== null) {
      this.#becomeActive(openLocalStores(this.#options, this.#lease, this.#cleanups));
      return;
    }
    this.#outage.setProblem(null);
    this.#stepDown();
    this.#cancel = this.#timer.setAt(nowMs + tickMs, () => this.#standBy());
  }

  /**
   * Runs `work` and steps down on a disk error, because the agent cannot act without its journal. The process stays up,
   * so that it can keep alerting about the fault.
   */
  #catchDiskErrors(work: () => void): void {
    const found = catchDiskError(this.#options.config.stateDir, work);
    if (found === null) return;
    // Another process has taken the lease; the disk is fine.
    if (found.code === 'JOURNAL_FENCED') this.#startOver(found.message);
    else this.#backOff(found);
  }

  #startOver(why: string): void {
    this.#options.logger.warn(`${why}; reloading the state from the journal`);
    this.#stepDown();
    this.#cancel = this.#timer.setAt(this.#time.clock.nowMs(), () => this.#standBy());
  }

  #backOff(error: JournalError): void {
    const retryMs = this.#outage.retryDelayMs(this.#shell !== null);
    // Keep monitoring across retries, or no incident would grow old enough to be paged.
    const standby = this.#standby;
    this.#standby = null;
    this.#cancel();
    this.#stepDown();
    this.#standby = standby ?? this.#startStandby();
    this.#attempt(() => this.#lease?.close());
    this.#lease = null;
    if (this.#replica !== null) this.#replica.wantsLease = false;
    this.#outage.setProblem(error);
    this.#api.setShell(null, standbyJournalReader(this.#journalPath), this.#options.trouble.now);
    this.#cancel = this.#timer.setAt(this.#time.clock.nowMs() + retryMs, () => this.#standBy());
  }

  #stepDown(): void {
    this.#replica?.store.resign();
    this.#standby?.shell.halt();
    this.#standby = null;
    // With a database, a leader also knows uncommitted incidents, whose keys no other replica could derive.
    if (this.#shell && !this.#replica) this.#follower.remember(this.#shell.agent.knowledge);
    if (this.#shell && this.#replica?.problem) this.#outage.keepPagesOf(this.#shell.agent);
    this.#shell = null;
    this.#api.setShell(null, standbyJournalReader(this.#journalPath));
    void this.#stopBot();
    this.#stopBot = async () => {};
    for (const end of this.#cleanups.splice(0).reverse()) this.#attempt(end);
  }

  /** Runs a cleanup and only logs a disk error, since closing files on a failed disk may fail too. */
  #attempt(end: () => void): void {
    const found = catchDiskError(this.#options.config.stateDir, end);
    if (found !== null) this.#options.logger.warn(found.message);
  }

  #shellOptions() {
    const { config, logger } = this.#options;
    return {
      holder: this.#holder,
      tickMs,
      tickMultiplier: this.#watch.slowdown,
      shed: this.#watch.shed,
      leaseTtlMs,
      pageLanguage: config.language,
      onStale: (why: string) => this.#startOver(why),
      onProblem: (source: string, problem: string) =>
        logger.warn({ source }, this.#api.noteProblem(source, redactText(problem))),
    };
  }

  #becomeActive({ lease, journal, models }: LeaderStores): void {
    const { config, logger } = this.#options;
    const restored = this.#follower.take() ?? restoreKnowledgeFromJournalFile(this.#journalPath, journal);
    const { rowsFolded, fullBecause } = restored;
    logger.info({ rows: journal.head().seq, rowsFolded, fullBecause }, 'recovered state from the journal');
    const gapMs = this.#clockWatch.record(journal, restored.knowledge);
    const keep = createKnowledgeSnapshotWriter(this.#journalPath, journal, restored);
    alignKnowledgeToClock(restored.knowledge, this.#time.clock.nowMs());
    const onRow = (row: JournalRow) => {
      keep(row);
      this.#api.emitRow(row);
    };
    const standby = this.#standby;
    this.#standby = null;
    standby?.shell.drain();
    const agent = createAgentState(this.#agentOptions, this.#policyFile.policy, restored.knowledge, models.load());
    const reload = this.#policyFile.restore(agent);
    const shell = createAgentShell(
      standby === null ? agent : { ...agent, monitor: standby.shell.agent.monitor },
      {
        clock: this.#time.clock,
        timer: this.#loopTimer,
        collectors: this.#opened.collectors.map((one) => standby?.withoutRepeats(one) ?? one),
        actuators: this.#options.shadows ? [] : this.#opened.actuators,
        journal,
        lease,
        killSwitch: this.#replica?.store.stop ?? fileKillSwitch(config.stateDir),
        notifiers: this.#options.shadows ? [] : this.#options.notifiers,
        twin: this.#twin,
        fleet: this.#options.fleet,
        inference: this.#options.inference,
        model: this.#options.model && this.#api.investigator.withTools(this.#options.model),
        models: this.#clockWatch.protect(models, agent.knowledge),
      },
      { ...this.#shellOptions(), onRow },
    );
    this.#shell = shell;
    if (!this.#options.shadows) this.#options.trouble.resolveInherited();
    this.#cleanups.push(() => shell.halt());
    this.#outage.setProblem(null);
    this.#api.setShell(shell, journal);
    this.#onActing();
    this.#cleanups.push(
      retainJournal(this.#options, { journal, knowledge: agent.knowledge, timer: this.#timer, gapMs, onRow }),
    );
    logger.info('acquired the lease; now active');
    shell.start();
    // A shell that has not started drops its inputs.
    this.#applyReview(shell);
    if (reload !== null) shell.push(reload);
    this.#stopBot = this.#startBot();
  }

  /** The chat bot runs only in the process that holds the lease. */
  #startBot(): () => Promise<void> {
    const { config, logger, keepBot } = this.#options;
    if (keepBot === null) return async () => {};
    const api = this.#api;
    const onProblem = (source: string, problem: string) => logger.warn({ source }, redactText(problem));
    return keepBot(config, { api, ...this.#time, userGroups: () => api.slackGroups() }, onProblem);
  }
}
