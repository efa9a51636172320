import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { loadPlaybooks } from '../../../daemon/agent-files.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import { isNightly } from '../../e2e/fixture/nightly.ts';
import { askFirstPolicy, type StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { patchParamsWith } from '../guard/patch-action.ts';
import { revertWith } from '../guard/state-after/cluster.ts';

/* The API fails every request. Whoever makes the plan, its outcome must say what then really happened. */

const shipped = loadPlaybooks([]);
const only = (name: string) => (shipped.ok ? shipped.playbooks.filter((playbook) => playbook.name === name) : []);

/** A playbook that is content with very little. */
function lenient(params: string, step: string, undo: string) {
  const parsed = parsePlaybook(
    `{ version: 1, playbook: own, summary: A playbook of our own, checks: ["!entity.held(target)"], params: { it: ${params} }, trigger: { causes: [bad-deploy, failing-service], cooldown: 1h },
       steps: [{ id: act, each: it, timeout: 1m, ${step} }], undo: ${undo},
       verify: { after: 10s, within: 1m, expect: ["workload.ready(target.workload) >= workload.desired(target.workload)"] } }`,
    'own.yaml',
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return [parsed.playbook];
}

interface Source extends StackSetup {
  readonly order?: readonly [origin: 'person' | 'mcp' | 'model', action: string, target: string, value?: string];
}

const entity = { kind: 'workload', id: 'api' } as const;
const slos = [
  { id: 'errors', entity, metric: 'call.failures', bound: 0.05, direction: 'below', target: 0.99, windowMs: 6e8 },
] as const;
const workload = '{ type: workload, from: workload }';
const readers = { workloadIds: ['api'], affectedIds: ['api'] };
const { patch } = patchParamsWith({ workloadIds: ['api'], rolledIds: [] });
const sources: Record<string, Source> = {
  'a shipped playbook': { playbooks: only('rollback-bad-deploy') },
  'a generic mitigation': { playbooks: only('mitigate-rollback'), slos },
  "a user's playbook that rolls back": {
    playbooks: lenient(workload, 'action: workload.rollback', '{ action: inverse }'),
  },
  "a user's playbook that scales": {
    playbooks: lenient(workload, 'action: workload.scale, params: { to: 2 }', '{ action: inverse }'),
  },
  "an operator's restart": { order: ['person', 'instance.restart', 'instance/api-1'] },
  "an operator's scale-out": { order: ['person', 'workload.scale', 'workload/api', '2'] },
  "an owner's action": { order: ['person', 'custom.reload', 'api'] },
  "an operator's revert": {
    order: ['person', 'change.revert', 'workload/api'],
    accepts: ['change.revert'],
    playbooks: only('revert-change'),
  },
  "an operator's patch": {
    order: ['person', 'resource.patch', 'workload/api'],
    accepts: ['resource.patch'],
    preview: { ok: true, target: entity, patch, rehearsal: { verdict: 'unknown', findings: [] } },
  },
  'an MCP client': { order: ['mcp', 'workload.scale', 'workload/api', '2'] },
  'the model': { order: ['model', 'workload.scale', 'workload/api', '2'] },
};

type Sequel = 'is cured' | 'still fails' | 'sends no more samples' | 'has no replicas' | 'keeps crashing';

function outcomeOf({ order, ...source }: Source, sequel: Sequel, seed: number, hasSlo: boolean) {
  let isSilent = false;
  const isSent = (seen: Observation) => !(isSilent && seen.kind === 'metric' && /api|nginx/.test(seen.entity.id));
  let triedAtMs: number | null = null;
  // The engine sees nothing wrong once its change is reverted.
  const withChange = (seen: Observation): Observation => {
    if (seen.kind !== 'inventory' || seen.source !== 'docker') return seen;
    const { revertibleChanges } = revertWith({}, { entity, ...readers, triedAtMs, faultLasts: triedAtMs === null });
    return { ...seen, part: { ...seen.part, revertibleChanges } };
  };
  const watched = new WatchedStack({
    policy: askFirstPolicy
      .replace('"queue.*"', 'custom.reload, change.revert, resource.patch')
      .replace('"token:local"', '"token:local", "token:proposer"'),
    actions: [{ name: 'reload', workload: 'api', signal: 'SIGHUP', effects: [] }],
    playbooks: [],
    slos: hasSlo ? slos : [],
    seed,
    tamper: (_source, sent) => sent.filter(isSent).map(withChange),
    ...source,
  }).run(140 + (seed % 15));
  const { stack, shell, kernel } = watched;
  const { decisions, incidents } = shell.agent.knowledge;
  if (source.playbooks?.[0]?.steps[0]?.action === 'workload.rollback') stack.deploy('api', 'v2');
  stack.isApiBroken = true;
  if (order !== undefined) {
    watched.run(120);
    const [origin, action, target, value = null] = order;
    const request = { object: patch.object, set: [{ field: 'spec.minReadySeconds', value: 5 }] };
    const proposal = {
      ...(source.preview ? { steps: [], patch: request } : { steps: [{ action, target, value }] }),
      clears: null,
      reason: null,
    };
    const incidentId = [...incidents.values()].find(({ resolvedAtMs }) => resolvedAtMs === null)!.id;
    const command = { type: 'propose', incidentId, origin, dryRun: false, proposal } as const;
    shell.submit({ idempotencyKey: 'order', person: { id: 'token:proposer', via: 'cli' }, command }, (reply) =>
      expect(reply.ok, JSON.stringify(reply)).toBe(true),
    );
  }
  for (let seconds = 0; seconds < 400 && watched.actions.length === 0; seconds += 1) watched.run(1);
  const decision = decisions.values().find(({ actions }) => actions.size > 0);
  expect(
    decision,
    JSON.stringify([...decisions.values()].map(({ verdict }) => renderStatement(verdict?.why ?? ''))),
  ).toBeDefined();
  stack.isApiBroken = sequel === 'still fails' || sequel === 'sends no more samples';
  isSilent = sequel === 'sends no more samples';
  if (sequel === 'has no replicas') stack.scale('api', 0);
  if (sequel === 'keeps crashing')
    kernel.every(20_000, kernel.nowMs() + 20_000, () => {
      for (const { id, restarts, exits } of [...stack.instances.values()].filter(
        ({ workloadId }) => workloadId === 'api',
      ))
        stack.set(id, {
          restarts: restarts + 1,
          startedAtMs: kernel.nowMs(),
          exits: [...exits.slice(-4), { atMs: kernel.nowMs(), code: 1, reason: 'exited' }],
        });
    });
  const actedAtMs = kernel.nowMs();
  triedAtMs = actedAtMs;
  for (let seconds = 0; seconds < 900 && !decision?.outcome; seconds += 10) watched.run(10);
  return {
    result: decision?.outcome?.result,
    afterS: (kernel.nowMs() - actedAtMs) / 1_000,
    why: renderStatement(decision?.outcome?.why ?? ''),
  };
}

describe.each(Object.entries(sources))('the plan of %s', (name, source) => {
  test.each<[Sequel, RegExp, number]>([
    ['is cured', /succeeded/, 240],
    ['still fails', /failed/, 180],
    ['sends no more samples', /inconclusive/, 900],
    ['has no replicas', /failed|inconclusive/, 180],
    ['keeps crashing', /failed/, 180],
  ])('when the API %s, ends as %s within %i s', async (sequel, result, withinS) => {
    const property = fc.property(fc.nat(10_000), fc.boolean(), (seed, hasSlo) => {
      const outcome = outcomeOf(source, sequel, seed, hasSlo);
      expect(outcome.result, outcome.why).toMatch(result);
      expect(outcome.afterS, outcome.why).toBeLessThanOrEqual(withinS);
    });
    await fc.assert(property, {
      numRuns: isNightly ? 20 : 1,
      seed: name.length * sequel.length,
      endOnFailure: true,
    });
  });
});
