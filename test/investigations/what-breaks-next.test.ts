import { expect, test } from 'vitest';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { forecastChartData } from '../../web/chart-data.ts';
import { playNight } from '../views/bad-night.ts';
import { exhaustionForecasts } from '../views/exhaustion-records.ts';

const night = await playNight('two-faults', 1);
const forecasts = exhaustionForecasts(night.nowMs());
for (const forecast of forecasts) applyRecordToKnowledge(night.api.knowledge(), forecast);

test.each([
  ['what breaks next, and when?', ['node-1', 'worker-2', 'data-db-0']],
  ['what will fail next?', ['node-1', 'worker-2', 'data-db-0']],
  ['when will the disk be full?', ['node-1', 'data-db-0']],
  ['디스크는 언제 가득 차?', ['node-1', 'data-db-0']],
  ['when will worker run out of memory?', ['worker-2']],
])('"%s" is answered from the list', async (text, names) => {
  const request = { text, follows: false, place: 'test', reader: publicReadAccess('viewer') };
  const { answer, understood } = await night.api.investigator.ask(request);
  expect([understood, answer.match(/node-1|worker-2|data-db-0|separately/g)]).toEqual([true, names]);
});

test('the web UI charts a resource from the history of its forecast', () => {
  const [, { entity, metric, earlier }] = forecasts;
  const [first] = forecastChartData(night.api.queryContext(), entity, metric)?.rows ?? [];
  expect(first?.[1]).toBe(earlier?.[0]?.value);
});
