import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createAgentState } from '../../../../agent/agent-state.ts';
import { step } from '../../../../agent/loop.ts';
import { task } from '../../../../bench/accuracy/backblaze.ts';
import { loadDiskModel, loadPolicy, packageRoot } from '../../../../daemon/agent-files.ts';
import type { DiskReading, TrustLevel } from '../../../../model/observation.ts';
import type { FailurePrediction } from '../../../../model/prediction/forecast.ts';
import { diskWarnings } from '../../../../views/forecasts.ts';

const hourMs = 3_600_000;
const diskModel = loadDiskModel()!;
const loaded = loadPolicy(join(packageRoot(), 'sim', 'policy.yaml'));
const options = { clusterId: 'c', slos: [], playbooks: [], integrations: [], diskModel };
const ids = diskModel.attributes.map((name) => Number(name.slice('smart_'.length)));
const zeros = Object.fromEntries(ids.map((id) => [id, 0]));

type SmartHistory = (day: number) => Record<number, number | undefined>;

function agentOf(stored: Map<string, string>) {
  if (!loaded.ok) throw new Error('the policy of the simulator has mistakes');
  const alone = { someoneCanAnswer: true, rehearses: false, advice: null };
  return createAgentState({ ...options, ...alone }, loaded.policy, undefined, stored);
}

/** Polls the disks four times a day for 40 days. */
function watch(
  histories: Record<string, SmartHistory>,
  { restarts = false, trust = 'queried' as TrustLevel, kept: stored = new Map() } = {},
) {
  let agent = agentOf(stored);
  const predictions: FailurePrediction[] = [];
  for (let hour = 0; hour < 40 * 24; hour += 6) {
    if (restarts && hour % (7 * 24) === 0) agent = agentOf(stored);
    const nowMs = (1_000 + hour) * hourMs;
    const observations = Object.entries(histories).map(([serial, history]): DiskReading => {
      const raw = { ...zeros, ...history(hour / 24) } as DiskReading['raw'];
      const entity = { kind: 'node', id: 'node-1' } as const;
      const disk = { device: 'sda', serial, sizeBytes: 4e12, hour: 20_000 + hour, raw };
      return { kind: 'disk', source: 'server', observedAtMs: nowMs, entity, ...disk };
    });
    const { records, requests } = step(agent, nowMs, [{ type: 'observed', source: 'server', trust, observations }]);
    predictions.push(...records.filter((record) => record.type === 'failure-prediction'));
    for (const request of requests) if (request.type === 'keep-model') stored.set(request.key, request.text);
  }
  return {
    predictions,
    warnings: (afterHours: number) => diskWarnings(agent.knowledge, predictions.at(-1)!.atMs + afterHours * hourMs),
  };
}

const from = (first: number, every: number, day: number) => Math.max(0, Math.floor((day - first) / every));
const histories: Record<string, SmartHistory> = {
  sound: (day) => ({ 12: from(0, 9, day) }),
  scratched: () => ({ 5: 8 }),
  crumbling: (day) => ({ 187: from(10, 2, day), 197: 8 * from(12, 3, day), 198: 8 * from(12, 3, day) }),
  healed: (day) => (day >= 5 && day < 9 ? { 187: 60, 197: 400, 198: 400 } : { 187: day < 5 ? 0 : 60 }),
};

/** The alarms that the accuracy benchmark raises for the same disk histories, given one row per changed value. */
async function measured() {
  const root = mkdtempSync(join(tmpdir(), 'homeostat-disks-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const input = join(root, 'backblaze', 'input');
  const rows = Object.entries(histories).flatMap(([serial, history]) => {
    const days = Array.from({ length: 40 }, (_, day) => ids.map((id) => history(day)[id] ?? 0).join());
    return days.flatMap((values, day) => (values === days[day - 1] ? [] : `${serial},${20_000 + 24 * day},${values}`));
  });
  mkdirSync(input, { recursive: true });
  writeFileSync(join(input, 'events.csv'), [`drive,hour,${diskModel.attributes}`, ...rows].join('\n'));
  writeFileSync(
    join(input, 'drives.csv'),
    ['drive,model,size_tb', ...Object.keys(histories).map((one) => `${one},m,4`)].join('\n'),
  );
  const [scores, threshold, alarms] = (await task.run(root, root)).map((file) =>
    readFileSync(file, 'utf8').trim().split('\n'),
  );
  const raised = scores!.map((line) => line.split(',')).filter(([, , score]) => Number(score) >= Number(threshold));
  return alarms!.map((line) => {
    const { drive, probability } = JSON.parse(line);
    return { drive, hour: Number(raised.find(([name]) => name === drive)![1]), probability };
  });
}

test.each([false, true])(
  'disk alarms start at the same hour as in the accuracy benchmark (restarts: %s)',
  async (restarts) => {
    const { predictions } = watch(histories, { restarts });
    const alarms = [...Map.groupBy(predictions, ({ disk }) => disk!.serial)].map(([drive, own]) => {
      return { drive, hour: 19_000 + own[0]!.atMs / hourMs, probability: own.at(-1)!.probability };
    });
    expect(alarms.map(({ drive }) => drive)).toEqual(['healed', 'crumbling']);
    expect(alarms).toEqual((await measured()).reverse());
  },
);

test('each failing disk of a node gets a warning with its SMART counts, until its readings stop', () => {
  const { warnings } = watch(histories);
  expect(warnings(1)).toEqual([
    expect.stringMatching(
      /^disk node-1 sda \(crumbling\) may fail within 30 d \(\d+%\); uncorrectable errors 14 \(SMART 187, up from 0\)/,
    ),
    expect.stringContaining('pending sectors 0 (SMART 197, was 400)'),
  ]);
  expect(warnings(2)).toEqual([]);
});

test('input unlike the training data raises no alarm: a flash disk, a packed counter, a burst between daily readings', () => {
  const { predictions } = watch({
    flash: (day) => ({ ...histories.crumbling!(day), 10: undefined }),
    packed: (day) => ({ 5: 8, 188: day < 3 ? 0 : 2 ** 47 }),
    burst: (day) => (day === 0.5 ? histories.healed!(6) : {}),
  });
  expect(predictions).toEqual([]);
});

test('pushed disk readings raise no alarm', () =>
  expect(watch(histories, { trust: 'pushed' }).predictions).toEqual([]));

test.each(['{', '[{"hour":1,"values":[]}]'])('an invalid stored disk history (%s) is discarded', (text) => {
  const stored = new Map([['disk crumbling', text]]);
  expect(watch(histories, { kept: stored }).predictions).toEqual(watch(histories).predictions);
});
