import { t } from '../language.ts';
import { formatWholeUnitDuration } from './format.ts';

/** Formats a range of durations as `1 to 4 s`. */
function formatRange({ minMs, maxMs }: { minMs: number; maxMs: number }): string {
  return t`${Math.round(minMs / 1000)} to ${Math.round(maxMs / 1000)} s`;
}

/** Messages from the twin: why a plan was not rehearsed, and the assumptions behind a rehearsal. */
export const twinMessages = {
  'no-twin': () => t`no twin`,
  'twin-late': ({ withinMs }: { withinMs: number }) =>
    t`the twin gave no answer within ${formatWholeUnitDuration(withinMs)}`,
  'twin-unreliable': () => t`the twin is unreliable here: it predicts no loss, but the SLO is measured to be at risk`,
  'twin-was-wrong': (it: { afterMs: number; mostMs: number; lostMs: number }) =>
    t`the twin is unreliable here: it predicted at most ${formatWholeUnitDuration(it.mostMs)} of SLO loss without action, but ${formatWholeUnitDuration(it.lostMs)} were lost in ${formatWholeUnitDuration(it.afterMs)}`,
  'rehearsal-outdated': () => t`its rehearsal no longer matches the measurements`,
  'new-version-unmeasured': () => t`the new version has not been measured yet`,
  'twin-failed': ({ detail }: { detail: string }) => t`the twin failed: ${detail}`,
  'twin-misses-target': ({ target }: { target: string }) => t`${target} is not in the twin`,
  'load-unknown': ({ queue }: { queue: string }) => t`too little data on the load of queue ${queue}`,
  'no-slo-of-queue': () => t`the twin can only simulate queues that have an SLO, and there is none`,
  'layouts-too-large': () => t`it affects more data and jobs than the twin can simulate in time`,
  'past-unknown': () => t`too little history to back-test the twin`,
  'back-test-off': (it: { overMs: number; errorMs: number; queue: string; allowedMs: number }) =>
    t`in a back-test over ${it.overMs / 60_000} min, the twin was off by ${Math.round(it.errorMs / 1000)} s on the wait time of queue ${it.queue}; the limit is ${Math.round(it.allowedMs / 1000)} s`,
  'no-work-measured': ({ queue }: { queue: string }) =>
    t`no work was measured on queue ${queue}, so the twin cannot be checked`,
  'backlog-too-recent': ({ queue }: { queue: string }) =>
    t`the backlog of queue ${queue} has only one sample, so the twin cannot be checked yet`,
  'wait-not-reproduced': (it: { overMs: number; errorMs: number; queue: string; allowedMs: number }) =>
    t`the twin does not reproduce the last ${formatWholeUnitDuration(it.overMs)} of queue ${it.queue}: its wait time is off by ${Math.round(it.errorMs / 1000)} s; the limit is ${Math.round(it.allowedMs / 1000)} s`,
  'throughput-not-reproduced': (it: { overMs: number; ratio: number; queue: string; allowedRatio: number }) =>
    t`the twin does not reproduce the last ${formatWholeUnitDuration(it.overMs)} of queue ${it.queue}: its throughput is off by ${Math.round(it.ratio * 100)} % of the load; the limit is ${Math.round(it.allowedRatio * 100)} %`,
  'unfit-twin-objects': () => t`the twin does not fit the measurements, and cannot rule out that the plan does harm`,
  'rule-needs-fit': ({ rule }: { rule: string }) =>
    t`rule ${rule} reads the rehearsal, and the twin does not fit the measurements`,
  'readers-held-back': ({ queue, ratio }: { queue: string; ratio: number }) =>
    t`the consumers of ${queue} run at ${Math.round(ratio * 100)} % of capacity despite a backlog: the twin does not model their bottleneck`,

  // Actions and causes that the twin cannot model.
  'changes-nothing-by-itself': () => t`it changes nothing in the cluster by itself`,
  'leader-cost-unknown': () => t`the twin does not know the cost of a leader change`,
  'messages-unknown': () => t`the engine reports no message that blocks a partition`,
  'effect-unknown': () => t`the twin does not model this action`,
  'request-effect-unknown': () => t`recent history does not show what the plan does to an SLO on requests`,
  'jobs-unknown': () => t`its engine does not report how its work is distributed`,
  'disks-unknown': () => t`recent history does not show what fills the disk`,
  'former-version-unknown': () => t`recent history does not show the throughput of the previous version`,
  'packet-loss-unknown': () => t`the twin does not model packet loss`,
  'keys-unknown': () => t`no consumer has far more load than the others`,

  // Assumptions that a rehearsal makes.
  'slo-left-out': ({ slo }: { slo: string }) => t`${slo} is ignored: the twin cannot tell what the plan does to it`,
  'workloads-left-out': ({ count }: { count: number }) =>
    t`the rest of the cluster is ignored, since the plan cannot reach it (workloads: ${count})`,
  'violation-lasts': ({ slo }: { slo: string }) => t`${slo} stays violated: the plan does not address what changed`,
  'replicas-needed': ({ workload, replicas }: { workload: string; replicas: number }) =>
    t`the requests to ${workload} stay at their rate, which takes ${replicas} replicas`,
  'workers-wait': ({ queue }: { queue: string }) =>
    t`the workers of ${queue} wait for something else, and new ones would too`,
  'worker-finishes': ({ queue, perS }: { queue: string; perS: number }) =>
    t`a new worker of ${queue} finishes ${Number(perS.toPrecision(2))} tasks a second`,
  'autoscaler-may-react': ({ workload, ceiling }: { workload: string; ceiling: number }) =>
    t`the autoscaler of ${workload} may add replicas, up to ${ceiling}`,
  'callers-time-out': (range: { minMs: number; maxMs: number }) => t`callers give up after ${formatRange(range)}`,
  'outage-unseen': () => t`a service has just gone down, and the metrics do not show yet who needs it`,
  'down-stays-down': () => t`stopped instances stay down until they are started`,
  'next-attempt-works': () => t`restarted work is assumed not to fail again`,
  'only-cost-known': () => t`the twin does not model the fault: it estimates the cost of the plan, not its benefit`,
  'service-of-partitions': () =>
    t`SLO time is lost while a partition rejects writes; a running replica that lags keeps lagging`,
  'service-of-blocks': () => t`SLO time is lost while a block cannot be read`,
  'service-of-stream': () =>
    t`SLO time is lost while a job is stopped or late; it reprocesses everything after its checkpoint`,
  'service-of-batch': () =>
    t`SLO time is lost until the known stages finish, counted from their deadline if they have one`,
  'given-up-after': ({ afterMs }: { afterMs: number }) =>
    t`an unresponsive member is dropped after ${formatWholeUnitDuration(afterMs)}`,
  'overloaded-by': ({ least, most }: { least: number; most: number }) =>
    t`the job receives ${least} to ${most} times what it can process`,
  'engine-restarts': () => t`the engine restarts instances killed for memory; those that are down now stay down`,
  'written-is-reclaimed': () => t`the cleared path is assumed to hold the recent writes, and writing continues`,
  'former-version-works': () => t`the previous version performs as it did before the rollout`,
  'unseen-may-return': () =>
    t`half of the unreachable resources are only partitioned, and recover by themselves after an unknown time`,
  'rollout-completes': () => t`the rollout reaches every replica`,
  'failures-are-retried': () => t`failed items are retried, and keep failing at the measured rate`,
  'packet-loss-may-end': () => t`packet loss limits consumers to their measured throughput, and may end by itself`,
  'slow-may-recover': () => t`slow resources recover by themselves after an unknown time`,
  'partitions-move-within': (range: { minMs: number; maxMs: number }) =>
    t`the partitions of an unresponsive consumer are reassigned within ${formatRange(range)}`,
  'start-takes': (range: { minMs: number; maxMs: number }) => t`a start takes ${formatRange(range)}`,
  'plan-begins-after': (range: { minMs: number; maxMs: number }) =>
    t`a plan begins ${formatRange(range)} after its rehearsal`,
  'leader-replaced-within': ({
    group,
    seen,
    ...range
  }: {
    group: string;
    minMs: number;
    maxMs: number;
    seen: number;
  }) =>
    t`a lost leader of ${group} is replaced in ${formatRange(range)}, ${seen === 0 ? t`by default` : t`based on ${seen} observed elections`}`,
  'held-messages-move-within': (range: { minMs: number; maxMs: number }) =>
    t`the messages of a stuck consumer are redelivered within ${formatRange(range)}`,
  'changed-load-lasts': ({ queue }: { queue: string }) =>
    t`the changed load of ${queue} is expected to continue for as long as it has already lasted`,
};
