import type { IntegrationCheckFinding, IntegrationContext } from '../../agent/integration.ts';
import { durationMsSchema } from '../../config/units.ts';
import type { LaunchCause, NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { ActionId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';

/** A cloud's API for node groups. The checks that are the same for every cloud are in `cloud-actuator.ts`. */
export interface CloudProvider {
  /**
   * Reads all configured node groups.
   * @param isForEffect true if an action is waiting for this poll, so that slow optional reads should be skipped
   * @throws Error with a message that says how to fix the problem
   */
  poll(signal: AbortSignal, isForEffect: boolean): Promise<CloudPollResult>;
  /**
   * Reads one group's current state, bypassing caches.
   * @throws Error if the group is not configured or cannot be read
   */
  control(groupId: string, signal: AbortSignal): Promise<NodeGroupControls>;
  /** Runs the `doctor` checks, without changing anything in the cloud. */
  check(signal: AbortSignal): Promise<IntegrationCheckFinding[]>;
}

export interface CloudPollResult {
  readonly groups: readonly NodeGroup[];
  readonly conditions?: readonly Condition[];
  /** Partial read failures that leave the rest of the state valid. */
  readonly problems?: readonly string[];
}

/**
 * The changes that can be made to a node group. Each sends its request once, and throws `CloudRequestRejected` if the
 * request had no effect, or any other error if it may have had one. Changes that the cloud does not support are
 * omitted.
 */
export interface NodeGroupControls {
  readonly group: NodeGroup;
  whyProtected(member: NodeGroupMember): string;
  /** How many members an action has created, for clouds that create them one by one. */
  createdBy?(actionId: ActionId): number;
  /**
   * Sends one request to grow toward `to`, which is above the current count.
   * @returns the count after the request
   */
  grow(to: number, actionId: ActionId): Promise<number>;
  remove(member: NodeGroupMember): Promise<void>;
  park?(member: NodeGroupMember): Promise<void>;
  unpark?(member: NodeGroupMember): Promise<void>;
  setFloor?(to: number): Promise<void>;
}

export const cloudPollIntervalSetting = durationMsSchema
  .refine((ms) => ms >= 100 && ms <= 30_000, phrase('is not between 100ms and 30s'))
  .prefault('15s')
  .describe('polling interval');

/**
 * Distinguishes a quota error from a capacity shortage by the error text, since neither cloud reports a code for it.
 */
export function launchFailureCauseFromText(text: string, patterns: { quota: RegExp; capacity: RegExp }): LaunchCause {
  if (patterns.quota.test(text)) return 'quota-exceeded';
  return patterns.capacity.test(text) ? 'no-capacity' : 'creation-failed';
}

export type CloudContext = Pick<IntegrationContext, 'clock' | 'calls' | 'pathOf'>;
