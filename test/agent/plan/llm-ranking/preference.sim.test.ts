import { expect, test } from 'vitest';
import { llmPreferenceWindowMs, plansForLlm } from '../../../../agent/plan/llm-ranking/preference.ts';
import { type ApprovalSetting, lastResolutionMs, runWithLlmReply } from '../../../campaign/llm-ranking-round.ts';
import { builtInScenario, simAgentFiles } from '../../../investigations/simulated.ts';

const singleSteps = simAgentFiles.playbooks.filter(({ steps }) => steps.length === 1);

/** A slow node: the rules cordon it, and the model prefers to add an instance. */
function preferring(setting: ApprovalSetting, afterMs = 1_000) {
  const run = runWithLlmReply(builtInScenario('slow-node'), 1, setting, { plan: 'P2', afterMs }, singleSteps);
  run.world.runUntilMs(run.startMs + 15 * 60_000);
  const decisions = [...run.decisions.values()];
  return { run, decisions, preferred: decisions.filter(({ plan }) => plan.origin === 'model') };
}

test("a blocked plan is not offered, and the LLM's preference is ignored if no approver is available", () => {
  const { run, preferred } = preferring('alone');
  expect([...run.offered]).toEqual(['P1', 'P2']);
  expect(preferred).toEqual([]);
  expect(lastResolutionMs(run)).toBeLessThan(15 * 60_000);
});

test('an unapproved preferred plan is replaced by the rule-based plan, and is not chosen again', () => {
  const { run, decisions, preferred } = preferring('unanswered');
  expect(preferred).toMatchObject([{ approval: { state: 'superseded' } }]);
  const [asked, , next] = decisions;
  expect(next!.plan).toMatchObject({ origin: asked!.plan.origin, playbook: asked!.plan.playbook });
  expect(next!.plan.atMs - asked!.plan.atMs).toBeLessThanOrEqual(llmPreferenceWindowMs + 2_000);
  expect(lastResolutionMs(run)).toBeLessThan(15 * 60_000);
});

test('a preferred plan that is approved runs, once', () => {
  const { run, decisions, preferred } = preferring('approved');
  expect(preferred.map(({ actions }) => actions.size)).toEqual([1]);
  expect(lastResolutionMs(run)).toBeLessThan(15 * 60_000);
  const [chosen, other] = decisions.map(({ plan }) => plan);
  const verified = (more: object) => ({ ...other!, verification: { ...other!.verification, ...more } });
  const unbounded = [verified({ withinMs: 30 * 60_000 }), verified({ inconclusive: 'hold' })];
  expect(plansForLlm(chosen!, [other!, chosen!, ...unbounded])).toEqual([chosen, other]);
});
