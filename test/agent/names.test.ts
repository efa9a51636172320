import { expect, test } from 'vitest';
import { createAgentState } from '../../agent/agent-state.ts';
import { handleOperatorCommand } from '../../agent/commands.ts';
import { resolveSloEntities } from '../../agent/monitor/find-entities.ts';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { StepLog } from '../../agent/step-log.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import type { EntityRef } from '../../model/entity.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { actionOn, noonMs, policyWith, testCluster, testInstance, verdictFor } from './guard/fixture.ts';

/* Instance ids in a cluster of two engines, each with its own prefix. */

const ids = ['east/worker-1', 'west/worker-1', 'west/worker-2', 'lone'];
const inventory = testCluster({
  instances: ids.map((id) => testInstance(id, id.replace(/-\d$/, ''), 'node-1')),
  workloads: ['east/worker', 'west/worker', 'west/billing', 'lone'].map((id) => ({
    ...testCluster().workloads[0]!,
    id,
  })),
});

/** Submits a command; returns the agent's response and the held entities. */
function submit(command: AgentCommand): {
  readonly result: CommandResult | undefined;
  readonly held: readonly string[];
} {
  const options = { clusterId: 'test', slos: [], playbooks: [], integrations: [], someoneCanAnswer: true };
  const agent = createAgentState({ ...options, rehearses: false, advice: null }, policyWith());
  const { instances, workloads } = inventory;
  ingestObservations(agent.monitor, noonMs, [
    { kind: 'inventory', source: 'x', observedAtMs: noonMs, part: { instances, workloads } },
  ]);
  const log = new StepLog(agent.knowledge);
  const person = { id: 'unix:maria', via: 'cli' } as const;
  handleOperatorCommand(agent, log, { idempotencyKey: 'k', person, command }, noonMs);
  return { result: renderForDisplay([...agent.answered.values()][0]), held: [...agent.knowledge.holds.keys()] };
}

const hold = (id: string) =>
  submit({ type: 'hold', entity: { kind: 'instance', id }, forMs: 60_000, why: 'a look at it' });

test('an operator can hold an entity by its shortest unique name', () => {
  expect(hold('worker-2').held).toEqual(['instance/west/worker-2']);
  expect(hold('lone').held).toEqual(['instance/lone']);
});

test('an ambiguous name returns the candidates and holds nothing', () => {
  const { result, held } = hold('worker-1');
  expect(result).toMatchObject({
    code: 'ENTITY_AMBIGUOUS',
    message: 'instance worker-1 is ambiguous: it matches instance/east/worker-1 or instance/west/worker-1',
  });
  expect(held).toEqual([]);
  expect(hold('worker-9').result).toMatchObject({ code: 'ENTITY_UNKNOWN' });
});

test('a short name in a policy rule matches in every engine, and a full name in only one', () => {
  const rules = (when: string) =>
    policyWith({}, `  - { id: kept, effect: deny, actions: ["*"], when: '${when}', why: kept }`);
  const restart = (id: string, when: string) =>
    verdictFor({ actions: [actionOn('instance.restart', id)], policy: rules(when), facts: { inventory } });
  expect(restart('west/worker-2', 'target.workload == "worker"')).toBe('deny kept');
  expect(restart('east/worker-1', 'target.workload in ["billing", "worker"]')).toBe('deny kept');
  expect(restart('east/worker-1', 'target.workload == "west/worker"')).toBe('auto any');
  expect(restart('east/worker-1', 'target.workload != "worker"')).toBe('auto any');
  expect(restart('east/worker-1', 'target.id == "orker-1"')).toBe('auto any');
});

test('an SLO finds its queue by id suffix; an ambiguous id is left unchanged', () => {
  const queue = (id: string): EntityRef => ({ kind: 'queue', id });
  const slo = (id: string): Slo => ({
    id,
    entity: queue(id),
    metric: 'queue.depth',
    direction: 'below',
    bound: 1,
    target: 0.99,
    windowMs: 1,
  });
  const queues = ['east/orders', 'east/mail', 'west/mail'].map((id) => ({ ...testCluster().queues[0]!, id }));
  const placed = resolveSloEntities(testCluster({ queues }), [slo('orders'), slo('mail')]);
  expect(placed.map(({ entity }) => entity)).toEqual([queue('east/orders'), queue('mail')]);
});
