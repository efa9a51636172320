import type { ActionCall, Actuator, EngineActionResponse, Lease } from '../../agent/ports.ts';
import type { AgentRecord } from '../../model/record.ts';
import { hourMs } from '../../model/time.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import type { DisruptionProfile } from './disruption-profile.ts';
import { faultInjectionPhaseMs } from './random-scenario.ts';
import type { JournalWriteHooks } from './shared-journal.ts';
import { type SimulatedOperatorContext, submitAsAdmin } from './simulated-operators.ts';
import { campaignLeaseTtlMs, PowerLossError, type SimulatedReplica } from './simulated-replica.ts';

/**
 * Scales down the fault probability for journal writes that record no action. Writes that do record an action are rarer
 * and more important to test.
 */
const otherWritesFactor = 0.1;

/** The parts of the simulation that faults can be injected into, such as the lease and the agent processes. */
export interface DisruptionEnvironment extends SimulatedOperatorContext {
  readonly lease: Lease;
  readonly replicas: () => readonly SimulatedReplica[];
}

/** Injects crashes, stalls, lost calls and clock errors into the simulated agent processes, until `end` is called. */
export class DisruptionInjector {
  count = 0;
  readonly #random: RandomStream;
  readonly #actuatorRandom: RandomStream;
  readonly #env: DisruptionEnvironment;
  readonly #profile: DisruptionProfile;
  #hasEnded = false;

  constructor(env: DisruptionEnvironment, profile: DisruptionProfile) {
    this.#env = env;
    this.#profile = profile;
    this.#random = env.world.streams.of('campaign/trouble');
    this.#actuatorRandom = env.world.streams.of('campaign/hands');
  }

  get isOver(): boolean {
    return this.#hasEnded;
  }

  /** Stops injecting disruptions and corrects all clocks. */
  end(): void {
    this.#hasEnded = true;
    for (const replica of this.#env.replicas()) replica.clock.correct();
  }

  downMs(): number {
    return 500 + this.#random.below(this.#hasEnded ? 5_000 : 50_000);
  }

  /** Schedules crashes, pauses and clock jumps at random times, independent of journal writes. */
  schedule(): void {
    const { world, replicas } = this.#env;
    const { pausesAtMost, clocks } = this.#profile;
    for (let count = this.#random.below(pausesAtMost + 1); count > 0; count--) {
      const dies = this.#random.next() < 0.4;
      const pausedMs = this.#random.below(2 * campaignLeaseTtlMs);
      this.#atSomeTime((replica) => (dies ? replica.crash() : replica.pause(world.clock.nowMs() + pausedMs)));
    }
    if (clocks === 'right') return;
    const mostMs = clocks === 'wild' ? hourMs : 60_000;
    for (const replica of replicas()) {
      replica.clock.jump(Math.round(this.#random.between(-mostMs, mostMs)));
      if (clocks === 'wild') replica.clock.runAt(2 ** this.#random.between(-1, 1));
    }
    for (let count = this.#random.below(4); count > 0; count--) {
      const byMs = Math.round(this.#random.between(-mostMs, mostMs));
      this.#atSomeTime((replica) => replica.clock.jump(byMs));
    }
  }

  /**
   * Injects faults just before and just after a journal commit. A crash is most dangerous there: rows may be lost, or
   * be stored but not yet acted on.
   */
  hooksFor(replica: SimulatedReplica): JournalWriteHooks {
    const { crash, stall, usurp, stop } = this.#profile;
    return {
      before: (records) => {
        if (this.#shouldInject(crash, records)) throw new PowerLossError('before the commit');
        if (this.#shouldInject(stall, records)) this.#stall(replica, this.#random.below(2 * campaignLeaseTtlMs));
        if (this.#shouldInject(usurp, records)) this.#usurp(replica);
        if (this.#shouldInject(stop, records)) this.#stop();
      },
      after: (records) => {
        if (this.#shouldInject(crash, records)) throw new PowerLossError('after the commit');
        if (this.#shouldInject(stall, records))
          replica.pause(this.#env.world.clock.nowMs() + this.#random.below(2 * campaignLeaseTtlMs));
      },
    };
  }

  /**
   * Wraps the interface that executes actions to make it unreliable. Calls or responses may be lost or delayed, and the
   * agent may crash halfway through restarting an instance.
   */
  unreliable(replica: SimulatedReplica, actuator: Actuator): Actuator {
    const lost: EngineActionResponse = { status: 'unknown', detail: 'the connection broke' };
    const { timer, clock } = this.#env.world;
    return {
      ...actuator,
      apply: (call, done) => {
        const isTorn = call.spec.name === 'instance.restart' && this.#actuatorRandom.next() < this.#profile.crash;
        if (isTorn && !this.#hasEnded) {
          this.count += 1;
          crashDuringRestart(replica, actuator, call);
          return;
        }
        if (this.#hasEnded || this.#random.next() >= this.#profile.lostCalls) return actuator.apply(call, done);
        this.count += 1;
        const fate = this.#random.below(3);
        if (fate === 0) timer.setAt(clock.nowMs() + 1_000, () => done(lost));
        else if (fate === 1) actuator.apply(call, () => done(lost));
        else
          actuator.apply(call, (answer) => timer.setAt(clock.nowMs() + this.#random.below(60_000), () => done(answer)));
      },
    };
  }

  #atSomeTime(disrupt: (replica: SimulatedReplica) => void): void {
    const { world, replicas } = this.#env;
    const all = replicas();
    const replica = all[this.#random.below(all.length)]!;
    world.timer.setAt(world.startMs + this.#random.below(faultInjectionPhaseMs), () => {
      this.count += 1;
      disrupt(replica);
    });
  }

  #shouldInject(chance: number, records: readonly AgentRecord[]): boolean {
    const share = records.some((record) => record.type === 'action') ? 1 : otherWritesFactor;
    if (this.#hasEnded || this.#random.next() >= chance * share) return false;
    this.count += 1;
    return true;
  }

  /**
   * Simulates a slow disk: the process's clock jumps ahead, and the process is paused until the simulation catches up.
   */
  #stall(replica: SimulatedReplica, forMs: number): void {
    const { clock, timer } = this.#env.world;
    replica.clock.jump(forMs);
    replica.pause(clock.nowMs() + forMs);
    timer.setAt(clock.nowMs() + forMs, () => {
      if (!this.#hasEnded) replica.clock.jump(-forMs);
    });
  }

  /**
   * Simulates a journal write so slow that this process's lease expires. Another agent process takes the lease before
   * the write returns.
   */
  #usurp(replica: SimulatedReplica): void {
    const other = this.#env.replicas().find((one) => one !== replica && one.generation > 0 && one.shell === null);
    if (other === undefined) return;
    this.#stall(replica, campaignLeaseTtlMs + 1 + this.#random.below(campaignLeaseTtlMs));
    this.#env.lease.acquire(other.holder, campaignLeaseTtlMs, replica.clock.nowMs());
  }

  /** An operator engages the kill switch during the commit, and releases it shortly afterwards. */
  #stop(): void {
    const { killSwitch, world, acting } = this.#env;
    killSwitch.engage('a person touched the file');
    world.timer.setAt(world.clock.nowMs() + 20_000 + this.#random.below(40_000), () => {
      killSwitch.release();
      submitAsAdmin(acting(), { type: 'resume', why: 'all is well' });
    });
  }
}

/** Simulates the agent crashing halfway through a restart: the instance is stopped but never started again. */
export function crashDuringRestart(replica: SimulatedReplica, actuator: Actuator, call: ActionCall): void {
  const { target } = call.spec;
  actuator.apply({ ...call, spec: { name: 'instance.stop', target, params: { graceMs: 0 } } }, () => {});
  replica.crash();
}
