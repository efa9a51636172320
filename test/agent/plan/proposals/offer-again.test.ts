import { describe, expect, test } from 'vitest';
import type { Policy } from '../../../../agent/policy/policy.ts';
import type { DecisionId, IncidentId } from '../../../../model/entity.ts';
import { minuteMs } from '../../../../model/time.ts';
import { parseScenario } from '../../../../sim/scenario.ts';
import { auditRows } from '../../../../views/audit.ts';
import { nextSteps, stepOfDecision } from '../../../../views/situation/steps.ts';
import { ProposalRun, parseProposedStep, proposer, untriggeredPlaybooks } from '../../../campaign/proposal-run.ts';
import { simAgentFiles } from '../../../investigations/simulated.ts';

const [maria, ben] = ['unix:oncall', 'token:local'];
const worker = { kind: 'instance', id: 'worker-3' } as const;

/** A worker has crashed. By default, the rules' restart D-1 waits for approval. */
function crashed(
  changes: Partial<Policy> = {},
  files: Pick<typeof simAgentFiles, 'playbooks' | 'policy'> = simAgentFiles,
) {
  const fault = '{ at: 2m, kind: instance-crash, target: worker-3 }';
  const text = `{ version: 1, name: t, duration: 60m, cluster: { preset: stream-small }, faults: [${fault}] }`;
  const read = parseScenario(text, 't.yaml');
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  const run = new ProposalRun(read.scenario, 1, { ...files, policy: { ...files.policy, mode: 'propose', ...changes } });
  const id = run.incident(20_000);
  const decision = (one: DecisionId) => run.knowledge.decisions.get(one)!;
  const sources = () => ({ knowledge: run.knowledge, nowMs: run.nowMs, inventory: run.shell.agent.monitor.inventory });
  const ask = (one: DecisionId | IncidentId, by = maria) => run.command(by, { type: 'offer-again', id: one });
  return {
    run,
    id,
    decision,
    ask,
    again(one: DecisionId | IncidentId, by = maria): DecisionId {
      const result = ask(one, by);
      if (!result.ok) throw new Error(`${result.code}: ${result.message}`);
      return result.proposed!.decisionId!;
    },
    isOffered: (one: DecisionId) =>
      stepOfDecision(sources(), decision(one)).commands.some(({ kind }) => kind === 'offer-again'),
    steps: () => nextSteps(sources(), [run.knowledge.incidents.get(id)!], []),
  };
}

const alone = { people: { oncall: { ...simAgentFiles.policy.people.oncall!, users: [maria] } } };

describe('a repair that is offered again', () => {
  test('waits for approval, survives a restart of the agent, and lets a team of one change their mind', () => {
    const { run, id, decision, again, isOffered } = crashed(alone);
    expect(isOffered('D-1')).toBe(false);
    run.answer('D-1', maria, 'deny');
    run.run(minuteMs);
    expect(isOffered('D-1')).toBe(true);
    const repeated = again('D-1');
    run
      .run(minuteMs)
      .restart()
      .run(2 * minuteMs);
    expect(decision(repeated)).toMatchObject({
      plan: { planHash: decision('D-1').plan.planHash, offeredAgain: { decisionId: 'D-1', by: { id: maria } } },
      approval: { state: 'requested', requestedBy: null },
    });
    expect(run.knowledge.incidents.get(id)!.state).toBe('waiting-approval');
    expect([isOffered('D-1'), run.world.truth.actions.length]).toEqual([false, 0]);
    const audit = auditRows(run.rows, { sinceMs: 0, all: false });
    expect(audit.find((row) => row.id === repeated)).toMatchObject({ type: 'plan', who: maria });
    expect(run.answer(repeated, maria).ok).toBe(true);
    run.until(() => decision(repeated).outcome !== null);
    expect(decision(repeated).outcome!.result).toBe('succeeded');
  });

  test('follows an expired request, by the id of its incident, and may be approved by whoever asked', () => {
    const approval = { ...simAgentFiles.policy.approval, expiresMs: minuteMs };
    const { run, id, decision, again, isOffered } = crashed({ approval });
    run.until(() => decision('D-1').approval!.state === 'expired');
    run.run(10_000);
    expect([isOffered('D-1'), decision('D-2').approval!.state]).toEqual([true, 'requested']);
    const repeated = again(id, ben);
    expect(decision('D-2').approval!.state).toBe('superseded');
    expect(run.answer(repeated, ben).ok).toBe(true);
    expect(run.until(() => run.knowledge.incidents.get(id)!.resolvedAtMs !== null)).toBe(true);
    expect(run.world.truth.actions).toHaveLength(1);
  });

  test("is the next step after the rejection of a model's proposal, and survives a restart of the agent", () => {
    const { run, id, decision, again, steps } = crashed({}, untriggeredPlaybooks);
    const proposal = { steps: [parseProposedStep('instance.restart:worker-3')], clears: null, reason: null };
    const result = run.command(proposer, { type: 'propose', incidentId: id, proposal, origin: 'model', dryRun: false });
    const proposed = (result.ok && result.proposed!.decisionId) as DecisionId;
    run.answer(proposed, maria, 'deny');
    run.run(minuteMs);
    expect(steps()[0]!.commands[0]).toMatchObject({ cli: `homeostat reoffer ${proposed}` });
    const repeated = again(id);
    run.run(minuteMs).restart().run(minuteMs);
    expect(run.answer(repeated, maria).ok).toBe(true);
    run.until(() => decision(repeated).outcome !== null);
    expect(decision(repeated).outcome!.result).toBe('succeeded');
  });

  test('asks even if the policy would now let it run alone', () => {
    const { run, decision, again } = crashed();
    run.answer('D-1', maria, 'deny');
    Object.assign(run.shell.agent.guard, { policy: simAgentFiles.policy, mode: 'autonomous' });
    const repeated = again('D-1');
    run.run(minuteMs);
    const failed = decision(repeated).verdict!.checks.filter(({ ok }) => !ok);
    expect(failed.map(({ name }) => name)).toEqual(['offeredAgain']);
    expect(run.world.truth.actions).toEqual([]);
  });

  test("needs a second person to overrule someone else's rejection, however often it is asked for", () => {
    const { run, again, ask } = crashed();
    run.answer('D-1', maria, 'deny');
    const second = again('D-1', ben);
    expect(run.answer(second, ben)).toMatchObject({ code: 'APPROVAL_OWN_REQUEST' });
    run.answer(second, ben, 'deny');
    expect(ask('D-1', ben)).toMatchObject({ code: 'OFFER_REPLACED' });
    const third = again(second, ben);
    expect(run.answer(third, ben)).toMatchObject({ code: 'APPROVAL_OWN_REQUEST' });
    expect(run.answer(third, maria).ok).toBe(true);
  });

  test('stays the proposal of its author, who still may not approve it', () => {
    const { run, id, decision, again } = crashed({}, untriggeredPlaybooks);
    const result = run.propose(id, ['instance.restart:worker-3'], { by: ben });
    const proposed = (result.ok && result.proposed!.decisionId) as DecisionId;
    run.answer(proposed, maria, 'deny');
    const repeated = again(proposed, maria);
    expect(run.answer(repeated, ben)).toMatchObject({ code: 'APPROVAL_OWN_REQUEST' });
    run.answer(repeated, maria);
    run.until(() => decision(repeated).outcome !== null);
    expect(decision(repeated).outcome!.result).toBe('succeeded');
  });

  test("of a program is taken from a person, though the program's own repeat is refused", () => {
    const { run, id, decision, again } = crashed({}, untriggeredPlaybooks);
    const propose = () => run.propose(id, ['instance.restart:worker-3'], { by: proposer, origin: 'mcp' });
    const result = propose();
    const proposed = (result.ok && result.proposed!.decisionId) as DecisionId;
    run.answer(proposed, maria, 'deny');
    expect(propose()).toMatchObject({ code: 'PROPOSAL_REJECTED' });
    expect(decision(again(proposed)).approval).toMatchObject({
      requestedBy: { id: proposer },
      excludesRequester: true,
    });
  });
});

describe('a repair is not offered again', () => {
  test('while it waits for an answer, or to a viewer', () => {
    const { run, id, ask } = crashed();
    expect([ask('D-1'), ask(id), ask('D-99')]).toMatchObject(Array(3).fill({ code: 'OFFER_NOT_CLOSED' }));
    run.answer('D-1', maria, 'deny');
    expect(ask('D-1', 'unix:stranger')).toMatchObject({ code: 'COMMAND_NOT_ALLOWED' });
  });

  test.each([
    ['a pause', { type: 'pause', why: 'x', now: false }, { type: 'resume', why: 'x' }],
    [
      'a hold',
      { type: 'hold', entity: worker, forMs: 30 * minuteMs, why: 'x' },
      { type: 'release', entity: worker, why: 'x' },
    ],
  ] as const)('during %s, on no screen, and works once that has ended', (_, begin, end) => {
    const { run, ask, isOffered } = crashed();
    run.answer('D-1', maria, 'deny');
    run.command(maria, begin);
    run.run(5_000);
    expect([isOffered('D-1'), ask('D-1')]).toMatchObject([false, { code: 'OFFER_DENIED' }]);
    run.command(maria, end);
    run.run(10_000);
    expect([isOffered('D-1'), ask('D-1').ok]).toEqual([true, true]);
  });

  test('once its target has changed', () => {
    const { run, decision, ask, isOffered } = crashed();
    run.answer('D-1', maria, 'deny');
    Object.assign(decision('D-1').plan.footprint.targets, { 'instance/worker-3': 'an earlier run' });
    expect([isOffered('D-1'), ask('D-1')]).toMatchObject([false, { code: 'OFFER_OUTDATED' }]);
  });
});

test('a sole operator is told before proposing that nobody could approve, and keeps the offer of the rules', () => {
  const { run, id, again, isOffered } = crashed(alone);
  run.answer('D-1', maria, 'deny');
  const propose = (dryRun: boolean) => run.propose(id, ['instance.restart:worker-3'], { by: maria, dryRun });
  expect(propose(true)).toMatchObject({ proposed: { lacksApprover: true } });
  propose(false);
  expect(isOffered('D-1')).toBe(true);
  expect(run.answer(again('D-1'), maria).ok).toBe(true);
});
