import type { ReportedCondition } from '../conditions/condition.ts';
import { conditionTitle } from '../conditions/condition-lines.ts';
import { type BuiltInCause, causeTraits, isBuiltInCause } from '../incident.ts';
import { phrase } from '../messages/language.ts';
import { renderStatement } from '../messages/render-statement.ts';
import { type Statement, statement, templated } from '../statement.ts';

type EvidenceTexts = readonly { readonly text: Statement | string }[];

interface CauseEvidence {
  readonly evidenceFor?:
    | readonly { readonly text: Statement | string; readonly signalId?: string | null }[]
    | undefined;
  readonly evidenceAgainst?: EvidenceTexts | undefined;
}

/**
 * The title of a cause, such as `worker-5 leaked memory`. A cause that is not built in uses its condition's title, or
 * else its id.
 */
export function causeTitle(
  kind: string,
  name: string,
  condition?: Pick<ReportedCondition, 'title' | 'entity' | 'reason' | 'object'>,
  evidence?: CauseEvidence,
): string {
  if (isBuiltInCause(kind)) return renderStatement(builtInCauseTitle(kind, name, evidence));
  return condition === undefined ? `${name}: ${kind}` : renderStatement(conditionTitle(condition));
}

/** A node that went down with others does not stand for them all, so the title counts them. */
export function builtInCauseTitle(
  kind: BuiltInCause,
  entity: string,
  evidence: CauseEvidence = {},
  trust: 'pushed' | null = null,
): Statement {
  const together = evidence.evidenceFor?.flatMap(({ text }) =>
    kind === 'node-crash' && typeof text !== 'string' && text.code === 'down-together' ? text.values : [],
  )[0];
  return together
    ? templated(phrase('{0} nodes went down, such as {1}'), together.count, entity)
    : statement('diagnosed-title', { template: causeTemplate(kind, evidence), entity, trust });
}

/**
 * The title template of a built-in cause. An exit code of a graceful shutdown is not called a crash, and a kill at the memory
 * limit is called a leak only if the usage was seen to grow.
 */
function causeTemplate(kind: BuiltInCause, { evidenceFor = [], evidenceAgainst = [] }: CauseEvidence): string {
  if (isGracefulExit(evidenceAgainst)) return phrase('* exited');
  const ids = kind === 'memory-leak' ? evidenceFor.flatMap(({ signalId }) => signalId ?? []) : [];
  const isOnlyKilled =
    ids.some((id) => id.includes('killed-for-memory')) && ids.every((id) => /killed-for-memory|peer-outlier/.test(id));
  return isOnlyKilled ? phrase('* ran out of memory') : causeTraits[kind].title;
}

export const isGracefulExit = (evidenceAgainst: EvidenceTexts): boolean =>
  evidenceAgainst.some(({ text }) => typeof text !== 'string' && text.code === 'polite-exit');
