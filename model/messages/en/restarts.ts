import type { RestartRisk } from '../../actions/restart-risk.ts';
import { t } from '../language.ts';
import { formatRoundedDuration } from './numbers.ts';

export const restartMessages = {
  'instance-terminating': ({ instance, leftMs }: { instance: string; leftMs: number | null }) =>
    leftMs === null
      ? t`${instance} is shutting down; wait until it has exited`
      : t`${instance} is shutting down, with ${formatRoundedDuration(leftMs)} of its grace period left; wait until it has exited`,
  'instance-paused': ({ instance, effect }: { instance: string; effect: string }) =>
    t`${instance} is paused, perhaps for a backup, and \`limits.restartPaused\` is ${effect}; unpause it if the pause is over`,
  'restart-risk': ({ risk }: { risk: RestartRisk }) => formatRestartRisk(risk),
  'resumes-from-nothing': ({ job }: { job: string }) =>
    t`job ${job} has no checkpoint or savepoint to resume from, so it would start with empty state; approve only if its state may be lost`,
  'resumes-from-unknown': ({ job }: { job: string }) =>
    t`what job ${job} would resume from is unknown; check its last checkpoint before you approve`,
  'resumes-from-undated': ({ job, path }: { job: string; path: string }) =>
    t`job ${job} would resume from ${path}, whose age is unknown; check that it is the latest state before you approve`,
  'resumes-from-old': (it: { job: string; path: string; ageMs: number; maxAgeMs: number }) =>
    t`job ${it.job} would resume from ${it.path}, which is ${formatRoundedDuration(it.ageMs)} old (the limit is ${formatRoundedDuration(it.maxAgeMs)}); approve only if its input since then can be processed again`,
  'resumes-from': ({ job, path, ageMs }: { job: string; path: string; ageMs: number }) =>
    t`job ${job} would resume from ${path}, which is ${formatRoundedDuration(ageMs)} old`,
};

function formatRestartRisk(risk: RestartRisk): string {
  const { id } = risk.entity;
  switch (risk.kind) {
    case 'may-be-one-shot':
      return t`${id} exited with code ${risk.exitCode} after ${formatRoundedDuration(risk.ranMs)} and may be a one-shot task; approve to run it again, or label it homeostat.lifecycle=service or one-shot`;
    case 'job-starts-empty':
      return t`${id} has no high availability, so starting it runs job ${risk.job} without its latest state; start it from the last checkpoint yourself, or approve the loss`;
    case 'restart-drops-state':
      return t`job ${id} has ${risk.setting}, so a restart runs it without its state; approve only if its state may be lost`;
    case 'job-is-lost':
      return t`${id} has no high availability, and job ${risk.job} cannot be resumed after a restart (no retained checkpoint or no \`jar\`); approve only if its state may be lost`;
  }
}
