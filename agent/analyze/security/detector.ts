import type { Condition } from '../../../model/condition.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import type { SecuritySubject } from '../../../model/security/causes.ts';
import { type CpuContext, UnexplainedCpu } from './cpu.ts';
import { UnusualEgress } from './egress.ts';
import { Guessing } from './guessing.ts';
import { conditionsOf } from './intrusion-conditions.ts';
import { type Intrusion, Intrusions } from './intrusions.ts';
import { ApiRequests, accountStep, alertStep, sudoStep } from './privileges.ts';
import type { Origin, Step } from './step.ts';

/** What the detector asks about the cluster. */
export interface Surroundings {
  /** The host of an instance; anything else is its own place. */
  placeOf(entity: EntityRef): EntityRef;
  cpuContext(entity: EntityRef): Pick<CpuContext, 'load' | 'isExplained'>;
}

/** For a file, which comes without an inventory. */
const unknownSurroundings: Surroundings = {
  placeOf: (entity) => entity,
  cpuContext: () => ({ load: null, isExplained: () => false }),
};

const createRules = () => ({
  guessing: new Guessing(),
  requests: new ApiRequests(),
  cpu: new UnexplainedCpu(),
  egress: new UnusualEgress(),
});

/** Turns security events into intrusions. The daemon and the backtest both run it; it reads no clock. */
export class SecurityDetector {
  readonly intrusions = new Intrusions();
  /** Apart from the text's, so that a forged login can neither accuse an address nor clear one. */
  readonly vouched = createRules();
  readonly #text = createRules();
  /** Attempts, not lines. */
  readonly logins = { failed: 0, accepted: 0 };

  /** @returns the steps that the event added or updated */
  take(observation: SecurityObservation, around = unknownSurroundings): { step: Step; intrusion: Intrusion }[] {
    this.intrusions.expire(observation.observedAtMs);
    return this.#stepsOf(observation, around).flatMap((step) => {
      const intrusion = this.intrusions.add(step);
      return intrusion === null ? [] : [{ step, intrusion }];
    });
  }

  conditions(nowMs: number): Condition[] {
    this.intrusions.expire(nowMs);
    const isShared = ({ kind, name }: SecuritySubject) =>
      kind === 'address' && this.vouched.guessing.usersAt(name, nowMs).length > 0;
    return [...this.intrusions.open.values()].flatMap((intrusion) => conditionsOf(intrusion, isShared, nowMs));
  }

  /** An operator has closed the intrusion's incident: what it saw is explained, and a new step opens another. */
  accept(id: string): void {
    for (const { key, vouched, cause } of this.intrusions.open.get(id)?.steps.values() ?? []) {
      const { cpu, egress } = vouched ? this.vouched : this.#text;
      if (cause === 'unexplained-cpu') cpu.accept(key);
      if (cause === 'unusual-egress') egress.accept(key);
    }
    this.intrusions.open.delete(id);
  }

  #stepsOf({ entity, event, proof, observedAtMs: atMs }: SecurityObservation, around: Surroundings): Step[] {
    const origin: Origin = { place: around.placeOf(entity), atMs, vouched: proof !== 'text' };
    const { guessing, requests, cpu, egress } = origin.vouched ? this.vouched : this.#text;
    switch (event.type) {
      case 'login-failure': {
        const { attempts, steps } = guessing.fail(event, origin);
        this.logins.failed += attempts;
        return steps;
      }
      case 'login-success':
        this.logins.accepted += 1;
        return guessing.succeed(event, origin);
      case 'account-change':
        return [accountStep(event, origin)];
      case 'sudo':
        return [sudoStep(event, origin)];
      case 'api-request':
        return requests.take(event, origin, (links) => this.intrusions.has(links));
      case 'runtime-alert':
        return [alertStep(event, origin)];
      case 'cpu-use': {
        egress.watch(origin);
        const isSuspect = this.#isBrokenInto(origin.place);
        return cpu.take(event, origin, { ...around.cpuContext(entity), entity, isSuspect });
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

  #isBrokenInto(place: EntityRef): boolean {
    const isBreach = ({ cause, vouched }: Step) =>
      vouched && (cause === 'login-after-guessing' || cause === 'privilege-change');
    return this.intrusions.open
      .values()
      .some(({ links, steps }) => links.has(entityKey(place)) && steps.values().some(isBreach));
  }
}
