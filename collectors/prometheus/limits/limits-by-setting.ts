import type { SettingLimit } from '../../../model/prediction/limit.ts';
import { isNamedAfter, wordsOfName } from '../../../model/prediction/name-words.ts';
import { type FoundLimit, foundType, neverRunsOut } from './found-limit.ts';
import { fillsByDesign } from './limits-by-name.ts';

/** A metric without one of these words may be a counter, which grows in a healthy program too. */
const levelWord = /\b(length|size|depth|backlog|current|active|pending|waiting|queued|open|inflight|inuse|used)\b/;
const otherWord = /\b(limit|capacity|config|setting|variable)\b|\b(total|count|sum|created)$/;

/**
 * The metrics that are named after a setting of some workload. The monitor keeps only the series of such a workload,
 * and gives each the value that it has there.
 */
export function limitsBySetting(metrics: readonly string[], settings: readonly SettingLimit[]): FoundLimit[] {
  if (settings.length === 0) return [];
  return metrics.flatMap((metric): FoundLimit | [] => {
    const words = wordsOfName(metric).join(' ');
    if (!levelWord.test(words) || [otherWord, neverRunsOut, fillsByDesign].some((no) => no.test(words))) return [];
    const values = settings.flatMap(({ setting = '', value }) => (isNamedAfter(metric, setting) ? value : []));
    if (values.length === 0) return [];
    const unit = /\bbyte\b/.test(words) ? 'By' : '{item}';
    const type = { ...foundType(metric, words, unit), name: metric, isLimitedBySetting: true } as const;
    const limit = Math.max(...values);
    return { name: metric, origin: 'setting', value: metric, limit, form: 'used', type, isDoubtful: false };
  });
}
