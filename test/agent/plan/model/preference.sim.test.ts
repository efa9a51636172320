import { expect, test } from 'vitest';
import { lastResolutionMs, runWithLlmReply } from '../../../campaign/llm-ranking-round.ts';
import { builtInScenario, simAgentFiles } from '../../../investigations/simulated.ts';

const singleSteps = simAgentFiles.playbooks.filter(({ steps }) => steps.length === 1);

test.each(['alone', 'unanswered', 'approved'] as const)(
  'a preference does not displace the rules’ cordon of a slow node, which runs unattended (%s)',
  (setting) => {
    const run = runWithLlmReply(builtInScenario('slow-node'), 1, setting, { place: 1, afterMs: 1_000 }, singleSteps);
    run.world.runUntilMs(run.startMs + 15 * 60_000);
    const decisions = [...run.decisions.values()];
    expect([...run.offered]).toEqual([0, 1, 2]);
    expect(decisions.find(({ actions }) => actions.size > 0)?.plan.origin).not.toBe('model');
    expect(lastResolutionMs(run)).toBeLessThan(15 * 60_000);
  },
);
