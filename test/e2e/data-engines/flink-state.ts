import { expect, onTestFinished, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { startAgent } from '../fixture/agent.ts';
import { until } from '../fixture/until.ts';
import { EngineExample, waitTimeoutMs } from './example.ts';
import { takeSavepointScript } from './faults.ts';
import { expectRemediated, latestIncidents } from './run-fault.ts';

async function flinkExample(env = {}): Promise<EngineExample> {
  const example = new EngineExample('flink');
  onTestFinished(() => example.down(), 60_000);
  await example.up(env);
  return example;
}

export function flinkStateTests(): void {
  test('a dead JobManager in application mode waits for an approval, and the lost state stays an incident', async () => {
    const example = await flinkExample({ APPLICATION: '1' });
    await using first = await example.runAgent('autonomous');
    await example.signal('KILL', 'taskmanager-2');
    await expectRemediated(first, { acts: /^instance.restart flink-taskmanager-2$/ });
    await example.untilServed();
    await first.stop();

    // The second agent starts with the JobManager already dead, so it has never reached it.
    await example.signal('KILL', 'jobmanager-1');
    const second = await startAgent(first);
    await using _ = { [Symbol.asyncDispose]: second.stop };
    const approve = await first.untilApprovalRequest();
    expect(first.records('verdict').findLast(({ effect }) => effect === 'ask')?.rule).toBe('restartRisk');
    expect(first.changes()).toHaveLength(1);
    await approve();
    await first.untilRecord('diagnosis', waitTimeoutMs, ({ causes }) =>
      causes.some(({ kind }) => kind === 'state-lost'),
    );
    await example.runLoad(45_000);
    const lost = () =>
      latestIncidents(first).findLast(({ signalIds }) => signalIds.includes('job-state-lost:job/counts'))!;
    expect(lost().resolvedAtMs).toBeNull();
    await example.sh(takeSavepointScript);
    await until('the new state is accepted', waitTimeoutMs, () => lost().resolvedAtMs !== null, first.timeline);
  }, 900_000);

  test('an outage of the sink restores nothing; spoiled state does, with its exception and the age of the savepoint', async () => {
    const example = await flinkExample();
    await using agent = await example.runAgent('autonomous');
    await example.sh(
      `${takeSavepointScript}; until mv .run/counts .run/away-$RANDOM && (set -C; : >.run/counts); do :; done`,
    );
    await agent.untilRecord('diagnosis', waitTimeoutMs, ({ causes }) => causes[0]?.kind === 'restart-loop');
    await example.runLoad(10_000);
    await example.sh('rm .run/counts');
    await until(
      'the sink is back',
      // The job must first run steadily for 150 s.
      2 * waitTimeoutMs,
      () => latestIncidents(agent).every(({ resolvedAtMs }) => resolvedAtMs !== null),
      agent.timeline,
    );
    expect(agent.records('plan').map(({ playbook }) => playbook)).not.toContain('restore-looping-job');

    await example.sh('touch .run/faults/spoil');
    await expectRemediated(agent, { acts: /^job.restore counts$/ });
    const { summary } = agent.records('plan').findLast(({ playbook }) => playbook === 'restore-looping-job')!;
    expect(renderStatement(summary)).toMatch(/IllegalStateException: spoiled state; its last savepoint is .+ old/);
  }, 900_000);

  test('a killed TaskManager is diagnosed as crashed, and a frozen one as hung', async () => {
    const example = await flinkExample();
    await using agent = await example.runAgent();
    for (const [signal, member, cause] of [
      ['KILL', 'taskmanager-2', 'instance-crash'],
      ['STOP', 'taskmanager-1', 'instance-hang'],
    ] as const) {
      await example.signal(signal, member);
      const { id } = await agent.untilRecord(
        'incident',
        waitTimeoutMs,
        (one) => one.entity.id.endsWith(member) && one.state === 'resolved',
      );
      await example.runLoad(25_000);
      const causes = agent
        .records('diagnosis')
        .flatMap(({ causes }) => causes.slice(0, 1))
        .filter(({ entity }) => entity.id.endsWith(member));
      expect([...new Set(causes.map(({ kind }) => kind))], id).toEqual([cause]);
    }
  }, 900_000);
}
