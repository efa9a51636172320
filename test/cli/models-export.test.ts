import { afterAll, beforeAll, expect, test } from 'vitest';
import { FailureSamples } from '../../agent/analyze/predict/failure/samples.ts';
import { advanceForecastModels, createSeriesModels } from '../../agent/analyze/predict/models/series-models.ts';
import { serializeForecastModels } from '../../agent/analyze/predict/models/stored-state.ts';
import { stateFiles } from '../../config/state-files.ts';
import { createControlRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { openSqliteModelStore } from '../../stores/model-store-sqlite.ts';
import { incident, startMs } from '../views/records.ts';
import { createCliTestBench } from './fixture.ts';

const bench = createCliTestBench();
const entity = { kind: 'node', id: 'n' } as const;
const at = (minute: number) => startMs + minute * 60_000;
const time = (minute: number) => new Date(at(minute)).toISOString();
const labels = { incident: 'INC-0001', feedback: 'wrong-cause', cause: 'node-crash' } as const;

/** Minute i has the value i, except minute 5, which is missing. Node n has an incident from minute 70 to 75. */
beforeAll(() => {
  const identity = { key: 'node/n:cpu.utilization', entity, metric: 'cpu.utilization', unit: '1', startedAtMs: 0 };
  const series = createSeriesModels(identity, startMs / 60_000 - 1);
  for (let minute = 0; minute < 80; minute++) advanceForecastModels(series, minute === 5 ? Number.NaN : minute);
  const samples = new FailureSamples();
  samples.tick(at(60));
  samples.add({ atMs: at(60), nodeId: 'n', input: [1, 0, 0, 40, 45], failed: true }, true, at(70));
  samples.add({ atMs: at(61), nodeId: 'a,"b"', input: [0, 0, 0, 24, 24], failed: null }, false, at(70));
  const { key, text } = samples.tick(at(70))!;
  const store = openSqliteModelStore(stateFiles(bench.folder).models, expect.unreachable);
  store.save(identity.key, serializeForecastModels(series));
  store.save(key, text);
  store.close();
  const about = { incidentId: incident.id, untilMs: at(1_000) };
  bench.journal([
    { ...incident, entity, atMs: at(75), openedAtMs: at(70), resolvedAtMs: at(75), state: 'resolved', signalIds: [] },
    {
      ...createControlRecord('feedback', at(76), verbatimStatement('the node was down')),
      ...about,
      feedback: { ...about, says: labels.feedback, cause: labels.cause, personId: 'ann', shapes: [], denied: [] },
    },
  ]);
});
afterAll(bench.remove);

test('a forecast row has its input, the measured outcomes, and the feedback on an incident within its hour', async () => {
  const { stdout } = await bench.run('models export --task forecast --minutes 2 -o json');
  const rows = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const rowAt = (minute: number) => rows.find((row) => row.time === time(minute));
  expect(rowAt(4)).toMatchObject({ x1: 2, x2: 3, y1: 4, y2: null, y3: 6, y60: 63, incident: null, feedback: null });
  expect(rowAt(6)).toBeUndefined();
  expect(rowAt(7)).toMatchObject({ x1: 4, x2: 6 });
  expect(rowAt(30)).toMatchObject({ y50: 79, y51: null, ...labels });
  expect(rowAt(76)).toMatchObject({ incident: null });
});

test('a failure row has its outcome, weight and feedback, and an unknown outcome is empty', async () => {
  expect((await bench.run('models export --task failure')).stdout.trim().split('\n')).toEqual([
    expect.stringMatching(/^time,node,x1_\w+,x2_\w+,x3_\w+,x4_\w+,x5_\w+,y,weight,incident,feedback,cause$/),
    `${time(60)},node/n,1,0,0,40,45,1,1,INC-0001,wrong-cause,node-crash`,
    `${time(61)},"node/a,""b""",0,0,0,24,24,,1,,,`,
  ]);
});

test.each([
  ['', '--task'],
  ['orders', 'there is no entry orders'],
  ['--task failure --stride 2', 'forecasts only'],
  ['--task forecast --minutes 20000', 'is not between 1 and 10080'],
  ['--task forecast --metric queue.depth', 'no training data'],
])('`models export %s` fails and prints no rows', async (rest, message) => {
  const { exitCode, stdout, stderr } = await bench.run(`models export ${rest}`);
  expect([exitCode > 0, stdout, stderr]).toEqual([true, '', expect.stringContaining(message)]);
});
