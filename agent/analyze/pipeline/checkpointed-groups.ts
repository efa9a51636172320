import type { EntityRef } from '../../../model/entity.ts';
import { commitOverdueMs } from '../../../model/pipeline/commit-interval.ts';
import type { Pipeline } from '../../monitor/pipeline/pipeline.ts';

/**
 * How long a consumer group may go without a commit because its job commits only at checkpoints. 0 unless the job's
 * engine shows that it reads.
 */
export function checkpointAllowanceMs(pipeline: Pipeline, group: EntityRef): number {
  const readers = group.kind === 'queue' ? (pipeline.nodeOf(group)?.downstream ?? []) : [];
  const intervalsMs = readers
    .filter(
      ({ stage, input, isMeasured }) => stage.state === 'running' && isMeasured && (input.isFlowing || !stage.backlog),
    )
    .flatMap(({ stage }) => stage.commitIntervalMs || []);
  return Math.max(0, ...intervalsMs.map(commitOverdueMs));
}
