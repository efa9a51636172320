import type { Signal } from '../signal.ts';
import { type Statement, statement } from '../statement.ts';

export type ExhaustionFacts = Extract<Statement, { code: 'runs-out' }>['values'];

/** What a signal says about a resource that runs out; undefined for any other, such as a trend towards an SLO's bound. */
export function exhaustionOfSignal({ explanation }: Pick<Signal, 'explanation'>): ExhaustionFacts | undefined {
  const inner = explanation.code === 'hearsay' ? explanation.values.what : explanation;
  return typeof inner !== 'string' && inner.code === 'runs-out' ? inner.values : undefined;
}

export function exhaustionTitle(
  entity: string,
  {
    resource,
    part,
    pattern,
    isFull,
    doubt,
  }: Pick<ExhaustionFacts, 'resource' | 'part' | 'pattern' | 'isFull' | 'doubt'>,
): Statement {
  if (pattern === 'expiry') return statement(isFull ? 'has-expired' : 'will-expire', { entity });
  if (isFull) return statement('has-run-out', { entity, resource, part });
  return statement('will-run-out', { entity, resource, part, ...(doubt && { doubt }) });
}

export const isExhaustionTitle = ({ code }: Statement): boolean =>
  code === 'will-run-out' || code === 'has-run-out' || code === 'will-expire' || code === 'has-expired';
