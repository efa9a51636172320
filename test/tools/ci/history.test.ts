import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistory } from '../../../tools/ci/history.ts';
import { scratchDir } from '../../agent/knowledge/records.ts';

test('changes are read without a remote, from a shallow clone, and not at all outside a repository', () => {
  const cwd = scratchDir();
  const script = `git init -q full; cd full
    for file in a b c; do touch $file; git add .; git -c user.name=T -c user.email=t@example.com commit -qm $file; done
    git clone -q --depth 1 "file://$PWD" ../shallow; echo edited >a; touch new; git rev-parse HEAD`;
  const commit = execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim();
  expect(readHistory(join(cwd, 'full'))).toEqual({ commit, changes: [['a', 'new'], ['c'], ['b'], []] });
  expect(readHistory(join(cwd, 'shallow'))).toEqual({ commit, changes: [[], []] });
  expect(readHistory(cwd)).toEqual({ commit: '', changes: [[]] });
});
