import { pathResolverFor } from '../../../config/resolve-path.ts';
import type { Probe } from '../../../config/sli.ts';
import { isExporter, type PublishedPort } from '../../../daemon/discovery/published-ports.ts';
import { probeTargets } from '../../../daemon/probes/probe-targets.ts';
import { tryProbe } from '../../../daemon/probes/try-probe.ts';
import { scrapeIntegrationOnce } from '../../../daemon/scan-integrations.ts';
import { t } from '../../../model/messages/language.ts';
import type { CliIo, CliOptions } from '../../io.ts';
import type { Discovery } from './discover.ts';
import { addressesOf, consentOf, noOffer, type Offer, probeOf } from './offer-probes.ts';
import { choosesTrials } from './starting-policy.ts';

const metricsPath = '/metrics';
const otherMetricsPaths = ['/actuator/prometheus', '/q/metrics'];

/** Offers to read published metrics directly, unless a server has them. */
export async function offerScraping(
  io: CliIo,
  options: CliOptions,
  { scans, joined, ports: all }: Discovery,
): Promise<Offer> {
  const integration = io.integrations.find(({ scraping }) => scraping);
  const ports = all.filter(
    ({ service, isUnbound }) => !isUnbound && (!service.isInfrastructure || isExporter(service)),
  );
  if (!integration?.scraping || ports.length === 0 || scans.some((scan) => scan.integration === integration))
    return {
      ...noOffer,
      notes:
        options.scrape && !all.some(({ isUnbound }) => isUnbound)
          ? [t`Nothing is scraped: a server has the metrics, or no port is published.`]
          : [],
    };
  const { kind, scraping } = integration;
  const guesses = ports.map((port) => ({ ...port, probe: probeOf(port, metricsPath) }));
  const settingsFor = (endpoints: typeof guesses) => {
    const jobs = [...Map.groupBy(endpoints, ({ service }) => service.name)].map(([job, own]) => {
      const targets = own.flatMap(({ service, probe }) => probeTargets(joined.monitor, service.id, probe));
      return [job, targets.map(({ url }) => url.href)] as const;
    });
    return scraping.settingsFor(Object.fromEntries(jobs.filter(([, urls]) => urls.length > 0)));
  };
  const probesOf = (endpoints: typeof guesses) => endpoints.map(({ probe }) => probe);
  const question = t`Look for metrics at ${addressesOf(probesOf(guesses))} and at ${otherMetricsPaths.join(', ')}, and scrape those found?`;
  const consent = await consentOf(io, options, 'scrape', question);
  if (consent === null) {
    const note = t`Scraping the published ports is a comment in homeostat.yaml; --scrape looks for their metrics.`;
    const isNeeded = choosesTrials(options) && options.scrape !== false;
    return { ...noOffer, commented: [{ kind, ...settingsFor(guesses) }], [isNeeded ? 'notes' : 'details']: [note] };
  }
  const tried = await Promise.all(
    guesses.map(async (guess) => {
      const probe = await findMetrics(joined, guess);
      return probe ? [{ ...guess, probe }] : [];
    }),
  );
  // A scraped address is fixed. Once the port had moved, it would look like an outage.
  const { fixed = [], moving = [] } = Object.groupBy(tried.flat(), ({ isDynamic }) => (isDynamic ? 'moving' : 'fixed'));
  const notes = [
    moving.length > 0 ? t`To have ${addressesOf(probesOf(moving))} scraped, publish a fixed host port.` : [],
    fixed.length > 0 ? t`The agent will scrape ${addressesOf(probesOf(fixed))}.` : [],
  ].flat();
  const details = tried.flat().length === 0 ? [t`No published port serves metrics.`] : [];
  if (fixed.length === 0) return { ...noOffer, notes, details };
  const given = settingsFor(fixed);
  const counted = await scrapeIntegrationOnce(integration, integration.settings.parse(given), {
    pathOf: pathResolverFor(io.workDir),
  });
  return { accepted: [{ kind, ...given }], commented: [], counted, notes, details };
}

async function findMetrics({ monitor }: Discovery['joined'], port: PublishedPort): Promise<Probe | null> {
  // A proxy may pass on the metrics of the replicas behind it in turn, whose counters would then jump.
  const { proxy } = port;
  for (const probe of [metricsPath, ...otherMetricsPaths].map((path) => probeOf(port, path))) {
    const { metrics } = await tryProbe(monitor, probe);
    if (metrics?.includes(proxy ? `${proxy}_` : '')) return probe;
  }
  return null;
}
