import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createAgentState } from '../../agent/agent-state.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import type { ActionCall, EngineActionResponse } from '../../agent/ports.ts';
import { createAgentShell } from '../../agent/shell.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { createLiveAgentApi } from '../../daemon/live-api.ts';
import {
  createSecretPseudonymizer,
  pseudonymizingAgentApi,
  readPseudonymKey,
  withPseudonymizedSecrets,
} from '../../daemon/safe-names.ts';
import { entityKinds } from '../../model/entity.ts';
import type { JournalRow } from '../../model/record.ts';
import { simActuator } from '../../sim/adapters/actuator.ts';
import { simCollector } from '../../sim/adapters/collector.ts';
import { streamSmallPreset } from '../../sim/presets/stream.ts';
import { inlineTwin } from '../../sim/twin/inline-twin.ts';
import { createSimWorld } from '../../sim/world.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { memoryKillSwitch } from '../../stores/kill-switch-file.ts';
import { memoryLease } from '../../stores/lease-memory.ts';
import { scratchDir } from '../agent/knowledge/records.ts';

const token = 'ghp_abcdefghijklmnopqrstuvwxyz0123';
const key = Buffer.alloc(32, 7);

test.each([
  [`worker-${token}`, /^worker-secret~[0-9a-f]{12}$/],
  ['job?token=hunter2&run=4', /^job\?token=secret~[0-9a-f]{12}&run=4$/],
  ['nats://admin:s3cret@broker-1:4222', /^nats:\/\/secret~[0-9a-f]{12}@broker-1:4222$/],
])('replaces only the secret in the name %s with a placeholder', (name, safe) => {
  const names = createSecretPseudonymizer(key);
  const hidden = names.hide(name);
  expect(hidden).toMatch(safe);
  expect(names.hide(hidden)).toBe(hidden);
  expect(names.reveal({ target: [hidden] })).toEqual({ target: [name] });
});

test.each([
  '10.0.0.7',
  'ops@example.org',
  'token:8080',
  'sk-orders-worker-1',
  'OrdersServiceOfTheProductionClusterEuWest1Consumer',
  'worker-3',
])('leaves the ordinary name %s unchanged', (name) => expect(createSecretPseudonymizer(key).hide(name)).toBe(name));

test('a placeholder is stable across restarts, differs between secrets, and depends on the key', () => {
  const stateDir = scratchDir();
  const [first, again] = [
    createSecretPseudonymizer(readPseudonymKey(stateDir)),
    createSecretPseudonymizer(readPseudonymKey(stateDir)),
  ];
  expect(again.hide(`a-${token}`)).toBe(first.hide(`a-${token}`));
  expect(first.hide(`a-${token}x`)).not.toBe(first.hide(`a-${token}`));
  expect(createSecretPseudonymizer(readPseudonymKey(scratchDir())).hide(`a-${token}`)).not.toBe(
    first.hide(`a-${token}`),
  );
});

test('an engine gets the real name once it has been observed since the start; pages never contain it', async () => {
  const asked: ActionCall[] = [];
  const take = (call: ActionCall, done: (answer: EngineActionResponse) => void) => {
    asked.push(call);
    done({ status: 'ok', detail: '' });
  };
  const engine = {
    name: 'x',
    actions: new Set(['instance.restart'] as const),
    apply: take,
    readBack: (call: ActionCall, _at: number, done: (answer: EngineActionResponse) => void) => take(call, done),
  };
  const id = createSecretPseudonymizer(key).hide(`worker-${token}`);
  const names = createSecretPseudonymizer(key);
  const [actuator] = withPseudonymizedSecrets(names, { collectors: [], actuators: [engine] }).actuators;
  const spec = { name: 'instance.restart', target: { kind: 'instance', id }, params: {} } as ActionCall['spec'];
  const call: ActionCall = {
    actionId: 'D-1.1',
    incidentId: 'INC-1',
    spec,
    epoch: 1,
    generation: null,
    timeoutMs: 1_000,
  };
  const answers = () =>
    Promise.all([
      new Promise<EngineActionResponse>((done) => actuator!.apply(call, done)),
      new Promise<EngineActionResponse>((done) => actuator!.readBack(call, 0, done)),
    ]);
  expect(await answers()).toMatchObject([{ status: 'refused' }, { status: 'unknown' }]);
  expect(asked).toEqual([]);
  names.hide(`worker-${token}`);
  expect(await answers()).toMatchObject([{ status: 'ok' }, { status: 'ok' }]);
  expect(asked.map((one) => one.spec.target.id)).toEqual([`worker-${token}`, `worker-${token}`]);
  const params = { severity: 2, summary: `${id} is down` } as const;
  const page: ActionCall = { ...call, spec: { name: 'person.page', target: { kind: 'cluster', id: 'lab' }, params } };
  await new Promise((done) => actuator!.apply(page, done));
  expect(asked.at(-1)!.spec).toMatchObject({ params });
});

/** Runs the real agent on a cluster whose worker names contain a token. One worker crashes after two minutes. */
function runOnSecretNames() {
  const files = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!files.ok) throw new Error(JSON.stringify(files.problems));
  const preset = streamSmallPreset();
  const workloads = preset.workloads.map((one) => (one.id === 'worker' ? { ...one, id: `worker-${token}` } : one));
  const cluster = { ...preset, workloads };
  const target = { kind: 'instance', id: `worker-${token}-3` } as const;
  const fault = { id: 'F-1', kind: 'instance-crash', target, atMs: 120_000, lastsMs: null, params: {} } as const;
  const load = { pattern: 'steady', peak: 1, recorded: null } as const;
  const expect = { causes: [], never: [] };
  const world = createSimWorld({
    scenario: { name: 't', about: '', durationMs: 1_200_000, cluster, load, faults: [fault], expect, people: [] },
    seed: 7,
  });
  const names = createSecretPseudonymizer(key);
  const parts = withPseudonymizedSecrets(names, { collectors: [simCollector(world)], actuators: [simActuator(world)] });
  const options = {
    clusterId: world.clusterId,
    slos: world.slos,
    playbooks: files.files.playbooks,
    integrations: [
      { name: 'sim', trust: 'engine', owns: [...entityKinds], actions: [...parts.actuators[0]!.actions] },
    ] as const,
    someoneCanAnswer: false,
    rehearses: true,
    advice: null,
  };
  const agent = createAgentState(options, files.files.policy);
  const rows: JournalRow[] = [];
  const { clock, timer } = world;
  const twin = inlineTwin(clock, timer, world.streams.of('twin'));
  const stores = { journal: memoryJournal(), lease: memoryLease(), killSwitch: memoryKillSwitch(), models: null };
  const shell = createAgentShell(
    agent,
    { clock, timer, ...parts, ...stores, notifiers: [], twin, model: null },
    {
      holder: 'test',
      tickMs: 1_000,
      leaseTtlMs: 30_000,
      onRow: (row) => rows.push(row),
      onStale: () => {},
      onProblem: () => {},
    },
  );
  const agentApi = pseudonymizingAgentApi(names, createLiveAgentApi(agent, clock));
  agentApi.setShell(shell, stores.journal);
  shell.start();
  return { world, rows, face: agentApi, names };
}

test('the agent remediates an instance with a secret in its name, without storing the secret in journal or inventory', () => {
  const { world, rows, face: agentApi, names } = runOnSecretNames();
  world.runUntilMs(world.clock.nowMs() + 5 * 60_000);
  expect(world.truth.actions.map(({ spec }) => spec.target.id)).toContain(`worker-${token}-3`);
  const safe = names.hide(`worker-${token}-3`);
  const journalText = JSON.stringify(rows);
  expect(journalText).toContain(safe);
  expect(journalText).not.toContain('ghp_');
  expect(JSON.stringify(agentApi.inventory())).not.toContain('ghp_');
  expect(redactText(`${safe}: missing`)).toBe(`${safe}: missing`);
});

test("a hold placed by the real name applies to the entity's safe name", async () => {
  const { world, face: agentApi, names } = runOnSecretNames();
  world.runUntilMs(world.clock.nowMs() + 60_000);
  const id = `worker-${token}-3`;
  const user = { id: 'unix:oncall', via: 'cli' } as const;
  void agentApi.submit({
    idempotencyKey: '1',
    person: user,
    command: { type: 'hold', entity: { kind: 'instance', id }, forMs: 3_600_000, why: 'x' },
  });
  world.runUntilMs(world.clock.nowMs() + 5 * 60_000);
  expect([...agentApi.knowledge().holds.keys()]).toEqual([`instance/${names.hide(id)}`]);
  expect(world.truth.actions).toEqual([]);
});

test('passes on the sender of pushed telemetry, which the push quotas depend on', () => {
  const { face: agentApi, names } = runOnSecretNames();
  const pushers: (string | undefined)[] = [];
  pseudonymizingAgentApi(names, {
    ...agentApi,
    observe: (_source, _observations, from) => void pushers.push(from),
  }).observe('otlp', [], 'token:shop');
  expect(pushers).toEqual(['token:shop']);
});
