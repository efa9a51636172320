import type { ReportedCondition } from '../conditions/condition.ts';
import { conditionTitle } from '../conditions/condition-lines.ts';
import { causeTraits, isBuiltInCause } from '../incident.ts';
import { phrase, translated } from '../messages/language.ts';
import { renderStatement } from '../messages/render-statement.ts';
import type { Statement } from '../statement.ts';

/**
 * The title of a cause, such as `worker-5 leaked memory`. A cause that is not built in uses its condition's title, or
 * else its id.
 */
export function causeTitle(
  kind: string,
  name: string,
  condition?: Pick<ReportedCondition, 'title' | 'entity' | 'reason' | 'object'>,
): string {
  if (isBuiltInCause(kind)) return translated(causeTraits[kind].title).replace('*', () => name);
  return condition === undefined ? `${name}: ${kind}` : renderStatement(conditionTitle(condition));
}

/** The title of an `instance-crash` whose exit code is that of a graceful shutdown; else null. */
export function gracefulExitTitle(cause: {
  readonly evidenceAgainst?: readonly { readonly text: Statement | string }[];
}): string | null {
  const isGraceful = cause.evidenceAgainst?.some(({ text }) => typeof text !== 'string' && text.code === 'polite-exit');
  return isGraceful ? phrase('* exited') : null;
}
