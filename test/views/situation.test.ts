import { expect, test } from 'vitest';
import { decisionText } from '../../cli/commands/why/why.ts';
import type { AgentRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import type { AgentStatus } from '../../views/agent-api.ts';
import { decisionView } from '../../views/decision.ts';
import { overviewOf } from '../../views/overview.ts';
import { buildSituation, situationOf } from '../../views/situation/situation.ts';
import { FaultyCluster, shopWorkload, testCondition } from '../agent/faulty-cluster.ts';
import { fakeAgent } from '../api/fixture.ts';
import { action, approval, approved, deniedRecords, outcome, plan, recordsUntilApproval, startMs } from './records.ts';

function situation(records: readonly AgentRecord[], status: Partial<AgentStatus> = {}) {
  const agent = fakeAgent(records);
  agent.setStatus(status);
  return situationOf(agent);
}

const after = (...records: AgentRecord[]) => [...recordsUntilApproval, ...records];
const overridable = deniedRecords.map((one) =>
  one.type === 'verdict' ? { ...one, canBeOverridden: true as const } : one,
);

test.each<[string, readonly AgentRecord[], Partial<AgentStatus>, string[]]>([
  ['an open request', after(), {}, ['approve', 'reject', 'show']],
  ['a request that has just expired', after({ ...approval, expiresAtMs: startMs + 60_000 }), {}, ['show']],
  ['a standby without a leader', after(), { holdsLease: false }, ['show']],
  ['a denial', deniedRecords, {}, ['show']],
  ['a denial that the policy lets someone override', overridable, {}, ['override', 'show']],
])('%s offers only the commands that work', (_, records, status, kinds) => {
  expect(situation(records, status).steps.map(({ commands }) => commands.map(({ kind }) => kind))).toEqual([kinds]);
});

test('without incidents all is well only while data arrives', () => {
  const levels = [1_000, 600_000, null].map((docker) => situation([], { dataAgeMs: { docker } }).level);
  expect(levels).toEqual(['ok', 'unknown', 'unknown']);
});

test('a verification shows its deadline', () => {
  const atMs = startMs + 59_000;
  expect(situation(after(approved, { ...action, atMs, state: 'answered' })).steps).toMatchObject([
    { state: 'verifying', needsYou: false, untilMs: atMs + plan.verification.withinMs },
  ]);
});

test.each([
  ['undone', 'succeeded'],
  ['undo-failed', 'failed'],
] as const)('the undo of a failed plan that is %s is listed as %s', (undone, result) => {
  const undo = { ...action, id: 'D-1.2', atMs: action.atMs + 1, purpose: 'undo' } as const;
  const { lastActions } = overviewOf(fakeAgent(after(action, undo, { ...outcome, result: 'failed', undone })));
  expect(lastActions).toMatchObject([{ isUndo: true, result }, { result: 'failed' }]);
});

test('why gives the reason for a withdrawn request', () => {
  const agent = fakeAgent(after({ ...approval, state: 'withdrawn', why: verbatimStatement('it came back') }));
  expect(decisionText(decisionView(agent.knowledge(), 'D-1')!)).toContain('it came back');
});

test('without any SLO, a finding gives the impact on its workload and its fix as the next step', () => {
  const web = shopWorkload('web');
  const fix = { text: verbatimStatement('Create it'), command: ['kubectl', 'get', 'configmap'] };
  const { agent, nowMs } = new FaultyCluster()
    .run(10)
    .set('shop/web', { state: 'pending', ready: false })
    .report(testCondition('missing-config', web, { fix }))
    .run(120);
  expect(buildSituation({ knowledge: agent.knowledge, inventory: agent.monitor.inventory, nowMs })).toMatchObject({
    level: 'critical',
    impacts: [{ kind: 'unavailable', entity: web }],
    causes: [{ kind: 'missing-config' }],
    steps: [{ state: 'manual', needsYou: true, title: 'Create it', commands: [{ cli: 'kubectl get configmap' }, {}] }],
  });
});
