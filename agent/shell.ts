import type { ShedWork } from '../model/alerts/load-shedding.ts';
import type { CommandRequest, CommandResult } from '../model/command.ts';
import type { ActionId } from '../model/entity.ts';
import { currentDisplayLanguage, inLanguage, type Language } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import type { Observation } from '../model/observation.ts';
import type { AgentRecord, JournalRow } from '../model/record.ts';
import { type Statement, statement } from '../model/statement.ts';
import type { AgentState } from './agent-state.ts';
import { commandIdempotencyKey } from './commands.ts';
import type { ActiveAlertNotification, AgentNotification, CoreInput, CoreRequest } from './core.ts';
import { cleanUpAfterActions, performAction, preflightAction, readBackAction, sendAction } from './execute/act.ts';
import { trustLevelOfIntegration } from './integration.ts';
import { applyRecordToKnowledge } from './knowledge/knowledge.ts';
import { redactText } from './knowledge/redact.ts';
import { step } from './loop.ts';
import { sourceIdsOf, toSourceIds } from './monitor/aliases.ts';
import { combineIntegrationAnswers } from './monitor/join-facts.ts';
import { latencyOf } from './monitor/monitor.ts';
import { mapEntityRefId } from './monitor/rename.ts';
import { NotificationOutbox } from './paging/outbox.ts';
import { proposalRefusal } from './plan/proposals/refusal.ts';
import { type ProposalCaller, waitingProposalCallers } from './plan/proposals/state.ts';
import type {
  Actuator,
  Clock,
  Collector,
  CustomModelRunner,
  DeliveryWatcher,
  FleetStateSource,
  FreshFactsResponse,
  Journal,
  KillSwitch,
  LanguageModel,
  Lease,
  LeaseGrant,
  ModelStore,
  NotificationMessage,
  Notifier,
  Timer,
  Twin,
} from './ports.ts';
import { requestPatchPreview } from './preview-patch.ts';
import { requestWrittenPreviews } from './preview-written.ts';
import { busyLoopSource, restAfterStepMs, restMsMax, StepLimiter, stepPauseMs } from './step-limiter.ts';

export interface AgentShellPorts {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly collectors: readonly Collector[];
  readonly actuators: readonly Actuator[];
  readonly journal: Journal;
  readonly lease: Lease;
  readonly killSwitch: KillSwitch;
  readonly notifiers: readonly Notifier[];
  readonly twin: Twin | null;
  readonly fleet?: FleetStateSource | undefined;
  readonly inference?: CustomModelRunner | undefined;
  readonly model: LanguageModel | null;
  /** Null disables persistence of learned model state. */
  readonly models: ModelStore | null;
}

export interface AgentShellOptions {
  /** This process's id as a lease holder. */
  readonly holder: string;
  readonly tickMs: number;
  /**
   * A factor that lengthens the tick interval, read before each tick. Above 1 when the process must reduce its resource
   * use.
   */
  readonly tickMultiplier?: () => number;
  /** The work to give up because the process is short of memory or CPU, read before each tick. */
  readonly shed?: () => readonly ShedWork[];
  readonly leaseTtlMs: number;
  /** The language of pages; English by default. */
  readonly pageLanguage?: Language | undefined;
  /** Called with every journalled row, after it is durable. */
  readonly onRow: (row: JournalRow) => void;
  /**
   * Called when the control loop has stopped because its state may be outdated, for example after losing the lease. The
   * caller must rebuild the agent from the journal.
   */
  readonly onStale: (why: string) => void;
  /** Reports a collector failure, an undelivered notification or a busy loop, for logging only. */
  readonly onProblem: (source: string, problem: string) => void;
}

export interface AgentShell {
  readonly agent: AgentState;
  start(): void;
  /** Stops collectors and timers and releases the lease. */
  stop(): void;
  /** Stops collectors and timers but keeps the lease, because a call may be in flight. */
  halt(): void;
  /**
   * Prepares for another agent to take over: sends no new actions, and stops the control loop once none is in flight.
   * @returns whether the loop has stopped; call again until it has
   */
  drain(): boolean;
  submit(request: CommandRequest, done: (result: CommandResult) => void): void;
  /** Whether the control loop has ever had to be slowed down, because each step triggered another. */
  hasBusyLooped(): boolean;
  /** Journals what happened outside the control loop. */
  record(records: readonly AgentRecord[], onDurable: () => void): void;
  push(input: CoreInput): void;
  /** Sends a page for a plan's `person.page` step through the normal outbox. */
  page(note: NotificationMessage, watch: DeliveryWatcher): void;
}

/** Backward clock corrections up to this size are routine and ignored, in ms. */
const setBackMsMax = 5_000;

/**
 * Creates the shell, which runs the control loop and does all of its I/O. It runs the loop on a timer and whenever a
 * response arrives, journals the resulting records, and performs the requests. The simulator uses the same code.
 */
export function createAgentShell(agent: AgentState, ports: AgentShellPorts, options: AgentShellOptions): AgentShell {
  return new PortShell(agent, ports, options);
}

class PortShell implements AgentShell {
  readonly agent: AgentState;
  readonly #ports: AgentShellPorts;
  readonly #options: AgentShellOptions;
  readonly #commandCallbacks = new Map<string, ((result: CommandResult<Statement>) => void)[]>();
  /** Actions that are waiting for their journal commit or for the engine's response. */
  readonly #inFlight = new Set<ActionId>();
  /** Null in shadow or standby mode, which send no notifications. */
  readonly #outbox: NotificationOutbox | null;
  readonly #limiter = new StepLimiter((problem) => this.#options.onProblem(busyLoopSource, problem));
  #isDraining = false;
  #inputs: CoreInput[] = [];
  #cancelTick: () => void = () => {};
  #scheduledStep: { readonly isPaused: boolean; cancel(): void } | null = null;
  #steppedAtMs = 0;
  #restsUntilMs = 0;
  #running = false;
  #tickedAtMs = 0;
  #nextTickAtMs = 0;

  constructor(agent: AgentState, ports: AgentShellPorts, options: AgentShellOptions) {
    this.agent = agent;
    this.#ports = ports;
    this.#options = options;
    agent.guard.preflights.engines = ports.actuators.filter(({ preflight }) => preflight);
    this.#outbox = agent.options.shadows
      ? null
      : new NotificationOutbox({
          knowledge: agent.knowledge,
          notifiers: ports.notifiers,
          language: options.pageLanguage,
          record: (records) => this.#record(records),
          wake: () => this.#scheduleStep(),
          onAcknowledged: (taken) => this.push({ type: 'taken', ...taken }),
          onProblem: options.onProblem,
        });
  }

  start(): void {
    this.#running = true;
    for (const collector of this.#ports.collectors) this.#watch(collector);
    this.#tick();
  }

  stop(): void {
    this.halt();
    this.#ports.lease.release(this.#options.holder);
  }

  halt(): void {
    if (!this.#running) return;
    this.#running = false;
    this.#cancelTick();
    this.#scheduledStep?.cancel();
    for (const collector of this.#ports.collectors) collector.stop();
    const stopped = proposalRefusal('AGENT_STANDBY', statement('agent-stopped-first'), statement('try-again-shortly'));
    for (const caller of waitingProposalCallers(this.agent.proposals)) this.#answer(caller, stopped);
  }

  drain(): boolean {
    this.#isDraining = true;
    if (this.#inFlight.size > 0) return false;
    if (this.#running) this.#runStep();
    this.halt();
    return true;
  }

  submit(request: CommandRequest, done: (result: CommandResult) => void): void {
    // A request may be repeated before it is answered; all callers get the same result.
    const key = commandIdempotencyKey({ personId: request.person.id, idempotencyKey: request.idempotencyKey });
    const waiting = this.#commandCallbacks.get(key) ?? [];
    // Respond in the language of the request.
    const replyLanguage = currentDisplayLanguage();
    const respond = (result: CommandResult<Statement>) =>
      done(inLanguage(replyLanguage, () => renderForDisplay(result)));
    this.#commandCallbacks.set(key, [...waiting, respond]);
    // Commands come from outside, so a burst of them is no busy loop.
    this.#limiter.reset();
    this.push({ type: 'command', request });
  }

  /** Queues an input. Responses and commands trigger a step without waiting for the next tick. */
  push(input: CoreInput): void {
    if (!this.#running) return;
    this.#inputs.push(input);
    if (input.type !== 'observed' && input.type !== 'inferred') this.#scheduleStep(input.type === 'command');
  }

  page(note: NotificationMessage, watch: DeliveryWatcher): void {
    this.#outbox?.raise({ ...note, title: redactText(note.title), text: redactText(note.text) }, watch);
    this.#scheduleStep();
  }

  record(records: readonly AgentRecord[], onDurable: () => void): void {
    this.#record(records);
    whenJournalDurable(this.#ports.journal, onDurable);
  }

  hasBusyLooped(): boolean {
    return this.#limiter.hasRefused;
  }

  /** @param isUrgent an operator waits for the step, so it does not wait for further responses */
  #scheduleStep(isUrgent = false): void {
    if (!this.#running || (this.#scheduledStep !== null && !(isUrgent && this.#scheduledStep.isPaused))) return;
    const nowMs = this.#ports.clock.nowMs();
    if (!this.#limiter.admit(nowMs)) return;
    const pauseMs = isUrgent ? 0 : stepPauseMs(this.agent.monitor.observedInventory?.instances.length ?? 0);
    const restMs = isUrgent ? 0 : Math.min(restMsMax, this.#restsUntilMs - nowMs);
    const waitMs = Math.max(0, restMs, pauseMs - Math.abs(nowMs - this.#steppedAtMs));
    // The next tick takes the inputs along.
    if (waitMs > 0 && nowMs + waitMs >= this.#nextTickAtMs) return;
    this.#scheduledStep?.cancel();
    const cancel = this.#ports.timer.setAt(nowMs + waitMs, () => {
      this.#scheduledStep = null;
      this.#runStep();
    });
    this.#scheduledStep = { isPaused: waitMs > 0, cancel };
  }

  #watch(collector: Collector): void {
    // A review may add a source while its collector runs.
    const trustNow = () => trustLevelOfIntegration(this.agent.options.integrations, collector.name);
    collector.start(
      (observations: readonly Observation[]) =>
        this.push({ type: 'observed', source: collector.name, trust: trustNow(), observations }),
      (problem) => {
        this.#options.onProblem(collector.name, problem);
        if (trustNow() === 'engine')
          this.push({ type: 'observed', source: collector.name, trust: 'engine', observations: [], problem });
      },
    );
  }

  #tick(): void {
    const nowMs = this.#ports.clock.nowMs();
    const { lease, killSwitch, timer } = this.#ports;
    const { tickMs, tickMultiplier } = this.#options;
    const grant = lease.acquire(this.#options.holder, this.#options.leaseTtlMs, nowMs);
    const stale = this.#staleBecause(grant, nowMs);
    if (stale !== null) {
      this.halt();
      this.#options.onStale(stale);
      return;
    }
    this.#tickedAtMs = nowMs;
    this.#nextTickAtMs = Number.POSITIVE_INFINITY;
    this.#inputs.push({ type: 'lease', grant });
    this.#inputs.push({ type: 'stop', why: killSwitch.engaged() });
    if (this.#options.shed) this.#inputs.push({ type: 'shed', work: this.#options.shed() });
    if (this.#ports.fleet) this.#inputs.push({ type: 'fleet', ...this.#ports.fleet.latest() });
    this.#runStep();
    if (!this.agent.options.shadows && this.agent.guard.mode !== 'observe')
      cleanUpAfterActions(this.#actionPorts(), this.agent.knowledge, this.#options.onProblem);
    if (!this.#running) return;
    this.#nextTickAtMs = Math.max(nowMs + tickMs * (tickMultiplier?.() ?? 1), this.#restsUntilMs);
    this.#cancelTick = timer.setAt(this.#nextTickAtMs, () => this.#tick());
  }

  #staleBecause(grant: LeaseGrant | null, nowMs: number): string | null {
    const { lease } = this.agent.guard;
    // If the lease was lost or changed hands, another process may have acted, so this agent's state is outdated.
    if (grant === null || (lease !== null && grant.epoch !== lease.epoch))
      return 'the lease expired, or another process took it';
    // Treat the state as outdated if the clock jumped far back. Stored deadlines would lie too far in the future, so
    // timeouts would not fire.
    const backMs = this.#tickedAtMs - nowMs;
    return backMs > setBackMsMax ? `the clock was set back by ${Math.round(backMs / 1_000)} s` : null;
  }

  /** Runs the control loop once, journals its records in one commit, and then performs its requests. */
  #runStep(): void {
    const nowMs = this.#ports.clock.nowMs();
    this.#limiter.stepStarted(nowMs);
    this.#steppedAtMs = nowMs;
    // During a handover, discard the results of cluster reads. Plans need them before each action, so no new action
    // starts.
    const inputs = this.#isDraining ? this.#inputs.filter(({ type }) => type !== 'facts') : this.#inputs;
    this.#inputs = [];
    // Always run the control loop in English, so that the journal does not depend on the caller's language.
    const { records, requests } = inLanguage('en', () => step(this.agent, nowMs, inputs));
    if (records.length > 0) this.#publish(this.#ports.journal.append(nowMs, records));
    for (const input of inputs) if (input.type === 'intent-kept') this.#inFlight.delete(input.action.id);
    for (const request of requests) this.#perform(request);
    this.#outbox?.flush(nowMs);
    const endedAtMs = this.#ports.clock.nowMs();
    this.#limiter.stepEnded(endedAtMs);
    this.#restsUntilMs = endedAtMs + restAfterStepMs(endedAtMs - nowMs);
  }

  #publish(rows: readonly JournalRow[]): void {
    whenJournalDurable(this.#ports.journal, () => rows.forEach(this.#options.onRow));
  }

  #perform(request: CoreRequest): void {
    const ports = this.#ports;
    switch (request.type) {
      case 'read-facts':
        this.#readFacts(request);
        return;
      case 'act':
        this.#act(request);
        return;
      case 'send':
        this.#send(request);
        return;
      case 'read-back':
        readBackAction(request.action, request.timeoutMs, this.#actionPorts(), this.#answerTo(request.action.id));
        return;
      case 'preflight':
        preflightAction(request.action, request.timeoutMs, ports.actuators, (result) =>
          this.push({ type: 'preflighted', key: request.key, result }),
        );
        return;
      case 'rehearse': {
        const { requestId, plans, picture } = request;
        ports.twin?.rehearse(plans, picture, (rehearsals) => this.push({ type: 'rehearsed', requestId, rehearsals }));
        return;
      }
      case 'preview-patch':
        requestPatchPreview(ports.actuators, request, (preview) =>
          this.push({ type: 'patch-previewed', requestId: request.requestId, preview }),
        );
        return;
      case 'preview-written':
        requestWrittenPreviews(ports.actuators, request.steps, (previews) =>
          this.push({ type: 'written-previewed', requestId: request.requestId, previews }),
        );
        return;
      case 'draft':
        ports.model?.ask(request.request, (answer) =>
          this.push({ type: 'drafted', requestId: request.requestId, answer }),
        );
        return;
      case 'infer': {
        const { id, model, input } = request;
        ports.inference?.infer(model, input, (output) => this.push({ type: 'inferred', id, model, output }));
        return;
      }
      case 'notify':
        this.#outbox?.raise(renderNotification(request.note, this.#options.pageLanguage));
        return;
      case 'renew-alerts':
        this.#renew(request.alerts);
        return;
      case 'keep-model':
      case 'forget-model':
        ports.models?.save(request.key, request.type === 'keep-model' ? request.text : null);
        return;
      case 'engage-stop':
        ports.killSwitch.engage(request.why);
        return;
      case 'release-stop':
        ports.killSwitch.release();
        return;
      case 'answer-command':
        this.#answer(request, request.result);
        return;
      default:
        request satisfies never;
    }
  }

  #answer(caller: ProposalCaller, result: CommandResult<Statement>): void {
    const waiting = this.#commandCallbacks.get(commandIdempotencyKey(caller)) ?? [];
    this.#commandCallbacks.delete(commandIdempotencyKey(caller));
    for (const done of waiting) done(result);
  }

  /**
   * Performs an action. The journal record written before the call is applied to `Knowledge` at once, so that memory
   * and journal agree.
   */
  #act({ action, timeoutMs }: Extract<CoreRequest, { type: 'act' }>): void {
    for (const row of performAction(action, timeoutMs, this.#actionPorts(), this.#answerTo(action.id))) {
      applyRecordToKnowledge(this.agent.knowledge, row.record);
      this.#publish([row]);
      const { journal } = this.#ports;
      if (journal.whenDurable === undefined) continue;
      this.#inFlight.add(action.id);
      journal.whenDurable(() => this.push({ type: 'intent-kept', action, timeoutMs }));
    }
  }

  #send({ action, timeoutMs }: Extract<CoreRequest, { type: 'send' }>): void {
    this.#inFlight.add(action.id);
    sendAction(action, timeoutMs, this.#actionPorts(), (answer) => {
      this.#inFlight.delete(action.id);
      this.#answerTo(action.id)(answer);
    });
  }

  /** Journals records that the shell itself creates between steps. */
  #record(records: readonly AgentRecord[]): void {
    const rows = this.#ports.journal.append(this.#ports.clock.nowMs(), records);
    for (const { record } of rows) applyRecordToKnowledge(this.agent.knowledge, record);
    this.#publish(rows);
  }

  #renew(notices: readonly ActiveAlertNotification[]): void {
    const alerts = notices.map((notice) => ({
      ...notice,
      note: renderNotification(notice.note, this.#options.pageLanguage),
    }));
    this.#outbox?.renew(alerts, this.#ports.clock.nowMs());
  }

  #actionPorts() {
    const { journal, lease, killSwitch, actuators, clock } = this.#ports;
    return {
      journal,
      lease,
      killSwitch,
      actuators,
      clock,
      holder: this.#options.holder,
      latencyOf: (name: string) => latencyOf(this.agent.monitor, name),
    };
  }

  #answerTo(actionId: ActionId) {
    return (answer: Extract<CoreInput, { type: 'action-answer' }>['answer']) =>
      this.push({ type: 'action-answer', actionId, answer });
  }

  /** Queries all collectors concurrently, each with its own entity names, and merges the responses. */
  #readFacts({ decisionId, entities, needed, timeoutMs }: Extract<CoreRequest, { type: 'read-facts' }>): void {
    const { collectors } = this.#ports;
    const { monitor } = this.agent;
    const answers = new Map<string, FreshFactsResponse>();
    for (const collector of collectors) {
      const { name } = collector;
      const engineNames = toSourceIds(sourceIdsOf(monitor.aliases.get(name), entities));
      collector.readFacts(
        { entities: entities.map((entity) => mapEntityRefId(entity, engineNames)), timeoutMs },
        (answer) => {
          answers.set(name, answer);
          if (answers.size < collectors.length) return;
          this.push({
            type: 'facts',
            decisionId,
            answer: combineIntegrationAnswers(monitor.integrations, needed, answers),
          });
        },
      );
    }
  }
}

/** Calls `done` once the journal's appended rows are durable, which is immediately for a synchronous journal. */
export function whenJournalDurable(journal: Journal, done: () => void): void {
  if (journal.whenDurable === undefined) done();
  else journal.whenDurable(done);
}

/** Renders a notification and redacts its secrets, because it goes to external systems. */
function renderNotification(
  { title, text, ...about }: AgentNotification,
  pageLanguage: Language = 'en',
): NotificationMessage {
  const line = (message: Statement) => inLanguage(pageLanguage, () => redactText(renderForDisplay(message)));
  return { ...about, title: line(title), text: text.map(line).join('\n') };
}
