import type { LimitDoubt } from '../../prediction/limit.ts';
import { type ExhaustionPattern, resourceKindOf } from '../../prediction/resource.ts';
import { formatAmountOfTimeUnit } from '../../text.ts';
import { dayMs, hourMs, minuteMs } from '../../time.ts';
import { t, translated } from '../language.ts';
import { formatMetricValue, formatRoundedDuration } from './numbers.ts';

interface NamedResource {
  readonly resource: string;
  readonly part: string | null;
}

interface Usage {
  readonly used: number;
  readonly limit: number;
  readonly unit: string;
}

/** Such as `disk space (/data)`. */
export function formatResource({ resource, part }: NamedResource): string {
  const noun = resourceKindOf(resource)?.noun;
  return `${noun === undefined ? resource : translated(noun)}${part === null ? '' : ` (${part})`}`;
}

/** A time left, to no more digits than a forecast supports: `40 s`, `7 min`, `5.5 h`, `3.2 d`. */
export function formatTimeLeft(ms: number): string {
  if (ms >= 2 * dayMs) return formatAmountOfTimeUnit(String(Number((ms / dayMs).toPrecision(2))), 'd');
  if (ms >= 2 * hourMs) return formatAmountOfTimeUnit(String(Number((ms / hourMs).toPrecision(2))), 'h');
  if (ms >= 1.5 * minuteMs) return formatAmountOfTimeUnit(String(Math.round(ms / minuteMs)), 'min');
  return formatRoundedDuration(Math.max(1, Math.round(ms / 1_000)) * 1_000);
}

/** Like `formatMetricValue`, with larger units for disks. */
export function formatResourceAmount(value: number, unit: string): string {
  if (unit !== 'By' || value < 2 ** 31) return formatMetricValue(value, unit);
  return value < 2 ** 41 ? formatMetricValue(value / 2 ** 30, 'GiB') : formatMetricValue(value / 2 ** 40, 'TiB');
}

const formatUsage = ({ used, limit, unit }: Usage): string =>
  t`${formatResourceAmount(used, unit)} of ${formatResourceAmount(limit, unit)} (${Math.round((100 * used) / limit)} %)`;

function formatGrowth(perMs: number, unit: string, overMs: number): string {
  const amount = (ms: number) => formatResourceAmount(perMs * ms, unit);
  if (overMs >= 2 * dayMs) return t`+${amount(dayMs)} a day`;
  return overMs >= 2 * hourMs ? t`+${amount(hourMs)} an hour` : t`+${amount(minuteMs)} a minute`;
}

/** A user's resource that belongs to no host or instance is an entity of its own name. */
const isOwnEntity = ({ entity, resource }: NamedResource & { entity: string }): boolean =>
  entity.split('/')[0] === resource;

/** Messages about resources that run out. */
export const exhaustionMessages = {
  /** The explanation of a signal. Diagnosis and titles read the other values. */
  'runs-out': (
    it: NamedResource & {
      pattern: ExhaustionPattern;
      isFull: boolean;
      peersAlike: boolean;
      doubt?: LimitDoubt;
      clientIds?: readonly string[];
      all: readonly string[];
    },
  ) => (it.pattern === 'expiry' ? it.all.join('; ') : `${formatResource(it)} ${it.all.join('; ')}`),
  'will-run-out': (it: NamedResource & { entity: string; doubt?: LimitDoubt }) => {
    if (it.doubt === 'no-limit') return t`${it.entity} uses ever more ${formatResource(it)}`;
    if (it.doubt === 'unknown-kind') return t`${it.entity} may run out of ${formatResource(it)}`;
    return isOwnEntity(it) ? t`${it.entity} will run out` : t`${it.entity} will run out of ${formatResource(it)}`;
  },
  'has-run-out': (it: NamedResource & { entity: string }) =>
    isOwnEntity(it) ? t`${it.entity} has run out` : t`${it.entity} has run out of ${formatResource(it)}`,
  'will-expire': ({ entity }: { entity: string }) => t`${entity} will expire`,
  'has-expired': ({ entity }: { entity: string }) => t`${entity} has expired`,
  'resource-grows': (it: Usage & { perMs: number; overMs: number }) =>
    t`${formatUsage(it)}, ${formatGrowth(it.perMs, it.unit, it.overMs)} for ${formatTimeLeft(it.overMs)}`,
  'grows-without-limit': (it: Omit<Usage, 'limit'> & { perMs: number; overMs: number }) =>
    t`${formatResourceAmount(it.used, it.unit)}, ${formatGrowth(it.perMs, it.unit, it.overMs)} for ${formatTimeLeft(it.overMs)}`,
  'resource-consumer': (it: { kind: 'process' | 'peer' | 'path'; text: string; gained: number; unit: string }) => {
    const gained = formatResourceAmount(it.gained, it.unit);
    if (it.kind === 'path') return t`${it.text} has grown by ${gained}`;
    return it.kind === 'peer'
      ? t`its connections with ${it.text} have grown by ${gained}`
      : t`the process ${it.text} has taken ${gained} more`;
  },
  'usage-fell': (it: NamedResource & { from: number; to: number }) =>
    t`${formatResource(it)} fell from ${Math.round(100 * it.from)} % to ${Math.round(100 * it.to)} % of the limit`,
  'resource-stalls': (it: Usage) => t`${formatUsage(it)}, and not falling`,
  'resource-full': (it: Usage) => t`${formatUsage(it)} in use`,
  'runs-out-in': (it: { inMs: number; soonestMs: number; latestMs: number }) =>
    it.inMs <= 1_000
      ? t`at its limit`
      : t`limit in ${formatTimeLeft(it.inMs)} (${formatTimeLeft(it.soonestMs)} to ${formatTimeLeft(it.latestMs)})`,
  'time-left': ({ ms }: { ms: number }) => formatTimeLeft(ms),
  'expires-in': ({ inMs }: { inMs: number }) =>
    inMs > 0 ? t`expires in ${formatTimeLeft(inMs)}` : t`expired ${formatTimeLeft(-inMs)} ago`,
  'usual-peak': (it: { above: number; unit: string }) =>
    t`its usual peak adds ${formatResourceAmount(it.above, it.unit)}`,
  'load-did-not-rise': () => t`the load has not risen with it`,
  'follows-load': ({ factor }: { factor: number }) =>
    t`it follows the load, which rose ${Number(factor.toPrecision(2))} times`,
  'peers-are-steady': ({ count }: { count: number }) => t`its ${count} peers are steady`,
  'replicas-grow-alike': ({ count }: { count: number }) => t`${count} replicas grow alike`,
  'began-with-version': ({ text }: { text: string }) => t`it began with version ${text}`,
  'leak-recurs': (it: { times: number; everyMs: number }) =>
    t`it recurs about every ${formatTimeLeft(it.everyMs)} (earlier occurrences: ${it.times})`,
  'may-level-off': () => t`it may still level off`,
  'free-node-memory': () => t`Find the process that grows, and restart or move it; or add memory.`,
  'add-capacity': () => t`Add replicas or raise the limit; a restart will not help while the load lasts.`,
};
