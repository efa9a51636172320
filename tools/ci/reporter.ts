import { appendFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import type { FileResult } from './summary.ts';

const receivedLinesMax = 5;
const firstLine = (text = '') => text.replace(/\n.*/s, '').slice(0, 300);

/** A message abbreviates large values, and a test that passes on its retry prints no diff anywhere else. */
function withError(test: TestCase): string {
  const { message, diff = '' } = test.result().errors?.[0] ?? {};
  const received = stripVTControlCharacters(diff).match(/^\+ (?!Received$).*/gm) ?? [];
  return [`${test.name}: ${firstLine(message)}`, ...received.slice(0, receivedLinesMax).map(firstLine)].join('\n    ');
}

function resultOf(module: TestModule): FileResult {
  const tests = [...module.children.allTests()];
  const notPassed = tests.filter((test) => test.result().state !== 'passed');
  const outsideTests = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  const { collectDuration, duration } = module.diagnostic();
  return {
    file: module.relativeModuleId,
    wallMs: collectDuration + duration,
    cpuMs: module.meta().cpuMs ?? 0,
    passed: tests.length - notPassed.length,
    failures: [
      ...outsideTests.map(({ message }) => firstLine(message)),
      ...notPassed.map((test) => (test.result().state === 'failed' ? withError(test) : `${test.name}: skipped`)),
    ],
    retries: tests.filter((test) => test.diagnostic()?.retryCount).map(withError),
  };
}

/** Writes a line as each file ends, so that a suite whose time runs out keeps the results that it has. */
export default class FileResultReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const report = process.env.HOMEOSTAT_CI_REPORT;
    if (report === undefined) throw new Error('Set HOMEOSTAT_CI_REPORT to the file for the results.');
    appendFileSync(report, `${JSON.stringify(resultOf(module))}\n`);
  }
}
