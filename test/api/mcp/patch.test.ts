import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWaitingPatch } from '../../../agent/execute/page-patches.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { Actuator } from '../../../agent/ports.ts';
import { approvalForm, incidentCard } from '../../../chatops/incident-card.ts';
import { messagePlainText } from '../../../chatops/message.ts';
import { renderSlackForm } from '../../../chatops/slack/render.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { patchRefusal } from '../../../model/resource-patch.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { simIntegration } from '../../../sim/integration.ts';
import { approvalDialog } from '../../../tui/view-model/dialog.ts';
import { initialUiState } from '../../../tui/view-model/ui-state.ts';
import { patchLinesOf } from '../../../views/patch.ts';
import { type CliTestBench, createCliTestBench } from '../../cli/fixture.ts';
import { type DaemonLab, startDaemonLab } from '../../daemon/lab.ts';
import { createTestView, recordedUiSnapshot, screenText } from '../../tui/fixture.ts';
import { connectMcpOverHttp } from './client.ts';

/* A patch from its proposer to every front end, in a whole daemon. The simulator has no objects, so the dry run is scripted. */

const previewPatch: Actuator['previewPatch'] = ({ object, set }, done) => {
  if (object.kind === 'Secret') return done(patchRefusal('PATCH_OBJECT_PROTECTED', verbatimStatement('protected')));
  const diff = set.map(({ field, value }) => ({ field, before: '"128Mi"', after: JSON.stringify(value) }));
  const demands = { cpuCores: 0, memoryBytes: 0, storageBytes: 0, taints: [] };
  const after = { readers: ['Service shop/front'], dangling: [], unchecked: [], dataVolumes: [] };
  const patch = {
    object,
    revision: '1',
    diff,
    workloadIds: ['worker'],
    rolledIds: ['worker'],
    owner: null,
    demands,
    ...after,
  };
  done({
    ok: true,
    target: { kind: 'workload', id: 'worker' },
    patch,
    rehearsal: { verdict: 'needs-running', findings: [] },
  });
};

const actions = [...simIntegration.actions, 'resource.patch' as const];
const patchable: typeof simIntegration = {
  ...simIntegration,
  actions,
  async open(...args) {
    const opened = await simIntegration.open(...args);
    if (opened.ok) Object.assign(opened.actuator!, { previewPatch, actions: new Set(actions) });
    return opened;
  },
};

let bench: CliTestBench;
let lab: DaemonLab;
let answering: NodeJS.Timeout;
beforeAll(async () => {
  bench = createCliTestBench();
  const rule = '{ id: patch, effect: ask, actions: [resource.patch], why: test }';
  bench.write(
    'policy.yaml',
    `{ version: 1, name: lab, timezone: UTC, mode: autonomous, people: { oncall: { users: ["token:local"] } }, rules: [${rule}] }`,
  );
  lab = await startDaemonLab('[{ kind: sim }]', [patchable], 0, {
    policy: join(bench.folder, 'policy.yaml'),
    prepare: (stateDir) =>
      bench.write(
        'homeostat.yaml',
        `{ version: 1, cluster: { id: lab }, stateDir: ${stateDir}, integrations: [{ kind: sim }] }`,
      ),
  });
  await lab.pass(30);
  answering = setInterval(lab.runDue, 5);
}, 120_000);
afterAll(async () => {
  clearInterval(answering);
  await lab.close();
  await bench.remove();
});

const [patch, field] = ['Deployment/shop/worker', 'resources.limits.memory'];
const diff = [{ field, before: '"128Mi"', after: '"512Mi"' }];

test('a dry run on the command line returns the diff, and records nothing', async () => {
  const { stdout } = await bench.run(`plan propose --patch ${patch} --set ${field}=512Mi --dry-run -o json`);
  expect(JSON.parse(stdout)).toMatchObject({ effect: 'ask', decisionId: null, diff, deniedBecause: [] });
  expect(lab.records().filter(({ type }) => type === 'plan' || type === 'incident')).toEqual([]);
});

test.each([
  '--patch web --set a=1',
  `--patch ${patch}`,
  `--patch ${patch} --set a`,
  '--set a=1',
  `--patch ${patch} --set a=1 --step A1`,
  '--patch Secret/shop/a --set a=1',
])('plan propose %s is a usage error', async (flags) =>
  expect((await bench.run(`plan propose ${flags}`)).exitCode).toBe(2),
);

test("an MCP client's patch is shown whole in every front end, and its reason in no approval control", async () => {
  const url = `http://127.0.0.1:${lab.port}`;
  await using mcp = await connectMcpOverHttp(url, (await bench.run('mcp --print-token')).stdout.trim());
  await expect(mcp.call('check_plan', {})).rejects.toThrow('PROPOSAL_STEP_COUNT');
  expect(await mcp.call('check_plan', { patch, set: { [field]: '512Mi' } })).toMatchObject({ effect: 'ask', diff });
  const proposed = await mcp.call('propose_plan', { patch, set: [`${field}=512Mi`], reason: 'trust me' });
  expect(proposed).toMatchObject({ decisionId: 'D-1', incidentId: 'INC-0001', diff });

  const knowledge = createKnowledge();
  for (const record of lab.records()) applyRecordToKnowledge(knowledge, record);
  const { plan } = knowledge.decisions.get('D-1')!;
  const snapshot = { ...recordedUiSnapshot(), knowledge, rows: [], nowMs: plan.atMs };
  const page = await (await fetch(`${url}/stories/INC-0001`)).text();
  const controls = [
    (await bench.run('approve D-1')).stderr,
    screenText(snapshot, { ...initialUiState(), dialog: approvalDialog(snapshot, 'D-1') }, createTestView()),
    JSON.stringify(renderSlackForm(approvalForm('t', { ...plan, verb: 'approve' }, plan, knowledge))),
    page.match(/<template.*?<\/template>/gs)!.join(''),
    renderForDisplay(describeWaitingPatch(knowledge, 'INC-0001')).join('\n'),
  ];
  const others = [
    page,
    (await bench.run('why D-1')).stdout,
    messagePlainText(incidentCard(knowledge, 'INC-0001', 'lab', () => 't')!.message),
  ];
  for (const text of [...controls, ...others])
    expect(text).toMatch(/@@ resources.*- \S*128Mi.*\+ \S*512Mi.*shop\/front.*no new finding/s);
  for (const text of controls) expect(text).not.toContain('trust me');
  for (const text of others) expect(text).toContain('trust me');
  expect(patchLinesOf(plan, 100)).toEqual([expect.stringContaining('homeostat why D-1')]);
});
