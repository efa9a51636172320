import type { ResumePoint } from '../../../model/cluster/job.ts';
import { type FlinkSnapshot, flinkSnapshotAt } from '../resume-point.ts';
import { type FlinkResource, hasStatelessUpgradeMode } from './resources.ts';

/** The path that the Kubernetes operator gives the next run. Older versions keep it in `savepointInfo`. */
export const recordedUpgradePathOf = ({ status: { jobStatus } }: FlinkResource): string | null =>
  jobStatus?.upgradeSavepointPath || jobStatus?.savepointInfo?.lastSavepoint?.location || null;

/**
 * What the Kubernetes operator starts a failed or suspended job from. It uses its recorded path however old that is,
 * and starts the job empty if it has none.
 * @param seen the snapshots that the JobManager reported, which date the path
 */
export function redeployPointOf(resource: FlinkResource, seen: readonly FlinkSnapshot[]): ResumePoint {
  if (hasStatelessUpgradeMode(resource)) return { kind: 'nothing' };
  const { state, savepointInfo } = resource.status.jobStatus ?? {};
  // A `last-state` job that was suspended resumes from its high availability metadata, which the agent cannot read.
  if (resource.spec.job?.upgradeMode === 'last-state' && state !== 'FAILED' && state !== 'CANCELED')
    return { kind: 'unknown' };
  const path = recordedUpgradePathOf(resource);
  if (path === null) return { kind: 'nothing' };
  // After a `last-state` upgrade, the operator records a placeholder instead of a path.
  if (!path.includes('/')) return { kind: 'unknown' };
  const { location, triggerType, timeStamp } = savepointInfo?.lastSavepoint ?? {};
  // With the trigger `UNKNOWN`, the timestamp says when the operator noticed the path.
  if (location === path && triggerType !== 'UNKNOWN' && timeStamp) return flinkSnapshotAt(path, timeStamp);
  return seen.find((one) => one.path === path) ?? flinkSnapshotAt(path, null);
}
