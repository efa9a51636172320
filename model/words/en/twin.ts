import { t } from '../language.ts';
import { spokenMs } from './spoken.ts';

/** `1 to 4 s`. */
function spokenRange({ minMs, maxMs }: { minMs: number; maxMs: number }): string {
  return t`${Math.round(minMs / 1000)} to ${Math.round(maxMs / 1000)} s`;
}

/** Why a plan was not rehearsed, and what the twin assumes where the past does not tell. */
export const twinWords = {
  'no-twin': () => t`no twin`,
  'twin-late': ({ withinMs }: { withinMs: number }) => t`the twin gave no answer within ${spokenMs(withinMs)}`,
  'twin-unreliable': () => t`the twin is unreliable here: it predicts no loss, but the SLO is measured to be at risk`,
  'twin-failed': ({ detail }: { detail: string }) => t`the twin failed: ${detail}`,
  'twin-misses-target': ({ target }: { target: string }) => t`${target} is not in the twin`,
  'load-unknown': ({ queue }: { queue: string }) => t`too little is known of the load of queue ${queue}`,
  'no-slo-of-queue': () => t`no SLO is about the age or depth of a queue`,
  'layouts-too-large': () => t`it touches more data and jobs than the twin can play in time`,
  'past-unknown': () => t`too little is known of the past to test the twin on it`,
  'back-test-off': (it: { overMs: number; errorMs: number; queue: string; allowedMs: number }) =>
    t`back-test over ${it.overMs / 60_000} min is off by ${Math.round(it.errorMs / 1000)} s of waiting in queue ${it.queue}, at most ${Math.round(it.allowedMs / 1000)} s`,
  'readers-held-back': ({ queue, ratio }: { queue: string; ratio: number }) =>
    t`the readers of ${queue} do ${Math.round(ratio * 100)} % of what they could while messages wait: what holds them back is not in the twin`,

  // What the twin does not know of an action or a cause.
  'changes-nothing-by-itself': () => t`it changes nothing in the cluster by itself`,
  'leader-cost-unknown': () => t`the twin does not know what a leader costs`,
  'messages-unknown': () => t`the engine names no message behind which a partition stands`,
  'effect-unknown': () => t`the twin does not know what it does`,
  'jobs-unknown': () => t`its engine does not tell how its work is laid out`,
  'disks-unknown': () => t`the recent past does not tell what fills the disk`,
  'former-version-unknown': () => t`the recent past does not tell what the version before can do`,
  'packet-loss-unknown': () => t`the twin does not know what lost packets cost`,
  'keys-unknown': () => t`no reader has far more to do than the others`,

  // Assumptions.
  'slo-left-out': ({ slo }: { slo: string }) => t`${slo} is left out: the twin knows queues only`,
  'down-stays-down': () => t`what is down stays down until somebody starts it`,
  'next-attempt-works': () => t`what is started again does not fail again`,
  'only-cost-known': () => t`the trouble itself is not in the twin: it tells what the plan costs, not what it gains`,
  'service-of-partitions': () =>
    t`time counts while a partition takes no writes; a copy that runs and is behind stays behind`,
  'service-of-blocks': () => t`time counts while a block cannot be read`,
  'service-of-stream': () =>
    t`time counts while a job stands or is late; it reads again what came after its checkpoint`,
  'service-of-batch': () =>
    t`time counts until the stages that are known are done, from their deadline on if they have one`,
  'given-up-after': ({ afterMs }: { afterMs: number }) => t`a silent member is given up after ${spokenMs(afterMs)}`,
  'overloaded-by': ({ least, most }: { least: number; most: number }) =>
    t`the job is offered ${least} to ${most} times what it does`,
  'engine-restarts': () => t`the engine starts again what is killed for memory; what is down now stays down`,
  'written-is-reclaimed': () =>
    t`what was written in the last minutes lies in the path that is cleared, and more follows`,
  'former-version-works': () => t`the version before does again what it did before the rollout`,
  'unseen-may-return': () =>
    t`half of what is out of sight is only cut off, and comes back by itself after a time of any order of magnitude`,
  'slow-may-recover': () => t`what has become slow is sound again by itself after a time of any order of magnitude`,
  'partitions-move-within': (range: { minMs: number; maxMs: number }) =>
    t`the partitions of a silent reader go to others within ${spokenRange(range)}`,
  'start-takes': (range: { minMs: number; maxMs: number }) => t`a start takes ${spokenRange(range)}`,
  'plan-begins-after': (range: { minMs: number; maxMs: number }) =>
    t`a plan begins ${spokenRange(range)} after its rehearsal`,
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
    t`a lost leader of ${group} is replaced in ${spokenRange(range)}, ${seen === 0 ? t`as is usual` : t`after ${seen} seen`}`,
  'held-messages-move-within': (range: { minMs: number; maxMs: number }) =>
    t`what a stuck reader holds is given to others within ${spokenRange(range)}`,
  'changed-load-lasts': ({ queue }: { queue: string }) =>
    t`the changed load of ${queue} lasts on as long again as it has lasted, at the median`,
};
