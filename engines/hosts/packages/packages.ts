import { t } from '../../../model/messages/language.ts';
import type { PackageReport } from '../../../model/patching/patch.ts';
import type { HostFeatureContext, HostFeatureModule, HostPollSection, RunningHostFeature } from '../feature.ts';
import { HostFailure } from '../feature.ts';
import { configuredUnitsOn } from '../units/configured.ts';
import type { SystemdUnitsFeatureSettings } from '../units/settings.ts';
import { packageActionHandler } from './actions.ts';
import { VulnerabilityFeeds } from './feeds/feeds.ts';
import { createHostPackagesBuilder } from './host-packages.ts';
import { HostPackageState } from './host-state.ts';
import { parsePackageStatus } from './listing.ts';
import { packageConditions, packageFindings, vulnerabilityFeedFindings } from './problems.ts';
import { type AllHostSettings, allowedByHostSettings, patchReadinessFindings } from './readiness.ts';
import { restartServicesHandler } from './restart-services.ts';
import { packagesScript } from './script.ts';
import type { PackagesFeatureSettings } from './settings.ts';

export interface RunningPackagesFeature extends RunningHostFeature {
  /** Builds the package report for `patch ls`. The hosts must have been polled once. */
  report(isRefreshForced: boolean): Promise<PackageReport>;
}

const statusEveryMs = 8_000;
/**
 * At startup, pending updates are not reported until the vulnerability feeds have loaded, or this long has passed.
 * Otherwise a rollout could be planned on an incomplete ranking.
 */
const feedsWithinMs = 60_000;

export const hostPackagesFeatureModule: HostFeatureModule<PackagesFeatureSettings> = {
  script(settings, host) {
    // `settings` also holds the systemd unit settings at run time, but its type lists only the package keys, hence the
    // cast.
    const units = configuredUnitsOn(settings as PackagesFeatureSettings & SystemdUnitsFeatureSettings, host).map(
      ({ name }) => name,
    );
    return settings.packages ? packagesScript(settings.packages, host, units) : {};
  },
  open: (settings, context) => (settings.packages ? openPackages(settings as AllHostSettings, context) : {}),
};

function statusSection(states: ReadonlyMap<string, HostPackageState>, { report }: HostFeatureContext): HostPollSection {
  const polled = new Set<string>();
  return {
    name: 'packages',
    everyMs: statusEveryMs,
    isDue: ({ name }) => states.get(name)!.isBusy,
    read({ name }, { lines }) {
      const state = states.get(name)!;
      state.status = parsePackageStatus(lines);
      // Never refresh on the first poll: `doctor` polls once and must change nothing.
      if (polled.has(name) && state.isRefreshDue)
        state.refresh(false).catch((error) => error instanceof HostFailure || report(`${name}: ${error.message}`));
      polled.add(name);
      void state.updateListing();
    },
  };
}

function openPackages(all: AllHostSettings, context: HostFeatureContext): RunningPackagesFeature {
  const settings = all.packages;
  const { clock, hosts, kept } = context;
  const states = hosts.map((host) => new HostPackageState(host, settings.refreshEvery, clock));
  const byName = new Map(states.map((one) => [one.host.name, one]));
  const feeds = new VulnerabilityFeeds(settings.feeds, context);
  const hostPackages = createHostPackagesBuilder(states, kept, clock, (state) => allowedByHostSettings(all, state));
  const handler = packageActionHandler(settings, byName, context);
  let rankedFromMs = clock.nowMs() + feedsWithinMs;
  const feedsRead = feeds.update().then(() => {
    rankedFromMs = 0;
  });
  const settled = async () => {
    await Promise.all([feedsRead, ...states.map((one) => one.updateListing())]);
    return hostPackages(feeds.snapshot());
  };
  return {
    sections: [statusSection(byName, context)],
    actions:
      settings.install === false
        ? {}
        : {
            'node.fetch-packages': handler,
            'node.patch': handler,
            ...(settings.restartServices !== false && {
              'node.restart-services': restartServicesHandler(byName, clock),
            }),
          },
    inventory() {
      void feeds.update();
      const conditions = states.flatMap(packageConditions);
      return { conditions, hostPackages: clock.nowMs() < rankedFromMs ? [] : hostPackages(feeds.snapshot()) };
    },
    findings: async () => [
      ...packageFindings(settings, states, await settled()),
      ...patchReadinessFindings(hosts, hostPackages(feeds.snapshot())),
      ...vulnerabilityFeedFindings(feeds.snapshot().feeds, clock.nowMs()),
    ],
    async report(isRefreshForced) {
      // Wait for any package listing that is still running. If it finished after the refresh below, it would overwrite
      // the new status with an old one.
      await Promise.all(states.map((one) => one.updateListing()));
      const due = states.filter((one) => one.status !== null && (isRefreshForced || one.isRefreshDue));
      const failed = new Map<HostPackageState, string>();
      await Promise.all(due.map((one) => one.refresh(true).catch(({ message }) => failed.set(one, message))));
      const read = (await settled()).filter(({ nodeId }) => !failed.has(byName.get(nodeId)!));
      const unread = states.filter((one) => one.current === null || failed.has(one));
      const why = (one: HostPackageState) => one.host.failure?.message ?? failed.get(one) ?? one.error;
      return { hosts: read, unread: unread.map((one) => ({ nodeId: one.host.name, why: why(one) ?? outdated() })) };
    },
    close: () => feeds.close(),
  };
}

const outdated = () => t`its forced command is outdated`;
