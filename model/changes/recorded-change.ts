import type { ObjectChange } from '../conditions/condition.ts';
import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';
import { minuteMs } from '../time.ts';
import type { ChangeEnd, UndoableChange } from './revertible-change.ts';

/** An object that returns, or goes back to its values, within this time was not left in the state between. */
export const cancelsWithinMs = 2 * minuteMs;

export type ChangeVerb = 'created' | 'updated' | 'recreated' | 'deleted';

/** What a change does, in terms that hold on every engine. */
export type ChangeTrait =
  /** Deletes something, lowers a limit or a count, or adds a restriction. */
  | 'takes-away'
  /** Only adds objects, replicas or room. */
  | 'adds'
  /** Sets only how many replicas there are. */
  | 'replicas'
  | 'version'
  /** Another image, command or list of arguments. */
  | 'program'
  | 'routing'
  | 'setting'
  /** Only labels and annotations. */
  | 'cosmetic'
  /** Returns to the state before an earlier change. */
  | 'takes-back';

/** One run of a deployment tool. Its changes share a `setId`, and are undone together. */
export interface Deploy {
  /** The tool and what it deployed, such as `Helm release shop/web`. */
  readonly name: string;
  /** The tool's own command that takes all of it back. */
  readonly rollbackCommand?: string;
}

/** One change of one object, as operators see it. */
export interface DescribedChange extends Omit<ObjectChange, 'revertible'> {
  /** Shared by what one author did within a short time. */
  readonly setId: string;
  readonly deploy?: Deploy;
  readonly verb: ChangeVerb;
  /** The changed object: a workload that exists, or else a `resource`. */
  readonly entity: EntityRef;
  /** The protection that an undo would remove. */
  readonly protection?: Statement;
}

/** An entry of an engine's change history. */
export interface RecordedChange extends DescribedChange, UndoableChange {
  readonly traits: readonly ChangeTrait[];
  /** When each of its workloads first started an instance afterwards, which may be what put it into effect. */
  readonly loads: readonly ChangeLoad[];
  /** The engine's own command that makes it again after an undo. */
  readonly redoCommand?: string;
  /** The agent made it. */
  readonly isOwn?: true;
  /** Set unless the engine can undo it. */
  readonly whyNot?: Statement;
}

export interface ChangeLoad {
  readonly workloadId: string;
  readonly atMs: number;
}

/** A change near an incident. */
export interface SuspectChange extends DescribedChange {
  /** The evidence is strong enough to offer its undo. */
  readonly isLikely: boolean;
  readonly why: Statement;
  readonly ended?: ChangeEnd;
  /** Why the agent cannot undo it, whatever the policy says. */
  readonly whyNot: Statement | null;
}

export function describedPartOf(change: DescribedChange): DescribedChange {
  const { id, setId, verb, entity, object, atMs, by, fields, protection, deploy } = change;
  return {
    id,
    setId,
    verb,
    entity,
    object,
    atMs,
    by,
    fields,
    ...(protection && { protection }),
    ...(deploy && { deploy }),
  };
}
