import { expect, test } from 'vitest';
import { noRollbackLines } from '../../../views/rollout-text.ts';
import { PatchingAgent } from '../../fixtures/fake-hosts/agent.ts';

/** An update of `shop` and one of `tool`, of which the mirror has lost these versions. */
function withLost(versions: readonly string[], defect?: 'crashes') {
  const agent = new PatchingAgent();
  agent.engine.toolUpdate = { candidate: '2', priority: 1 };
  for (const version of versions) agent.engine.gone.add(version);
  return agent.publish('1.1', defect);
}

function approved(agent: PatchingAgent) {
  expect(agent.run(60).rollout()!.state).toBe('waiting-approval');
  expect(agent.versions()).toEqual(['1.0', '1.0', '1.0']);
  agent.answer('approve');
  return agent;
}

test('a package without a rollback is named, and the others still go back', () => {
  const agent = withLost(['1'], 'crashes');
  agent.start();
  const { state, hosts } = approved(agent).untilEnd().rollout()!;
  expect([state, noRollbackLines(hosts, 5)]).toEqual(['rolled-back', ['h1, h2, h3: tool']]);
  expect(agent.engine.host('h1')).toMatchObject({ installed: '1.0', tool: '2' });
  expect(hosts[0]!.why).toContain('except for tool');
});

test.each([[['1.0']], [['1.0', '1']]])('harm that cannot be rolled back stops the rollout with SEV1 (%s)', (lost) => {
  const agent = withLost(lost, 'crashes');
  agent.start();
  expect(approved(agent).untilEnd().rollout()).toMatchObject({ state: 'stopped', counts: { failed: 1, pending: 2 } });
  expect(agent.pages.map(({ severity }) => severity)).toContain(1);
});

test('what the host knows beforehand is in the first plan, and a further loss asks again', () => {
  const agent = withLost(['1', '1.0']);
  agent.engine.caveats = { irreversible: ['tool', 'not-due'] };
  expect(agent.run(10).start().rollout!.hosts[0]).toMatchObject({ canRollBack: false, irreversible: ['tool'] });
  const { state, hosts } = approved(approved(agent)).untilEnd().rollout()!;
  expect([state, hosts[2]!.irreversible]).toEqual(['succeeded', ['shop', 'tool']]);
});

test('a candidate that the mirror lacks costs no rollback', () => {
  const agent = withLost(['1.1', '2']);
  agent.start();
  expect(noRollbackLines(agent.untilEnd().rollout()!.hosts, 5)).toEqual([]);
});

test('the page about a rollback names the updater that would undo it', () => {
  const agent = withLost([], 'crashes');
  agent.engine.caveats = { otherUpdaters: ['apt-daily-upgrade.timer'] };
  agent.start();
  expect(
    agent
      .untilEnd()
      .pages.map(({ text }) => text)
      .join(),
  ).toContain('apt-daily-upgrade.timer');
});

test.each([
  ['failed', 'node.fetch-packages h1'],
  ['succeeded', 'node.patch h1 1.1'],
] as const)('with the old version stored by a fetch that %s, a host begins with %s', (state, first) => {
  const agent = new PatchingAgent();
  agent.engine.host('h1').fetched.add('1.0');
  agent.engine.host('h1').job = { actionId: 'D-0.1', operation: 'fetch', state, failure: null, detail: '' };
  agent.publish('1.1').start();
  expect(agent.run(30).engine.effects[0]).toBe(first);
});
