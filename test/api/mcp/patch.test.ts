import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { summarizeFault } from '../../../agent/knowledge/briefing/summary.ts';
import { summaryLines, summaryRows } from '../../../agent/knowledge/briefing/summary-rows.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { Actuator } from '../../../agent/ports.ts';
import { approvalForm } from '../../../chatops/approval-message.ts';
import { incidentCard } from '../../../chatops/incident-card.ts';
import { messagePlainText } from '../../../chatops/message.ts';
import { renderSlackForm } from '../../../chatops/slack/render.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { patchRefusal } from '../../../model/patches/resource-patch.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { simIntegration } from '../../../sim/integration.ts';
import { approvalDialog } from '../../../tui/view-model/dialog.ts';
import { initialUiState } from '../../../tui/view-model/ui-state.ts';
import type { ApprovalView } from '../../../views/approvals.ts';
import { type CliTestBench, createCliTestBench } from '../../cli/fixture.ts';
import { type DaemonLab, startDaemonLab } from '../../daemon/lab.ts';
import { createTestView, recordedUiSnapshot, screenText } from '../../tui/fixture.ts';
import { connectMcpOverHttp } from './client.ts';

/* A patch from its proposer to every front end, in a whole daemon. The simulator has no objects, so the dry run is
 * scripted, and applying a patch starts the crashed worker. */

let before = '"128Mi"';
const previewPatch: Actuator['previewPatch'] = ({ object, set }, done) => {
  if (object.kind === 'Secret') return done(patchRefusal('PATCH_OBJECT_PROTECTED', verbatimStatement('protected')));
  const diff = set.map(({ field, value }) => ({ field, before, after: JSON.stringify(value) }));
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
    if (!opened.ok) return opened;
    const start = opened.actuator!.apply.bind(opened.actuator);
    const spec = { name: 'instance.start', target: { kind: 'instance', id: 'worker-3' }, params: {} } as const;
    const apply: Actuator['apply'] = (call, done) =>
      start({ ...call, spec, generation: null, startedAtMs: undefined }, done);
    Object.assign(opened.actuator!, { previewPatch, apply, actions: new Set(actions) });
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
    `{ version: 1, name: lab, timezone: UTC, mode: autonomous, limits: { changeBudget: { perTarget: 9 per 1h } }, approval: { ownRequest: true }, people: { oncall: { users: ["token:local"] } }, rules: [${rule}] }`,
  );
  const faults = ['1m', '7m'].map((at) => `{ at: ${at}, kind: instance-crash, target: worker-3 }`);
  bench.write(
    'crash.yaml',
    `{ version: 1, name: crash, duration: 1h, cluster: { preset: stream-small }, faults: [${faults}] }`,
  );
  lab = await startDaemonLab(`[{ kind: sim, scenario: ${join(bench.folder, 'crash.yaml')} }]`, [patchable], 0, {
    policy: join(bench.folder, 'policy.yaml'),
    prepare: (stateDir) =>
      bench.write(
        'homeostat.yaml',
        `{ version: 1, cluster: { id: lab }, stateDir: ${stateDir}, integrations: [{ kind: sim }] }`,
      ),
  });
  await lab.pass(30);
  answering = setInterval(lab.runDue, 5);
});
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
    messagePlainText(
      incidentCard({ knowledge, nowMs: 0 }, 'INC-0001', { clusterId: 'lab', tokenOf: () => 't' })!.message,
    ),
    JSON.stringify(renderSlackForm(approvalForm('t', { ...plan, verb: 'approve' }, plan, { knowledge, nowMs: 0 }))),
    page.match(/<template.*?<\/template>/gs)!.join(''),
    renderForDisplay(
      summaryLines(
        summaryRows(
          summarizeFault({ knowledge, nowMs: 0 }, { incident: undefined, decision: knowledge.decisions.get('D-1')! }),
        ),
      ),
    ).join('\n'),
  ];
  const others = [page, (await bench.run('why D-1')).stdout];
  for (const text of [...controls, ...others])
    expect(text).toMatch(/@@ resources.*- \S*128Mi.*\+ \S*512Mi.*shop\/front.*no new finding/s);
  for (const text of controls) expect(text).not.toContain('trust me');
  for (const text of others) expect(text).toContain('trust me');
});

test('a patch that helped is offered again when the fault returns, but only from the same values', async () => {
  const waiting = async () => ((await lab.call('/v1/approvals')) as { approvals: ApprovalView[] }).approvals;
  await bench.run('reject D-1');
  await lab.pass(60);
  expect((await bench.run(`plan propose --patch ${patch} --set ${field}=1Gi`)).exitCode).toBe(6);
  const { id, planHash, patchLines, incidentId } = (await waiting())[0]!;
  expect(incidentId).toBe('INC-0002');
  expect(await bench.run(`approve ${id} --confirm ${id} --plan ${planHash}`)).toMatchObject({ exitCode: 0 });
  before = '"2Gi"';
  await lab.pass(380);
  expect(await lab.call(`/v1/decisions/${id}`)).toMatchObject({ state: 'succeeded' });
  expect(await waiting()).toEqual([]);
  before = '"128Mi"';
  await lab.pass(25);
  expect(await waiting()).toMatchObject([{ patchLines, proposal: { label: expect.stringContaining(id) } }]);
});
