import { describe, expect, test } from 'vitest';
import type { Policy } from '../../../../agent/policy/policy.ts';
import type { Twin } from '../../../../agent/ports.ts';
import type { SimulatedAgentOptions } from '../../../../chaos/run.ts';
import type { CommandResult } from '../../../../model/command.ts';
import type { DecisionId } from '../../../../model/entity.ts';
import { renderStatement } from '../../../../model/messages/render-statement.ts';
import { statement } from '../../../../model/statement.ts';
import { parseScenario } from '../../../../sim/scenario.ts';
import { stepOfDecision } from '../../../../views/situation/steps.ts';
import {
  approver,
  ProposalRun,
  parseProposedStep,
  proposer,
  untriggeredPlaybooks,
} from '../../../campaign/proposal-run.ts';
import { statementsIn } from '../../../fixtures/statements-in.ts';
import { simAgentFiles } from '../../../investigations/simulated.ts';

const crash = '{ at: 2m, kind: instance-crash, target: worker-3 }';
const restart = 'instance.restart:worker-3';

function incidentOf(fault = crash, options: Partial<SimulatedAgentOptions> = {}, afterMs = 20_000) {
  const text = `{ version: 1, name: t, duration: 30m, cluster: { preset: stream-small }, faults: [${fault}] }`;
  const read = parseScenario(text, 't.yaml');
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  const run = new ProposalRun(read.scenario, 1, { ...untriggeredPlaybooks, ...options });
  return { run, id: run.incident(afterMs) };
}

const withPolicy = (changes: Partial<Policy>) => ({ policy: { ...untriggeredPlaybooks.policy, ...changes } });

function proposed(result: CommandResult) {
  if (!result.ok) throw new Error(`${result.code}: ${result.message}`);
  return { ...result.proposed!, decisionId: result.proposed!.decisionId as DecisionId };
}

function outcomeOf(run: ProposalRun, id: DecisionId) {
  run.until(() => run.knowledge.decisions.get(id)!.outcome !== null);
  return run.knowledge.decisions.get(id)!.outcome!;
}

const actionsOf = ({ world }: ProposalRun) => world.truth.actions.map(({ spec }) => `${spec.name} ${spec.target.id}`);

describe('queries', () => {
  const { run, id } = incidentOf();

  test('restarting a crashed worker is the first of at most 20 candidate actions, and none is automatic', () => {
    const moves = run.candidateActions(id);
    expect(moves[0]).toMatchObject({
      id: 'A1',
      action: 'instance.restart',
      target: 'instance/worker-3',
      effect: 'ask',
    });
    expect(moves.length).toBeLessThanOrEqual(20);
    expect(moves.map(({ effect }) => effect)).not.toContain('auto');
    expect(moves.find(({ action }) => action === 'workload.scale')!.values).toContain('+2');
  });

  test('a dry run gets a verdict, and records nothing', () => {
    const result = proposed(run.propose(id, ['workload.scale:worker:8'], { dryRun: true }));
    expect(result).toMatchObject({ decisionId: null, effect: 'ask' });
    expect(result.steps).toEqual([{ action: 'workload.scale', target: 'workload/worker', value: '+2' }]);
    expect(run.knowledge.decisions.size).toBe(0);
  });

  test.each([
    ['instance.restrat:worker-3', 'PROPOSAL_ACTION_UNKNOWN', 'nearest: instance.restart'],
    ['person.page:worker', 'PROPOSAL_ACTION_UNKNOWN', 'plan moves'],
    ['instance.restart:workr-3', 'PROPOSAL_TARGET_UNKNOWN', 'nearest: worker-3'],
    ['instance.restart:node-1', 'PROPOSAL_TARGET_KIND', 'nearest'],
    ['instance.restart:worker-1:2', 'PROPOSAL_VALUE_INVALID', 'instance.restart:worker-1'],
    ['workload.scale:worker:25', 'PROPOSAL_VALUE_INVALID', '0..24'],
    ['workload.scale:worker:-7', 'PROPOSAL_VALUE_INVALID', '0..24'],
    ['workload.set-resources:worker:2', 'PROPOSAL_VALUE_INVALID', 'Gi'],
    ['traffic.shed:gateway:100%', 'PROPOSAL_VALUE_INVALID', '0%..90%'],
    ['queue.quarantine-message:orders', 'PROPOSAL_NOT_APPLICABLE', 'plan moves'],
    [restart, 'PROPOSAL_STEP_REPEATED', ''],
  ])('%s as the second step is refused with %s', (step, code, hint) => {
    const result = run.propose(id, [restart, step], { dryRun: true });
    expect(result).toMatchObject({ ok: false, code, message: expect.stringContaining(`step 2 (${step})`) });
    expect(result.ok || (result.hint ?? '')).toContain(hint);
  });

  test('the number of steps and the signals to clear are checked', () => {
    expect(run.propose(id, [])).toMatchObject({ code: 'PROPOSAL_STEP_COUNT' });
    expect(run.propose(id, [restart, restart, restart, restart])).toMatchObject({ code: 'PROPOSAL_STEP_COUNT' });
    const unknown = run.propose(id, [restart], { clears: ['missing:instance/worker-9'] });
    expect(unknown).toMatchObject({ code: 'PROPOSAL_SIGNAL_UNKNOWN', hint: expect.stringContaining('worker-3') });
  });

  test.each([
    ['workload.set-resources:worker:1Gi', 'ask'],
    ['workload.set-resources:worker:1500m', 'ask'],
    ['traffic.shed:gateway:0.25', 'ask'],
    ['instance.start:worker-3', 'ask'],
    ['instance.stop:worker-1', 'deny'],
    ['workload.scale:worker:0', 'deny'],
    ['instance.restart:broker-1 instance.restart:broker-2', 'deny'],
  ])('%s, which is not a listed candidate, gets the effect %s', (steps, effect) => {
    expect(proposed(run.propose(id, steps.split(' '), { dryRun: true })).effect).toBe(effect);
  });

  test('a viewer may list candidate actions, at most 60 times a minute, but may not propose', () => {
    const results: CommandResult[] = [];
    for (let i = 0; i < 61; i += 1)
      run.send('unix:guest', { type: 'list-moves', incidentId: 'INC-0099' }, (one) => results.push(one));
    run.run(100);
    expect(results.slice(59)).toMatchObject([{ code: 'INCIDENT_NOT_OPEN' }, { code: 'PROPOSAL_RATE_LIMITED' }]);
    expect(run.run(60_000).command('unix:guest', { type: 'list-moves', incidentId: id }).ok).toBe(true);
    expect(run.propose(id, [restart], { by: 'unix:guest' })).toMatchObject({ code: 'COMMAND_NOT_ALLOWED' });
  });
});

test('a proposal needs approval although a rule says auto, survives restarts, and is verified by its signals', () => {
  const { run, id } = incidentOf();
  const { decisionId, effect } = proposed(
    run.propose(id, [restart], { reason: 'see https://x.test\u001b[2J', key: 'k' }),
  );
  expect(effect).toBe('ask');
  const { plan } = run.knowledge.decisions.get(decisionId)!;
  expect(plan).toMatchObject({ origin: 'person', proposal: { source: 'person', by: { id: proposer } } });
  expect(renderStatement(plan.proposal!.reason!)).toBe('see [link] [2J');
  expect(plan.verification.clears).toContain('missing:instance/worker-3');
  run.run(30_000).restart().run(15_000);
  expect(actionsOf(run)).toEqual([]);
  expect(proposed(run.propose(id, [restart], { key: 'k' })).decisionId).toBe(decisionId);
  run.answer(decisionId);
  run.until(() => run.knowledge.incidents.get(id)!.state === 'verifying');
  expect(outcomeOf(run.restart(), decisionId).result).toBe('succeeded');
  expect(actionsOf(run)).toEqual(['instance.restart worker-3']);
  expect(run.knowledge.incidents.get(id)!.decisionIds).toContain(decisionId);
});

test('an idempotency key repeated before the response has one effect, and is scoped to its caller', () => {
  const { run, id } = incidentOf();
  const results: CommandResult[] = [];
  const proposal = { steps: [parseProposedStep(restart)], clears: null, reason: null };
  const command = { type: 'propose', incidentId: id, proposal, origin: 'person', dryRun: false } as const;
  for (const by of [proposer, proposer, 'unix:guest']) run.send(by, command, (one) => results.push(one), 'k');
  run.run(2_000);
  expect(results).toMatchObject([
    { ok: false },
    { proposed: { decisionId: 'D-1' } },
    { proposed: { decisionId: 'D-1' } },
  ]);
  run.send(approver, command, (one) => results.push(one));
  run.run(1).shell.halt();
  expect(results[3]).toMatchObject({ code: 'AGENT_STANDBY' });
});

test.each([
  [false, 'person', false],
  [true, 'person', true],
  [true, 'mcp', false],
] as const)('with ownRequest %s, the proposer of a %s proposal may approve it: %s', (ownRequest, origin, may) => {
  const { run, id } = incidentOf(crash, withPolicy({ ownRequest }));
  const { decisionId } = proposed(run.propose(id, [restart], { by: approver, origin }));
  expect(run.answer(decisionId, approver)).toMatchObject(may ? { ok: true } : { code: 'APPROVAL_OWN_REQUEST' });
  expect(actionsOf(run.run(5_000))).toHaveLength(may ? 1 : 0);
});

test.each([false, true])(
  'a sole approver is offered the approval of their own proposal if ownRequest is set: %s',
  (ownRequest) => {
    const people = { oncall: { users: [approver], role: 'admin' as const } };
    const { run, id } = incidentOf(crash, withPolicy({ ownRequest, people }));
    const { decisionId } = proposed(run.propose(id, [restart], { by: approver }));
    const { commands, stateText } = stepOfDecision(run, run.knowledge.decisions.get(decisionId)!);
    expect(commands.some(({ kind }) => kind === 'approve')).toBe(ownRequest);
    expect(stateText.includes('approval.ownRequest')).toBe(!ownRequest);
  },
);

describe('proposals from an MCP client', () => {
  const effectOf = (run: ProposalRun, step: string, origin: 'person' | 'mcp') =>
    proposed(run.propose('INC-0001', [step], { origin, dryRun: true }));

  test('a severe step, or one rehearsed as worse than nothing, is denied; from an operator it only needs approval', () => {
    const { run } = incidentOf('{ at: 6m, kind: instance-crash, target: broker-2 }');
    for (const [step, why] of [
      ['storage.reclaim:node-1', 'proposal.risk'],
      ['queue.pause-consumer:orders', 'proposal.rehearsal: the rehearsal predicts a worse result'],
    ] as const) {
      expect(effectOf(run, step, 'mcp')).toMatchObject({
        effect: 'deny',
        reasons: expect.arrayContaining([expect.stringContaining(why)]),
      });
      expect(effectOf(run, step, 'person').effect).toBe('ask');
    }
  });

  test('without a rehearsal only low-risk steps pass, and a rejected proposal cannot be repeated', () => {
    const silent: Twin = { rehearse: () => {} };
    const { run, id } = incidentOf(crash, { twin: silent });
    expect(effectOf(run, 'traffic.shed:gateway:20%', 'mcp').effect).toBe('deny');
    const { decisionId } = proposed(run.propose(id, [restart], { origin: 'mcp' }));
    expect(statementsIn(run.knowledge.decisions.get(decisionId)!.plan.summary)).toEqual(
      expect.arrayContaining([
        statement('proposed-by', {
          source: 'mcp',
          person: expect.toBeOneOf([null, expect.any(String)]),
          does: expect.any(Array),
        }),
        statement('unrehearsed'),
      ]),
    );
    run.answer(decisionId, approver, 'deny');
    expect(run.propose(id, [restart], { origin: 'mcp' })).toMatchObject({ code: 'PROPOSAL_REJECTED' });
  });
});

test('a step that makes the SLO worse is undone at once, and the next one never runs', () => {
  const { run, id } = incidentOf('{ at: 2m, kind: instance-crash, target: broker-2 }');
  const steps = ['queue.pause-consumer:orders', 'workload.scale:worker:+1'];
  const { decisionId } = proposed(run.propose(id, steps));
  run.answer(decisionId);
  const approvedAtMs = run.nowMs;
  const outcome = outcomeOf(run, decisionId);
  expect(outcome).toMatchObject({ result: 'failed', undone: 'undone', why: { values: { code: 'STEP_REGRESSED' } } });
  expect(outcome.atMs - approvedAtMs).toBeLessThan(120_000);
  expect(actionsOf(run).at(-1)).toBe('queue.resume-consumer orders');
});

test('more unhealthy instances after a step end the plan before its next step', () => {
  const { run, id } = incidentOf(`${crash}, { at: 150s, kind: instance-crash, target: worker-5 }`);
  const { decisionId } = proposed(run.propose(id, ['node.cordon:node-1', restart]));
  run.answer(decisionId);
  expect(statementsIn(outcomeOf(run, decisionId).why)).toContainEqual(
    statement('more-unhealthy', { instances: ['worker-5'], before: expect.any(Number), now: expect.any(Number) }),
  );
  expect(actionsOf(run)).toEqual(['node.cordon node-1', 'node.uncordon node-1']);
});

test('a plan whose signal does not clear fails and is undone', () => {
  const { run, id } = incidentOf();
  const { decisionId } = proposed(run.propose(id, ['node.cordon:node-1'], { clears: ['missing:instance/worker-3'] }));
  run.answer(decisionId);
  const { result, undone, why } = outcomeOf(run, decisionId);
  expect([result, undone]).toEqual(['failed', 'undone']);
  expect(statementsIn(why)).toContainEqual(
    statement('signal-still-raised', { id: 'missing:instance/worker-3', kind: 'missing', entity: 'worker-3' }),
  );
});

test('during the hold-down a proposal is put to approvers, and the rules remediate without waiting for it', () => {
  const { run, id } = incidentOf(crash, simAgentFiles, 0);
  const { decisionId, effect } = proposed(run.propose(id, [restart]));
  expect(effect).toBe('ask');
  expect(actionsOf(run.run(15_000))).toEqual(['instance.restart worker-3']);
  expect(run.until(() => run.knowledge.decisions.get(decisionId)!.approval!.state === 'withdrawn')).toBe(true);
  expect(run.knowledge.incidents.get(id)!.decisionIds).not.toContain(decisionId);
});

test('one proposer has at most three open proposals, and a silence withdraws them', () => {
  const { run, id } = incidentOf();
  const results = [1, 2, 3, 4].map((more) => run.propose(id, [`workload.scale:worker:+${more}`]));
  expect(results).toMatchObject([{ ok: true }, { ok: true }, { ok: true }, { code: 'PROPOSAL_TOO_MANY' }]);
  run.command(approver, { type: 'silence', incidentId: id, forMs: 60_000, why: 'maintenance' });
  expect([...run.knowledge.decisions.values()].map(({ approval }) => approval!.state)).toEqual(
    Array(3).fill('withdrawn'),
  );
  expect(run.propose(id, [restart])).toMatchObject({ code: 'INCIDENT_SILENCED' });
});

test('observe mode denies a proposal and requests no approval', () => {
  const { run, id } = incidentOf(crash, withPolicy({ mode: 'observe' }));
  const { decisionId, effect } = proposed(run.propose(id, [restart]));
  expect(effect).toBe('deny');
  expect(run.knowledge.decisions.get(decisionId)).toMatchObject({
    approval: null,
    verdict: { why: statement('mode-observe') },
  });
});
