import type { ModelCard } from '../../model/prediction/model-card.ts';
import type { ModelVersion } from '../../model/prediction/own-model.ts';

/** Maximum loaded versions per entry of `models:`. Each runs in its own process. */
export const loadedModelVersionsMax = 3;

/**
 * Selects the model versions that stay loaded besides `newest`. Pinned versions come first, then those in use for the
 * most series, then those needed for a rollback. Unpinned versions registered after `newest` are dropped, because the
 * MLflow alias was moved back from them.
 * @returns null if pinned versions leave no room for `newest`
 */
export function modelVersionsToKeepLoaded(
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
  if (uses[loadedModelVersionsMax - 1]?.isPinned) return null;
  const retained = uses.slice(0, loadedModelVersionsMax - 1).map(({ version }) => version);
  return loaded.filter((version) => retained.includes(version));
}

function isAbove({ registry }: ModelVersion, { registry: other }: ModelVersion): boolean {
  return registry !== null && registry.model === other?.model && registry.createdAtMs > other.createdAtMs;
}
