import type { Profile } from '../../config/profile.ts';
import { recognize } from '../../config/profile-recognition.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import type { InventoryPart, Workload } from '../../model/inventory.ts';
import { profiledIn } from './match-members.ts';

/** Returns a function that adds to an engine's workloads what their profiles say. An unchanged part gives the same object. */
export const programMarker = memoizeWeak((profiles: readonly Profile[]) =>
  memoizeWeak((part: InventoryPart): InventoryPart => {
    const clues = new Map(profiledIn(part).map(({ instance, profile }) => [instance.workloadId, profile]));
    const workloads = part.workloads?.map((workload): Workload => {
      const own = clues.get(workload.id);
      const programs = recognize(profiles, own ?? {});
      // A draft cannot tell a store from a client that runs on the same program, so it gives way to a declared role.
      const isDataStore = programs.some(
        ({ holdsData, draft }) => holdsData && !(draft && workload.isDeclaredStateless),
      );
      const isSingleton = programs.some(({ runsOnceWith }) =>
        runsOnceWith.some((word) => own?.switches?.includes(word)),
      );
      if (!isDataStore && !isSingleton) return workload;
      const keepsDataInMemory = programs.some(
        (program) => program.keepsDataInMemory && !program.persistsWith.some((word) => own?.switches?.includes(word)),
      );
      return {
        ...workload,
        ...(isDataStore && { isDataStore }),
        ...(keepsDataInMemory && { keepsDataInMemory }),
        ...(isSingleton && { isSingleton }),
      };
    });
    return workloads === undefined || hasSameItems(workloads, part.workloads ?? []) ? part : { ...part, workloads };
  }),
);
