import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadConfiguredPlaybooks } from '../../../daemon/agent-files.ts';
import type { Observation } from '../../../model/observation.ts';
import { playbooksOnlyPolicy, WatchedStack } from '../../fixtures/task-stack/watch.ts';

const recorded = new URL('../../../profiles/nginx/recorded/upstream-unreachable.log', import.meta.url);
const lines = readFileSync(recorded, 'utf8').trim().split('\n');
const policy = `${playbooksOnlyPolicy}  - { id: reload, effect: auto, evidence: queried, actions: [custom.reload], why: It is harmless. }\n`;

/** nginx loses its upstream and logs it. The owner's action ends the fault, only its log lines, or neither. */
function run(workload: string, ends: 'fault' | 'lines' | 'nothing') {
  const actions = [{ name: 'reload', workload, signal: 'SIGHUP', effects: [], for: ['nginx-upstream-unreachable'] }];
  const loaded = loadConfiguredPlaybooks({ playbooks: [], actions }, undefined, false);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const watched: WatchedStack = new WatchedStack({
    policy,
    actions,
    playbooks: loaded.playbooks,
    tamper(source, sent, observedAtMs) {
      const hasRun = watched.actions.length > 0;
      if (hasRun && ends === 'fault') watched.stack.isUpstreamStale = false;
      if (source !== 'docker' || !watched.stack.isUpstreamStale || (hasRun && ends === 'lines')) return sent;
      const about = { source, observedAtMs, entity: { kind: 'instance', id: 'nginx-1' }, severity: 'unknown' } as const;
      return [...sent, ...lines.map((text): Observation => ({ kind: 'log', ...about, text }))];
    },
  });
  watched.run(140).stack.restart('api-1');
  watched.stack.isUpstreamStale = true;
  return watched.run(500).summary();
}

test.each([
  ['fault', 'succeeded'],
  ['nothing', 'failed'],
] as const)(
  'an action for a cause from log text asks even under an auto rule; if it ends %s, it has %s',
  (ends, outcome) => {
    expect(run('nginx', ends)).toMatchObject({ actions: ['custom.reload nginx'], approvals: 1, outcomes: [outcome] });
  },
);

test('a quiet log does not verify a repair while no request arrives', () => {
  expect(run('nginx', 'lines').outcomes).toEqual([expect.stringMatching(/failed|inconclusive/)]);
});

test('an action is not offered for the fault of another workload', () => {
  expect(run('worker', 'fault')).toMatchObject({ actions: [], approvals: 0 });
});
