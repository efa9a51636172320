import type { RevertibleChange } from '../changes/revertible-change.ts';
import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';

export interface RehearsedFinding {
  /** The key of the `Condition`. */
  readonly key: string;
  readonly summary: Statement | string;
  readonly fate: 'gone' | 'needs-running' | 'remains' | 'new-finding';
  /** New instances that still have the fault look healthy for minutes. */
  readonly isSlowToReturn?: true;
}

/** What an integration finds when it applies a change to a copy of its objects and diagnoses them again. */
export interface GraphRehearsal {
  readonly verdict: RehearsedFinding['fate'] | 'unknown';
  readonly findings: readonly RehearsedFinding[];
  /** The change reaches no instance by itself: it waits for the next run, or for a rollout that is held back. */
  readonly isDeferred?: true;
}

export interface RehearsedChange extends RevertibleChange {
  /** Set while the change is offered. */
  readonly rehearsal?: GraphRehearsal;
}

export interface RehearsedRollback {
  /** Set for a workload that has a finding or a recent release. */
  readonly rollbackRehearsal?: GraphRehearsal;
}

export const unknownGraphRehearsal: GraphRehearsal = { verdict: 'unknown', findings: [] };

const worstFirst = ['new-finding', 'remains', 'needs-running', 'gone'] as const;

/** The worst fate. Without any finding, only running can show whether the change helps. */
export const graphVerdictOf = (findings: readonly RehearsedFinding[]): RehearsedFinding['fate'] =>
  worstFirst.find((fate) => findings.some((one) => one.fate === fate)) ?? 'needs-running';

/** Judges a rehearsal by the findings that the change is meant to end. Other faults may remain, but none may appear. */
export function graphRehearsalFor(rehearsal: GraphRehearsal, keys: readonly string[]): GraphRehearsal {
  if (rehearsal.verdict === 'unknown') return rehearsal;
  const findings = rehearsal.findings.filter(
    ({ key, fate }) => keys.includes(key) || fate === 'new-finding' || fate === 'gone',
  );
  const verdict = graphVerdictOf(findings);
  const isUnseen = keys.some((key) => !findings.some((one) => one.key === key));
  return { ...rehearsal, findings, verdict: verdict === 'gone' && isUnseen ? 'needs-running' : verdict };
}

export const passesGraphRehearsal = ({ verdict }: GraphRehearsal): boolean =>
  verdict === 'gone' || verdict === 'needs-running';

export function describeGraphRehearsal({ verdict, findings }: GraphRehearsal): Statement {
  const first = findings.find(({ fate }) => fate === verdict)?.summary ?? '-';
  switch (verdict) {
    case 'gone':
      return templated(phrase('on a copy of the objects, the finding is gone and no new one appears'));
    case 'needs-running':
      return templated(phrase('on a copy of the objects, no new finding appears; only running shows whether it helps'));
    case 'remains':
      return templated(phrase('on a copy of the objects, the finding remains: {0}'), first);
    case 'new-finding':
      return templated(phrase('on a copy of the objects, a new finding appears: {0}'), first);
    case 'unknown':
      return templated(phrase('the change could not be tried on a copy of the objects'));
  }
}
