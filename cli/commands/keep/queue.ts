import { t } from '../../../model/messages/language.ts';
import type { RepairToKeep } from '../../../views/repairs-to-keep.ts';
import { getFromDaemon } from '../../daemon-client.ts';
import { CliError } from '../../io.ts';
import { printProblems } from '../../problems.ts';
import { sayTo } from '../review/drafting.ts';
import type { ReviewSession } from '../review/session.ts';
import { draftKeptRepair } from './draft-kept.ts';
import { writtenRepairOf } from './measured-repair.ts';

/* The repairs that somebody has queued with the button. One leaves the queue when `commands.yaml` has an entry for it. */

export const repairsToKeepPath = '/v1/repairs-to-keep';

export async function queuedRepairs(session: ReviewSession): Promise<RepairToKeep[]> {
  const answer = await getFromDaemon(session.config(), repairsToKeepPath);
  if (answer?.status !== 200) return [];
  const kept = session.commands().repairs.map(({ keptFrom }) => keptFrom);
  const { repairs } = answer.body as { repairs: RepairToKeep[] };
  return repairs.filter(({ incidentId, queuedBy }) => queuedBy !== null && !kept.includes(incidentId));
}

/** One that cannot be drafted is reported, and stays in the queue. */
export async function draftQueuedRepairs(session: ReviewSession, queued: readonly RepairToKeep[]): Promise<void> {
  for (const written of queued) {
    sayTo(session.io, t`${written.queuedBy} has queued the repair of ${written.incidentId}.`);
    try {
      await draftKeptRepair(session, await writtenRepairOf(session, written));
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      printProblems(session.io, error.problems);
    }
  }
}
