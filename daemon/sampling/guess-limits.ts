import type { LimitedResource, SettingLimit } from '../../model/prediction/limit.ts';
import { isSecretSetting } from '../../model/secrets/names.ts';
import { amountOf, type Setting, settingKey } from './settings.ts';

const mebibyte = 2 ** 20;
const limitWord = /\b(max\w*|limit|quota|capacity)\b|max\b/;
/** Times, rates, floors, and the sizes of single things. */
const noAmount =
  /\b(min|idle|spare|timeout|time|lifetime|age|ttl|ms|s|secs?|seconds?|interval|retry|retries|attempts|errors?|rate|ratio|percent\w*|per|stack|body|upload|packet|port)\b/;
/** These limit only a small part of a resource. */
const onePart = /\b(requests?|work|sort|temp|tmp|table|backlog|plan|query)\b/;
const metricLeast = 8;
const guessesMax = 50;

/** The first row whose words a name has says what it is about. Smaller values limit something else. */
const subjects: readonly { resource: LimitedResource; words: RegExp; least: number; needsLimitWord?: false }[] = [
  { resource: 'descriptors', words: /\b(open files|nofile|fds|descriptors)\b/, least: 32 },
  { resource: 'threads', words: /\b(thread|worker)s? pool size\b/, least: 16, needsLimitWord: false },
  { resource: 'threads', words: /(\b|max)(threads?|workers?|children|processes)\b/, least: 16 },
  { resource: 'disk', words: /\bretention (size|bytes)\b/, least: mebibyte, needsLimitWord: false },
  { resource: 'disk', words: /\b(disk|storage|store)\b/, least: mebibyte },
  {
    resource: 'memory',
    words: /\bxmx\b|\b(cache|heap) (size|bytes|[kmg]i?b)\b/,
    least: 8 * mebibyte,
    needsLimitWord: false,
  },
  { resource: 'memory', words: /(\b|max)(mem|memory|heap|rss|cache)\b/, least: 8 * mebibyte },
  { resource: 'ports', words: /\bpool size\b/, least: 8, needsLimitWord: false },
  { resource: 'ports', words: /\bpool\b|\b(db|database|open) (max )?conn/, least: 8 },
  { resource: 'connections', words: /(\b|max)(conn|conns|connections?|clients?|sessions)\b/, least: 8 },
];

export const wordsOfSetting = (name: string): string =>
  settingKey(name.replace(/([a-z])([A-Z])/g, '$1_$2')).replace(/[_.]+/g, ' ');

/** What a number stands for in a setting whose name ends in a unit, such as `CACHE_MB`. */
export function unitInName(name: string): number {
  const [, prefix] = /\b([kmg])i?b$/.exec(wordsOfSetting(name)) ?? [];
  return prefix === undefined ? 1 : 1_024 ** ('kmg'.indexOf(prefix) + 1);
}

/** The settings that hold an amount, each with the value that is in force. */
export function numericSettings(settings: readonly Setting[]): Setting[] {
  const last = new Map(settings.map((setting) => [settingKey(setting.name), setting]));
  return [...last.values()].filter(({ name, value }) => amountOf(value) !== null && !isSecretSetting(name));
}

/** Whether the name says that it bounds something that can pile up. */
export function namesBound(name: string): boolean {
  const words = wordsOfSetting(name);
  return limitWord.test(words) && !noAmount.test(words);
}

/** The settings whose names read like a limit. A name does not say whether work fails there. */
export function guessLimits(settings: readonly Setting[]): SettingLimit[] {
  return numericSettings(settings)
    .flatMap(({ name, value: text, source, path }): SettingLimit | [] => {
      const words = wordsOfSetting(name);
      const subject = subjects.find(
        (row) => row.words.test(words) && (row.needsLimitWord === false || limitWord.test(words)),
      );
      const value = amountOf(text, unitInName(name)) ?? 0;
      const { resource, least } = subject ?? { resource: 'metric', least: metricLeast };
      if (value < least || (subject ? noAmount.test(words) || onePart.test(words) : !namesBound(name))) return [];
      return { resource, value, source, setting: name, ...(path && { path }), kind: 'unknown', statedBy: null };
    })
    .slice(-guessesMax);
}
