import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { runPlaybookTests } from '../../../agent/plan/playbooks/playbook-tests.ts';

const recorded = readFileSync(new URL('../../../playbooks/restart-dead-instance/dead.jsonl', import.meta.url), 'utf8');
const worker = '{ kind: instance, id: worker-3 }';
const slow = `{ kind: peer-outlier, entity: ${worker}, metric: work.latency }`;

function playbook(trigger: string, given = '', param = 'from: cause') {
  return parsePlaybook(
    `{ version: 1, playbook: p, summary: For a test only, params: { it: { type: instance, ${param} } },
      trigger: { ${trigger}, cooldown: 1m }, checks: [], steps: [{ id: s, each: it, action: instance.restart, timeout: 1m }],
      verify: { after: 1s, within: 1m, expect: [] }, undo: { reason: it is only a test },
      tests: [{ name: t, fixture: f, given: { entity: ${worker}, ${given} }, expect: abstain }] }`,
    'p.yaml',
  );
}

/** The ids of the targets that are planned. */
function planned(...args: Parameters<typeof playbook>): string[] {
  const parsed = playbook(...args);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return runPlaybookTests(parsed.playbook, () => recorded)[0]!.why.match(/worker-\d/g) ?? [];
}

test.each([
  ['signals: [peer-outlier]', `signals: [${slow}]`, true],
  ['signals: [{ kind: peer-outlier, metric: work.latency }]', `signals: [${slow}]`, true],
  ['signals: [{ kind: peer-outlier, metric: memory }]', `signals: [${slow}]`, false],
  ['signals: [peer-outlier, slo-burn]', `signals: [${slow}]`, false],
  ['signals: [peer-outlier, slo-burn]', `signals: [${slow}, { kind: slo-burn, entity: { kind: queue, id: q } }]`, true],
  ['signals: [peer-outlier]', `cause: slow-service, signals: [${slow}]`, true],
  ['signals: [peer-outlier]', `cause: telemetry-lying, signals: [${slow}]`, false],
  ['signals: [peer-outlier]', `cause: human-action, signals: [${slow}]`, false],
  ['causes: [instance-hang], names: [shop/worker]', 'cause: instance-hang', true],
  ['causes: [instance-hang], names: [gateway, er-3]', 'cause: instance-hang', false],
])('the trigger "%s" given "%s" plans: %s', (trigger, given, plans) => {
  expect(planned(trigger, given)).toEqual(plans ? ['worker-3'] : []);
});

test.each([
  ['from: named, name: worker-5', 1],
  ['from: named, name: worker, maxItems: 10', 6],
  ['from: named, name: worker', 0],
  ['from: named, name: nobody', 0],
])('the selector "%s" finds %i', (param, count) => {
  expect(planned('causes: [instance-hang]', 'cause: instance-hang', param)).toHaveLength(count);
});

test.each([
  ['signals: [log-new]', 'from: cause', 'cannot trigger an action'],
  ['signals: [{ kind: level-high, metric: memry }]', 'from: cause', 'is not a metric'],
  ['signals: [hung]', 'from: named', 'go together'],
  ['signals: [hung]', 'from: cause, name: x', 'go together'],
])('lint refuses "%s" with "%s"', (trigger, param, message) => {
  expect(playbook(trigger, '', param)).toMatchObject({ problems: [{ message: expect.stringContaining(message) }] });
});

test('log text may narrow a trigger that begins with a measured signal', () => {
  expect(playbook('signals: [hung, log-new]').ok).toBe(true);
});
