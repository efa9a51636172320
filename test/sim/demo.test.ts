import { expect, test } from 'vitest';
import { simulateScenario } from '../../chaos/run.ts';
import { compareDemoDay } from '../../cli/commands/demo/day-comparison.ts';
import { loadDemoAgentFiles } from '../../cli/commands/demo/demo.ts';
import { demoReportHtml } from '../../cli/commands/demo/report.ts';
import { demoSummaryLines } from '../../cli/commands/demo/summary.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { createTrueSeriesRecorder } from '../../sim/series-log.ts';
import { untranslatedWords, withoutMarkup } from '../model/untranslated-words.ts';
import { scenarioOf } from './world-of.ts';

function dayWith(faults: readonly string[], isAlone = false) {
  const files = loadDemoAgentFiles();
  const series = createTrueSeriesRecorder();
  const policy = isAlone ? { ...files.policy, mode: 'observe' as const } : files.policy;
  const scenario = scenarioOf({ duration: '45m', faults });
  return compareDemoDay(simulateScenario(scenario, 1, { ...files, policy, onWorld: series.watch }), series);
}

const leak = 'at: 5m, kind: memory-leak, target: worker-5, rate: 12MiB/min';
const hang = 'at: 2m, kind: instance-hang, target: worker-4';

test('the demo ends with expected and measured results, in 80 columns without a frame', () => {
  const day = dayWith([leak, hang]);
  const lines = demoSummaryLines(day).join('\n').split('\n');
  expect(lines[0]).toMatch(/^WHAT HAPPENED +EXPECTED +MEASURED$/);
  expect(lines.filter((line) => line.length > 80 || /[│─]/.test(line))).toEqual([]);
  expect(lines.join('\n')).toMatch(/worker-5 leaked memory +memory\.usage of worker-5 +1\d\d MiB after/);
  expect(lines.join('\n')).toMatch(/SLO time lost .*; without the agent \d+ min/);
});

test("the report's first sentence states the faults and their cost, and it charts the series that had a limit", () => {
  const day = dayWith([leak]);
  const page = demoReportHtml(day);
  // The date comes from `Intl`, not from the message catalogue.
  expect(untranslatedWords(withoutMarkup(inLanguage('marked', () => demoReportHtml(day))))).toEqual([
    'Monday',
    'January',
  ]);
  expect(page).toMatch(/<h1>One thing went wrong, and no order was late\./);
  expect(page).toMatch(/aria-label="memory\.usage of worker-5: memory \d+\sMiB of 512\sMiB/);
  expect(page).toContain('>without the agent</text>');
});

test('the report shows faults that were not remediated', () => {
  expect(demoReportHtml(dayWith([hang], true))).toContain(
    'One thing went wrong, none remediated, and orders were late for',
  );
});

test("recording a world's series does not change the simulation", () => {
  const scenario = scenarioOf({ duration: '10m', faults: [hang] });
  const hashOf = (more: object) =>
    simulateScenario(scenario, 1, { ...loadDemoAgentFiles(), ...more }).world.stateHash();
  expect(hashOf({ onWorld: createTrueSeriesRecorder().watch })).toBe(hashOf({}));
});
