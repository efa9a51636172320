import { execFileSync } from 'node:child_process';
import { streamLeaderOf } from '../../test/e2e/fixture/cluster.ts';
import { docker } from '../../test/e2e/fixture/docker.ts';
import {
  brokerNames,
  containerStartedAt,
  outageCluster,
  outageClusterId,
  resultsFolder,
  signalContainers,
  unhealthyContainers,
  workerNames,
} from './cluster.ts';
import { cutPower, startDockerEngine, stopDockerEngine } from './engine.ts';
import type { OutageResponder } from './strategies.ts';

export interface Outage {
  readonly name: string;
  /** Time allowed for recovery, from the first fault, in ms. Defaults to 90,000. */
  readonly limitMs?: number;
  /** Set if the outage runs in CI. */
  readonly inCi?: true;
  /** Injects the faults, and returns after the last one. */
  readonly inject: (supervisor: OutageResponder) => Promise<void> | void;
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** Waits for a condition, and gives up silently after `ms`. */
async function waitAtMost(ms: number, happened: () => boolean): Promise<void> {
  for (const untilMs = Date.now() + ms; !happened() && Date.now() < untilMs;) await pause(250);
}

const kill = (...containers: string[]) => signalContainers('SIGKILL', containers);
const hang = (...containers: string[]) => signalContainers('SIGSTOP', containers);

/** The brokers, with the stream's leader first. */
function brokersByRole(): string[] {
  const leader = streamLeaderOf(outageCluster);
  return [leader, ...brokerNames.filter((name) => name !== leader)];
}

async function killAndWait(worker: string): Promise<void> {
  const before = containerStartedAt(worker);
  kill(worker);
  await waitAtMost(40_000, () => ![null, before].includes(containerStartedAt(worker)));
}

export const outages: readonly Outage[] = [
  { name: 'one-worker', inject: () => kill('worker-3') },
  { name: 'one-broker', inject: () => kill(brokersByRole()[0]!) },
  { name: 'two-brokers', inCi: true, inject: () => kill(...brokersByRole().slice(0, 2)) },
  { name: 'all-brokers', inject: () => kill(...brokerNames) },
  {
    name: 'workers-twice',
    async inject() {
      kill(...workerNames);
      await pause(30_000);
      kill(...workerNames);
    },
  },
  { name: 'workers-hang', inject: () => hang(...workerNames) },
  { name: 'workers-removed', inject: () => void docker('rm', '--force', ...workerNames) },
  { name: 'brokers-removed', inject: () => void docker('rm', '--force', ...brokersByRole().slice(0, 2)) },
  {
    name: 'workers-cut-off',
    inject() {
      for (const worker of workerNames) docker('network', 'disconnect', outageClusterId, worker);
    },
  },
  {
    // JetStream gives up at the first failed write, and does not retry once disk space is free.
    name: 'leader-disk-full',
    inject() {
      const fill = 'dd if=/dev/zero of=/data/fill bs=1M count=200 2>/dev/null; sleep 5; rm /data/fill';
      docker('exec', brokersByRole()[0]!, 'sh', '-c', fill);
    },
  },
  {
    name: 'engine-restarted',
    async inject() {
      await stopDockerEngine();
      await startDockerEngine();
    },
  },
  {
    name: 'power-cut',
    inCi: true,
    async inject(supervisor) {
      await supervisor.crash();
      await cutPower();
      await startDockerEngine();
      await supervisor.start();
    },
  },
  {
    name: 'agent-killed',
    async inject(supervisor) {
      hang(...workerNames);
      if (!supervisor.isAgent) return;
      // The restart of a process that hangs takes 10 s.
      await waitAtMost(60_000, () => supervisor.isActing());
      await supervisor.crash();
      await pause(2_000);
      await supervisor.start();
    },
  },
  {
    name: 'leak-after-restart',
    limitMs: 150_000,
    async inject() {
      await killAndWait('worker-1');
      // A process that is still starting has no handler for the signal yet.
      await waitAtMost(20_000, () => !unhealthyContainers().includes('worker-1'));
      const before = containerStartedAt('worker-1');
      signalContainers('SIGUSR2', ['worker-1']);
      // Wait until the worker is restarted, by the supervisor or by its memory limit.
      await waitAtMost(100_000, () => containerStartedAt('worker-1') !== before);
    },
  },
  {
    name: 'broker-while-verifying',
    async inject() {
      await killAndWait('worker-1');
      kill(brokersByRole()[0]!);
    },
  },
  {
    // No worker can write a result, and no restart helps.
    name: 'dependency-gone',
    limitMs: 150_000,
    async inject() {
      const remount = (how: string) => execFileSync('mount', ['-o', `remount,${how}`, resultsFolder]);
      remount('ro');
      await pause(60_000);
      remount('rw');
    },
  },
];
