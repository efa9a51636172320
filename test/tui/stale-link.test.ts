import { expect, test } from 'vitest';
import { statusAgeMaxMs, watchForStaleLink } from '../../tui/stale-link.ts';
import { recordedUiSnapshot } from './fixture.ts';

test('an open link counts as lost until a new status arrives', () => {
  const { link, status } = recordedUiSnapshot();
  const judge = watchForStaleLink();
  expect(judge(link, status, 0)).toBe(link);
  expect(judge(link, status, statusAgeMaxMs)).toBe(link);
  expect(judge(link, status, statusAgeMaxMs + 1)).toMatchObject({ state: 'lost', sinceMs: 0 });
  expect(judge(link, { ...status! }, statusAgeMaxMs + 2)).toBe(link);
});
