import type { Condition } from '../../../model/conditions/condition.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import type { SecuritySubject } from '../../../model/security/causes.ts';
import type { ExpectedWorkload } from '../../../model/security/expected-workload.ts';
import { type FailedConnection, LoginConnections } from './attempts.ts';
import { type CpuUseContext, UnexplainedCpuDetector } from './cpu.ts';
import { EgressAnomalyDetector } from './egress.ts';
import { PasswordGuessingDetector } from './guessing.ts';
import { intrusionConditions } from './intrusion-conditions.ts';
import type { IntrusionStep, SecurityEventOrigin } from './intrusion-step.ts';
import { type Intrusion, IntrusionTracker } from './intrusions.ts';
import {
  ApiAuditDetector,
  accountChangeIntrusionStep,
  runtimeAlertIntrusionStep,
  sudoIntrusionStep,
} from './privileges.ts';

/** The cluster information that the security detector needs. */
export interface SecurityClusterLookup {
  /** Returns the host of an instance; any other entity is returned unchanged. */
  hostOf(entity: EntityRef): EntityRef;
  cpuContext(entity: EntityRef): Pick<CpuUseContext, 'load' | 'isExplained'>;
}

/** For backtests on a file, which has no inventory. */
const emptyLookup: SecurityClusterLookup = {
  hostOf: (entity) => entity,
  cpuContext: () => ({ load: null, isExplained: () => false }),
};

export interface TimelineUpdate {
  readonly step: IntrusionStep;
  readonly intrusion: Intrusion;
}

const createRules = () => ({
  connections: new LoginConnections(),
  guessing: new PasswordGuessingDetector(),
  requests: new ApiAuditDetector(),
  cpu: new UnexplainedCpuDetector(),
  egress: new EgressAnomalyDetector(),
});

/** Turns security events into intrusions. The daemon and the backtest both run it; it reads no clock. */
export class SecurityDetector {
  readonly intrusions = new IntrusionTracker();
  /**
   * Detectors for events verified by the kernel or the API server. Plain log text has separate detectors, so that a
   * forged line cannot affect these.
   */
  readonly vouched = createRules();
  readonly #text = createRules();
  #accepted = 0;
  expectedPrivileged: readonly ExpectedWorkload[] = [];

  /** Counts login attempts, not log lines. */
  get logins(): { readonly failed: number; readonly accepted: number } {
    return { failed: this.vouched.connections.failed + this.#text.connections.failed, accepted: this.#accepted };
  }

  /** Processes one security event. Returns the intrusion timeline entries that it added or updated. */
  take(observation: SecurityObservation, lookup = emptyLookup): TimelineUpdate[] {
    this.intrusions.expire(observation.observedAtMs);
    return this.#add(this.#stepsOf(observation, lookup));
  }

  /** Counts the SSH connections that must have ended by now, although no line says so. */
  endConnections(nowMs: number): TimelineUpdate[] {
    return [this.vouched, this.#text].flatMap(({ connections, guessing }) =>
      this.#add(connections.expire(nowMs).flatMap((one) => guessing.fail(one))),
    );
  }

  #add(steps: readonly IntrusionStep[]): TimelineUpdate[] {
    return steps.flatMap((step) => {
      const intrusion = this.intrusions.add(step);
      return intrusion === null ? [] : [{ step, intrusion }];
    });
  }

  conditions(nowMs: number): Condition[] {
    this.intrusions.expire(nowMs);
    const isShared = ({ kind, name }: SecuritySubject) =>
      kind === 'address' && this.vouched.guessing.usersAt(name, nowMs).length > 0;
    return [...this.intrusions.open.values()].flatMap((intrusion) => intrusionConditions(intrusion, isShared, nowMs));
  }

  /**
   * Closes an intrusion that an operator has accepted. Its CPU use and traffic destinations count as normal from now
   * on.
   */
  accept(id: string): void {
    for (const { key, vouched, cause } of this.intrusions.open.get(id)?.steps.values() ?? []) {
      const { cpu, egress } = vouched ? this.vouched : this.#text;
      if (cause === 'unexplained-cpu') cpu.accept(key);
      if (cause === 'unusual-egress') egress.accept(key);
    }
    this.intrusions.open.delete(id);
  }

  #stepsOf(
    { entity, event, proof, observedAtMs: atMs }: SecurityObservation,
    lookup: SecurityClusterLookup,
  ): IntrusionStep[] {
    const origin: SecurityEventOrigin = { place: lookup.hostOf(entity), atMs, vouched: proof !== 'text' };
    const { connections, guessing, requests, cpu, egress } = origin.vouched ? this.vouched : this.#text;
    const judge = (failed: readonly FailedConnection[]) => failed.flatMap((one) => guessing.fail(one));
    switch (event.type) {
      case 'login-failure':
        return judge(connections.fail(event, origin));
      case 'connection-end':
        return judge(connections.end(event, origin));
      case 'login-success':
        this.#accepted += 1;
        return [
          ...judge(connections.succeed(event, origin)),
          ...guessing.succeed(event, origin, this.#isIntruder(event.address)),
        ];
      case 'past-login':
        if (!this.#isIntruder(event.address)) guessing.learn(event, Math.min(event.atMs, atMs));
        return [];
      case 'account-change':
        return [accountChangeIntrusionStep(event, origin)];
      case 'sudo':
        return [sudoIntrusionStep(event, origin)];
      case 'api-request':
        return requests.take(event, origin, (links) => this.intrusions.has(links), this.expectedPrivileged);
      case 'runtime-alert':
        return [runtimeAlertIntrusionStep(event, origin)];
      case 'cpu-use': {
        egress.watch(origin);
        const isSuspect = this.#isCompromised(origin.place);
        return cpu.take(event, origin, { ...lookup.cpuContext(entity), entity, isSuspect });
      }
      case 'egress':
        return egress.take(event, origin);
      case 'heartbeat':
        if (entity.kind === 'cluster') requests.sinceMs ??= atMs;
        else egress.watch(origin);
        return [];
      default:
        return event satisfies never;
    }
  }

  #isIntruder(address: string): boolean {
    const accuses = ({ cause, vouched, subjects }: IntrusionStep) =>
      vouched && cause === 'login-after-guessing' && subjects.some(({ name }) => name === address);
    return this.intrusions.open
      .values()
      .some(({ steps, guessingAt }) => guessingAt === null && steps.values().some(accuses));
  }

  #isCompromised(host: EntityRef): boolean {
    const isBreach = ({ cause, vouched }: IntrusionStep) =>
      vouched && (cause === 'login-after-guessing' || cause === 'privilege-change');
    return this.intrusions.open
      .values()
      .some(({ links, steps }) => links.has(entityKey(host)) && steps.values().some(isBreach));
  }
}
