import { formatEngineObjectRef } from '../conditions/condition.ts';
import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';
import type { DescribedChange, RecordedChange, SuspectChange } from './recorded-change.ts';

export const isSameDeploy = (a: DescribedChange, b: DescribedChange): boolean =>
  a.deploy !== undefined && a.setId === b.setId && a.deploy.name === b.deploy?.name;

/** What must go back for the deploy of a change to be undone. Labels, new objects and added room may stay. */
export const partsOfDeploy = (change: DescribedChange, all: readonly RecordedChange[]): RecordedChange[] =>
  all.filter(
    (part) => isSameDeploy(change, part) && !part.traits.includes('cosmetic') && !part.traits.includes('adds'),
  );

export const partLeftOut = ({ object, deploy }: DescribedChange, why: Statement): Statement =>
  templated(
    phrase('{0} changed {1}, which the agent cannot undo: {2}'),
    deploy?.name ?? '',
    formatEngineObjectRef(object),
    why,
  );

export const wholeRollbackHint = (command: string): Statement =>
  templated(phrase('to take all of it back, run: {0}'), command);

/** The command for a blamed deploy that the agent cannot undo whole, with the reason. */
export function manualRollbackOf(blamed: readonly SuspectChange[]): { why: Statement; command: string } | undefined {
  const part = blamed.find(({ whyNot, ended }) => whyNot !== null && ended === undefined);
  const command = part?.deploy?.rollbackCommand;
  return part?.whyNot && command !== undefined ? { why: partLeftOut(part, part.whyNot), command } : undefined;
}

/**
 * Whether a deploy is left to its own tool: undoing only the other parts is not expected to help, or the tool has begun
 * to replace it since `sinceMs`.
 */
export function needsManualRollback(blamed: readonly SuspectChange[], sinceMs: number): boolean {
  const [first] = blamed;
  if (first?.deploy === undefined || (blamed.length === 1 && first.entity.kind === 'workload')) return false;
  const isBeingReplaced = blamed.some(
    ({ ended, entity }) => ended && ended.atMs > sinceMs && (ended.how === 'taken-back' || entity.kind === 'resource'),
  );
  return isBeingReplaced || manualRollbackOf([first]) !== undefined;
}
