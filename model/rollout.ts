import type { Person } from './approval.ts';
import type { DecisionId } from './entity.ts';
import type { PendingUpdate } from './patch.ts';
import type { Statement } from './statement.ts';
import type { Effect } from './verdict.ts';

export type RolloutId = `R-${number}`;

/** `paused`: it has begun and waits, for its window or for an incident to end. */
const activeStates = ['planned', 'waiting-approval', 'running', 'paused', 'aborting', 'rolling-back'] as const;
/** `stopped`: it needs an operator, and no rollout starts by itself after it. `superseded`: its plan changed before it began. */
const endStates = ['succeeded', 'rolled-back', 'stopped', 'aborted', 'superseded'] as const;
export const rolloutStates = [...activeStates, ...endStates] as const;
export type RolloutState = (typeof rolloutStates)[number];

/**
 * `skipped`: left as it was, through no fault of its own. `failed`: the patch could not be installed, or not be rolled back.
 * `unverified`: patched, with an unfinished soak. `lost`: it did not return.
 */
export const hostStates = [
  'pending',
  'patching',
  'soaking',
  'patched',
  'rolling-back',
  'rolled-back',
  'skipped',
  'failed',
  'unverified',
  'lost',
] as const;
export type HostState = (typeof hostStates)[number];

export type PlannedUpdate = Pick<
  PendingUpdate,
  | 'package'
  | 'installed'
  | 'candidate'
  | 'security'
  | 'urgency'
  | 'isKernel'
  | 'needsReboot'
  | 'units'
  | 'firstSeenAtMs'
>;

/** One host of a rollout: its part of the plan, and how far it has come. */
export interface RolloutHost {
  readonly nodeId: string;
  readonly zoneId: string;
  /** From 0, which is the canary. */
  readonly wave: number;
  /** It led a replica group when the plan was made. */
  readonly isLeader: boolean;
  readonly updates: readonly PlannedUpdate[];
  /** False once it is known that the installed versions cannot be fetched. */
  readonly canRollBack: boolean;
  readonly state: HostState;
  readonly sinceMs: number;
  readonly why: Statement | null;
  /** Oldest first. */
  readonly decisionIds: readonly DecisionId[];
  /** Attempts that failed without changing anything. */
  readonly attempts: number;
  /** When its first decision began, and when it was back in service with the patch. */
  readonly beganAtMs: number | null;
  readonly patchedAtMs: number | null;
  /** The units that were ready before the patch, by instance id, with their restart counts when it was back in service. */
  readonly watched: Readonly<Record<string, number>>;
}

/** A patch rollout. In the journal the first record has all hosts in their order, and a later one those that changed. */
export interface Rollout {
  readonly type: 'rollout';
  readonly id: RolloutId;
  readonly atMs: number;
  readonly state: RolloutState;
  readonly why: Statement;
  /** Hex SHA-256 over hosts, order and versions. */
  readonly planHash: string;
  readonly plannedAtMs: number;
  /** When it starts or resumes; null where only `patch start` starts it. */
  readonly startAtMs: number | null;
  /** Why then. */
  readonly timing: Statement;
  /** Who ran `patch start`; it then goes on outside the window too, if the policy lets them. */
  readonly startedBy: Person | null;
  readonly ignoresWindow: boolean;
  readonly soakMs: number;
  /** The decision that carries its approval request. */
  readonly approvalId: DecisionId | null;
  /** Versions that did harm, as `package=version`. */
  readonly badVersions: readonly string[];
  /** Where it tries alone one of the updates that this earlier rollout rolled back together. */
  readonly suspectOf?: RolloutId;
  readonly endedAtMs: number | null;
  readonly hosts: readonly RolloutHost[];
}

export const versionKey = ({ package: name, candidate }: Pick<PlannedUpdate, 'package' | 'candidate'>): string =>
  `${name}=${candidate}`;

/** What `patch plan`, `start` and `abort` answer. */
export interface PatchAnswer {
  readonly effect: Effect;
  /** Null where nothing is due. That of `plan`, or of a denied `start`, may be a draft that is not recorded. */
  readonly rollout: Rollout | null;
  /** Pending updates that are not due, as `package=version`, with the number of hosts that have each. */
  readonly leftOut: readonly { readonly version: string; readonly hosts: number; readonly why: Statement }[];
}
