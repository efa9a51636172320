import { phrase } from '../../../../model/messages/language.ts';
import { stageEntity } from '../../../../model/pipeline/stage.ts';
import { templated } from '../../../../model/statement.ts';
import { minuteMs } from '../../../../model/time.ts';
import { type ConsumerExplanation, logObject, roundedRate } from '../explanation.ts';
import type { ClientQuota, WriteQuota } from '../facts.ts';
import type { LogView } from '../group-progress.ts';
import type { TopicHistory } from '../topic-history.ts';

const sampleEveryMs = 15_000;
const samplesMax = 20;
/** A quota may have been in force for this long before it is seen. */
const unseenMs = 30_000;
/** A throttled client writes in bursts, so a shorter time says little. */
const rateMs = minuteMs;

/** Whether its effect is still being judged, which needs the sizes of the logs. */
export const isNewQuota = ({ tightenedAtMs }: WriteQuota, nowMs: number): boolean =>
  tightenedAtMs !== null && nowMs - tightenedAtMs <= 2 * rateMs;

export const quotaOwnerOf = ({ user, clientId }: ClientQuota): string =>
  Object.entries({ user, 'client-id': clientId })
    .flatMap(([kind, name]) => (name === undefined ? [] : `${kind}=${name ?? '<default>'}`))
    .join(',');

/** It is stored, because a restarted agent sees neither the change nor the rate before it. */
export interface ThrottledTopic {
  readonly name: string;
  readonly owner: string;
  readonly bytesPerS: number;
  readonly usualPerS: number;
  readonly throttledPerS: number;
}

interface Sample {
  readonly atMs: number;
  readonly totals: ReadonlyMap<string, number | undefined>;
}

/** NaN if unknown. */
const rateBetween = (name: string, from?: Sample, to?: Sample) =>
  from && to
    ? (1_000 * (Number(to.totals.get(name)) - Number(from.totals.get(name)))) / (to.atMs - from.atMs)
    : Number.NaN;

const fix = templated(
  phrase('Unless the limit is intended, raise or remove the quota. Producers fail once their buffer is full'),
);

/**
 * Finds producers that a quota holds back. Brokers do not say who writes a topic, so a quota is blamed only if the topic
 * slowed down when it was tightened, and to about its rate.
 */
export class ThrottledWrites {
  topics: readonly ThrottledTopic[];
  #samples: Sample[] = [];

  constructor(stored: readonly ThrottledTopic[]) {
    this.topics = stored;
  }

  observe(view: LogView): ConsumerExplanation[] {
    const { facts, nowMs } = view;
    if (facts.writeQuotas && Math.abs(nowMs - (this.#samples.at(-1)?.atMs ?? 0)) >= sampleEveryMs)
      this.#judge(facts.writeQuotas, view);
    const delayed = [...(facts.counters?.writesThrottledMs ?? [])].filter(
      ([client]) => client !== '' && !this.topics.some(({ owner }) => owner.endsWith(`client-id=${client}`)),
    );
    return [...this.topics.map(slowedTopic), ...delayed.slice(0, 10).map(delayedClient)];
  }

  #judge(quotas: readonly WriteQuota[], { topics, nowMs }: LogView): void {
    const totals = new Map(topics.entries().map(([name, { total }]) => [name, total]));
    this.#samples = [...this.#samples.slice(1 - samplesMax), { atMs: nowMs, totals }];
    const from = this.#samples.findLast(({ atMs }) => nowMs - atMs >= rateMs);
    const rateOf = (name: string) => rateBetween(name, from, this.#samples.at(-1));
    const found = this.topics.filter(
      ({ name, owner, bytesPerS, usualPerS }) =>
        topics.has(name) &&
        !(rateOf(name) > 0.75 * usualPerS) &&
        quotas.some((one) => quotaOwnerOf(one) === owner && one.bytesPerS <= bytesPerS),
    );
    for (const quota of quotas.filter((one) => isNewQuota(one, nowMs) && nowMs - one.tightenedAtMs! >= rateMs)) {
      const before = this.#samples.filter(({ atMs }) => atMs <= quota.tightenedAtMs! - unseenMs);
      if (before.length < 2) continue;
      for (const [name, topic] of topics) {
        // The slowest interval, so that the end of a burst is no slowdown.
        const usualPerS = Math.min(...before.slice(1).map((to, i) => rateBetween(name, before[i], to)));
        const throttledPerS = rateOf(name);
        const isHeld = throttledPerS < usualPerS / 2 && isAtQuota(topic, throttledPerS, quota);
        if (isHeld && !found.some((one) => one.name === name))
          found.push({ name, owner: quotaOwnerOf(quota), bytesPerS: quota.bytesPerS, usualPerS, throttledPerS });
      }
    }
    this.topics = found;
  }
}

/** A quota applies on each broker, and also counts the requests' headers. */
function isAtQuota(topic: TopicHistory, perS: number, { bytesPerS }: ClientQuota): boolean {
  const { ends, leaders = 1 } = topic.facts;
  const recordBytes = ends.map((_, index) => topic.bytesPerRecord(index)).find(Boolean) ?? 0;
  const ratio = (perS * recordBytes) / bytesPerS;
  return ratio >= 0.3 && ratio <= 2 * leaders;
}

function slowedTopic({ name, owner, bytesPerS, usualPerS, throttledPerS }: ThrottledTopic): ConsumerExplanation {
  return {
    type: 'producer-throttled',
    key: `producer-throttled/topic/${name}`,
    entity: stageEntity({ kind: 'topic', name }),
    object: logObject('Quota', owner),
    field: { path: 'producer_byte_rate', value: `${bytesPerS}` },
    confidence: 0.85,
    summary: templated(
      phrase('Writes to {0} fell from {1} to {2} records a second when {3} was limited to {4} bytes a second'),
      name,
      roundedRate(usualPerS),
      roundedRate(throttledPerS),
      owner,
      bytesPerS,
    ),
    fix,
  };
}

/** Advisory, because a standing quota that binds may be doing its job. */
function delayedClient([client, delayMs]: [string, number]): ConsumerExplanation {
  return {
    type: 'producer-throttled',
    key: `producer-throttled/client/${client}`,
    entity: { kind: 'resource', id: `client/${client}` },
    object: logObject('Client', client),
    summary: templated(
      phrase('Brokers delay each request of client {0} by {1} ms, because it exceeds its quota'),
      client,
      Math.round(delayMs),
    ),
    fix,
    severity: 4,
    advisory: true,
    afterMs: 5 * minuteMs,
  };
}
