import { afterAll, expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { forecastsText } from '../../cli/commands/forecast/forecast.ts';
import type { Forecast } from '../../model/prediction/forecast.ts';
import { forecastsView } from '../../views/forecasts.ts';
import { fakeAgent } from '../api/fixture.ts';
import { exhaustionForecasts } from '../views/exhaustion-records.ts';
import { forecast, startMs } from '../views/records.ts';
import { createCliTestBench } from './fixture.ts';

const bench = createCliTestBench();
afterAll(() => bench.remove());

const renderForecast = (limit: Partial<NonNullable<Forecast['limit']>>) => {
  const knowledge = createKnowledge();
  applyRecordToKnowledge(knowledge, { ...forecast, limit: { ...forecast.limit!, ...limit } });
  return forecastsText(forecastsView(knowledge, { nowMs: startMs, inventory: null }), { isAll: true });
};

test('shows the time to a limit with its interval, and a bound beyond the horizon as later', () => {
  const text = renderForecast({ crossMsP10: 60_000, crossMsP50: 120_000, crossMsP90: null });
  expect(text).toMatch(/2 min +1 min to later/);
});

test('names the horizon, and shows no interval, for a limit that is not reached within it', () => {
  const text = renderForecast({ crossMsP10: null, crossMsP50: null, crossMsP90: null });
  expect(text).toMatch(/not within 15 min +-/);
  expect(text).not.toContain('later');
});

test('begins with what breaks next, and lists the other series only on request', async () => {
  const [, volume] = exhaustionForecasts();
  await bench.serve(fakeAgent([volume, { ...forecast, limit: null }]));
  const { stdout } = await bench.run('forecast');
  expect(stdout).toMatch(/^WHAT BREAKS NEXT \(1\)\n.*data-db-0.*--all/s);
  expect(stdout).not.toContain('no limit');
  expect((await bench.run('forecast --all')).stdout).toContain('no limit');
  expect((await bench.run('forecast --columns resource')).stdout).toMatch(/^RESOURCE\n/);
  expect(JSON.parse((await bench.run('forecast -o json')).stdout)).toMatchObject({
    breaksNext: [{ entity: volume.entity, stage: 'listed', chart: { limit: volume.limit?.value } }],
    forecasts: [{ exhaustion: { resource: 'disk' } }, { metric: 'memory.usage' }],
    predictions: [],
  });
});
