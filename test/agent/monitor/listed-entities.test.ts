import { expect, test } from 'vitest';
import { ListedEntities } from '../../../agent/monitor/listed-entities.ts';
import { mergeInventory } from '../../../agent/monitor/merge-inventory.ts';
import { workerInstance } from '../analyze/detectors/analysis-harness.ts';

test('an instance is listed exactly while the inventory has it', () => {
  const all = [...'abcd'].map((id) => workerInstance(id));
  const entities = new ListedEntities();
  for (const ids of ['abc', 'abc', 'ac', 'ad', 'abcd', '', 'd']) {
    const parts = [
      { source: 'engine', observedAtMs: 0, part: { instances: all.filter(({ id }) => ids.includes(id)) } },
    ];
    const inventory = mergeInventory('test', { integrations: [], parts, silent: new Set() }, null, 0);
    for (const id of 'dabbcdabcd') expect(entities.has({ kind: 'instance', id }, inventory)).toBe(ids.includes(id));
  }
});
