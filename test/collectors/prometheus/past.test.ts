import { expect, test } from 'vitest';
import { pastBefore } from '../../../collectors/prometheus/look.ts';
import { watchMemory } from '../../../collectors/prometheus/memory.ts';
import { momentOf } from '../../../collectors/prometheus/moment.ts';
import { pictureOf } from '../../../collectors/prometheus/picture.ts';

const hourMs = 3_600_000;
const nowMs = 1_000_000 * hourMs + 7 * 60_000;

test.each([1, 200, 201, 1_500, 1_000_000])(
  'of %i series the past is four weeks in one piece, the oldest first',
  (series) => {
    const parts = pastBefore(nowMs, series);
    expect(parts.length - 1).toBe(Math.min(28, Math.ceil(series / 200)));
    for (const [index, part] of parts.slice(1).entries()) expect(part.fromMs - parts[index]!.toMs).toBe(hourMs);
    expect(nowMs - parts[0]!.fromMs).toBeGreaterThanOrEqual(28 * 24 * hourMs);
    // What is present is told by itself.
    expect(nowMs - parts.at(-1)!.toMs).toBeGreaterThanOrEqual(150_000);
  },
);

test('a target that goes is gone, but not where the server has just begun', () => {
  const seen = (targets: readonly string[], isRemembered: boolean) => {
    const said = (name: string, instance: string) => ({
      labels: { __name__: name, job: 'api', instance },
      points: [{ atMs: 0, value: 1 }],
    });
    const series = [
      ...targets.map((instance) => said('up', instance)),
      ...(isRemembered ? [said('remembered', '')] : []),
    ];
    return pictureOf(momentOf(series, null));
  };
  const whyNot = watchMemory();
  expect(whyNot(seen(['a:1', 'b:1', 'c:1'], true))).toBeNull();
  expect(whyNot(seen(['a:1'], false))).toContain('has not scraped 2 of 3 targets yet');
  expect(whyNot(seen(['a:1', 'b:1', 'c:1'], false))).toBeNull();
  expect(whyNot(seen(['a:1', 'b:1'], true))).toBeNull();
});
