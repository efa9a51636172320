import { beforeAll, describe, expect, test } from 'vitest';
import { simulateScenario } from '../../chaos/run.ts';
import { demoScenario, loadDemoAgentFiles, startDemo } from '../../cli/commands/demo/demo.ts';
import { createDemoProgressPrinter } from '../../cli/commands/demo/progress.ts';
import { demoReportHtml } from '../../cli/commands/demo/report.ts';
import { demoStories } from '../../cli/commands/demo/stories.ts';
import { demoSummaryLines } from '../../cli/commands/demo/summary.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import { minuteMs } from '../../model/time.ts';
import { createTrueSeriesRecorder } from '../../sim/series-log.ts';
import { DemoWalk } from '../../tui/demo-walk.ts';
import { untranslatedWords, withoutMarkup } from '../model/untranslated-words.ts';
import { scenarioOf } from './world-of.ts';

const shell = { env: {}, workDir: '/' };

/** The shipped day without its quiet hours: only the faults named, at these minutes. */
function shortDay(minutes: number, starts: Record<string, number>, { asksForAll = false, params = {} } = {}) {
  const whole = demoScenario();
  const faults = whole.faults
    .filter(({ kind }) => kind in starts)
    .map((fault) => ({ ...fault, atMs: (starts[fault.kind] ?? 0) * minuteMs, params: { ...fault.params, ...params } }));
  const causes = whole.expect.causes.filter(({ kind }) => kind in starts);
  const scenario = { ...whole, durationMs: minutes * minuteMs, faults, expect: { ...whole.expect, causes } };
  const lines: string[] = [];
  const demo = startDemo(1, {
    scenario,
    asksForAll,
    onRecord: createDemoProgressPrinter((line) => lines.push(line)),
  });
  return { ...demo.finish(), lines, api: demo.run.api };
}

describe('a slow database, a crashed broker and a bad deploy', () => {
  const starts = { 'slow-service': 8, 'instance-crash': 25, 'bad-deploy': 30 };
  let day: ReturnType<typeof shortDay>;
  beforeAll(() => {
    day = shortDay(38, starts);
  });

  test('under the preset, every fault is named and ends, and every change was approved', () => {
    expect(day.scored).toMatchObject({ causesExact: true, mitigated: true, harmfulActions: 0, invariantsBroken: [] });
    for (const { decisionId } of day.scored.actionLog) expect(day.lines.join()).toContain(`${decisionId} approved by`);
    expect(demoSummaryLines(day).join(' ')).toMatch(/preset ask@1.*simulated operator/);
  });

  test('a dependency that is only milliseconds slower is named, and no worker is added', () => {
    const { scored } = day;
    // One page is for the database, and one for each request that waits a minute for its approver.
    expect(scored).toMatchObject({ causesExact: true, mitigated: true, needlessActions: 0, pages: 3 });
    expect(scored.actionLog.map(({ action, target }) => `${action} ${target}`)).toEqual([
      'instance.restart broker-2',
      'workload.rollback worker',
    ]);
  });

  test('the quorum warning joins the incident of the broker that is starting', () => {
    expect(day.scored.incidents).toBe(3);
  });

  test('each progress line starts with its record, and the refusal names its rule', () => {
    expect(day.lines.filter((line) => !/^(signal|forecast|incident|plan|verdict|action|outcome) /.test(line))).toEqual(
      [],
    );
    expect(day.lines.filter((line) => line.includes(' deny '))).toEqual([expect.stringContaining('limits.keepQuorum')]);
  });

  test("the stories' losses add up to the day's, and say where automation does better", () => {
    const stories = demoStories(day);
    const totals = ([0, 1, 2] as const).map((column) => sum(stories.map(({ sloMsLost }) => sloMsLost[column])));
    expect(totals).toEqual([day.scored.sloMsLost, day.scored.sloMsLostReactive, day.scored.sloMsLostNoAgent]);
    expect(stories.map(({ automation }) => automation.includes('less than Homeostat'))).toEqual([true, false, false]);
  });

  test('the summary has expected and measured results, in 80 columns without a frame', () => {
    const text = demoSummaryLines(day).join('\n');
    expect(text).toMatch(/^PLAN +EXPECTED +MEASURED\nD-\d/m);
    expect(text).toContain('This day is scripted');
    expect(text.split('\n').filter((line) => line.length > 80 || /[│─]|People/.test(line))).toEqual([]);
  });

  test('the terminal UI stops at the page and at the refusal, and then goes on', () => {
    const walk = new DemoWalk(() => day.api.knowledge());
    const stops = day.run.rows.flatMap(({ record }) => {
      if (record.type !== 'approval') walk.see(record);
      const stop = walk.current();
      walk.advance(5_000);
      return stop?.incidentId ?? [];
    });
    expect(stops).toEqual(['INC-0001', 'INC-0002']);
  });
});

test('a leak is foreseen and costs nothing, and the report charts it', () => {
  const day = shortDay(25, { 'memory-leak': 2 }, { params: { rate: (16 * 1024 ** 2) / minuteMs } });
  expect(demoStories(day)[0]?.agent).toMatch(/^Warned \d+ min/);
  const page = demoReportHtml(day, shell);
  expect(page).toContain('<h1>SLO time lost on a scripted day: none.');
  expect(page).toMatch(/aria-label="memory\.usage of gateway-1: memory \d+\sMiB of 512\sMiB/);
  expect(page).toContain('>without the agent</text>');
  // The date comes from `Intl`, and names are not translated.
  expect(untranslatedWords(withoutMarkup(inLanguage('marked', () => demoReportHtml(day, shell))))).toEqual([
    'Monday',
    'January',
    'Homeostat',
    'gateway',
  ]);
});

test('if nobody approves, neither the summary nor the report claims a repair', () => {
  const day = shortDay(9, { 'bad-deploy': 5 }, { asksForAll: true });
  expect(demoSummaryLines(day).join('\n')).toContain('not remediated: bad-deploy worker');
  expect(demoReportHtml(day, shell)).not.toContain('simulated operator');
  expect(demoReportHtml(day, shell)).toContain('Changed nothing.');
});

test("recording a world's series does not change the simulation", () => {
  const scenario = scenarioOf({ duration: '10m', faults: ['at: 2m, kind: instance-hang, target: worker-4'] });
  const hashOf = (more: object) =>
    simulateScenario(scenario, 1, { ...loadDemoAgentFiles(), ...more }).world.stateHash();
  expect(hashOf({ onWorld: createTrueSeriesRecorder().watch })).toBe(hashOf({}));
});
