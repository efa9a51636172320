import type { Profile } from '../../../config/profile.ts';
import { wordsOfName } from '../../../model/prediction/name-words.ts';
import { resourceMetricsOf, termsOf } from '../resources/usage-rows.ts';
import { connectionWord, type FoundLimit, foundType, neverRunsOut } from './found-limit.ts';

/** In each list, the word that says it best comes first. */
const limitWords = ['limit', 'quota', 'capacity', 'max', 'maximum', 'total', 'size'];
const floorWords = ['limit', 'min', 'minimum', 'threshold'];
const usedWords = ['used', 'usage', 'inuse', 'busy', 'acquired'];
const freeWords = ['available', 'avail', 'remaining', 'free'];
const presentWords = ['active', 'current', 'connected', 'open', 'inflight', 'num', 'allocated'];
const valueWords = [...usedWords, ...freeWords, ...presentWords];
const settingWords = ['config', 'configured', 'setting', 'variable'];
const fillers = ['global', 'status', 'stat', 'count', 'number', 'length', 'depth', 'of', 'in', 'byte'];
const roleWords = new Set([...limitWords, ...floorWords, ...valueWords, ...settingWords, ...fillers]);

export const fillsByDesign =
  /cache|\b(lru|ring|buffer pool|retention|wal|binlog|segment|memtable|batch|idle|peak|progress)\b/;

interface Name {
  readonly metric: string;
  readonly program: string;
  readonly words: readonly string[];
  /** What it measures, whatever the order of the words. */
  readonly subject: string;
}

function parse(metric: string): Name {
  const [program = '', ...words] = wordsOfName(metric);
  const nouns = words
    .map((word) => (connectionWord.test(word) ? 'connection' : word === 'mem' ? 'memory' : word))
    .filter((word) => !roleWords.has(word));
  return { metric, program, words, subject: [...new Set(nouns)].sort().join(' ') };
}

const textOf = ({ program, words }: Name): string => [program, ...words].join(' ');
const has = ({ words }: Name, list: readonly string[]): boolean => list.some((word) => words.includes(word));
/** `total` and `size` more often name a counter or a usage. */
const saysLimit = (name: Name): boolean => has(name, limitWords.slice(0, -2));
const isValue = (name: Name): boolean =>
  !saysLimit(name) && !has(name, [...floorWords, ...settingWords]) && name.words.at(-1) !== 'total';

export const namesLimit = (metric: string): boolean => saysLimit(parse(metric));

function bestFirst(names: readonly Name[], list: readonly string[]): Name[] {
  const rankOf = ({ words }: Name) => [...list, null].findIndex((word) => word === null || words.includes(word));
  return names.toSorted((a, b) => rankOf(a) - rankOf(b) || a.words.length - b.words.length);
}

/** Null if the second is no limit of the first. */
function formOf(value: Name, limit: Name): FoundLimit['form'] | null {
  const isSameUnit = has(value, ['byte']) === has(limit, ['byte']) || /memory|disk|storage/.test(value.subject);
  // `max_used` is a peak.
  if (!isSameUnit || (has(limit, usedWords) && !has(limit, ['limit']))) return null;
  if (has(limit, freeWords)) return has(value, freeWords) && has(limit, floorWords) ? 'floor' : null;
  const isWhole = has(limit, limitWords) && has(value, [...usedWords, ...freeWords]);
  if (saysLimit(limit) ? limit.words.at(-1) === 'total' : !isWhole) return null;
  return has(value, freeWords) ? 'free' : 'used';
}

function bestPair(values: readonly Name[], limits: readonly Name[]): FoundLimit[] {
  for (const limit of bestFirst(limits, limitWords))
    for (const value of bestFirst(values.filter(isValue), valueWords)) {
      const form = formOf(value, limit);
      // The page cache takes up free memory.
      if (form === null || (has(value, ['free']) && value.subject.includes('memory'))) continue;
      const type = foundType(value.metric, textOf(limit), has(value, ['byte']) ? 'By' : '{item}');
      const isDoubtful = form !== 'floor' && !has(limit, ['limit', 'quota', ...settingWords]);
      const { metric, subject } = value;
      return [{ name: metric, origin: 'names', subject, value: metric, limit: limit.metric, form, type, isDoubtful }];
    }
  return [];
}

function pairsOfProgram(all: readonly Name[]): FoundLimit[] {
  // A program that evicts is meant to fill its memory.
  const evicts = all.some(({ metric }) => /evict/i.test(metric));
  const names = all.filter(
    (name) =>
      !neverRunsOut.test(textOf(name)) &&
      !fillsByDesign.test(name.words.join(' ')) &&
      !(evicts && /^$|memory|item|key|entrie/.test(name.subject)),
  );
  // Any count of present connections is a part of those that the whole program may have.
  const connections = names.filter(
    (name) => has(name, presentWords) && /connection|backend$|^backend /.test(name.subject),
  );
  return [...Map.groupBy(names, ({ subject }) => subject)].flatMap(([subject, group]) => {
    if (subject !== 'connection') return bestPair(group, group);
    // A bare `connections` may count all since the start.
    const choices = [group.filter((name) => has(name, valueWords)), connections, group];
    return choices.flatMap((values) => bestPair(values, group)).slice(0, 1);
  });
}

/** Pairs the metrics whose names differ only in words such as `used` and `max`. What a profile reads is left to it. */
export function limitsByName(metrics: readonly string[], profiles: readonly Profile[]): FoundLimit[] {
  const [known, listed] = [resourceMetricsOf(profiles), new Set(metrics)];
  // These exporters describe hosts, containers or objects, and no program of their own.
  const platforms = profiles
    .flatMap(({ resources }) => resources.filter(({ of }) => of !== 'target').flatMap(termsOf))
    .map(({ from }) => parse(from).program);
  const isOfSummary = (metric: string) => listed.has(metric.replace(/(_(count|max|sum))?$/, '_sum'));
  const names = metrics.filter((metric) => !isOfSummary(metric)).map(parse);
  return [...Map.groupBy(names, ({ program }) => program)]
    .flatMap(([program, own]) => (platforms.includes(program) ? [] : pairsOfProgram(own)))
    .filter(({ value, limit }) => !known.has(value) && !known.has(String(limit)));
}
