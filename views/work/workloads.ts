import type { ApplicationWork } from '../../model/telemetry/application-work.ts';
import type { AgentApi } from '../agent-api.ts';
import type { EntityRow } from '../entities/types.ts';

/** A first screen has room for this many workloads. */
export const overviewWorkloadsMax = 12;

/**
 * The workloads that a first screen lists one by one, the unhealthy first. It takes whole applications, the worst
 * first, for as long as they fit. Larger ones are shown by their SLIs.
 */
export function overviewWorkloads(
  api: Partial<Pick<AgentApi, 'entities'>>,
  applications: readonly Pick<ApplicationWork, 'workloadIds'>[] = [],
): readonly EntityRow[] {
  const ids: string[] = [];
  for (const { workloadIds } of applications) {
    if (ids.length + workloadIds.length > overviewWorkloadsMax) break;
    ids.push(...workloadIds);
  }
  return ids.length === 0 ? [] : (api.entities?.({ kind: 'workloads', ids })?.rows ?? []);
}

/**
 * Shortens the names in one list to those that the owner gave, such as `web` for `shop-web`, if the list has only one
 * application. Any command accepts the short name.
 */
export function shortNamer(applications: readonly (string | undefined)[]): (id: string) => string {
  const [name, ...others] = new Set(applications.filter((one) => one !== undefined));
  if (name === undefined || others.length > 0) return (id) => id;
  return (id) => ([`${name}-`, `${name}/`].some((prefix) => id.startsWith(prefix)) ? id.slice(name.length + 1) : id);
}
