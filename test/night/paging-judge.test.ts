import { expect, test } from 'vitest';
import type { NotificationMessage } from '../../agent/ports.ts';
import { PagingJudge } from './paging-judge.ts';
import type { World } from './world.ts';

/** Every request fails until `harmedS`, and these messages reach the pager. */
function failuresOf(harmedS: number, sent: Record<number, Partial<NotificationMessage>>, actedAtS?: number) {
  const stack = { account: { api: { good: 0, bad: 0 }, worker: { good: 0, bad: 0 } }, depth: 0 };
  const pages: Partial<NotificationMessage>[] = [];
  const judge = new PagingJudge({ stack, watched: { pages } } as unknown as World);
  for (let atS = 0; atS < 300; atS++) {
    stack.account.api[atS < harmedS ? 'bad' : 'good'] += 5;
    if (sent[atS]) pages.push({ incidentId: 'INC-0001', severity: 2, ...sent[atS] });
    judge.judgeSecond(atS, actedAtS);
  }
  return [...judge.failures];
}

test('lasting harm needs a page, and a notice is none', () => {
  expect(failuresOf(300, { 90: { kind: 'notice' } })).toEqual([expect.stringContaining('no page is open')]);
  expect(failuresOf(300, { 90: { kind: 'page' } })).toEqual([]);
});

test('brief harm needs no page, and a trial gets more time', () => {
  expect([...failuresOf(100, {}), ...failuresOf(300, {}, 60)]).toEqual([]);
});

test('"resolved" may follow the harm, but not be sent during it', () => {
  const sent = { 90: { kind: 'page' }, 150: { kind: 'resolve' } } as const;
  expect(failuresOf(170, sent)).toEqual([expect.stringContaining('"resolved" was sent at 150 s')]);
  expect(failuresOf(100, sent)).toEqual([]);
});
