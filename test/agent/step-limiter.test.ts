import { expect, test } from 'vitest';
import { createAgentShell } from '../../agent/shell.ts';
import { consecutiveStepsMax, StepLimiter } from '../../agent/step-limiter.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { memoryKillSwitch } from '../../stores/kill-switch-file.ts';
import { memoryLease } from '../../stores/lease-memory.ts';
import { SingleAgent } from '../sim/campaign/one-process.ts';
import { worldOf } from '../sim/world-of.ts';
import { FaultyCluster } from './faulty-cluster.ts';

/** Runs up to 1,000 steps of 50 ms, each requested `idleMs` after the one before. */
function runChain(idleMs: number) {
  let [steps, reports, nowMs] = [0, 0, 0];
  const limiter = new StepLimiter(() => reports++);
  for (; steps < 1_000 && limiter.admit(nowMs); steps++) {
    limiter.stepStarted(nowMs);
    limiter.stepEnded(nowMs + 50);
    nowMs += 50 + idleMs;
  }
  return { steps, reports };
}

test('a busy loop is stopped although the clock advances, and steps with idle time between them are not', () => {
  expect(runChain(9)).toEqual({ steps: consecutiveStepsMax, reports: 1 });
  expect(runChain(10)).toEqual({ steps: 1_000, reports: 0 });
});

test('the shell slows a busy loop to one step per tick, reports it once, and responds at once after it', () => {
  const world = worldOf();
  let [pages, reports, isLooping] = [0, 0, true];
  const note = { severity: 2, title: 'loop', text: '', incidentId: null, decisionId: null, reason: null } as const;
  const page = () => agent.member.shell!.page(note, () => {});
  const agent: SingleAgent = new SingleAgent(world, {
    onBusyLoop: () => reports++,
    onRecord: (record) => {
      if (record.type !== 'notification' || record.deliveries[0]!.status !== 'pending') return;
      pages++;
      if (isLooping) page();
    },
  });
  page();
  world.runUntilMs(world.startMs + 5_500);
  expect({ pages, reports }).toEqual({ pages: consecutiveStepsMax + 5, reports: 1 });
  isLooping = false;
  world.runUntilMs(world.startMs + 8_500);
  page();
  world.runUntilMs(world.startMs + 8_501);
  expect(pages).toBe(consecutiveStepsMax + 7);
});

/** How long the shell waits after a tick that takes `stepMs`: for the next tick, a response and an operator's command. */
function waitsAfterStep(stepMs: number): number[] {
  let [nowMs, waitMs] = [0, 0];
  const clock = { nowMs: () => nowMs };
  const timer = {
    setAt(atMs: number) {
      waitMs = Math.max(0, atMs - nowMs);
      return () => {};
    },
  };
  const stores = { journal: memoryJournal(), lease: memoryLease(), killSwitch: memoryKillSwitch(), models: null };
  const { agent } = new FaultyCluster();
  const ports = { clock, timer, ...stores, collectors: [], actuators: [], notifiers: [], twin: null, model: null };
  // The time passes while the step's record of this STOP is published.
  stores.killSwitch.engage('test');
  const hooks = { onRow: () => (nowMs = stepMs), onStale: () => {}, onProblem: () => {} };
  const shell = createAgentShell(agent, ports, { holder: 'test', tickMs: 1_000, leaseTtlMs: 30_000, ...hooks });
  shell.start();
  const untilTickMs = waitMs;
  shell.push({ type: 'stop', why: null });
  const untilResponseMs = waitMs;
  shell.push({ type: 'command', request: {} as never });
  return [untilTickMs, untilResponseMs, waitMs];
}

test('a long step leaves time for requests, which only an operator cuts short', () => {
  expect(waitsAfterStep(100)).toEqual([900, 0, 0]);
  expect(waitsAfterStep(400)).toEqual([600, 200, 0]);
  expect(waitsAfterStep(1_200)).toEqual([600, 600, 0]);
  expect(waitsAfterStep(9_000)).toEqual([1_000, 1_000, 0]);
});
