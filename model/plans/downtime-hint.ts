import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';

const hint = phrase('{0}; with `limits.allowDowntime: [{1}]`, an approver may accept the downtime');

export const withDowntimeHint = (why: Statement, workloadId: string): Statement => templated(hint, why, workloadId);

/** The workload that the hint names; null for any other reason. */
export const workloadNeedingDowntime = (why: Statement): string | null =>
  why.code === 'templated' && why.values.template === hint ? String(why.values.detail[1]) : null;
