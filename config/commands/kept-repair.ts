import { type KeptRepair, stepText } from '../../model/actions/repair-steps.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import type { CommandOf } from './schema.ts';

/** What the journal keeps of a repair, so that every reader can show it when its fault returns. */
export function keptRepairOf(repair: CommandOf<'repairs'>): KeptRepair | undefined {
  const { keptFrom, workload, purpose, measured, exec, user, container } = repair;
  const steps = repair.steps ?? (exec ? [{ workload, exec, user, container }] : []);
  const text = (measured ?? steps.map(stepText)).map((line) => withoutSecrets(line));
  return keptFrom && { incidentId: keptFrom, workload, purpose: withoutSecrets(purpose), text };
}
