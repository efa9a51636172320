import { type Statement, stated } from '../../../model/statement.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { describeMember } from '../../monitor/unmatched-members.ts';
import type { Judged } from '../guard-input.ts';

/** No process of an instance in these states serves an engine. */
const idleStates: ReadonlySet<string | undefined> = new Set(['stopped', 'paused', 'pending', 'evicted']);
const membersShown = 5;

/**
 * Why the plan may take a member that its engine cannot object for; null where it takes none that could be one.
 * @param taken instances that the plan takes, or from which a runtime chooses
 */
export function takesUnmatched({ facts }: Judged, taken: ReadonlySet<string>): Statement | null {
  const { instances } = indexInventory(facts.inventory);
  for (const { by, members, suspects } of facts.unmatched ?? []) {
    const serving = (members ?? []).filter(({ endpoint }) => endpoint.isUp);
    // An engine that has stopped answering may need just this restart, as it would of a member that is matched.
    const isSilent = facts.silences?.some((one) => one.by === by) ?? false;
    const mayServe = (id: string) =>
      !idleStates.has(instances.get(id)?.state) && !(isSilent && facts.unhealthyInstances.has(id));
    const instance = [...taken].find((id) => suspects.has(id) && mayServe(id));
    if (serving.length === 0 || instance === undefined) continue;
    return stated('members-unmatched', {
      source: by,
      instance,
      clue: suspects.get(instance)!,
      count: serving.length,
      members: serving.slice(0, membersShown).map(describeMember),
    });
  }
  return null;
}
