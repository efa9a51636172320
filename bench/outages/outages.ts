import { execFileSync } from 'node:child_process';
import { leaderOf } from '../../test/e2e/fixture/cluster.ts';
import { docker } from '../../test/e2e/fixture/docker.ts';
import { brokers, cluster, clusterId, resultsFolder, signal, startedAt, unwellMembers, workers } from './cluster.ts';
import { cutPower, startEngine, stopEngine } from './engine.ts';
import type { Operator } from './ways.ts';

export interface Outage {
  readonly name: string;
  /** From the first blow until people give up waiting, ms; 90,000 unless told. */
  readonly limitMs?: number;
  /** One of those that every change is held against. */
  readonly inCi?: true;
  /** Ends with the last blow. */
  readonly strike: (operator: Operator) => Promise<void> | void;
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** Waits for something that may never happen. */
async function atMost(ms: number, happened: () => boolean): Promise<void> {
  for (const untilMs = Date.now() + ms; !happened() && Date.now() < untilMs; ) await pause(250);
}

const kill = (...containers: string[]) => signal('SIGKILL', containers);
const hang = (...containers: string[]) => signal('SIGSTOP', containers);

/** The leader of the stream first. */
function brokersByRole(): string[] {
  const leader = leaderOf(cluster);
  return [leader, ...brokers.filter((name) => name !== leader)];
}

async function killAndWait(worker: string): Promise<void> {
  const before = startedAt(worker);
  kill(worker);
  await atMost(40_000, () => ![null, before].includes(startedAt(worker)));
}

export const outages: readonly Outage[] = [
  { name: 'one-worker', strike: () => kill('worker-3') },
  { name: 'one-broker', strike: () => kill(brokersByRole()[0]!) },
  { name: 'two-brokers', inCi: true, strike: () => kill(...brokersByRole().slice(0, 2)) },
  { name: 'all-brokers', strike: () => kill(...brokers) },
  {
    name: 'workers-twice',
    async strike() {
      kill(...workers);
      await pause(30_000);
      kill(...workers);
    },
  },
  { name: 'workers-hang', strike: () => hang(...workers) },
  { name: 'workers-removed', strike: () => void docker('rm', '--force', ...workers) },
  { name: 'brokers-removed', strike: () => void docker('rm', '--force', ...brokersByRole().slice(0, 2)) },
  {
    name: 'workers-cut-off',
    strike() {
      for (const worker of workers) docker('network', 'disconnect', clusterId, worker);
    },
  },
  {
    // JetStream gives up at the first write that fails, and does not try again when there is room.
    name: 'leader-disk-full',
    strike() {
      const fill = 'dd if=/dev/zero of=/data/fill bs=1M count=200 2>/dev/null; sleep 5; rm /data/fill';
      docker('exec', brokersByRole()[0]!, 'sh', '-c', fill);
    },
  },
  {
    name: 'engine-restarted',
    async strike() {
      await stopEngine();
      await startEngine();
    },
  },
  {
    name: 'power-cut',
    inCi: true,
    async strike(operator) {
      await operator.crash();
      await cutPower();
      await startEngine();
      await operator.start();
    },
  },
  {
    name: 'agent-killed',
    async strike(operator) {
      hang(...workers);
      if (!operator.isAgent) return;
      // The restart of a process that hangs takes 10 s.
      await atMost(60_000, () => operator.isActing());
      await operator.crash();
      await pause(2_000);
      await operator.start();
    },
  },
  {
    name: 'leak-after-restart',
    limitMs: 150_000,
    async strike() {
      await killAndWait('worker-1');
      // A process that is still starting does not hear the signal.
      await atMost(20_000, () => !unwellMembers().includes('worker-1'));
      const before = startedAt('worker-1');
      signal('SIGUSR2', ['worker-1']);
      // Until somebody restarts it, or its limit does.
      await atMost(100_000, () => startedAt('worker-1') !== before);
    },
  },
  {
    name: 'broker-while-verifying',
    async strike() {
      await killAndWait('worker-1');
      kill(brokersByRole()[0]!);
    },
  },
  {
    // No worker can write a result, and no restart helps.
    name: 'dependency-gone',
    limitMs: 150_000,
    async strike() {
      const remount = (how: string) => execFileSync('mount', ['-o', `remount,${how}`, resultsFolder]);
      remount('ro');
      await pause(60_000);
      remount('rw');
    },
  },
];
