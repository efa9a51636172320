import { expect, test } from 'vitest';
import { nameCulprits } from '../../daemon/discovery/name-culprits.ts';
import type { StackService } from '../../daemon/discovery/stack.ts';
import { scanCondition } from '../../model/conditions/scan-condition.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { templated } from '../../model/statement.ts';

const calls: Record<string, readonly string[]> = { web: ['api'], api: ['cache', 'db'], cache: [], db: [] };

/** Each finding's service, and the culprit that it names. */
function scan(types: Record<string, string>, db: Partial<StackService> = {}): string[] {
  const services = Object.entries(calls).map(
    ([id, dependsOn]) =>
      ({ id, dependsOn, isManaged: true, desired: 1, ready: 1, ...(id === 'db' && db) }) as StackService,
  );
  const findings = Object.entries(types).map(([id, type]) =>
    scanCondition(type, { kind: 'workload', id }, { summary: templated('') }),
  );
  return nameCulprits(findings, { services, queues: [] }, []).map(({ entity, evidence }) =>
    [entity.id, ...evidence.map((text) => renderStatement(text).match(/is (\w+)/)?.[1])].join(' > '),
  );
}

const failing = { web: 'requests-failing', api: 'requests-failing' };

test('the deepest failing service comes first, and its callers name it', () => {
  expect(scan(failing)).toEqual(['api', 'web > api']);
});

test('a dependency that is down outranks one that fails', () => {
  expect(scan({ ...failing, cache: 'requests-failing', db: 'crash-loop' }, { ready: 0 })).toEqual([
    'db',
    'web > db',
    'api > db',
    'cache',
  ]);
});

test('neither log text nor a lost scrape target makes a culprit', () => {
  const types = { api: 'requests-failing', cache: 'errors-logged', db: 'target-down' };
  expect(scan(types, { ready: 0, isManaged: false })).toEqual(['api', 'cache', 'db']);
});
