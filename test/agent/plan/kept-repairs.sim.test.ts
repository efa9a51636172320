import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { decisionsFor } from '../../../agent/knowledge/cures.ts';
import { earlierCureOf } from '../../../agent/knowledge/earlier-cure.ts';
import { autonomousPreset } from '../../../agent/policy/presets.ts';
import { declaredActionsOf } from '../../../config/commands/declared-actions.ts';
import { keptRepairOf } from '../../../config/commands/kept-repair.ts';
import { noCommands } from '../../../config/commands/schema.ts';
import { rulesOfRepair } from '../../../config/commands/unattended.ts';
import { exactEntryOf } from '../../../daemon/drafts/kept/exact-entry.ts';
import type { RepairStep } from '../../../model/actions/repair-steps.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { watchWithCommands } from '../../night/commands.ts';
import { World } from '../../night/world.ts';
import { entriesOf, type Reply, startWithModel } from './model/fixture.ts';
import { writtenEngine } from './model/written-engine.ts';

const unlock = { workload: 'db', exec: ['unlock'] };
const wake = { workload: 'worker', exec: ['wake'] };
const kept = 'custom db custom.repair-inc-0001';
const both = ['custom.repair-inc-0001 db', 'custom.repair-inc-0001-step-2 worker'];

/** A person ends a lock by hand and keeps these steps, unattended. Without replies, there is no model. */
function afterKeeping(steps: readonly RepairStep[], replies: Reply[] | null, refused = '') {
  const measured = {
    incidentId: 'INC-0001',
    cause: 'A lock is held',
    purposes: [],
    loses: null,
    isByHand: true,
  } as const;
  const entry = exactEntryOf({ ...measured, steps }, () => false);
  let world!: World;
  let isArmed = false;
  const setup: StackSetup = {
    actions: declaredActionsOf({}, { ...noCommands, repairs: [entry] }),
    policy: presetPolicy(autonomousPreset, stringify({ rules: rulesOfRepair(entry.name, true, entry.steps) })),
    extendsEngine: writtenEngine().extendsEngine,
    refuses(spec) {
      if (spec.name === refused) return 'it failed';
      world.carryOut(spec);
      return null;
    },
  };
  const create = (all: StackSetup = {}) => {
    world = new World(all, 0);
    return world.watched;
  };
  const reply = () => (isArmed ? (replies?.[0] ?? null) : { choices: ['hand-over'] });
  if (replies === null) create(setup);
  const requests = replies ? startWithModel([reply], setup, {}, create).requests : [];
  watchWithCommands(world);
  const lockFor = (seconds: number) => {
    const ranBefore = world.ran.length;
    for (let second = 0; second < seconds; second += 1) {
      world.stack.isLocked = world.ran.length < ranBefore + steps.length;
      world.run(1);
    }
    world.stack.isLocked = false;
  };
  world.run(180);
  lockFor(150);
  world.run(1_800);
  const accepted = {
    name: entry.name,
    text: '',
    hash: 'h',
    by: 'unix:a',
    at: '',
    workload: 'db',
    kept: keptRepairOf(entry)!,
  };
  world.watched.shell.push({ type: 'accepted-commands', accepted: [accepted] });
  world.watched.actions.length = 0;
  isArmed = true;
  const { knowledge } = world.watched.shell.agent;
  const latest = () => [...knowledge.incidents.values()].at(-1)!;
  const offers = () => decisionsFor(knowledge, latest().id).filter(({ approval }) => approval);
  return { world, requests, lockFor, latest, offers, knowledge, actions: world.watched.actions };
}

test('two commands in two workloads run alone as one plan, and the brief quotes the cure by hand', () => {
  const night = afterKeeping([unlock, wake], [{ choices: [kept] }]);
  night.lockFor(300);
  const asking = night
    .offers()
    .map(({ verdict }) => verdict?.checks.flatMap(({ ok, why }) => (ok ? [] : renderStatement(why))));
  expect([night.actions, asking]).toEqual([both, []]);
  expect(night.world.watched.summary().outcomes.at(-1)).toBe('succeeded');
  const request = night.requests.at(-1)!;
  expect(entriesOf(request).filter((entry) => entry.includes('custom.'))).toEqual([kept]);
  expect(request.user).toMatch(
    /Worked .* in INC-0001 .*A lock is held.*\n.*Step 1 of 2 in INC-0001: run in db: unlock/,
  );
  expect(earlierCureOf(night.knowledge, night.latest())).toMatchObject({ incidentId: 'INC-0001', by: 'hand' });
});

test('it stops at its first failed step', () => {
  const night = afterKeeping([unlock, wake], [{ choices: [kept] }], 'custom.repair-inc-0001');
  night.lockFor(300);
  expect(night.actions).toEqual([]);
  const decisions = night.latest().decisionIds.map((id) => night.knowledge.decisions.get(id)!);
  expect(decisions.flatMap(({ actions }) => [...actions.values()])[0]).toMatchObject({ state: 'refused' });
});

test('a success does not let it run in a later fault that looks alike, for which the model does not choose it', () => {
  const replies: Reply[] = [{ choices: [kept] }];
  const night = afterKeeping([unlock], replies);
  night.lockFor(300);
  night.world.run(7_200);
  replies[0] = { choices: ['hand-over'] };
  night.lockFor(300);
  expect(night.latest().id).toBe('INC-0003');
  expect(night.actions).toEqual([both[0]]);
});

test('with a restart among its steps, it is one offer that asks', () => {
  const night = afterKeeping([unlock, { workload: 'worker', restart: true }], [{ choices: [kept] }]);
  night.lockFor(200);
  expect(night.actions).toEqual([]);
  expect(new Set(night.offers()[0]?.plan.steps.map(({ action }) => action.name))).toEqual(
    new Set(['custom.repair-inc-0001', 'instance.restart']),
  );
});

test('its restart starts only the replicas that the fault has stopped, if there are any', () => {
  const night = afterKeeping(
    [unlock, { workload: 'worker', restart: true }],
    [{ choices: [kept] }],
    'instance.restart',
  );
  night.world.stack.set('worker-1', { state: 'stopped' });
  night.lockFor(200);
  const offer = night.offers().find(({ plan }) => plan.steps[0]?.action.name === 'custom.repair-inc-0001');
  expect(offer?.plan.steps.map(({ action }) => action.target.id)).toEqual(['db', 'worker-1']);
});

test('a command in a caller alone asks while its dependency is failing', () => {
  const night = afterKeeping([wake], [{ choices: ['custom worker custom.repair-inc-0001'] }]);
  night.lockFor(200);
  expect([night.actions, night.offers().length]).toEqual([[], 1]);
});

test('without a model, a kept setting is offered as a written repair, which asks', () => {
  const night = afterKeeping([{ workload: 'worker', variable: 'POOL', value: '9' }], null);
  night.lockFor(200);
  expect(night.offers().map(({ plan }) => plan.steps[0]?.action)).toMatchObject([
    { name: 'setting.change', params: { setting: { edit: { name: 'POOL', value: '9' } } } },
  ]);
  expect(earlierCureOf(night.knowledge, night.latest())?.incidentId).toBe('INC-0001');
});

test('without a model, it is offered for the same symptoms, with its incident', () => {
  const night = afterKeeping([unlock, wake], null);
  night.lockFor(200);
  const [first] = night.latest().decisionIds.map((id) => night.knowledge.decisions.get(id)!.plan);
  expect(first).toMatchObject({ move: { learntFrom: 'INC-0001' }, steps: [{}, {}] });
});
