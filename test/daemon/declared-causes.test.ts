import { afterEach, expect, test } from 'vitest';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { messagePlainText } from '../../chatops/message.ts';
import { causesSchema } from '../../config/causes.ts';
import { parseConfig } from '../../config/config.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { causeIdPattern } from '../../model/conditions/condition.ts';
import { ko } from '../../model/locales/ko.ts';
import { referencePages } from '../../tools/reference.ts';
import { incidentHtmlReport } from '../../views/reporting/incident-sheet.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { createTestView, pressKeys, recordedUiSnapshot, screenText, withRecords } from '../tui/fixture.ts';
import { type DaemonLab, startDaemonLab } from './lab.ts';

const kinds = [...builtInIntegrations, toyIntegration];

let lab: DaemonLab | null = null;
afterEach(async () => {
  await lab?.close();
  lab = null;
});

test('a condition type that only its integration declares is diagnosed, and shown in every front end', async () => {
  lab = await startDaemonLab('[{ kind: toy, name: east, workers: 2, lid: jammed }]', kinds);
  await lab.pass(10);
  const [cause, command] = ['A marble is stuck in the hinge of top', "toyctl shake 'the box'"];
  const title = 'The lid of east/Lid/nursery/top is jammed (HingeStuck)';
  expect(await lab.call('/v1/incidents')).toMatchObject({
    incidents: [{ title, causes: [{ kind: 'lid-jammed', object: { namespace: 'nursery', name: 'top' } }] }],
  });
  const [inventory, records] = [await lab.inventory(), lab.records()];
  const uiSnapshot = withRecords(
    { ...recordedUiSnapshot(), rows: [], inventory, nowMs: records.at(-1)!.atMs },
    records,
  );
  const screen = screenText(uiSnapshot, pressKeys(['2'], uiSnapshot, createTestView()), createTestView());
  const card = incidentCard({ knowledge: uiSnapshot.knowledge, nowMs: 0 }, 'INC-0001', {
    clusterId: 'lab',
    tokenOf: () => '',
  })!.message;
  for (const shown of [screen, messagePlainText(card)])
    expect(shown).toEqual(expect.stringMatching(`(?:${cause})[^]*${command}`));
  const page = incidentHtmlReport({
    ...uiSnapshot,
    incident: uiSnapshot.knowledge.incidents.get('INC-0001')!,
    clusterId: 'lab',
    chart: null,
    draft: null,
  });
  expect(page).toMatch(new RegExp(`${cause}[^]*toyctl shake`));
});

test('a declared condition type is in the reference docs, and playbooks can name it and configured causes', async () => {
  expect(referencePages(kinds)['faults.md']).toContain(
    '| `lid-jammed` | The lid of NAME is jammed | storage | SEV3 | 3 s |',
  );
  const bench = createCliTestBench(kinds);
  const causes = 'causes: [{ id: lid-squeaks, title: squeaks, alert: Squeak }]';
  bench.write(
    'homeostat.yaml',
    `version: 1\ncluster: { id: lab }\nintegrations: [{ kind: toy, workers: 1 }]\n${causes}\n`,
  );
  const written = (cause: string) =>
    bench.run(`playbook new own --cause ${cause} --like page-a-person --when true --name on-${cause}`);
  for (const cause of ['lid-jammed', 'lid-squeaks']) expect((await written(cause)).stdout).toContain('it passes lint');
  expect((await bench.run('playbook lint own')).stderr).toBe('');
  expect((await written('lid-jamed')).stderr).toContain(' lid-jammed?');
  await bench.remove();
});

test('every built-in condition type has a valid unique id and a Korean title', () => {
  const flawed = builtInIntegrations.flatMap(({ conditions = [] }) =>
    conditions.filter(
      ({ id, title }, index) =>
        !causeIdPattern.test(id) || !Object.hasOwn(ko, title) || conditions.findIndex((one) => one.id === id) < index,
    ),
  );
  expect(flawed).toEqual([]);
});

test('status causes are passed to the integrations', async () => {
  const toy = toyIntegration as Integration;
  let given: IntegrationContext['statusCauses'];
  const open: Integration['open'] = (settings, context) => {
    given = context.statusCauses;
    return toy.open(settings, context);
  };
  const keys = 'causes: [{ id: cert-stale, title: stale, status: { kind: Certificate, type: Ready } }]';
  lab = await startDaemonLab('[{ kind: toy, workers: 1 }]', [{ ...toy, open }], 0, { keys });
  expect(given).toEqual([{ id: 'cert-stale', kind: 'Certificate', conditionType: 'Ready', status: 'False' }]);
});

const builtInName = 'causes[0].id: is the name of a built-in cause';
const notOneSource = 'needs exactly one of alert, log and status';

test.each([
  ['{ id: bad-deploy, title: x, alert: A }', builtInName],
  ['{ id: member-down, title: x, alert: A }', builtInName],
  ['{ id: My Cause, title: x, alert: A }', 'causes[0].id: is not an id'],
  ['{ id: a, title: x }', notOneSource],
  ['{ id: a, title: x, alert: A, log: { contains: [b] } }', notOneSource],
  ['{ id: a, title: x, alert: A }, { id: a, title: y, alert: B }', 'causes[1].id: is declared twice'],
])('causes: [%s] is refused with its line', (causes, message) => {
  const text = `version: 1\ncluster: { id: lab }\nintegrations: [{ kind: toy, workers: 1 }]\ncauses: [${causes}]\n`;
  expect(parseConfig(text, '/homeostat.yaml', { kinds })).toMatchObject({
    problems: [{ message: expect.stringContaining(message), where: expect.stringContaining('homeostat.yaml:4:') }],
  });
});

test.each(['rebalance-storm', 'safe-mode', 'slow-sink'])(
  'a cause named %s, which release 0.2.0 allowed, still loads',
  (id) => {
    expect(causesSchema().parse([{ id, title: 'x', alert: 'A' }])).toMatchObject([{ id }]);
  },
);
