import { hash } from 'node:crypto';
import { copyFileSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CustomModels } from '../../../agent/analyze/predict/models/custom-models.ts';
import { createLiveForecasts, updateForecasts } from '../../../agent/analyze/predict/models/live-forecasts.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';
import { OnnxRunner } from '../../../daemon/onnx/runner.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { ModelCard, ModelChange } from '../../../model/prediction/model-card.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';
import { startDaemonLab } from '../lab.ts';

vi.setConfig({ testTimeout: 180_000 });

const fileOf = (name: string) => join(import.meta.dirname, `${name}.onnx`);
const forecast = (name: string, file = fileOf(name)) => ({ task: 'forecast', name, file, minutes: 60 }) as const;
const hourOf = (value: number) => new Array(60).fill(value);

type OpenModels = Awaited<ReturnType<typeof open>>['opened'];

async function open(...configured: { task: 'forecast' | 'failure'; name: string; file: string }[]) {
  const wall = new SimulationKernel(0);
  const problems: string[] = [];
  const models = configured.map(({ task, name, file }) => {
    const sha256 = hash('sha256', readFileSync(file));
    const runner = new OnnxRunner({ file, sha256, task }, { clock: wall, timer: wall }, (problem) =>
      problems.push(problem),
    );
    onTestFinished(() => runner.stop());
    return { name: `${name}@${sha256.slice(0, 8)}`, task, inputs: 60, runner };
  });
  return { opened: { models }, wall, problems };
}

function infer({ models }: OpenModels, input: readonly number[], model = models[0]!.name) {
  return models.find(({ name }) => name === model)!.runner.run(input);
}

/** Simulates a node whose load repeats every hour, a pattern that no built-in model captures. */
function hourlyJob(opened: OpenModels) {
  const monitor = createMonitor({ clusterId: 'test' });
  const state = createLiveForecasts(new CustomModels(opened.models));
  const node = {
    id: 'n',
    zoneId: 'a',
    state: 'ready',
    cordoned: false,
    cpuCores: 4,
    memoryBytes: 1e10,
    diskBytes: null,
    labels: {},
  } as const;
  const gauge = { kind: 'metric', name: 'cpu.utilization', unit: '1', type: 'gauge' } as const;
  let nowMs = 3_600_000_000;
  return async (minutes: number, answers = true) => {
    const records: (ModelCard | ModelChange)[] = [];
    for (const untilMs = nowMs + 60_000 * minutes; nowMs < untilMs; nowMs += 15_000) {
      const from = { source: 'engine', observedAtMs: nowMs };
      const value = 0.3 + ((Math.floor(nowMs / 60_000) * 37) % 60) / 200;
      ingestObservations(monitor, nowMs, [
        { kind: 'inventory', ...from, part: { nodes: [node] } },
        { ...gauge, ...from, entity: { kind: 'node', id: 'n' }, value },
      ]);
      const inventory = monitor.inventory!;
      records.push(
        ...updateForecasts({ monitor, inventory, topology: topologyOf(inventory), slos: [], nowMs }, state).records,
      );
      for (const asked of state.own.takeRequests()) {
        if (asked.type !== 'infer' || !answers) continue;
        state.own.receive({ ...asked, type: 'inferred', output: await infer(opened, asked.input, asked.model) });
      }
    }
    const own = records.findLast((record) => record.type === 'model-card')!.contenders.slice(-2);
    const changes = records.filter((record) => record.type === 'model-change');
    return { own, changes: changes.map(({ change, why }) => `${change}: ${renderStatement(why)}`) };
  };
}

test('of two challenger models, the worse is refused and the better serves until it stops responding', async () => {
  const live = hourlyJob((await open(forecast('last-hour'), forecast('doubled'))).opened);
  expect((await live(30)).own).toMatchObject([{ state: 'needs-history' }, { state: 'needs-history' }]);
  const { own, changes } = await live(150);
  expect(own).toMatchObject([{ state: 'serves', errorRatio: expect.closeTo(0, 5) }, { state: 'refused' }]);
  expect(changes.filter((line) => line.startsWith('refused'))).toEqual([
    expect.stringMatching(/doubled@[0-9a-f]{8} has [\d.]+ times the error of /),
  ]);
  const later = await live(7, false);
  expect(later.changes).toContain('demoted: it gave no forecast for 5 minutes');
  expect(later.own[0]!.state).toBe('silent');
});

test('uses the failure probability of a scikit-learn classifier', async () => {
  const { opened } = await open({ task: 'failure', name: 'heat', file: fileOf('heat') });
  expect(await infer(opened, [0, 0, 0, 25, 25])).toEqual([expect.closeTo(0, 1)]);
  expect(await infer(opened, [0, 0, 0, 50, 50])).toEqual([expect.closeTo(1, 1)]);
});

test('drops a non-finite output without affecting later inferences', async () => {
  const { opened, problems } = await open(forecast('reciprocal'));
  expect(await infer(opened, hourOf(0))).toBeNull();
  expect(await infer(opened, hourOf(2))).toEqual(hourOf(0.5));
  expect(problems).toEqual([expect.stringContaining('non-finite')]);
});

test.each([
  ['is no model', forecast('text', import.meta.filename), /protobuf/],
  ['has another shape', forecast('heat'), /returns 2 numbers; expected 60/],
  ['wants a gigabyte', forecast('greedy'), /alloc/],
])('a file that %s is reported once and gives no output', async (what, model, problem) => {
  const { opened, problems } = await open(model);
  expect(await infer(opened, hourOf(1).slice(what === 'has another shape' ? -5 : 0))).toBeNull();
  expect(problems).toEqual([expect.stringMatching(problem)]);
});

test('stops a hung model, and does not load a changed file under the same name', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'onnx-'));
  const file = join(folder.path, 'model.onnx');
  copyFileSync(fileOf('endless'), file);
  const { opened, wall, problems } = await open(forecast('slow', file));
  const answer = infer(opened, hourOf(1));
  await Promise.resolve();
  wall.runUntilMs(61_000);
  expect(await answer).toBeNull();
  copyFileSync(fileOf('doubled'), file);
  wall.runUntilMs(700_000);
  expect(await infer(opened, hourOf(1))).toBeNull();
  expect(problems).toEqual([expect.stringContaining('no answer within'), expect.stringContaining('has changed')]);
});

test('the daemon keeps forecasting despite a hung model and a missing model', async () => {
  const models = [{ ...forecast('endless'), minutes: 1 }, forecast('missing')];
  const lab = await startDaemonLab('[{ kind: sim }]', builtInIntegrations, 0, {
    keys: `models: ${JSON.stringify(models)}`,
  });
  onTestFinished(lab.close);
  await lab.pass(550);
  await lab.pass(550);
  const { models: cards } = (await lab.call('/v1/models')) as { models: ModelCard[] };
  const { contenders } = cards.find(({ task }) => task === 'forecast')!;
  expect(contenders[0]!.scored).toBeGreaterThan(10);
  expect(contenders.at(-1)).toMatchObject({ model: expect.stringMatching(/^endless@/), state: 'silent' });
  expect(lab.problems).toContainEqual(expect.stringMatching(/^models: missing .*ENOENT/));
});
