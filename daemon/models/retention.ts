import type { ModelCard } from '../../model/model-card.ts';
import type { ModelVersion } from '../../model/own-model.ts';

/** Of one entry of `models:`. Each is a process. */
export const versionsMax = 3;

/**
 * The versions that stay loaded beside the newest, in their order: pinned ones first, then champions by how many series they
 * serve, then former champions, which a rollback needs. A version above the newest was withdrawn by moving the alias back.
 * @returns null where pinned versions leave no room for the newest
 */
export function retainedBeside(
  newest: ModelVersion,
  loaded: readonly ModelVersion[],
  cards: readonly ModelCard[],
): ModelVersion[] | null {
  const uses = loaded
    .filter(({ model }) => model !== newest.model)
    .map((version) => {
      const served = cards.filter(({ champion }) => champion === version.model);
      const isFormer = cards.some(({ former }) => former === version.model);
      return { version, serves: served.length, isPinned: served.some(({ pinned }) => pinned), isFormer };
    })
    .filter(
      ({ version, serves, isPinned, isFormer }) => isPinned || ((serves > 0 || isFormer) && !isAbove(version, newest)),
    )
    .reverse()
    .sort((a, b) => Number(b.isPinned) - Number(a.isPinned) || b.serves - a.serves);
  if (uses[versionsMax - 1]?.isPinned) return null;
  const kept = uses.slice(0, versionsMax - 1).map(({ version }) => version);
  return loaded.filter((version) => kept.includes(version));
}

function isAbove({ registry }: ModelVersion, { registry: other }: ModelVersion): boolean {
  return registry !== null && registry.model === other?.model && registry.createdAtMs > other.createdAtMs;
}
