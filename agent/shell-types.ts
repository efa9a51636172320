import type { CommandRequest, CommandResult } from '../model/command.ts';
import type { Language } from '../model/messages/language.ts';
import type { AgentRecord, JournalRow } from '../model/record.ts';
import type { AgentState } from './agent-state.ts';
import type { CoreInput } from './core.ts';
import type {
  Actuator,
  Clock,
  Collector,
  CustomModelRunner,
  DeliveryWatcher,
  FleetStateSource,
  Journal,
  KillSwitch,
  LanguageModel,
  Lease,
  ModelStore,
  NotificationMessage,
  Notifier,
  Timer,
  Twin,
} from './ports.ts';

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
