import { entityKey } from '../../../model/entity.ts';
import type { CauseKind } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { throwingServiceSuspects } from './call-causes.ts';
import { type DiagnosisContext, type Hypothesis, signalAsEvidence } from './hypothesis.ts';
import { rankSuspects } from './ranking.ts';

export interface ScoredHypothesis {
  readonly hypothesis: Hypothesis;
  readonly confidence: number;
}

const suspectsMax = 5;
const cluesMax = 3;
/** A hypothesis with lower confidence counts as ruled out. */
const confidenceMin = 0.1;

/**
 * Returns leads to investigate when no cause is confident. Low-confidence hypotheses come first. Services that
 * throw exceptions and the other entities with a signal in the incident follow by rank, with confidence 0.
 */
export function rankedSuspects(scored: readonly ScoredHypothesis[], context: DiagnosisContext): ScoredHypothesis[] {
  const open = scored
    .filter(({ hypothesis, confidence }) => confidence >= confidenceMin && hypothesis.clues.some((c) => c.weight > 0))
    .toSorted((a, b) => b.confidence - a.confidence);
  const throwing = throwingServiceSuspects(context).map((hypothesis) => ({ hypothesis, features: { throws: true } }));
  const named = new Set([...open, ...throwing].map(({ hypothesis }) => entityKey(hypothesis.entity)));
  const others = context.own.filter((signal) => signal.clearedAtMs === null && !named.has(entityKey(signal.entity)));
  const leads = rankSuspects([...throwing, ...bySignals(others)]);
  return [...open, ...leads.map(({ hypothesis }) => ({ hypothesis, confidence: 0 }))].slice(0, suspectsMax);
}

/** One suspect for each entity. It cites its change first, and then its earliest signals. */
function bySignals(signals: readonly Signal[]) {
  const ordered = signals.toSorted((a, b) => Number(isChange(b)) - Number(isChange(a)) || a.sinceMs - b.sinceMs);
  return [...Map.groupBy(ordered, ({ entity }) => entityKey(entity)).values()].flatMap((about) => {
    const first = about[0]!;
    const kind = isChange(first) ? 'suspected-change' : suspectedCauseByKind[first.entity.kind];
    if (kind === undefined) return [];
    const clues = about.slice(0, cluesMax).map((signal) => signalAsEvidence(signal, 1));
    return [{ hypothesis: { kind, entity: first.entity, clues, notSeen: [] }, features: { changed: isChange(first) } }];
  });
}

const suspectedCauseByKind: Readonly<Partial<Record<Signal['entity']['kind'], CauseKind>>> = {
  node: 'suspected-node',
  instance: 'suspected-instance',
  workload: 'suspected-capacity',
  queue: 'suspected-overload',
};

function isChange({ kind, entity }: Signal): boolean {
  return kind === 'changed' && entity.kind === 'workload';
}
