import type { Profile } from '../../config/profile.ts';
import { recognize } from '../../config/profile-recognition.ts';
import { knownPrograms, roleWords, wordsIn } from '../../model/cluster/known-programs.ts';
import type { InstanceProfile } from '../../model/cluster/membership.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import type { InventoryPart, Workload } from '../../model/inventory.ts';
import { profiledIn } from './match-members.ts';

/** The words of a workload's own name, without its project or namespace, and those of its command. */
export function describingWordsOf({ id, application }: Workload, process: InstanceProfile | undefined): string[] {
  const name = application && id.startsWith(application) ? id.slice(application.length) : id.replace(/^.*\//, '');
  return [name, ...(process?.switches ?? []).filter((word) => !word.startsWith('-'))].flatMap(wordsIn);
}

/** Whether the only replica of a workload seems to start periodic work, which a second one would start again. */
function seemsToSchedule(workload: Workload, process: InstanceProfile | undefined): boolean {
  const { programs = [], queues = [], switches = [] } = process ?? {};
  const runs = (known: RegExp) => programs.some((name) => known.test(name));
  if (workload.desired > 1 || programs.length === 0 || runs(knownPrograms.replicatedSchedulers)) return false;
  // A flag such as `--scheduler` more often names a scheduler that runs elsewhere.
  const embedded = switches.filter((flag) => /^--(with|enable|run)-/.test(flag));
  const words = [...describingWordsOf(workload, process), ...[...programs, ...queues, ...embedded].flatMap(wordsIn)];
  return (
    words.some((word) => roleWords.scheduler.test(word)) || (runs(knownPrograms.schedulingWorkers) && !queues.length)
  );
}

/**
 * A draft cannot tell a store from a client that runs on the same program, so it gives way to a declared role. One that a person
 * has confirmed gives way to no guess, which `init` made without it.
 */
export const yieldsToRole = ({ draft }: Profile, { isDeclaredStateless, isRoleGuessed }: Workload): boolean =>
  Boolean(draft && isDeclaredStateless && !(draft.confirmedBy && isRoleGuessed));

/** Returns a function that adds to an engine's workloads what their programs say. An unchanged part gives the same object. */
export const programMarker = memoizeWeak((profiles: readonly Profile[]) =>
  memoizeWeak((part: InventoryPart): InventoryPart => {
    const clues = new Map(profiledIn(part).map(({ instance, profile }) => [instance.workloadId, profile]));
    const workloads = part.workloads?.map((workload): Workload => {
      const own = clues.get(workload.id);
      const programs = recognize(profiles, own ?? {});
      const isDataStore = programs.some((program) => program.holdsData && !yieldsToRole(program, workload));
      const isSingleton =
        programs.some(({ runsOnceWith }) => runsOnceWith.some((word) => own?.switches?.includes(word))) ||
        seemsToSchedule(workload, own);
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
