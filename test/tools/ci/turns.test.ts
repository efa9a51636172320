import { describe, expect, test } from 'vitest';
import { parseSuites, readSuites } from '../../../tools/ci/suites.ts';
import { budgetMinutes, chooseSuites, costOf } from '../../../tools/ci/turns.ts';

const suites = readSuites();
const runs = (count: number, ...changes: string[][]) =>
  Array.from({ length: count }, (_, index) => chooseSuites(suites, { commit: `c${index}`, changes }));

describe('the table of suites', () => {
  test('a file is in the first row that matches, or else a suite of its own in the stage of its engine', () => {
    const files = ['e2e/a', 'e2e/ab', 'e2e/kubernetes-new', 'contract/new'].map((name) => `test/${name}.test.ts`);
    expect(parseSuites('a docker always e2e/a\nb docker 3 e2e/a*', files)).toMatchObject(
      ['docker', 'docker', 'kubernetes', 'test'].map((stage, index) => ({ stage, files: [files[index]] })),
    );
  });

  test.each(['a docker soon e2e/a', 'a docker 3', 'a docker 3 e2e/gone', 'a docker 3 e2e/a {x, y}'])(
    'the row "%s" is refused with its line',
    (row) => expect(() => parseSuites(`# head\n${row}`, ['test/e2e/a.test.ts'])).toThrow('.ci/suites:2'),
  );

  test('any two suites fit into the budget', () => {
    expect(suites.filter((suite) => costOf(suite) > budgetMinutes / 2)).toEqual([]);
  });
});

describe('turns', () => {
  test('one commit always gets the same suites', () => {
    expect(runs(5)).toEqual(runs(5));
  });

  test('a change to everything stays within the budget, and keeps conformance and a repair on both engines', () => {
    const always = ['docker', 'kubernetes'].flatMap((engine) => [`${engine}-conformance`, `${engine}-repair`]);
    for (const chosen of runs(10, ['package-lock.json', ...suites.flatMap(({ files }) => files)])) {
      expect(chosen.reduce((sum, suite) => sum + costOf(suite), 0)).toBeLessThanOrEqual(budgetMinutes);
      expect(chosen.map(({ name }) => name)).toEqual(expect.arrayContaining(always));
    }
  });

  test.each([
    ['engines/hadoop/client.ts', 'data-engines'],
    ['examples/mlflow/README.md', 'mlflow'],
    ['test/e2e/kubernetes-on-call.test.ts', 'kubernetes-on-call'],
  ])('a change to %s runs %s, whatever changed before it', (path, name) => {
    for (const chosen of runs(10, [path], ['engines/docker/client.ts', 'stores/journal.ts']))
      expect(chosen.map((suite) => suite.name)).toContain(name);
  });

  test('a change to the executor gives the first turn to a suite that acts', () => {
    for (const chosen of runs(30, ['agent/execute/verify.ts']))
      expect(chosen.find(({ minutes }) => minutes !== 'always')?.stage).not.toBe('test');
  });

  test('every suite gets a turn, although each commit changes Kubernetes', () => {
    expect(new Set(runs(300, ['engines/kubernetes/client.ts']).flat())).toEqual(new Set(suites));
  });
});
