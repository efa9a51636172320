import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { explainPolicyForAction } from '../../../agent/guard/policy-analysis/explain.ts';
import { actionCatalogue } from '../../../model/actions.ts';
import { workloadRoles } from '../../../model/inventory.ts';

const root = join(import.meta.dirname, '../../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');

/** Introductory docs. The example policies must permit every action that these show on a named target. */
const pages = ['README.md', ...globSync(['docs/*.md', 'docs/img/*.txt', 'examples/*/README.md'], { cwd: root })].filter(
  // Skipped: the oracle's actions are not the agent's, and the investigator's page shows a forbidden plan.
  (page) => page !== 'docs/measurements/oracle.md' && page !== 'docs/reference/interfaces/ask.md',
);
const actionOnTarget = new RegExp(
  `(${Object.keys(actionCatalogue).join('|')}) ((?:${workloadRoles.join('|')})(?:-\\d+)?)(?: to (\\d+))?`,
  'g',
);
const shown = new Set(pages.flatMap((page) => [...read(page).matchAll(actionOnTarget)].map(([text]) => text)));
// What scale-on-backlog does to the six workers of every example, four at a time.
shown.add('workload.scale worker to 10');

// The tour's policy is skipped, because it has a single rule on purpose.
const policies = globSync(['examples/policies/*.yaml', 'examples/!(tour)/policy.yaml'], { cwd: root });

describe.each(policies)('%s', (file) => {
  const parsed = parsePolicy(read(file), file);

  test('loads, and its own tests pass', () => {
    expect(parsed).toMatchObject({ ok: true });
  });

  // Nothing can add a host to that example.
  const doable = [...shown].filter((text) => !(file.includes('/hosts/') && text.startsWith('workload.scale')));

  test.each([...doable, 'person.page cluster'])('allows or asks for an action shown in the docs: %s', (text) => {
    if (!parsed.ok) throw new Error('it does not load');
    const [action, target, , to] = text.split(' ') as [string, string, string?, string?];
    const role = workloadRoles.find((known) => target.startsWith(known));
    const facts = {
      mode: 'guarded',
      ...(role === undefined ? {} : { 'target.role': role }),
      ...(to === undefined ? {} : { 'plan.to': Number(to), 'plan.change': 4 }),
    };
    const explained = explainPolicyForAction(action, target, parsed.policy, facts);
    expect(explained).toMatchObject({ explanation: { effect: expect.stringMatching(/^(auto|ask)$/) } });
  });
});
