import type { RandomStream } from '../twin/kernel/random.ts';
import { type Lane, recordWork, roundByChance } from './lane.ts';
import type { SimServer, SimTask } from './state.ts';

/** A slot rests this long after a failure. Otherwise a short task that always fails would be tried without end. */
const retryPauseMs = 100;
const failuresPerTickMax = 1000;

/** Plays a lane's messages one by one, each with its own arrival and length. No formula is involved. */
export function playTasks(lane: Lane): void {
  const { queue, servers, random, dtMs } = lane;
  const pools = servers.map((server) => ({ server, slots: retime(server), workMs: workLeftMs(server) }));
  for (let failures = 0; failures < failuresPerTickMax;) {
    const partition = queue.partitions.oldestOf(lane.partitions);
    if (partition === null) break;
    const dueInMs = Math.max(0, queue.partitions.headBornAtMs(partition) - lane.fromMs);
    const { pool, startsInMs } = firstFree(pools, dueInMs, random);
    if (pool === undefined || startsInMs >= dtMs) break;
    const fails = random.next() < pool.server.errorRatio;
    const isRetried = fails && queue.spec.onFailure !== 'drop';
    const takesMs = Math.max(drawTaskMs(pool.server, random), isRetried ? retryPauseMs : 0);
    insertTask(pool.server, { endsInMs: startsInMs + takesMs, fails });
    pool.workMs += takesMs;
    // A message that is going to be retried stays in the queue, and so keeps its age.
    if (isRetried) failures++;
    else queue.partitions.take(partition, 1);
  }
  for (const { server, workMs } of pools) if (workMs > 0) endTasks(lane, server, workMs);
}

/** Of several servers that are free in time, any may get the task. */
function firstFree<Pool extends { server: SimServer; slots: number }>(
  pools: readonly Pool[],
  dueInMs: number,
  random: RandomStream,
) {
  let pool: Pool | undefined;
  let startsInMs = Number.POSITIVE_INFINITY;
  const first = random.below(pools.length);
  for (let i = 0; i < pools.length && startsInMs > dueInMs; i++) {
    const next = pools[(first + i) % pools.length];
    const freeInMs = Math.max(dueInMs, next?.server.tasks.at(-next.slots)?.endsInMs ?? 0);
    if (freeInMs < startsInMs) [pool, startsInMs] = [next, freeInMs];
  }
  return { pool, startsInMs };
}

function endTasks(lane: Lane, server: SimServer, workMs: number): void {
  const { tasks } = server;
  let [ended, failed, retried] = [0, 0, 0];
  for (const task of tasks) {
    task.endsInMs -= lane.dtMs;
    if (task.endsInMs <= 0) ended++;
    if (task.fails && task.endsInMs <= 0) failed++;
    else if (task.fails) retried++;
  }
  tasks.splice(0, ended);
  server.busy = tasks.length - retried;
  recordWork(lane, server, { worked: (workMs - workLeftMs(server)) / server.taskMs, ended, failed });
}

const workLeftMs = ({ tasks }: SimServer) => tasks.reduce((total, { endsInMs }) => total + endsInMs, 0);

/** Returns the whole number of slots that gives the server's capacity, and adapts running tasks to its present speed. */
function retime(server: SimServer): number {
  const slots = Math.max(1, Math.ceil(server.capacity * server.holdMs - 1e-6));
  const taskMs = slots / server.capacity;
  for (const task of server.tasks) task.endsInMs *= taskMs / server.taskMs;
  server.taskMs = taskMs;
  return slots;
}

function insertTask({ tasks }: SimServer, task: SimTask): void {
  tasks.splice(tasks.findLastIndex(({ endsInMs }) => endsInMs <= task.endsInMs) + 1, 0, task);
}

/** Turns `busy` into tasks that are partly done. */
export function seedTasks(server: SimServer, random: RandomStream): void {
  const lengthBias = 1 + server.instance.workload.spec.serviceCv ** 2;
  server.taskMs = server.holdMs;
  server.busy = roundByChance(server.busy, random);
  for (let i = 0; i < server.busy; i++)
    insertTask(server, { endsInMs: drawTaskMs(server, random) * lengthBias * random.next(), fails: false });
}

function drawTaskMs({ taskMs, instance }: SimServer, random: RandomStream): number {
  const variance = instance.workload.spec.serviceCv ** 2;
  return variance === 0 ? taskMs : Math.max(1e-6, taskMs * variance * drawGamma(1 / variance, random));
}

/** Marsaglia and Tsang's method (2000). A shape of 1 is the exponential distribution. */
function drawGamma(shape: number, random: RandomStream): number {
  if (shape < 1) return drawGamma(shape + 1, random) * random.next() ** (1 / shape);
  const d = shape - 1 / 3;
  for (;;) {
    const x = random.normal();
    const v = (1 + x / Math.sqrt(9 * d)) ** 3;
    if (v > 0 && Math.log(random.next()) < (x * x) / 2 + d * (1 - v + Math.log(v))) return d * v;
  }
}
