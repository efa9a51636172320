import { join } from 'node:path';
import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import type { AgentRecord } from '../../model/record.ts';
import { openJournalReader } from '../../stores/journal-sqlite.ts';

/** @param folder where `init` wrote the configuration */
export function readJournal(folder: string): AgentRecord[] {
  const journal = openJournalReader(join(folder, 'state/journal.db'));
  try {
    return Array.from(journal.read(1), ({ record }) => record);
  } finally {
    journal.close();
  }
}

/** The plan of a decision as it stood at that time, unless it only pages. */
export function repairPlanOf(
  records: readonly AgentRecord[],
  { decisionId, atMs }: Pick<Plan, 'decisionId' | 'atMs'>,
): Plan | undefined {
  const plan = records.findLast(
    (record): record is Plan => record.type === 'plan' && record.decisionId === decisionId && record.atMs <= atMs,
  );
  return plan && !isPageOnlyPlan(plan) ? plan : undefined;
}
