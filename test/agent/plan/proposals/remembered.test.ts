import { expect, test } from 'vitest';
import { attemptsOf } from '../../../../agent/knowledge/attempts.ts';
import { openIncidents } from '../../../../agent/knowledge/incident-queries.ts';
import type { Knowledge } from '../../../../agent/knowledge/knowledge-types.ts';
import { precedentsIn } from '../../../../agent/plan/sources/precedents.ts';
import { noIncident } from '../../../../model/entity.ts';
import { parseScenario } from '../../../../sim/scenario.ts';
import { decisionView } from '../../../../views/decision.ts';
import { approver, ProposalRun } from '../../../campaign/proposal-run.ts';

function crashesAt(...times: string[]) {
  const faults = times.map((at) => `{ at: ${at}, kind: instance-crash, target: worker-3 }`);
  const read = parseScenario(
    `{ version: 1, name: t, duration: 1h, cluster: { preset: stream-small }, faults: [${faults}] }`,
    't.yaml',
  );
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  return new ProposalRun(read.scenario, 1);
}

const proposals = (run: ProposalRun) => [...run.knowledge.decisions.values()].filter(({ plan }) => plan.proposal);

const remembered = (knowledge: Pick<Knowledge, 'decisions'>, nowMs: number) =>
  precedentsIn(attemptsOf(knowledge), [], nowMs);

function repairedOnce(againAt: string) {
  const run = crashesAt('2m', againAt);
  const incidentId = run.incident();
  expect(run.propose(noIncident, ['instance.restart:worker-3'])).toMatchObject({ proposed: { incidentId } });
  run.answer('D-1');
  run.until(() => openIncidents(run.knowledge).length === 0);
  run.restart().incident(50_000);
  return run;
}

test('a repair that helped is offered again after a restart, waits for approval, and is forgotten once rejected', () => {
  const run = repairedOnce('35m');
  const [first, offer, ...more] = proposals(run);
  expect(offer).toMatchObject({
    plan: { proposal: { remembered: 'D-1', by: null } },
    approval: { state: 'requested' },
  });
  expect([offer!.actions.size, more]).toEqual([0, []]);
  expect(remembered(run.knowledge, run.nowMs + 91 * 86_400_000)).toEqual([]);
  for (const result of ['failed', 'inconclusive'] as const) {
    const decisions = new Map([[first!.id, { ...first!, outcome: { ...first!.outcome!, result } }]]);
    expect(remembered({ decisions }, run.nowMs)).toEqual([]);
  }
  run.answer(offer!.id, approver, 'deny');
  expect(remembered(run.knowledge, run.nowMs)).toEqual([]);
  expect(proposals(run.run(60_000))).toHaveLength(2);
});

test('a restart after which the fault soon returned is not offered', () => {
  expect(proposals(repairedOnce('12m'))).toHaveLength(1);
});

test('a proposal without an incident is held by one of its own, across a restart, and is not remembered', () => {
  const run = crashesAt('59m').run(120_000);
  const steps = ['instance.restart:worker-1'];
  expect(run.propose(noIncident, steps, { dryRun: true })).toMatchObject({
    proposed: { effect: 'ask', incidentId: null },
  });
  expect(run.knowledge.incidents.size).toBe(0);
  run.propose(noIncident, steps);
  expect(run.propose(noIncident, steps)).toMatchObject({ proposed: { decisionId: 'D-1' } });
  run.restart().run(6 * 60_000);
  expect(openIncidents(run.knowledge)).toMatchObject([{ severity: 4, state: 'waiting-approval' }]);
  run.answer('D-1');
  run.until(() => openIncidents(run.knowledge).length === 0, 10 * 60_000);
  expect(decisionView(run.knowledge, 'D-1')).toMatchObject({ state: 'succeeded', incident: { state: 'resolved' } });
  expect(remembered(run.knowledge, run.nowMs)).toEqual([]);
});
