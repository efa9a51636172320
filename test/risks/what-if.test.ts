import { expect, test, vi } from 'vitest';
import type { AgentState } from '../../agent/agent-state.ts';
import type { LiveAgentApi } from '../../daemon/live-api.ts';
import { createWhatIf, runInProcess } from '../../daemon/what-if-client.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { toolsForModel } from '../../model/investigation/investigation-tools.ts';
import type { WhatIf } from '../../model/simulation/risk.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { playNight } from '../views/bad-night.ts';

const { api, nowMs } = await playNight('two-faults', 4);
const agent = () => (api as LiveAgentApi).acting() as AgentState;
const investigatorWith = (whatIf: WhatIf) => new Investigations({ ...api, live: () => ({ ...api, whatIf }) });
const reader = publicReadAccess('viewer');
const request = (text: string) => ({ text, follows: false, place: 'test', reader });
const unknown = { ok: false, why: 'test' } as const;

test.each([
  ['what happens if traffic doubles?', { type: 'load', factor: 2 }],
  ['what if the load on orders grows by 50%?', { factor: 1.5, entities: [{ id: 'orders' }] }],
  ['can we handle 2.5x the traffic?', { factor: 2.5 }],
  ['트래픽이 두 배가 되면?', { factor: 2 }],
  ['which node can we not afford to lose?', { type: 'each', kind: 'node' }],
  ['Which node can we not lose?', { type: 'each', kind: 'node' }],
  ['어느 노드를 잃으면 안 되나요?', { type: 'each', kind: 'node' }],
  ['what if node-1 and node-3 go down?', { type: 'loss', entities: [{ id: 'node-1' }, { id: 'node-3' }] }],
  ['what if broker gets slower?', { type: 'slowdown', factor: 10, entities: [{ id: 'broker' }] }],
  ['what happens if worker slows down by 50%?', { type: 'slowdown', factor: 1.5 }],
  ['what if worker were twice as slow?', { type: 'slowdown', factor: 2 }],
  ['worker가 3배 느려지면?', { type: 'slowdown', factor: 3 }],
  ['what if worker gets 200ms slower?', null],
  ['what if node-1 gets slower?', null],
  ['what if worker gets slower and broker dies?', null],
  ['what if traffic drops by 50%?', null],
  ['what if traffic doubles and node-1 dies?', null],
  ['did the traffic double?', null],
])('"%s" simulates %j', async (text, question) => {
  const whatIf = vi.fn<WhatIf>(async () => unknown);
  const { sure } = await investigatorWith(whatIf).ask(request(text));
  expect(whatIf.mock.calls).toMatchObject(question ? [[question]] : []);
  expect(sure).toBe('unsure');
});

test('a question and the tool get one answer from a real simulation', async ({ signal }) => {
  // The test's signal replaces the deadline, which is in real time and which a busy machine misses.
  const whatIf = createWhatIf(agent, api.measuredCluster, { nowMs }, (job) => runInProcess(job, signal));
  const investigator = investigatorWith(whatIf);
  const { answer } = await investigator.ask(request('what if the load is 1.1x?'));
  expect(answer).toMatch(/An SLO breaks at [\d.]+x/);
  const call = { tool: 'what_if', load: 1.1 } as const;
  expect((await investigator.callTool(call, { ...reader, mayInspect: true })).facts[0]?.text).toBe(answer);
  expect((await investigator.callTool(call, reader)).facts).toEqual([]);
});

test.each([true, false])('the model is offered the tool only if it may inspect: %s', (mayInspect) => {
  expect(toolsForModel({ isDetailed: true, mayInspect }).includes('what_if')).toBe(mayInspect);
});

test('shares equal questions, refuses a flood, and goes on after a failure', async () => {
  const run = vi.fn(async () => unknown).mockRejectedValueOnce(new Error('crashed'));
  let atMs = 0;
  const whatIf = createWhatIf(agent, api.measuredCluster, { nowMs: () => atMs }, run);
  const ask = (factor: number) => whatIf({ type: 'load', factor, entities: [] });
  const results = await Promise.all([2, 3, 3, 4, 5].map(ask));
  expect(results.map((result) => result === unknown)).toEqual([false, true, true, true, false]);
  expect(run).toHaveBeenCalledTimes(3);
  atMs = 60_000;
  expect(await ask(2)).toBe(unknown);
});
