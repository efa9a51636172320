import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { profiledIn } from '../../agent/monitor/match-members.ts';
import { allowedLooks } from '../../config/looks.ts';
import type { LookPermission } from '../../model/investigation/look.ts';
import { describeGaps, gapsOfPermissions, tlsPorts, type Unwatched } from '../../model/prediction/unwatched.ts';
import type { JoinedScans } from './join-scans.ts';
import type { StackService } from './stack.ts';

/**
 * What the agent would not sample in these services, by their short names.
 * @param looks what the configuration is about to allow, if not what the scans were run with
 */
export function unwatchedInScans(
  { sources, monitor: { parts, inventory } }: JoinedScans,
  services: readonly StackService[],
  looks?: readonly LookPermission[],
): Unwatched[] {
  const names = new Map(services.flatMap(({ id, name, isInfrastructure }) => (isInfrastructure ? [] : [[id, name]])));
  const gaps = sources
    .filter(({ integration }) => 'looks' in integration.settings.shape)
    .flatMap(({ entry }) =>
      profiledIn(parts.get(entry.name)?.part ?? {}).flatMap(({ instance: { workloadId }, profile }) => {
        const name = names.get(workloadId);
        if (name === undefined || inventory === null) return [];
        const workload = {
          allowed: looks ?? allowedLooks(entry),
          isPod: indexInventory(inventory).workloads.get(workloadId)?.domainId !== undefined,
          usesHostNetwork: profile.usesHostNetwork,
          servesTls: profile.ports.some((port) => tlsPorts.includes(port)),
        };
        return [[name, gapsOfPermissions(workload)] as const];
      }),
    );
  return describeGaps(new Map(gaps));
}
