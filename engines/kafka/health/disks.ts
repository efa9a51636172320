import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { pipelineConditionTypes } from '../../../model/pipeline/condition-types.ts';
import { ExhaustionPredictor } from '../../../model/prediction/predictor.ts';
import { resourceType } from '../../../model/prediction/resource.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import { hourMs } from '../../../model/time.ts';
import { type DiskUsage, diskUsagesOf, type ReplicaSizes } from '../log-dirs.ts';
import { isRequestTimeout, type KafkaBroker } from '../state.ts';
import { brokerFault, brokerPartFault, formatBytes } from './condition.ts';
import { freeSpaceAdvice } from './condition-types.ts';

const usedRatios = { clears: 0.88, raises: 0.9, urgent: 0.95 };
/** A broker can write this much between two polls. With more left, a full disk does not explain its death. */
const nearlyFullBytes = 256 * 2 ** 20;
/** Nothing tells the agent that the disk of a stopped broker was freed, so it trusts the last reading only this long. */
const trustedMs = hourMs;

export interface NearlyFullDisk extends DiskUsage {
  readonly broker: number;
  readonly atMs: number;
}

/** A disk that is nearly full is reported by the ratios above. */
const diskSpace = resourceType('disk', { fullRatio: null });
const createTrend = () => ({ predictor: new ExhaustionPredictor(), isHigh: false });

/** Forecasts when the brokers' volumes will be full, and recognizes a broker or log directory that failed on one. */
export class DiskTracker {
  /** Persisted, because a stopped broker reports no disk. */
  nearlyFull: readonly NearlyFullDisk[];
  readonly #trends = new Map<string, ReturnType<typeof createTrend>>();

  constructor(stored: readonly NearlyFullDisk[] = []) {
    this.nearlyFull = stored;
  }

  observe(brokers: readonly KafkaBroker[], sizes: ReplicaSizes, nowMs: number): Condition[] {
    const failed = this.nearlyFull.filter((disk) => hasFailedOn(disk, brokers, nowMs));
    this.nearlyFull = [
      ...failed,
      ...brokers.flatMap((one) =>
        diskUsagesOf(one)
          .filter(({ usedRatio, freeBytes }) => usedRatio >= usedRatios.urgent && freeBytes <= nearlyFullBytes)
          .map((disk) => ({ ...disk, broker: one.id, atMs: nowMs })),
      ),
    ];
    return [
      ...failed.map((disk) => diskFullCondition(disk, sizes)),
      ...brokers.flatMap((one) =>
        diskUsagesOf(one)
          .flatMap((disk) => this.#filling(one.id, disk, sizes, nowMs))
          .slice(0, 1),
      ),
    ];
  }

  #filling(id: number, disk: DiskUsage, sizes: ReplicaSizes, nowMs: number): Condition[] {
    const { logDir, totalBytes, freeBytes, usedRatio } = disk;
    const trend = this.#trends.get(`${id} ${logDir}`) ?? createTrend();
    this.#trends.set(`${id} ${logDir}`, trend);
    trend.predictor.observe(nowMs, totalBytes - freeBytes);
    const outlook = trend.predictor.predict(diskSpace, totalBytes);
    trend.isHigh = usedRatio >= (trend.isHigh ? usedRatios.clears : usedRatios.raises);
    if (outlook?.state !== 'predicted') return trend.isHigh ? [diskFillingCondition(id, disk, sizes)] : [];
    const leftMs = Math.round(outlook.leftMs);
    const filling = diskFillingCondition(id, disk, sizes);
    const summary = templated(
      phrase('{0}; at this rate it is full in {1}'),
      filling.summary,
      statement('time-left', { ms: leftMs }),
    );
    return [{ ...filling, summary, dueAtMs: nowMs + leftMs, ...(leftMs <= hourMs && { severity: 2 }) }];
  }
}

function hasFailedOn(
  { broker: id, logDir, atMs }: NearlyFullDisk,
  brokers: readonly KafkaBroker[],
  nowMs: number,
): boolean {
  const broker = brokers.find((one) => one.id === id);
  if (broker?.tookMs != null) return broker.dirs.some((one) => one.logDir === logDir && one.errorCode !== 0);
  // A full disk ends the process. One that hangs has another fault.
  return nowMs - atMs <= trustedMs && !(broker && isRequestTimeout(broker));
}

export function diskFillingCondition(id: number, disk: DiskUsage, sizes: ReplicaSizes): Condition {
  return brokerPartFault(pipelineConditionTypes.filling.id, id, 'disk', {
    summary: usageText(id, disk),
    evidence: contentsOf(id, disk, sizes),
    severity: disk.usedRatio >= usedRatios.urgent ? 2 : 3,
    field: { path: 'log.dirs', value: disk.logDir },
    fix: { text: templated(freeSpaceAdvice) },
  });
}

function diskFullCondition(disk: NearlyFullDisk, sizes: ReplicaSizes): Condition {
  const { summary, evidence, entity } = diskFillingCondition(disk.broker, disk, sizes);
  const fault = brokerFault('broker-disk-full', disk.broker, {
    summary: templated(phrase('the broker or its log directory failed after this reading: {0}'), summary),
    evidence,
    confidence: 0.9,
    survivesRestart: true,
    fix: {
      text: templated(
        phrase(
          'The agent cannot see the disk of a stopped broker, and does not start it. Once there is space, start it yourself, such as with docker start or systemctl start; restart it if only a log directory is offline.',
        ),
      ),
    },
  });
  return { ...fault, explains: [...fault.explains, entity] };
}

const usageText = (id: number, { logDir, usedRatio, freeBytes }: DiskUsage): Statement =>
  templated(
    phrase('the disk of broker {0} ({1}) is {2} % full, with {3} free'),
    id,
    logDir,
    Math.round(100 * usedRatio),
    formatBytes(freeBytes),
  );

function contentsOf(id: number, { logDir, totalBytes, freeBytes }: DiskUsage, sizes: ReplicaSizes): Statement[] {
  const replicas = [...(sizes.get(id)?.values() ?? [])].filter((one) => one.logDir === logDir);
  if (replicas.length === 0) return [];
  const topics = [...Map.groupBy(replicas, ({ topic }) => topic)]
    .map(([topic, own]) => ({ topic, bytes: sum(own.map(({ bytes }) => bytes)) }))
    .sort((a, b) => b.bytes - a.bytes);
  return [
    templated(
      phrase('largest topics: {0}'),
      formatFirstNames(topics.map(({ topic, bytes }) => `${topic} ${formatBytes(bytes)}`)),
    ),
    templated(
      phrase('the topics in this directory take {0} of the {1} in use'),
      formatBytes(sum(topics.map(({ bytes }) => bytes))),
      formatBytes(totalBytes - freeBytes),
    ),
  ];
}
