import { expect, test } from 'vitest';
import { latestSeriesSnapshot } from '../../../collectors/prometheus/series-snapshot.ts';
import { backfillRanges } from '../../../collectors/prometheus/server-reader.ts';
import { createPrometheusRestartDetector } from '../../../collectors/prometheus/server-restart.ts';
import { buildPrometheusSnapshot } from '../../../collectors/prometheus/snapshot.ts';

const hourMs = 3_600_000;
const nowMs = 1_000_000 * hourMs + 7 * 60_000;

test.each([1, 200, 201, 1_500, 1_000_000])(
  'the backfill of %i series covers four contiguous weeks, oldest first',
  (series) => {
    const parts = backfillRanges(nowMs, series);
    expect(parts.length - 1).toBe(Math.min(28, Math.ceil(series / 200)));
    for (const [index, part] of parts.slice(1).entries()) expect(part.fromMs - parts[index]!.toMs).toBe(hourMs);
    expect(nowMs - parts[0]!.fromMs).toBeGreaterThanOrEqual(28 * 24 * hourMs);
    // The most recent samples are left to live polling.
    expect(nowMs - parts.at(-1)!.toMs).toBeGreaterThanOrEqual(150_000);
  },
);

test('a missing target counts as removed, unless the server has just restarted', () => {
  const seen = (targets: readonly string[], isRemembered: boolean) => {
    const seriesNamed = (name: string, instance: string) => ({
      labels: { __name__: name, job: 'api', instance },
      points: [{ atMs: 0, value: 1 }],
    });
    const series = [
      ...targets.map((instance) => seriesNamed('up', instance)),
      ...(isRemembered ? [seriesNamed('remembered', '')] : []),
    ];
    return buildPrometheusSnapshot(latestSeriesSnapshot(series));
  };
  const whyNot = createPrometheusRestartDetector();
  expect(whyNot(seen(['a:1', 'b:1', 'c:1'], true))).toBeNull();
  expect(whyNot(seen(['a:1'], false))).toContain('has not scraped 2 of 3 targets yet');
  expect(whyNot(seen(['a:1', 'b:1', 'c:1'], false))).toBeNull();
  expect(whyNot(seen(['a:1', 'b:1'], true))).toBeNull();
});
