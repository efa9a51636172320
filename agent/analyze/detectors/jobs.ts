import { flatMap } from '../../../model/collections/flat-map.ts';
import { statement } from '../../../model/statement.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';

/** Jobs that have failed, and those that run past their deadline. */
export function findJobFaults(context: AnalysisContext): Finding[] {
  return flatMap(context.inventory.jobs, (job): Finding[] => {
    const base = { entity: { kind: 'job', id: job.id }, metric: null, score: 10, model: 'inventory' } as const;
    const { stages = null } = job;
    if (job.state === 'failed') {
      const explanation = statement('job-failed', { attempt: job.attempts, stages });
      return [{ ...base, kind: 'job-failed', sinceMs: null, severity: 'critical', explanation }];
    }
    const { deadlineAtMs } = job;
    if (job.state !== 'running' || deadlineAtMs === undefined || context.nowMs <= deadlineAtMs) return [];
    const explanation = statement('job-late', { lateMs: context.nowMs - deadlineAtMs, stages });
    return [{ ...base, kind: 'job-late', sinceMs: deadlineAtMs, severity: 'warning', explanation }];
  });
}
