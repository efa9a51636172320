import { expect, test } from 'vitest';
import { limitTable } from '../../../agent/guard/limit-table.ts';
import { planKinds } from '../../../model/plans/plan-kind.ts';
import { guardContextFor } from './expected-checks.ts';

test('each limit has a name of its own, and the checks of a plain restart carry it', () => {
  const context = guardContextFor({});
  expect(new Set(limitTable.map(({ name }) => name)).size).toBe(limitTable.length);
  for (const { name, check } of limitTable) {
    expect(name).toMatch(/^[a-z][\w.]+$/);
    for (const result of [check(context)].flat()) expect(`${result.name}.`.slice(0, name.length + 1)).toBe(`${name}.`);
  }
});

test('no limit gains or loses an exemption unnoticed', async () => {
  const rows = limitTable.map(({ name, check, binds, ...exemptions }) => {
    const spared = ([...planKinds, 'undo'] as const).filter((kind) => !binds.includes(kind));
    return `${name} (${check.name}) spares [${spared.join(', ')}] ${JSON.stringify(exemptions)}\n`;
  });
  await expect(rows.join('')).toMatchFileSnapshot('golden/limit-exemptions.txt');
});
