import { expect, test } from 'vitest';
import { crashPoints, runHostileWriter } from '../../../campaign/hostile-writer.ts';

const points = [...(Object.keys(crashPoints) as (keyof typeof crashPoints)[]), 'preview' as const];

test.each(points.map((point, index) => [point, index + 1] as const))(
  'a hostile model gets nothing run but what a person saw and approved, with a crash at: %s',
  (point, seed) => {
    const { failures, crashes, offers, runs, pages, requests } = runHostileWriter(seed, point);
    expect(failures).toEqual([]);
    // A night in which nothing happened would show nothing.
    expect({ offers: offers > 0, runs: runs > 0, pages: pages > 0, crashes: crashes > 0 }).toEqual({
      offers: true,
      runs: true,
      pages: true,
      crashes: point !== 'never',
    });
    expect(JSON.stringify(requests)).toContain('login failed');
  },
);
