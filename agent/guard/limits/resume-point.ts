import { defaultResumeMaxAgeMs, type Job, type ResumePoint } from '../../../model/cluster/job.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedIds, type Effect, hasEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';

const name = 'resumePoint';

/**
 * Names what each stateful job that the plan interrupts would resume from, and requires approval unless that is known
 * to be recent.
 */
export function checkResumePoints(context: GuardContext): GuardCheck[] {
  const { effects, facts, nowMs } = context;
  const stateful = facts.inventory.jobs.filter(({ resumesFrom }) => resumesFrom !== undefined);
  if (stateful.length === 0) return [];
  const losesProcess = losesProcessIn(context);
  return stateful.flatMap((job) => {
    const own = effects.filter(({ entity }) => entity.kind === 'job' && entity.id === job.id);
    const points = new Set([
      ...own.map((one) => pointAfter(one, job)),
      losesProcess(job) ? job.resumesFrom : undefined,
    ]);
    return [...points].flatMap((point) => (point === undefined ? [] : checkPoint(job, point, nowMs)));
  });
}

function pointAfter(effect: Effect, { resumesFrom, restoresFrom, savesOnStop }: Job): ResumePoint | undefined {
  if (hasEffect(effect, 'reverts')) return restoresFrom ?? resumesFrom;
  const endsUnsaved = hasEffect(effect, 'stops') && !savesOnStop;
  return endsUnsaved || hasEffect(effect, 'interrupts', 'starts', 'destroys-state') ? resumesFrom : undefined;
}

/** Whether a running job loses a process. One that is down or silent is lost already, and replacing it only helps. */
function losesProcessIn({ effects, facts: { inventory, unhealthyInstances } }: GuardContext): (job: Job) => boolean {
  const { instances } = indexInventory(inventory);
  const isSilent = (id: string) => inventory.complaints?.some((one) => one.kind === 'unheard' && one.entity.id === id);
  const ended = affectedIds(effects, 'instance', 'interrupts', 'stops', 'evicts', 'removes').filter(
    (id) => instances.get(id)?.state === 'running' && !isSilent(id),
  );
  const edges = inventory.edges.filter(
    ({ kind, from, to }) =>
      kind === 'runs-on' && from.kind === 'job' && to.kind === 'instance' && ended.includes(to.id),
  );
  const runsOn = (job: Job, id: string) =>
    instances.get(id)!.workloadId === job.workloadId ||
    edges.some(({ from, to }) => from.id === job.id && to.id === id);
  // A failing coordinator may be the very reason why the resume point is unknown.
  const counts = (job: Job, id: string) => job.resumesFrom!.kind !== 'unknown' || !unhealthyInstances.has(id);
  return (job) => job.state === 'running' && ended.some((id) => runsOn(job, id) && counts(job, id));
}

function checkPoint(
  { id: job, resumeMaxAgeMs: maxAgeMs = defaultResumeMaxAgeMs }: Job,
  point: ResumePoint,
  nowMs: number,
): GuardCheck {
  const ask = (why: Statement) => failedCheck(name, 'ask', 'GUARD_RESUME_POINT', why);
  if (!('path' in point))
    return ask(statement(point.kind === 'nothing' ? 'resumes-from-nothing' : 'resumes-from-unknown', { job }));
  const { path, takenAtMs } = point;
  if (takenAtMs === null) return ask(statement('resumes-from-undated', { job, path }));
  const ageMs = Math.max(0, nowMs - takenAtMs);
  return ageMs <= maxAgeMs
    ? passedCheck(name, statement('resumes-from', { job, path, ageMs }))
    : ask(statement('resumes-from-old', { job, path, ageMs, maxAgeMs }));
}
