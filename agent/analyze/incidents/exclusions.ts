import { entityKey } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import type { RecoveryFacts } from '../../knowledge/recovery-facts.ts';
import type { Exclusions } from '../signals/exclusions.ts';
import { withoutTrust } from '../signals/finding.ts';
import type { IncidentBook } from './book.ts';

/** No baseline of recent samples reaches back farther, ms. */
const recoveredKeptMs = 3_600_000;

/** By the incidents of one level of trust: pushed telemetry must not freeze the baselines of an engine's. */
export function exclusionsOf(
  book: IncidentBook,
  { accepted }: RecoveryFacts,
  trust: Signal['trust'],
  nowMs: number,
): Exclusions {
  book.recovered = book.recovered.filter(({ atMs }) => Math.abs(nowMs - atMs) < recoveredKeptMs);
  // A public host is scanned all day, and its baselines must go on learning.
  const isExcluded = (one: Signal) => one.trust === trust && one.condition?.security === undefined;
  const open = [...book.cases.values()].flatMap(({ signals }) => [...signals.values()]).filter(isExcluded);
  const spans = [
    ...open.map((signal) => ({ signal, atMs: Number.POSITIVE_INFINITY })),
    ...book.recovered.filter(({ signal }) => isExcluded(signal)),
  ].map(({ signal, atMs }) => ({ key: entityKey(signal.entity), fromMs: signal.sinceMs, toMs: atMs }));
  const levels = [...accepted.values()].flat().filter(({ signal }) => signal.trust === trust);
  return {
    spans: Map.groupBy(spans, ({ key }) => key),
    symptoms: new Map(open.map((signal) => [withoutTrust(signal.id), signal])),
    ceilings: new Map(
      levels.flatMap(({ signal, ceiling }) => (ceiling === null ? [] : [[withoutTrust(signal.id), ceiling]])),
    ),
  };
}
