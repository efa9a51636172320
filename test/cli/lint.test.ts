import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { packageRoot } from '../../daemon/agent-files.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

const read = (file: string) => readFileSync(join(packageRoot(), file), 'utf8');
const runJson = async (line: string) => {
  const { exitCode, stdout } = await bench.run(`${line} -o json`);
  return { exitCode, ...JSON.parse(stdout) };
};

const mistyped = `version: 1
name: typo
mode: guarded
timezone: UTC
rules:
  - id: never-brokers
    effect: deny
    actions: ["*"]
    when: >-
      target.workload == "brokr" ||
      target.role == "brokers"
    why: Brokers hold the data.
`;

test('a warning points at the value, and fails only with --strict', async () => {
  bench.write('policy.yaml', mistyped);
  const warnings = [{ code: 'POLICY_INVALID_VALUE', where: 'policy.yaml:11:23' }];
  expect(await runJson('policy lint policy.yaml')).toMatchObject({ exitCode: 0, ok: true, warnings });
  expect(await runJson('policy lint policy.yaml --strict')).toMatchObject({ exitCode: 8, ok: false, warnings });
});

test('the shipped policies, the chart’s, those in the docs and the playbooks pass --strict', async () => {
  const files = globSync(['examples/policies/*.yaml', 'examples/*/policy.yaml', 'sim/policy.yaml'], {
    cwd: packageRoot(),
  });
  const ofChart = parseAllDocuments(read('charts/homeostat.yaml')).flatMap(
    (one) => one.toJS()?.data?.['policy.yaml'] ?? [],
  );
  const ofDocs = globSync('docs/**/*.md', { cwd: packageRoot() })
    .flatMap((page) => [...read(page).matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text!))
    .filter((text) => /^rules:/m.test(text) && /^version:/m.test(text));
  expect([ofChart.length, ofDocs.length]).not.toContain(0);
  for (const text of [...files.map(read), ...ofChart, ...ofDocs]) {
    bench.write('policy.yaml', text);
    // This policy names the actions and the playbooks of its own configuration.
    const config =
      text === read('examples/task-queue/policy.yaml')
        ? ` --config ${packageRoot()}/examples/task-queue/homeostat.yaml`
        : '';
    expect(await runJson(`policy lint policy.yaml --strict${config}`)).toMatchObject({ exitCode: 0, warnings: [] });
  }
  expect(await runJson('playbook lint --strict')).toMatchObject({ exitCode: 0, warnings: [] });
});

test('playbook lint reports invalid values and contradictions', async () => {
  bench.write(
    'playbook.yaml',
    `version: 1
playbook: example
summary: Start what has crashed again
params: { dead: { type: instance, from: cause } }
trigger: { causes: [instance-crash], cooldown: 1m }
checks: [instance.state(target) == "stoped", target.role != "brokers"]
steps: [{ id: start, each: dead, action: instance.start, timeout: 30s }]
verify: { after: 5s, within: 1m, expect: [instance.ready(target), "!instance.ready(target)"] }
undo: { action: inverse }
`,
  );
  const invalid = (hint: string) => ({ code: 'PLAYBOOK_INVALID_VALUE', hint: expect.stringContaining(hint) });
  expect(await runJson('playbook lint playbook.yaml --strict')).toMatchObject({
    exitCode: 8,
    warnings: [invalid('"stopped"'), invalid('"broker"'), { code: 'PLAYBOOK_NEVER_HOLDS' }],
  });
});

test('doctor reports mistyped values and names, a missing playbook folder, and an SLO on nothing', async () => {
  bench.write('policy.yaml', mistyped);
  const slo =
    '{ id: fresh, entity: { kind: queue, id: ordrs }, metric: queue.oldest_age, below: 1, objective: 99%, window: 1d }';
  const config = readFileSync(join(bench.folder, 'homeostat.yaml'), 'utf8');
  bench.write('homeostat.yaml', `${config}playbooks: [./absent]\nslos: [${slo}]\n`);
  const finding = (result: string, what: string, fix: string) =>
    expect.objectContaining({ result, what, fix: expect.stringContaining(fix) });
  expect(await runJson('doctor')).toEqual({
    exitCode: 8,
    findings: expect.arrayContaining([
      finding('WARN', 'policy', '"broker"'),
      finding('FAIL', 'playbooks', 'path'),
      finding('WARN', 'names', '"broker"'),
      finding('WARN', 'names', '"orders"'),
    ]),
  });
});

test('an abbreviated integration kind gets its full name as the hint', async () => {
  bench.write('homeostat.yaml', 'version: 1\ncluster: { id: lab }\nintegrations: [{ kind: k8s }]\n');
  expect((await runJson('doctor')).error.hint).toContain('kubernetes?');
});

test('without --strict, notes are listed under warnings too', async () => {
  bench.write('policy.yaml', read('examples/policies/freeze-window.yaml'));
  const notes = [{ code: 'POLICY_HOLDS_BACK_RECOVERY' }];
  expect(await runJson('policy lint policy.yaml')).toMatchObject({ exitCode: 0, notes, warnings: notes });
});
