import { setImmediate as breathe } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import { compileProposal } from '../../agent/plan/proposals/compile.ts';
import { movesOfMenu } from '../../agent/plan/proposals/menu-moves.ts';
import { isProposalRefusal } from '../../agent/plan/proposals/refusal.ts';
import { withCustomActions } from '../../agent/policy/custom-actions.ts';
import type { ActionCall, EngineActionResponse } from '../../agent/ports.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { noIncident } from '../../model/entity.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { policyWith, testCluster, testInstance } from '../agent/guard/fixture.ts';
import { ProposalRun } from '../campaign/proposal-run.ts';
import { applied, declared, listen } from './fixture.ts';

const params = { mode: { oneOf: ['soft', 'hard'], default: 'soft' } };
const pause = {
  name: 'pause',
  workload: 'worker',
  exec: ['app', 'pause', { param: 'mode' }],
  params,
  effects: [],
  undo: 'resume',
};
const resume = { name: 'resume', workload: 'worker', exec: ['app', 'resume', { param: 'mode' }], params, effects: [] };
const ok = { status: 'ok', detail: '', evidence: ['done \x1b[2J password=hunter2secret'] } as const;

const playbookText = `{ version: 1, playbook: pause, summary: Pauses the workers, trigger: { causes: [instance-crash], cooldown: 10s }, checks: [],
  steps: [{ id: s, action: custom.pause, params: { mode: hard }, timeout: 10s }], verify: { after: 1s, within: 5s, expect: ["workload.ready(target.workload) > 0.0"] }, undo: { action: inverse } }`;

/** An agent whose playbook answers a crash with `custom.pause`. With a null answer, the engine never responds. */
function startRun(written: object[], answer: EngineActionResponse | null = ok, effect = 'auto', limits = {}) {
  const commands: string[] = [];
  const journal = memoryJournal();
  const apply = ({ command }: ActionCall, done: (response: EngineActionResponse) => void) => {
    commands.push(
      Object.values(command?.run ?? {})
        .flat()
        .join(' '),
    );
    if (answer) done(answer);
  };
  const optionsOf = (actions: object[]) => {
    const { definitions, actuator } = declared(...actions);
    const parsed = parsePlaybook(playbookText, 'p.yaml', [], [], definitions);
    const policy = withCustomActions(
      policyWith(limits, `  - { id: own, effect: ${effect}, actions: [custom.pause], why: test }`),
      definitions,
    );
    return {
      journal,
      policy,
      playbooks: parsed.ok ? [parsed.playbook] : [],
      customActuator: actuator({ apply }),
      someoneCanAnswer: true,
    };
  };
  const read = parseScenario(
    '{ version: 1, name: t, duration: 30m, cluster: { preset: stream-small }, faults: [{ at: 30s, kind: instance-crash, target: worker-3 }] }',
    't.yaml',
  );
  if (!read.ok) throw new Error('invalid scenario');
  const run = new ProposalRun(read.scenario, 1, optionsOf(written));
  return {
    run,
    commands,
    decision: () => run.knowledge.decisions.get('D-1'),
    row: (name: string) =>
      buildApprovalCard({ knowledge: run.knowledge, nowMs: run.nowMs }, 'D-1')
        ?.rows.find(({ key }) => key === name)
        ?.lines.join('\n'),
    async pass(seconds: number, isDone: () => unknown = () => false) {
      for (let second = 0; second < seconds && !isDone(); second += 1) await breathe(run.run(1_000));
    },
    /** Only the journal survives. */
    restart(actions = written) {
      run.shell.stop();
      run.shell = attachAgentToSimulation(run.world, optionsOf(actions));
    },
  };
}

test('a playbook runs the command on its card after approval, and the journal outlives the declaration', async () => {
  const { run, commands, decision, row, pass, restart } = startRun([pause, resume], ok, 'ask');
  await pass(90, () => decision()?.approval);
  expect([row('change'), row('undo'), commands]).toEqual([
    expect.stringContaining('app pause hard'),
    expect.stringContaining('app resume hard'),
    [],
  ]);
  run.answer('D-1', 'unix:maria');
  await pass(60, () => decision()?.outcome);
  restart([]);
  await pass(3);
  // The playbook's own condition holds, but the worker is still down.
  expect([decision()?.outcome?.result, commands]).toEqual(['failed', ['app pause hard', 'app resume hard']]);
  expect(row('change')).toContain('app pause hard');
  expect(row('output')?.split('\n')).toEqual(Array(2).fill('done \\u{1b}[2J password=[secret]'));
});

test.each([[[{ ...pause, exec: ['app', 'drop', { param: 'mode' }] }, resume]], [[]]])(
  'an approval does not carry over to other declarations (%#)',
  async (changed) => {
    const { run, commands, decision, pass, restart } = startRun([pause, resume], ok, 'ask');
    await pass(90, () => decision()?.approval);
    restart(changed);
    run.answer('D-1', 'unix:maria');
    await pass(20);
    expect(commands).toEqual([]);
  },
);

test('it is undone if its own condition fails', async () => {
  const { commands, decision, pass } = startRun([
    { ...pause, verify: ['workload.ready(target.workload) > 99.0'] },
    resume,
  ]);
  await pass(120, () => decision()?.outcome);
  expect(decision()?.outcome).toMatchObject({ result: 'failed', undone: 'undone' });
  expect(commands).toEqual(['app pause hard', 'app resume hard']);
});

test('a proposal without an incident or conditions is verified by readiness', async () => {
  const { run, decision, pass } = startRun([pause, resume], ok, 'ask');
  run.run(3_000).propose(noIncident, ['custom.pause:worker'], { by: 'unix:ivo' });
  run.answer('D-1', 'unix:maria');
  await pass(30, () => decision()?.outcome);
  expect(decision()?.outcome?.result).toBe('succeeded');
});

test('an agent that is killed during a command never runs it again', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(15), { minLength: 1, maxLength: 3 }), async (lifetimes) => {
      const { commands, decision, pass, restart } = startRun([pause, resume], null);
      await pass(90, () => commands.length);
      for (const seconds of lifetimes) {
        await pass(seconds);
        restart();
      }
      await pass(90);
      expect([commands, decision()?.outcome?.result]).toEqual([['app pause hard'], 'error']);
    }),
    { numRuns: 4 },
  );
});

function contextOf(written: object[], limits = {}) {
  const { run } = startRun(written, ok, 'ask', limits);
  const context = run.context(run.incident(5_000));
  if (context === null) throw new Error('no incident');
  return context;
}

test('an action on another workload of the application is a move, and an MCP client sees it only with the opt-in', () => {
  const moves = (reader: 'person' | 'client', modelMoves: boolean) => {
    const { run } = startRun([{ ...resume, workload: 'gateway' }], ok, 'ask');
    const { guard } = run.shell.agent;
    guard.policy = { ...guard.policy, modelMoves };
    const context = run.context(run.incident(5_000))!;
    return movesOfMenu(run.shell.agent, context, reader)
      .flatMap(({ variants }) => variants)
      .flatMap(({ step, value }) => (step.action.name.startsWith('custom.') ? value : []));
  };
  const both = ['mode=soft', 'mode=hard'];
  const optedIn = moves('client', true);
  expect([moves('person', false), moves('client', false), optedIn]).toEqual([both, [], both]);
});

const hostilePieces = 'worker|worker-1|gateway|-|--all| |;|$(id)|\n|"|,|/|../|id=|exec=|url=|‹id›|__proto__='.split(
  '|',
);

test('no name, label, log line or reply changes a command, its host or its scope', async () => {
  const { url, requests } = await listen((response) => response.end());
  const shared = { workload: 'worker', params: { id: { idOf: 'instance' } }, effects: [] };
  const written = [
    { ...shared, name: 'evict', exec: ['app', 'evict', { param: 'id' }] },
    { ...shared, name: 'call', http: { url: `${url}/evict`, body: { id: { param: 'id' } } } },
  ];
  const context = contextOf(written);
  const pieces = [...hostilePieces, `${url}/other`];
  const hostile = fc.oneof(
    fc.string({ unit: fc.constantFrom(...pieces), minLength: 1, maxLength: 3 }),
    fc.string({ unit: 'binary' }),
  );
  const or = (...valid: string[]) => fc.oneof({ arbitrary: fc.constantFrom(...valid), weight: 2 }, hostile);
  const reply = fc.record({
    action: or('custom.evict', 'custom.call'),
    target: or('worker', 'worker-2', 'gateway', 'NAME'),
    value: or('worker-1', 'NAME'),
  });
  const ran = new Set<string>();
  await fc.assert(
    fc.property(hostile, hostile, reply, async (name, line, { action, target, value }) => {
      const intruder = testInstance(`other/${name}`, 'gateway', 'node-1', {
        name,
        labels: { workload: 'worker', exec: line },
      });
      const aliases = [name, 'worker'].map(
        (alias) => ({ name: alias, entity: { kind: 'workload', id: 'gateway' } }) as const,
      );
      const topology = topologyOf(testCluster({ instances: [...testCluster().instances, intruder], aliases }));
      const incident = { ...context.incident, title: verbatimStatement(line) };
      const steps = [
        { action, target: target === 'NAME' ? name : target, value: value === 'NAME' ? intruder.id : value },
      ];
      const plan = compileProposal(
        { ...context, topology, incident },
        { steps, clears: null, reason: line, evidence: [line] },
        { source: 'model', by: null },
      );
      for (const { action: spec } of isProposalRefusal(plan) ? [] : plan.steps) {
        const sent: unknown[] = [];
        const apply = ({ command }: ActionCall, done: (response: EngineActionResponse) => void) => {
          sent.push(command?.run);
          done(ok);
        };
        await applied(declared(...written).actuator({ apply }), spec);
        ran.add(spec.name);
        expect(spec.target.id).toMatch(/^worker(-\d)?$/);
        expect([...sent, ...requests.splice(0)]).toEqual([
          spec.name === 'custom.call'
            ? expect.stringMatching(/^POST \/evict \{"id":"\w[\w.:/@-]*"\}$/)
            : { exec: ['app', 'evict', expect.stringMatching(/^\w[\w.:/@-]*$/)] },
        ]);
      }
    }),
    { numRuns: 600 },
  );
  expect(ran.size).toBe(2);
});
