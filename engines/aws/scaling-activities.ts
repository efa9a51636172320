import type { Activity, AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import type { NodeGroup } from '../../model/capacity/node-group.ts';
import { upperMedianOrNull } from '../../model/statistics.ts';
import { hourMs } from '../../model/time.ts';
import { launchFailureCauseFromText } from '../shared/cloud-provider.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';

/* Whether a scaling activity is an instance launch. AWS states this only in the English description. */

const isLaunch = ({ Description = '' }: Activity) => Description.startsWith('Launching a new EC2 instance');
const hasEnded = ({ StatusCode = 'InProgress' }: Activity) => /^(Successful|Failed|Cancelled)$/.test(StatusCode);
const endedAtMs = ({ EndTime, StartTime }: Activity) => (EndTime ?? StartTime)?.getTime() ?? 0;

export const isScalingProcessSuspended = ({ SuspendedProcesses = [] }: AutoScalingGroup, process: string): boolean =>
  SuspendedProcesses.some(({ ProcessName }) => ProcessName === process);

/** The failure of the latest finished launch, if the group is still below its desired capacity. */
export function latestLaunchFailureOf(activities: readonly Activity[], isBelowDesired: boolean): NodeGroup['failure'] {
  const last = activities.filter(isLaunch).find(hasEnded);
  if (!isBelowDesired || last === undefined || last.StatusCode === 'Successful') return undefined;
  const text = last.StatusMessage ?? last.Description ?? '';
  const cause = launchFailureCauseFromText(text, {
    quota: /quota|LimitExceeded|(vCPU|instance) limit|spot instance count exceeded|MaxSpotInstanceCountExceeded/i,
    capacity: /(not have |in)sufficient.*capacity|no Spot capacity|UnfulfillableCapacity|free ?addresses/i,
  });
  return { cause, detail: sanitizeErrorLine(text), atMs: endedAtMs(last) };
}

/**
 * Median duration of recent launches. A launch ends when the instance is in service, so this includes lifecycle hooks.
 */
export function medianLaunchMs(activities: readonly Activity[]): number | null {
  const launches = activities.filter((one) => isLaunch(one) && one.StatusCode === 'Successful' && one.StartTime);
  return upperMedianOrNull(launches.slice(0, 5).map((one) => endedAtMs(one) - one.StartTime!.getTime()));
}

/**
 * Whether AWS is moving instances between the group's zones. It launches before it terminates, so the group is larger
 * than desired meanwhile.
 */
export function zoneRebalancingStateOf(
  group: AutoScalingGroup,
  activities: readonly Activity[],
  isOversized: boolean,
): NodeGroup['zoneRebalancing'] {
  if (isScalingProcessSuspended(group, 'AZRebalance') || (group.AvailabilityZones ?? []).length < 2) return undefined;
  const balances = ({ Cause = '' }: Activity) => /to (balance instances|aid in balancing)/.test(Cause);
  const isBetween = isOversized && activities[0] !== undefined && balances(activities[0]);
  return isBetween || activities.some((one) => balances(one) && !hasEnded(one)) ? 'active' : 'idle';
}

/**
 * Whether an instance refresh replaced an instance within the last hour. Used if the agent may not query refreshes
 * directly.
 */
export function hasRecentInstanceRefresh(activities: readonly Activity[], nowMs: number): boolean {
  return activities.some(
    (one) => /instance refresh/i.test(one.Cause ?? '') && (!hasEnded(one) || nowMs - endedAtMs(one) < hourMs),
  );
}
