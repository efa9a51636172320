import { hash } from 'node:crypto';
import { matchesGlob } from 'node:path';
import type { History } from './history.ts';
import type { Suite } from './suites.ts';

/** The sum over the suites that take a turn. None may cost more than half, so that the first two always fit. */
export const budgetMinutes = 20;

/** Every suite that acts on an engine runs through these. */
const sharedSources = '{{agent/execute,engines/shared,test/e2e/fixture}/**,package-lock.json}';

/** A suite that runs alone keeps both lanes of live tests empty. */
export const costOf = ({ minutes, files }: Suite): number =>
  minutes === 'always' ? 0 : minutes * (files.length === 0 ? 2 : 1);

/** The suites whose own sources changed, the latest change first; then those that a change of shared code reaches. */
function affected(suites: readonly Suite[], { changes }: History): Suite[] {
  const tests = ({ files, sources }: Suite, path: string) =>
    files.includes(path) || (sources !== undefined && matchesGlob(path, sources));
  const direct = changes.flatMap((paths) => suites.filter((suite) => paths.some((path) => tests(suite, path))));
  const isSharedChanged = changes.flat().some((path) => matchesGlob(path, sharedSources));
  return [...direct, ...suites.filter(({ stage }) => isSharedChanged && stage !== 'test')];
}

/**
 * The suites of a run, in order. The commit shuffles those that take turns, and the first of them runs whatever has
 * changed: otherwise a folder that is edited daily would keep the others out for good.
 */
export function chooseSuites(suites: readonly Suite[], history: History): Suite[] {
  const lot = ({ name }: Suite) => Number.parseInt(hash('sha256', `${history.commit} ${name}`).slice(0, 12), 16);
  const drawn = suites.filter(({ minutes }) => minutes !== 'always').sort((a, b) => lot(a) - lot(b));
  const changed = affected(drawn, history);
  const chosen = suites.filter(({ minutes }) => minutes === 'always');
  let leftMinutes = budgetMinutes;
  for (const suite of new Set([...changed.slice(0, 1), ...drawn.slice(0, 1), ...changed, ...drawn])) {
    if (costOf(suite) > leftMinutes) continue;
    leftMinutes -= costOf(suite);
    chosen.push(suite);
  }
  return chosen;
}
