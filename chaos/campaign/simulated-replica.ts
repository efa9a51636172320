import type { AgentOptions } from '../../agent/agent-state.ts';
import { createAgentState } from '../../agent/agent-state.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import type { Playbook } from '../../agent/plan/playbooks/playbook.ts';
import type {
  ActionCall,
  Actuator,
  Collector,
  Journal,
  KillSwitch,
  Lease,
  NotificationMessage,
  Timer,
} from '../../agent/ports.ts';
import { type AgentShell, createAgentShell } from '../../agent/shell.ts';
import { busyLoopSource } from '../../agent/step-limiter.ts';
import type { JournalRow } from '../../model/record.ts';
import { simActuator, simIntegrationCapabilities } from '../../sim/adapters/actuator.ts';
import { simCollector } from '../../sim/adapters/collector.ts';
import { inlineTwin } from '../../sim/twin/inline-twin.ts';
import type { SimWorld } from '../../sim/world.ts';
import { JournalError } from '../../stores/journal-error.ts';
import { DriftingClock } from './drifting-clock.ts';
import type { RandomPolicy } from './random-policy.ts';
import type { JournalWriteHooks, SharedJournal } from './shared-journal.ts';

const tickMs = 1_000;
export const campaignLeaseTtlMs = 30_000;

/** Thrown to simulate a power loss on the machine that runs an agent process. */
export class PowerLossError extends Error {}

/** The state that all agent processes in one chaos test share, and the hooks that observe them. */
export interface CampaignEnvironment {
  readonly world: SimWorld;
  readonly lease: Lease;
  readonly killSwitch: KillSwitch;
  readonly journal: SharedJournal;
  readonly randomPolicy: RandomPolicy;
  readonly playbooks: readonly Playbook[];
  /** Called just before an action reaches the simulated cluster. */
  readonly onCall: (replica: SimulatedReplica, call: ActionCall) => void;
  readonly onRow: (replica: SimulatedReplica, row: JournalRow) => void;
  /** Called with every outgoing notification; returns the delivery result. */
  readonly onNote: (note: NotificationMessage) => string;
  /** Called when a replica exits with an error other than a power loss or a refused journal write. */
  readonly onFailure: (replica: SimulatedReplica, error: Error) => void;
  /** Called when a replica's control loop keeps triggering itself while no time passes. */
  readonly onBusyLoop: (replica: SimulatedReplica) => void;
  /** The faults to inject into a replica's journal writes. */
  readonly hooksFor: (replica: SimulatedReplica) => JournalWriteHooks;
  /** Wraps the interface that executes actions, so that calls and responses can be lost. */
  readonly unreliable: (replica: SimulatedReplica, actuator: Actuator) => Actuator;
  /** How long a crashed replica stays down, ms. */
  readonly downMs: () => number;
}

/**
 * One simulated agent process with its own clock. It competes for the leader lease, and can be paused, crashed and
 * restarted.
 */
export class SimulatedReplica {
  readonly name: string;
  readonly clock: DriftingClock;
  holder = '';
  shell: AgentShell | null = null;
  generation = 0;
  readonly #env: CampaignEnvironment;
  #collector: Collector | null = null;
  #pausedUntilMs = 0;

  constructor(name: string, env: CampaignEnvironment) {
    this.name = name;
    this.#env = env;
    this.clock = new DriftingClock(env.world);
  }

  boot(): void {
    this.generation += 1;
    this.holder = `${this.name}/${this.generation}`;
    this.#guarded(this.generation, () => this.#standBy());
  }

  /** Freezes the process until `untilMs`; its timers fire late. */
  pause(untilMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, untilMs);
  }

  /** Crashes without releasing the lease, which stays held until it expires. */
  crash(): void {
    const { world, downMs } = this.#env;
    this.generation += 1;
    this.shell = null;
    this.#collector?.stop();
    this.#collector = null;
    this.#pausedUntilMs = 0;
    world.timer.setAt(world.clock.nowMs() + downMs(), () => this.boot());
  }

  #timer(generation: number): Timer {
    return { setAt: (atMs, fire) => this.clock.setAt(atMs, () => this.#guarded(generation, fire)) };
  }

  /**
   * Runs a callback of the simulated process. The callback is dropped if the process has crashed since it was
   * scheduled, and delayed while the process is paused. An exception crashes the process.
   */
  #guarded(generation: number, fire: () => void): void {
    const { world, onFailure } = this.#env;
    if (generation !== this.generation) return;
    if (world.clock.nowMs() < this.#pausedUntilMs) {
      world.timer.setAt(this.#pausedUntilMs, () => this.#guarded(generation, fire));
      return;
    }
    try {
      fire();
    } catch (error) {
      if (!(error instanceof PowerLossError || error instanceof JournalError)) onFailure(this, error as Error);
      this.crash();
    }
  }

  #standBy(): void {
    const { lease } = this.#env;
    const nowMs = this.clock.nowMs();
    if (lease.acquire(this.holder, campaignLeaseTtlMs, nowMs) !== null) this.#act();
    else this.#timer(this.generation).setAt(nowMs + tickMs, () => this.#standBy());
  }

  #act(): void {
    const { world, randomPolicy, playbooks, onRow, onNote, lease, killSwitch } = this.#env;
    const journal = this.#openJournal();
    const actuator = this.#watchedActuator();
    this.#collector = simCollector(world, this.name);
    const options: AgentOptions = {
      clusterId: world.clusterId,
      slos: world.slos,
      playbooks,
      integrations: [simIntegrationCapabilities(actuator)],
      someoneCanAnswer: world.scenario.people.length > 0,
      rehearses: true,
      advice: null,
    };
    this.shell = createAgentShell(
      createAgentState(options, randomPolicy.policy, restoreKnowledge(journal.read(1))),
      {
        clock: this.clock,
        timer: this.#timer(this.generation),
        collectors: [this.#collector],
        actuators: [actuator],
        journal,
        lease,
        killSwitch,
        notifiers: [{ name: 'pager', notify: (note, done) => done(true, onNote(note)) }],
        twin: inlineTwin(this.clock, this.#timer(this.generation), world.streams.of(`twin/${this.name}`)),
        model: null,
        models: null,
      },
      {
        holder: this.holder,
        tickMs,
        leaseTtlMs: campaignLeaseTtlMs,
        onRow: (row) => onRow(this, row),
        onStale: () => {
          this.shell = null;
          this.#standBy();
        },
        onProblem: (source) => {
          if (source === busyLoopSource) this.#env.onBusyLoop(this);
        },
      },
    );
    this.shell.start();
  }

  #openJournal(): Journal {
    return this.#env.journal.open(this.#env.hooksFor(this));
  }

  #watchedActuator(): Actuator {
    const { world, onCall, unreliable } = this.#env;
    const actuator = unreliable(this, simActuator(world, this.name));
    return {
      ...actuator,
      apply: (call, done) => {
        onCall(this, call);
        actuator.apply(call, done);
      },
    };
  }
}
