import { expect, test } from 'vitest';
import { isLikelyToFail } from '../../agent/plan/ranking/priors.ts';
import { startSteppedSimulation } from '../../chaos/run.ts';
import type { PlaybookExperience } from '../../model/cluster/fleet.ts';
import { planBenefitText } from '../../views/record-line.ts';
import { fleetTestPlaybooks, loadScenarioAt, simPolicyWith } from './sites.ts';

const trackRecord = (succeeded: number, failed: number) => ({ succeeded, failed });

function firstDecision(file: string, priors: readonly PlaybookExperience[], policy = simPolicyWith()) {
  const fleet = { latest: () => ({ limits: '', priors }) };
  const run = startSteppedSimulation(loadScenarioAt(file), 1, {
    policy,
    playbooks: fleetTestPlaybooks,
    fleet,
    someoneCanAnswer: true,
  });
  const { decisions } = run.api.knowledge();
  while (decisions.size === 0 && !run.isOver()) run.advanceTo(run.nowMs() + 10_000);
  run.advanceTo(run.nowMs() + 20_000);
  return decisions.get('D-1')!;
}

test('a playbook that fails in the fleet is ranked after the alternatives, and the plan says so', () => {
  const file = 'sim/scenarios/slow-node.yaml';
  const { playbook, cause } = firstDecision(file, []).plan;
  const { plan } = firstDecision(file, [{ playbook, cause: cause.kind, ...trackRecord(0, 3) }]);
  expect(plan.playbook).not.toBe(playbook);
  expect(planBenefitText(plan)).toContain(`ranked before ${playbook}, which helped 0 of 3 times`);
  expect(firstDecision(file, [{ playbook, cause: 'disk-fill', ...trackRecord(0, 3) }]).plan.playbook).toBe(playbook);
});

const crash = 'test/daemon/one-crash.yaml';
const restart = { playbook: 'restart-dead-instance', cause: 'instance-crash' };

test('successes elsewhere in the fleet do not earn automation locally', () => {
  const policy = simPolicyWith('effect: auto', 'effect: auto\n    earned: { succeededMin: 1, lowerBound: 0.1 }');
  const { verdict, actions } = firstDecision(crash, [{ ...restart, ...trackRecord(1_000, 0) }], policy);
  expect([verdict?.effect, actions.size]).toEqual(['ask', 0]);
});

test('failures elsewhere in the fleet do not rule out the only playbook', () => {
  const { plan, actions } = firstDecision(crash, [{ ...restart, ...trackRecord(0, 1_000) }]);
  expect([plan.playbook, actions.size]).toEqual([restart.playbook, 1]);
});

test.each([
  ['one failure', [trackRecord(0, 1)], [], false],
  ['two failures', [trackRecord(0, 1), trackRecord(0, 1)], [], true],
  ['one loud agent against a modest one', [trackRecord(0, 1e9), trackRecord(3, 0)], [], false],
  ['all others against two successes here', [trackRecord(0, 50), trackRecord(0, 50)], [trackRecord(2, 0)], false],
])('decides whether a playbook is doubted after %s', (_, others, own, expected) => {
  expect(isLikelyToFail(others, own)).toBe(expected);
});
