import type { ReportedCondition } from '../conditions/condition.ts';
import { conditionTitle } from '../conditions/condition-lines.ts';
import { type BuiltInCause, causeTraits, isBuiltInCause } from '../incident.ts';
import { phrase, translated } from '../messages/language.ts';
import { renderStatement } from '../messages/render-statement.ts';
import type { Statement } from '../statement.ts';

type EvidenceTexts = readonly { readonly text: Statement | string }[];

/**
 * The title of a cause, such as `worker-5 leaked memory`. A cause that is not built in uses its condition's title, or
 * else its id.
 */
export function causeTitle(
  kind: string,
  name: string,
  condition?: Pick<ReportedCondition, 'title' | 'entity' | 'reason' | 'object'>,
  evidenceAgainst?: EvidenceTexts,
): string {
  if (isBuiltInCause(kind)) return translated(causeTemplate(kind, evidenceAgainst)).replace('*', () => name);
  return condition === undefined ? `${name}: ${kind}` : renderStatement(conditionTitle(condition));
}

/** The title template of a built-in cause. An exit code of a graceful shutdown is not called a crash. */
export function causeTemplate(kind: BuiltInCause, evidenceAgainst: EvidenceTexts = []): string {
  return isGracefulExit(evidenceAgainst) ? phrase('* exited') : causeTraits[kind].title;
}

export const isGracefulExit = (evidenceAgainst: EvidenceTexts): boolean =>
  evidenceAgainst.some(({ text }) => typeof text !== 'string' && text.code === 'polite-exit');
