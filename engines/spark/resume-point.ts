import type { ResumePoint } from '../../model/cluster/job.ts';
import type { InspectedSparkRun } from './inspector.ts';
import { checkpointRootKey } from './run.ts';
import { currentStreamingQueries } from './streaming-queries.ts';

/** A path without a scheme may be on the disk of a driver that is gone. */
const sharedStorage = /^(?!file:)[a-z][a-z\d]*:\//i;

/**
 * What the streaming queries of a resubmitted application would continue from; undefined for a batch application.
 * Spark shows only the session's checkpoint root, under which a query without a name gets a new folder at every start.
 */
export function sparkResumePointOf({
  isRead,
  telemetry: { conf, queries },
}: InspectedSparkRun): ResumePoint | undefined {
  if (!isRead) return { kind: 'unknown' };
  const current = currentStreamingQueries(queries);
  const path = conf[checkpointRootKey];
  if (current.length === 0) return undefined;
  if (path === undefined || !sharedStorage.test(path) || current.some(({ name }) => name === ''))
    return { kind: 'unknown' };
  const oldestAtMs = Math.min(...current.map(({ batch }) => batch?.atMs ?? Number.NaN));
  return { kind: 'checkpoint', path, takenAtMs: Number.isNaN(oldestAtMs) ? null : oldestAtMs };
}
