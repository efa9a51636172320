import type { Clock, IntegrationStateStore } from '../../../agent/ports.ts';
import type { HostPackages } from '../../../model/patching/patch.ts';
import type { VulnerabilityFeedSnapshot } from './feeds/feeds.ts';
import type { HostPackageState } from './host-state.ts';
import type { UnrankedPackageUpdate } from './listing.ts';
import { rankPackageUpdate } from './rank.ts';
import { serviceFactsOf } from './services.ts';

const forgetAfterMs = 90 * 86_400_000;
const keyOf = (update: UnrankedPackageUpdate) => `${update.package}=${update.candidate}`;

/**
 * Returns a function that builds each host's package inventory, with its pending updates ranked. Results are cached per
 * host until that host's data changes.
 */
export function createHostPackagesBuilder(
  states: readonly HostPackageState[],
  store: IntegrationStateStore,
  clock: Clock,
  allowsOf: (state: HostPackageState) => NonNullable<HostPackages['allows']>,
) {
  const firstSeen = new Map(Object.entries(store.read() ?? {}).filter(([, atMs]) => Number.isFinite(atMs)));
  const cache = new Map<HostPackageState, { inputs: readonly unknown[]; packages: HostPackages }>();

  const remember = (updates: readonly UnrankedPackageUpdate[]) => {
    const added = updates.map(keyOf).filter((key) => !firstSeen.has(key));
    if (added.length === 0) return;
    for (const key of added) firstSeen.set(key, clock.nowMs());
    if (states.every(({ listing }) => listing !== null)) {
      const pending = new Set(states.flatMap(({ listing }) => listing!.updates.map(keyOf)));
      for (const [key, atMs] of firstSeen)
        if (!pending.has(key) && clock.nowMs() - atMs > forgetAfterMs) firstSeen.delete(key);
    }
    store.write(Object.fromEntries(firstSeen));
  };

  return (snapshot: VulnerabilityFeedSnapshot): HostPackages[] =>
    states.flatMap((state) => {
      const { current: listing, status, host } = state;
      if (listing === null || status === null) return [];
      const refreshError = state.error ?? status.refreshError ?? listing.error;
      const inputs = [listing, snapshot, status.refreshedAtMs, refreshError, JSON.stringify(status.running)];
      const before = cache.get(state);
      if (before?.inputs.every((one, i) => one === inputs[i])) return before.packages;
      remember(listing.updates);
      const { manager, bootId, installed, fetched, interrupted, staleUnits, isRebootDue } = listing;
      const { hasChanged: _, ...job } = listing.job ?? {};
      const packages: HostPackages = {
        ...{ nodeId: host.name, manager, bootId, installed, fetched, interrupted, isRebootDue },
        ...serviceFactsOf(status.running, listing.replaced, staleUnits),
        allows: allowsOf(state),
        refreshedAtMs: status.refreshedAtMs && status.refreshedAtMs + (host.system?.clockOffsetMs ?? 0),
        refreshError,
        ...listing.caveats,
        updates: listing.updates
          .map((one) => ({
            ...rankPackageUpdate(one, listing, snapshot.contents),
            firstSeenAtMs: firstSeen.get(keyOf(one)),
          }))
          .sort((a, b) => b.priority - a.priority || (a.package < b.package ? -1 : 1)),
        job: listing.job && (job as HostPackages['job']),
        feeds: snapshot.feeds,
      };
      cache.set(state, { inputs, packages });
      return packages;
    });
}
