import type { Observation } from '../../../model/observation.ts';
import type { Measurement, SettingLimit } from '../../../model/prediction/limit.ts';
import { minuteMs } from '../../../model/time.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import { sentBy } from '../../fixtures/task-stack/screens.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { startWithModel } from '../plan/model/fixture.ts';

/** A quantity of one instance, which the sampler measures. */
export interface Leak extends Pick<Measurement, 'resource' | 'limit'> {
  readonly id: string;
  readonly part?: string;
  /** By the minutes since the leak began, or since it was last ended. */
  readonly used: (minutes: number) => number;
  /** The client whose connections these are. Its restart ends the leak, in place of the instance's own. */
  readonly client?: string;
  /** An action that ends it too, such as `custom.clean-up api`. */
  readonly endedBy?: string;
  /** It does not begin again once it was ended. */
  readonly isCured?: boolean;
  readonly setting?: Omit<SettingLimit, 'resource'>;
}

/** From 5 % to the limit in eleven minutes, under a load that varies by half. */
export const leakTo = (limit: number) => (minutes: number) =>
  limit * (0.05 + (0.95 * (minutes + 0.25 * Math.sin(2 * minutes))) / 11);

/** A night under `autonomous@2`, in which these quantities begin to grow after three healthy minutes. */
export class LeakingStack {
  readonly night: Night;
  /** The highest usage of each leak. */
  readonly peaks: number[] = [];
  #beganAtMs = Number.POSITIVE_INFINITY;
  #sampledAtMs = 0;
  readonly #actedAtMs = new Map<string, number>();

  /** @param reply what the language model answers, if there is one */
  constructor(leaks: readonly Leak[], setup: StackSetup = {}, reply?: Parameters<typeof startWithModel>[0][number]) {
    let night!: Night;
    const start = (all: StackSetup = {}) => {
      night = new Night(all, 0);
      return night.watched;
    };
    const onRecord: StackSetup['onRecord'] = (record) => {
      if (record.type === 'action') this.#actedAtMs.set(`${record.spec.name} ${record.spec.target.id}`, record.atMs);
    };
    const all = { policy: presetPolicy('autonomous@2'), onRecord, ...setup };
    if (reply === undefined) start(all);
    else startWithModel([reply], all, { replyMs: 40_000, writesRepairs: 'extendsEngine' in setup }, start);
    this.night = night;
    night.forge = (source, nowMs) => {
      if (source !== 'docker' || nowMs - this.#sampledAtMs < 10_000) return [];
      this.#sampledAtMs = nowMs;
      return leaks.flatMap((leak, index) => this.#samples(leak, index, nowMs));
    };
    this.#beganAtMs = night.run(180).watched.kernel.nowMs();
  }

  run(minutes: number): this {
    this.night.run(60 * minutes);
    return this;
  }

  get actions(): string[] {
    return this.night.watched.actions;
  }

  pages = () => sentBy(this.night.watched, 'page');
  notices = () => sentBy(this.night.watched, 'notice');
  outcomes = () => this.night.watched.records.filter((record) => record.type === 'outcome');
  minuteOf = (atMs: number) => (atMs - this.#beganAtMs) / minuteMs;

  /** The conditions of prevention that the guard did not find to hold. */
  unmet(): string[] {
    const conditions = this.night
      .verdicts()
      .flatMap(({ evidence }) => (evidence?.isPrevention ? evidence.conditions : []));
    return [...new Set(conditions.flatMap(({ name, holds }) => (holds ? [] : name)))];
  }

  #samples(leak: Leak, index: number, observedAtMs: number): Observation[] {
    const { id, resource, part = null, limit, client, setting, endedBy = '', isCured } = leak;
    const { instances } = this.night.stack;
    if (instances.get(id)?.state !== 'running') return [];
    const restartedAtMs = part === null ? (instances.get(client ?? id)?.startedAtMs ?? 0) : 0;
    const sinceMs = Math.max(this.#beganAtMs, restartedAtMs, this.#actedAtMs.get(endedBy) ?? 0);
    const minutes = isCured && sinceMs > this.#beganAtMs ? 0 : Math.max(0, observedAtMs - sinceMs) / minuteMs;
    const used = Math.round(Math.min(limit ?? Number.POSITIVE_INFINITY, leak.used(minutes)));
    this.peaks[index] = Math.max(this.peaks[index] ?? 0, used);
    const workloadOf = (instanceId: string) => instances.get(instanceId)?.workloadId ?? '';
    const shares = client && {
      shares: [{ kind: 'peer', name: client, instanceId: client, workloadId: workloadOf(client), used }] as const,
    };
    const sample = { kind: 'sample', source: 'docker', observedAtMs } as const;
    return [
      ...(setting
        ? [{ ...sample, entity: { kind: 'workload', id: workloadOf(id) }, limits: [{ ...setting, resource }] } as const]
        : []),
      { ...sample, entity: { kind: 'instance', id }, measured: [{ resource, part, used, limit, ...shares }] },
    ];
  }
}
