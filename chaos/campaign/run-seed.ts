import { isActionUnsettled, restoreKnowledge } from '../../agent/knowledge/restore.ts';
import type { Playbook } from '../../agent/plan/playbooks/playbook.ts';
import { entityKey } from '../../model/entity.ts';
import { isSimInstanceHealthy } from '../../sim/cluster/instances.ts';
import { faultKindOf } from '../../sim/faults/catalogue.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { memoryKillSwitch } from '../../stores/kill-switch-file.ts';
import { memoryLease } from '../../stores/lease-memory.ts';
import { DisruptionInjector } from './disruption-injector.ts';
import { type DisruptionProfile, randomDisruptionProfile } from './disruption-profile.ts';
import { leaseWithInvariantChecks } from './lease-invariant.ts';
import { randomPolicy } from './random-policy.ts';
import { faultInjectionPhaseMs, livenessTestCrashDelayMs, randomScenario } from './random-scenario.ts';
import { withRandomStoredData } from './random-stored-data.ts';
import { SafetyInvariants } from './safety-invariants.ts';
import { type ExcludedFaultId, excludableFaultIds, withoutDisruptions, withoutFaults } from './seed-exclusions.ts';
import { sharedJournal } from './shared-journal.ts';
import {
  maybeVetoPlan,
  type SimulatedOperatorContext,
  scheduleOperatorInterventions,
  simulateApproverAnswers,
  submitAsAdmin,
} from './simulated-operators.ts';
import { type CampaignEnvironment, campaignLeaseTtlMs, SimulatedReplica } from './simulated-replica.ts';

/**
 * The result of one random chaos test. Each violation is a message that starts with the id of the broken invariant,
 * such as `I3`.
 */
export interface RandomChaosTestResult {
  readonly seed: number;
  readonly safetyBroken: readonly string[];
  readonly livenessBroken: readonly string[];
  readonly simulatedMs: number;
  /** Number of faults injected into the cluster and into the agent's processes. */
  readonly faults: number;
  readonly calls: number;
  readonly lives: number;
  readonly headHash: string;
}

const replicaNames = ['first', 'second', 'third', 'fourth'] as const;
/** How long running plans may continue after the test ends before they count as stuck, ms. */
const inFlightTimeoutMs = 40 * 60_000;
/** How soon the agent must open an incident after a worker crashes in an otherwise healthy cluster, ms. */
const detectionTimeoutMs = 3 * 60_000;

/**
 * Runs the random chaos test for one seed. First, faults hit the cluster and the agent's processes, and nothing unsafe
 * may happen. Then the faults end, and the agent must recover, finish its work and detect one more crash. The same
 * arguments always give the same result.
 */
export function runRandomChaosTest(
  seed: number,
  playbooks: readonly Playbook[],
  without: readonly ExcludedFaultId[] = [],
): RandomChaosTestResult {
  const drawn = generateRandomChaosTest(seed);
  const left = new Set(without);
  const world = createSimWorld({ scenario: withoutFaults(drawn.scenario, left), seed });
  const run = new SeedRun(world, playbooks, withoutDisruptions(drawn.profile, left));
  run.safetyPhase();
  run.livenessPhase();
  return run.result();
}

/** Generates a chaos test from a seed: the cluster with its faults, and the faults for the agent's own processes. */
export function generateRandomChaosTest(seed: number): {
  profile: DisruptionProfile;
  scenario: Scenario;
  cuts: readonly ExcludedFaultId[];
} {
  const streams = new RandomStreams(seed);
  const random = streams.of('campaign/scenario');
  const profile = randomDisruptionProfile(random);
  const scenario = withRandomStoredData(randomScenario(seed, random, profile), streams.of('campaign/stored-data'));
  return { profile, scenario, cuts: excludableFaultIds(profile, scenario) };
}

class SeedRun {
  readonly #world: SimWorld;
  readonly #env: CampaignEnvironment;
  readonly #replicas: SimulatedReplica[];
  readonly #injector: DisruptionInjector;
  readonly #invariants: SafetyInvariants;
  readonly #stuck: string[] = [];
  #busyLoop: string | null = null;

  constructor(world: SimWorld, playbooks: readonly Playbook[], profile: DisruptionProfile) {
    const killSwitch = memoryKillSwitch();
    const operators: SimulatedOperatorContext = { world, killSwitch, acting: () => this.#acting() };
    const lease = leaseWithInvariantChecks(memoryLease(), world.clock, (what) =>
      this.#invariants.recordViolation('I2', what),
    );
    this.#world = world;
    this.#injector = new DisruptionInjector({ ...operators, lease, replicas: () => this.#replicas }, profile);
    this.#env = {
      world,
      lease,
      killSwitch,
      journal: sharedJournal(),
      randomPolicy: randomPolicy(world.streams.of('campaign/policy'), profile.strict),
      playbooks,
      onCall: (replica, call) => this.#invariants.checkCall(replica, call),
      onRow: (_replica, row) => {
        simulateApproverAnswers(operators, row);
        if (!this.#injector.isOver) maybeVetoPlan(operators, row, profile.objections);
      },
      onNote: (note) => this.#invariants.checkNotification(note),
      onFailure: (replica, error) =>
        this.#invariants.recordViolation('I13', `${replica.name} failed: ${error.message}`),
      onBusyLoop: ({ name }) => {
        const atS = Math.round((world.clock.nowMs() - world.startMs) / 1_000);
        this.#busyLoop ??= `L4: the control loop of ${name} ran in a busy loop at ${atS} s`;
      },
      hooksFor: (replica) => this.#injector.hooksFor(replica),
      unreliable: (replica, actuator) => this.#injector.unreliable(replica, actuator),
      downMs: () => this.#injector.downMs(),
    };
    this.#replicas = replicaNames.slice(0, profile.members).map((name) => new SimulatedReplica(name, this.#env));
    this.#invariants = new SafetyInvariants(this.#env, profile.clocks);
    scheduleOperatorInterventions(operators, profile.meddlingsAtMost);
    for (const [index, replica] of this.#replicas.entries())
      world.timer.setAt(world.startMs + index * 2_000, () => replica.boot());
    this.#injector.schedule();
  }

  safetyPhase(): void {
    this.#world.runUntilMs(this.#world.startMs + faultInjectionPhaseMs);
  }

  /** Ends all faults, corrects the clocks and resumes the agent. Existing damage stays until it is remediated. */
  livenessPhase(): void {
    const { state, truth, startMs, endMs } = this.#world;
    this.#injector.end();
    for (const { fault, state: faultState } of truth.faults)
      if (faultState !== 'scheduled') faultKindOf(fault.kind).end(state, fault);
    const fromMs = startMs + faultInjectionPhaseMs + 3 * campaignLeaseTtlMs + 60_000;
    this.#world.runUntilMs(fromMs);
    const rowsBefore = this.#env.journal.rows().length;
    if (this.#acting() === null) this.#stuck.push('L1: no agent holds the lease and is active');
    submitAsAdmin(this.#acting(), { type: 'resume', why: 'all is sound again' });
    this.#probe(startMs + faultInjectionPhaseMs + livenessTestCrashDelayMs);
    this.#world.runUntilMs(endMs);
    this.#awaitRunningPlans();
    // A plan that began during that wait gets the same time to finish.
    if (this.#stuck.length === 0) this.#awaitRunningPlans();
    // A busy loop floods the journal, which would be reported as broken safety and hide the cause.
    if (this.#busyLoop === null) this.#invariants.checkJournal({ fromMs, rowsBefore });
  }

  result(): RandomChaosTestResult {
    const { world, journal } = this.#env;
    const happened = world.truth.faults.filter((entry) => entry.liveAtMs !== null).length;
    return {
      seed: world.seed,
      safetyBroken: [...this.#invariants.violations],
      livenessBroken: [...(this.#busyLoop === null ? [] : [this.#busyLoop]), ...this.#stuck],
      simulatedMs: world.clock.nowMs() - world.startMs,
      faults: happened + this.#injector.count,
      calls: this.#invariants.calls,
      lives: this.#replicas.reduce((sum, replica) => sum + replica.generation, 0),
      headHash: journal.rows().at(-1)?.hash ?? '',
    };
  }

  #awaitRunningPlans(): void {
    const { clock } = this.#world;
    const deadlineMs = clock.nowMs() + inFlightTimeoutMs;
    const begun = new Set(restoreKnowledge(this.#env.journal.rows()).decisions.keys());
    while (this.#unfinished(begun).length > 0 && clock.nowMs() < deadlineMs)
      this.#world.runUntilMs(clock.nowMs() + 10_000);
    this.#stuck.push(...this.#unfinished(begun));
  }

  #acting(): SimulatedReplica | null {
    return this.#replicas.find((replica) => replica.shell !== null && this.#holds(replica)) ?? null;
  }

  #holds(replica: SimulatedReplica): boolean {
    return this.#env.lease.current(replica.holder, replica.clock.nowMs()) !== null;
  }

  /**
   * Checks that the agent opens an incident soon after the test's last worker crash. Skipped if that worker is already
   * unhealthy.
   */
  #probe(atMs: number): void {
    const { state, truth, timer } = this.#world;
    const { target } = truth.faults.at(-1)!.fault;
    this.#world.runUntilMs(atMs - 1);
    const worker = state.instances.get(target.id);
    if (worker === undefined || !isSimInstanceHealthy(state, worker)) return;
    timer.setAt(atMs + detectionTimeoutMs, () => {
      const incidents = new Map(
        this.#env.journal.rows().flatMap(({ record }) => (record.type === 'incident' ? [[record.id, record]] : [])),
      );
      const isHeld = (signalId: string) =>
        [...incidents.values()].some((one) => one.resolvedAtMs === null && one.signalIds.includes(signalId));
      const isAbout = this.#env.journal.rows().some(({ atMs: rowAtMs, record }) => {
        if (rowAtMs < atMs) return false;
        if (record.type === 'incident') return entityKey(record.entity) === entityKey(target);
        // The crash also counts as detected if the worker appears in another incident's signals, diagnosis or plan.
        if (record.type === 'signal') return entityKey(record.entity) === entityKey(target) && isHeld(record.id);
        if (record.type === 'plan') return record.steps.some(({ action }) => action.target.id === target.id);
        return (
          record.type === 'diagnosis' && record.causes.some(({ entity }) => entityKey(entity) === entityKey(target))
        );
      });
      if (!isAbout) this.#stuck.push(`L3: the crash of ${target.id} was not detected`);
    });
  }

  /** Lists unfinished work: decisions that acted but have no outcome, and actions whose result is still unknown. */
  #unfinished(among: ReadonlySet<string>): string[] {
    return [...restoreKnowledge(this.#env.journal.rows()).decisions.values()].flatMap((decision) => {
      if (decision.actions.size === 0 || !among.has(decision.id)) return [];
      if (decision.outcome === null) return [`L2: ${decision.id} acted and has no outcome`];
      // Skip a decision whose undo failed: the engine cannot confirm its actions' results, and an operator has been
      // notified.
      if (decision.outcome.undone === 'undo-failed') return [];
      return [...decision.actions.values()]
        .filter(isActionUnsettled)
        .map((action) => `L2: ${action.id} was never settled (${action.state})`);
    });
  }
}
