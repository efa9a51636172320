import { flatMap } from '../../../model/collections/flat-map.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { hasSameItems } from '../../../model/collections/same-data.ts';
import { entityKey } from '../../../model/entity.ts';
import { isDoubt, isLag, type Signal } from '../../../model/signal.ts';
import type { RecoveryFacts } from '../../knowledge/recovery-facts.ts';
import type { BaselineExclusions } from '../signals/exclusions.ts';
import { withoutTrustSuffix } from '../signals/finding.ts';
import { isAlertSymptom, isPushed } from '../signals/trust.ts';
import type { IncidentRegistry } from './incident-registry.ts';

/** How long a recovered signal is still excluded from baselines. No short-term baseline looks back further. */
const recoveredRetentionMs = 3_600_000;

/** The last result for each kind of source, which stays valid while it has the same inputs. */
const lastBuilt = memoizeWeak(
  (_: IncidentRegistry) => new Map<Signal['trust'], { inputs: readonly object[]; exclusions: BaselineExclusions }>(),
);

/**
 * Lists the incident periods that baselines must not learn from. Uses either the pushed signals or the others, so that
 * forged telemetry cannot freeze trusted baselines.
 */
export function buildBaselineExclusions(
  registry: IncidentRegistry,
  { accepted }: RecoveryFacts,
  trust: 'pushed' | undefined,
  nowMs: number,
): BaselineExclusions {
  registry.recovered = registry.recovered.filter(({ atMs }) => Math.abs(nowMs - atMs) < recoveredRetentionMs);
  // Security conditions are not excluded: a public host is scanned all day, and its baselines must keep learning.
  // Nor are alerts, which may fire for weeks, or doubts, which are mostly harmless. A lag is listed, since its
  // detector follows it for as long as its incident is open.
  const isExcluded = (signal: Signal) =>
    isPushed(signal) === isPushed({ trust }) &&
    signal.condition?.security === undefined &&
    !isAlertSymptom(signal) &&
    (!isDoubt(signal) || isLag(signal));
  const open: Signal[] = [];
  for (const { signals } of registry.cases.values())
    for (const one of signals.values()) if (isExcluded(one)) open.push(one);
  const recovered = registry.recovered.filter(({ signal }) => isExcluded(signal));
  const levels = flatMap(accepted.values(), (some) =>
    some.filter(({ signal }) => isPushed(signal) === isPushed({ trust })),
  );
  const inputs = [...open, ...recovered, ...levels];
  const last = lastBuilt(registry).get(trust);
  if (last !== undefined && hasSameItems(inputs, last.inputs)) return last.exclusions;
  const spans = [...open.map((signal) => ({ signal, atMs: Number.POSITIVE_INFINITY })), ...recovered].map(
    ({ signal, atMs }) => ({ key: entityKey(signal.entity), fromMs: signal.sinceMs, toMs: atMs }),
  );
  const exclusions: BaselineExclusions = {
    spans: Map.groupBy(spans, ({ key }) => key),
    symptoms: new Map(open.map((signal) => [withoutTrustSuffix(signal.id), signal])),
    ceilings: new Map(
      levels.flatMap(({ signal, ceiling }) => (ceiling === null ? [] : [[withoutTrustSuffix(signal.id), ceiling]])),
    ),
  };
  lastBuilt(registry).set(trust, { inputs, exclusions });
  return exclusions;
}
