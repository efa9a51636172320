import { expect } from 'vitest';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import { type EngineExample, type ExampleAgent, waitTimeoutMs } from './example.ts';
import type { EngineFault } from './faults.ts';

const unaidedMs = 45_000;

export const latestIncidents = (agent: ExampleAgent) => [
  ...new Map(agent.records('incident').map((one) => [one.id, one])).values(),
];
const actionsOf = (agent: ExampleAgent): string =>
  agent
    .changes()
    .map(({ spec }) => `${spec.name} ${spec.target.id}`)
    .sort()
    .join(', ');

export async function expectRemediated(
  agent: ExampleAgent,
  { acts, asks }: Pick<EngineFault, 'acts' | 'asks'>,
): Promise<void> {
  if (asks) {
    const approve = await agent.untilApprovalRequest();
    // The previous fault may still need a preferred leader election.
    expect(actionsOf(agent)).toMatch(/^(replica.elect-preferred \S+)?$/);
    expect(await approve()).toMatchObject({ code: 0 });
  }
  await until(`${acts} in ${agent.stateDir}`, waitTimeoutMs, () => acts.test(actionsOf(agent)), agent.timeline, 1_000);
  for (const { decisionId } of agent.changes()) {
    const outcome = await agent.untilRecord('outcome', waitTimeoutMs, (one) => one.decisionId === decisionId);
    expect(outcome).toMatchObject({ result: 'succeeded' });
  }
  expect(actionsOf(agent)).toMatch(acts);
}

/**
 * Checks that the fault does not heal while the agent is paused. The examples' engines time out a member within 30 s.
 */
export async function expectFaultPersists(
  example: EngineExample,
  agent: ExampleAgent,
  { begin }: EngineFault,
): Promise<void> {
  await agent.cli('pause', '--why', 'to see what heals alone');
  await begin(example);
  await agent.untilRecord('incident', waitTimeoutMs, () => true);
  await example.runLoad(unaidedMs);
  expect(latestIncidents(agent).some(({ resolvedAtMs }) => resolvedAtMs === null)).toBe(true);
  await agent.cli('resume');
}

/**
 * Waits for a healthy load, injects the fault, expects the remediation, and checks that nothing was lost or duplicated.
 */
export async function runFault(example: EngineExample, fault: EngineFault): Promise<void> {
  await using agent = await example.runAgent();
  await example.untilServed();
  await fault.untilWatched?.(agent);
  try {
    await (isNightly ? expectFaultPersists(example, agent, fault) : fault.begin(example));
    await expectRemediated(agent, fault);
    if (fault.shows) await example.sh(fault.shows);
  } finally {
    await fault.end?.(example);
  }
  await example.untilServed();
  expect(example.account()).toMatchObject({ lost: 0, duplicated: 0 });
}
