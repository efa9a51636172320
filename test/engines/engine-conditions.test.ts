import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { declaredCauseIds } from '../../config/causes.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { isConditionTypeACause } from '../../model/conditions/condition.ts';
import { allEngineConditionTypes } from '../../model/conditions/engine-condition-types.ts';
import { type CauseKind, causeTraits } from '../../model/incident.ts';

const root = join(import.meta.dirname, '..', '..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const ids = allEngineConditionTypes.map(({ id }) => id);

/** The kinds that an integration's code constructs, itself or through a shared file in `engines/shared/`. */
function reportedBy(kind: string): string[] {
  const own = globSync(kind === 'sim' ? 'sim/**/*.ts' : `{engines,collectors}/${kind}/**/*.ts`, { cwd: root }).map(
    read,
  );
  // Without this field it reports none, whatever it imports.
  if (!own.some((source) => /\bcomplaints\b/.test(source))) return [];
  const shared = globSync('*.ts', { cwd: join(root, 'engines/shared') })
    .filter((name) => own.some((source) => source.includes(`../shared/${name}'`)))
    .map((name) => read(`engines/shared/${name}`));
  if (own.some((source) => source.includes("/consumers/consumer-lag.ts'")))
    shared.push(read('collectors/shared/consumers/diagnosis.ts'));
  return ids.filter((id) => [...own, ...shared].some((source) => source.includes(`kind: '${id}'`)));
}

test.each(builtInIntegrations)(
  '$kind declares exactly the engine conditions that it reports',
  ({ kind, conditions = [] }) => {
    const declared = conditions.filter((type) => !isConditionTypeACause(type)).map(({ id }) => id);
    expect(declared.sort()).toEqual(reportedBy(kind).sort());
  },
);

test('every engine condition type is declared by an integration', () => {
  const declared = builtInIntegrations.flatMap(({ conditions = [] }) => conditions);
  expect(allEngineConditionTypes.filter((type) => !declared.includes(type))).toEqual([]);
});

test.each(allEngineConditionTypes)('$id names a built-in cause and has its title', ({ title, signal }) => {
  expect(causeTraits[signal.cause as CauseKind]?.title).toBe(title);
});

test('their ids are no causes: `causes:` may use them, and `trigger.causes` may not', () => {
  expect(declaredCauseIds(builtInIntegrations).filter((id) => ids.includes(id))).toEqual([]);
});
