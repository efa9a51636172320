import { phrase } from '../../model/messages/language.ts';
import type { Signal } from '../../model/signal.ts';
import { type Statement, templated } from '../../model/statement.ts';

/** What a `quorum-at-risk` signal means for users. */
export function quorumImpactTitle({ entity: { id }, severity, explanation: { code } }: Signal): Statement {
  if (code === 'state-hidden') return templated(phrase('The state of {0} cannot be read'), id);
  const [lost, atRisk] =
    code === 'partitions-ill'
      ? [phrase('Partitions of {0} reject writes'), phrase('Partitions of {0} are under-replicated')]
      : [phrase('{0} rejects all writes'), phrase('{0} stops at the next failure')];
  return templated(severity === 'critical' ? lost : atRisk, id);
}

/** What a `slo-burn` or `quorum-at-risk` signal means for users. */
export const signalImpactTitle = (signal: Signal): Statement =>
  signal.kind === 'slo-burn' ? templated(phrase('{0} misses its SLO'), signal.entity.id) : quorumImpactTitle(signal);
