import { namePrefixOf } from '../../model/incidents/own-names.ts';
import type { SituationSources } from './sources.ts';

/**
 * What the engine puts before the owner's names, if the agent watches a single project. Without an inventory, as in a
 * report from the journal, the incidents must agree on it.
 */
export function sharedNamePrefix({
  knowledge,
  inventory,
}: Pick<SituationSources, 'knowledge' | 'inventory'>): string | undefined {
  if (!inventory) {
    const [prefix, ...others] = new Set(
      knowledge.incidents.values().flatMap(({ namePrefix }) => (namePrefix ? [namePrefix] : [])),
    );
    return others.length === 0 ? prefix : undefined;
  }
  const { workloads } = inventory;
  const first = workloads.find(({ application }) => application !== undefined);
  const isOnlyProject = workloads.every(
    ({ application }) => application === undefined || application === first?.application,
  );
  return first && isOnlyProject ? namePrefixOf(first, workloads) : undefined;
}

/**
 * Gives the owner's names in a title, such as `redis-1` for `shop-redis-1`. It is not for text that may quote a log, a
 * value or an engine's command, where a name must stay as it is.
 */
export const withOwnNames = (title: string, prefix: string | undefined): string =>
  prefix === undefined
    ? title
    : title.replace(/[^\s(]+/g, (word) => (word.startsWith(prefix) && word.slice(prefix.length)) || word);
