import type { HostBaseline } from '../cluster/host-services.ts';
import type { DecisionId } from '../entity.ts';
import type { Operator } from '../plans/approval.ts';
import { type Statement, statement } from '../statement.ts';
import type { VerdictEffect } from '../verdict.ts';
import type { HostPackages, PendingUpdate } from './patch.ts';

export type RolloutId = `R-${number}`;

/** `paused`: the rollout has begun and is waiting for its window or for an incident to end. */
const activeStates = ['planned', 'waiting-approval', 'running', 'paused', 'aborting', 'rolling-back'] as const;
/**
 * The final states of a rollout. `stopped`: it needs an operator, and no further rollout starts automatically.
 * `superseded`: its plan changed before it began.
 */
const endStates = ['succeeded', 'rolled-back', 'stopped', 'aborted', 'superseded'] as const;
export const rolloutStates = [...activeStates, ...endStates] as const;
export type RolloutState = (typeof rolloutStates)[number];

/**
 * The states of a host in a rollout.
 * - `skipped`: left unchanged, without a failure.
 * - `failed`: the patch or its rollback failed.
 * - `unverified`: patched, but the soak period did not finish.
 * - `lost`: the host did not come back.
 */
export const rolloutHostStates = [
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
export type RolloutHostState = (typeof rolloutHostStates)[number];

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

/** One host in a patch rollout: its planned updates and its progress. */
export interface RolloutHost {
  readonly nodeId: string;
  readonly zoneId: string;
  /** The host's wave in the rollout. Wave 0 is the canary. */
  readonly wave: number;
  /** The host led a replica group when the plan was made. */
  readonly isLeader: boolean;
  /** Empty if the host is only rebooted. */
  readonly updates: readonly PlannedUpdate[];
  /**
   * Absent: the host reboots if an update needs it. `due`: a reboot was due already. `if-due`: it reboots if the
   * installation asks for it. `never`: an update needs it, and the host's settings forbid it.
   */
  readonly reboot?: 'due' | 'if-due' | 'never';
  /** Services that are not instances are restarted too. */
  readonly restartsServices?: true;
  /** What the rollout will leave undone on the host or, once it is patched, has left. */
  readonly undone?: readonly Statement[];
  readonly baseline?: HostBaseline;
  /** False if any of the updates cannot be rolled back. */
  readonly canRollBack: boolean;
  /** The packages that a rollback leaves at their new version. If absent, `canRollBack` applies to all. */
  readonly irreversible?: readonly string[];
  readonly state: RolloutHostState;
  readonly sinceMs: number;
  readonly why: Statement | null;
  /** Ids of the decisions (patch or rollback plans) made for this host, oldest first. */
  readonly decisionIds: readonly DecisionId[];
  /** Attempts that failed without changing anything. */
  readonly attempts: number;
  /** When patching of the host began, and when the patched host was back in service. */
  readonly beganAtMs: number | null;
  readonly patchedAtMs: number | null;
  /**
   * The instances that were ready before the patch, each with its restart count just after the patch. Used to detect
   * crashes during the soak period.
   */
  readonly watched: Readonly<Record<string, number>>;
}

/**
 * A patch rollout. Its first journal record lists all hosts in order; later records list only the hosts that changed.
 */
export interface Rollout {
  readonly type: 'rollout';
  readonly id: RolloutId;
  readonly atMs: number;
  readonly state: RolloutState;
  readonly why: Statement;
  /** Hex SHA-256 over hosts, order and versions. */
  readonly planHash: string;
  readonly plannedAtMs: number;
  /** When the rollout starts or resumes; null if only `patch start` starts it. */
  readonly startAtMs: number | null;
  /** The reason for `startAtMs`. */
  readonly timing: Statement;
  /**
   * The operator who ran `patch start`, if any. If the policy allows it, a rollout started this way also runs outside
   * the patch window.
   */
  readonly startedBy: Operator | null;
  readonly ignoresWindow: boolean;
  readonly soakMs: number;
  /** The decision that holds the rollout's approval request. */
  readonly approvalId: DecisionId | null;
  /** Versions that did harm, as `package=version`. */
  readonly badVersions: readonly string[];
  /**
   * The id of an earlier rollout that was rolled back. Set if this rollout retries one of its updates alone, to find
   * out which update did the harm.
   */
  readonly suspectOf?: RolloutId;
  readonly endedAtMs: number | null;
  readonly hosts: readonly RolloutHost[];
}

export const isRebootPlanned = ({ reboot, updates }: Pick<RolloutHost, 'reboot' | 'updates'>): boolean =>
  reboot === 'due' || (reboot !== 'never' && updates.some(({ needsReboot }) => needsReboot));

export const packageVersionKey = ({ package: name, candidate }: Pick<PlannedUpdate, 'package' | 'candidate'>): string =>
  `${name}=${candidate}`;

export const reversibleUpdates = ({ updates, canRollBack, irreversible }: RolloutHost): PlannedUpdate[] =>
  updates.filter((one) => (irreversible ? !irreversible.includes(one.package) : canRollBack));

/**
 * The updates that a rollback reverts: those planned as reversible, and those that turned out to be. If there are none
 * it tries all, so that a rollback of nothing never counts as a success.
 */
export function updatesToRollBack(host: RolloutHost, { fetched }: HostPackages): readonly PlannedUpdate[] {
  const possible = host.updates.filter(
    ({ package: name, installed }) =>
      !host.irreversible?.includes(name) || fetched.some((one) => one.package === name && one.version === installed),
  );
  return possible.length > 0 ? possible : host.updates;
}

export function noRollbackReason({
  nodeId: host,
  irreversible,
}: Pick<RolloutHost, 'nodeId' | 'irreversible'>): Statement {
  return statement('no-rollback-asks', { host, ...(irreversible && { packages: irreversible }) });
}

/** The response to `homeostat patch plan`, `patch start` and `patch abort`. */
export interface PatchAnswer {
  readonly effect: VerdictEffect;
  /**
   * The rollout, or null if no update is due. After `patch plan` or a denied `patch start`, it may be a draft that is
   * not journalled.
   */
  readonly rollout: Rollout | null;
  /** Why reboots that are due are not rolled out, on hosts outside the rollout. */
  readonly undone?: readonly { readonly host: string; readonly why: Statement }[];
  /** Pending updates that are not due, as `package=version`, with the number of hosts that have each. */
  readonly leftOut: readonly { readonly version: string; readonly hosts: number; readonly why: Statement }[];
}
