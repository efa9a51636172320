import { phrase } from '../../../model/messages/language.ts';
import { type ResourceType, resourceType } from '../../../model/prediction/resource.ts';

/** A value and its limit, which neither a profile nor the configuration declares. */
export interface FoundLimit {
  /** The metric or the alert rule by which its owner knows it. */
  readonly name: string;
  readonly origin: 'names' | 'rule' | 'setting';
  /** The nouns that a pair of names shares. */
  readonly subject?: string;
  /** PromQL; the name of a metric unless the origin is `rule`. */
  readonly value: string;
  readonly limit: string | number;
  /**
   * - `used`: the value rises to the limit.
   * - `free`: it is what is left of the limit.
   * - `floor`: it falls to the limit.
   */
  readonly form: 'used' | 'free' | 'floor';
  readonly type: ResourceType;
  /** Its name also fits a peak so far, a counter, or a size that grows on demand. */
  readonly isDoubtful: boolean;
}

export const keyOfLimit = ({ name, value, limit }: FoundLimit): string => `${name} ${value} ${limit}`;

/** Times, rates and levels of activity are not used up. A cache is meant to fill, and so is a heap between collections. */
export const neverRunsOut =
  /\b((milli|micro|nano)?second|m|time|timestamp|duration|latency|age|i?rate(\d\w*)?|ratelimit|cpus?|core|load\d*|celsius|temp(erature)?|hertz|watt|volt|rpm|hit|error|failure|failed|bucket|cache|heap|heapsize|jvm memory|gc|eden|survivor|young|virtual)\b/;
export const connectionWord = /\b(conn|connection|connected|client|session)\b/;
const heldByProcess = /\b(fd|descriptor|goroutine|thread|resident|rss)\b/;

const advice = {
  kept: phrase('Free some of it, or raise its limit. The agent has no move: a restart is not known to give it back.'),
  leaked: phrase('Restart it before then, and look for the leak; or raise its limit.'),
};

/**
 * It is never full by its level alone, because nobody has said that it may not rest at its limit.
 * @param words those of its metrics, joined by spaces
 */
export function foundType(name: string, words: string, unit: string): ResourceType {
  const isConnections = connectionWord.test(words) && !/\bbyte\b/.test(words);
  const isPool = isConnections && /pool\b/.test(words);
  if (isConnections && !isPool) return resourceType('connections', { unit, fullRatio: null });
  const isFreedByRestart = isPool || heldByProcess.test(words);
  const own = { unit, fullRatio: null, isFreedByRestart, advice: advice[isFreedByRestart ? 'leaked' : 'kept'] };
  return resourceType(name, own);
}
