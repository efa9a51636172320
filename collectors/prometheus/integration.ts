import { z } from 'zod';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { clusterSelectorSchema } from '../../config/cluster-selector.ts';
import { durationMsSchema } from '../../config/units.ts';
import { selectEngineConditionTypes } from '../../model/conditions/engine-condition-types.ts';
import { inventoryKinds } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { certAndKeyRefinement, httpAccessSettings, httpUrlSchema, resolveHttpAccess } from '../../net/access.ts';
import { brokerMetricConditionTypes } from '../shared/broker-metrics/condition-types.ts';
import { consumerConditionTypes } from '../shared/consumers/condition-types.ts';
import { consumerGroupSelection } from '../shared/consumers/selection.ts';
import { declaredQueueSchema } from './queues/declared-queue.ts';
import { declaredResourceSchema } from './resources/declared-resource.ts';

/** Maximum number of endpoints per job that the agent scrapes directly. */
const scrapeTargetsMax = 200;

const selectionTimeoutMs = 30_000;

const settings = z
  .object({
    url: httpUrlSchema.optional().describe('URL of the server, including any path prefix (`/prometheus` for Mimir)'),
    scrape: z
      .record(z.string().min(1), z.array(httpUrlSchema).min(1).max(scrapeTargetsMax))
      .optional()
      .describe('metrics endpoints to scrape directly instead of a server, by job name'),
    only: clusterSelectorSchema
      .optional()
      .describe('label selector for all queries; `{}` reads everything as one cluster; default: `cluster.selector`'),
    every: durationMsSchema
      .refine((ms) => ms >= 1_000, phrase('is less than a second'))
      .optional()
      .describe('polling interval; default: the shortest scrape interval, from 15s to 30s'),
    series: z
      .array(
        z.strictObject({
          name: z.string().regex(/^[a-z][a-z0-9_.]*$/, phrase('is not a name such as requests or power.price')),
          of: z.strictObject({ kind: z.enum(inventoryKinds), id: z.string().min(1) }),
          query: z.string().min(1).describe('PromQL query that returns one series'),
        }),
      )
      .max(200)
      .optional()
      .describe('custom series, such as a load or a price, for use under `capacity:` in the policy'),
    queues: z
      .array(declaredQueueSchema)
      .max(100)
      .refine(
        (queues) => new Set(queues.map(({ id }) => id)).size === queues.length,
        phrase('two queues have the same id; give each its own'),
      )
      .optional()
      .describe('queues that PromQL queries measure, with their consumers'),
    resources: z
      .array(declaredResourceSchema)
      .max(100)
      .optional()
      .describe('things of your own that can run out, such as licences; the profiles know the common ones'),
    groups: consumerGroupSelection.unwrap().optional().describe('which consumer groups are monitored'),
    alertsAreSymptoms: z
      .boolean()
      .optional()
      .describe('whether its firing alert rules open incidents, which a model may investigate; default: false'),
    watchCounters: z
      .boolean()
      .optional()
      .describe('whether counters that no profile knows open incidents when they stop or start; default: false'),
    findLimits: z
      .boolean()
      .optional()
      .describe(
        'whether limits that metric names or alert rules show are predicted; default: false, but true in `scan`',
      ),
    ...httpAccessSettings,
  })
  .refine(({ url, scrape }) => (url === undefined) !== (scrape === undefined), {
    message: phrase('takes either a server `url` or `scrape` endpoints'),
    params: { hint: phrase('url: http://10.0.0.5:9090, or scrape: { worker: [http://10.0.0.7:8080/metrics] }') },
    when: ({ value }) => typeof value === 'object' && value !== null,
  })
  .refine(
    ({ scrape, series }) => scrape === undefined || series === undefined,
    phrase('`series` needs a server `url`; it does not work with `scrape`'),
  )
  .refine(
    ({ scrape, queues }) => scrape === undefined || queues === undefined,
    phrase('`queues` needs a server `url`; it does not work with `scrape`'),
  )
  .refine(
    ({ scrape, resources }) => scrape === undefined || resources === undefined,
    phrase('`resources` needs a server `url`; it does not work with `scrape`'),
  )
  .refine(
    ({ scrape, alertsAreSymptoms }) => scrape === undefined || !alertsAreSymptoms,
    phrase('`alertsAreSymptoms` needs a server `url`; it does not work with `scrape`'),
  )
  .refine(
    ({ scrape, watchCounters }) => scrape === undefined || !watchCounters,
    phrase('`watchCounters` needs a server `url`; it does not work with `scrape`'),
  )
  .refine(...certAndKeyRefinement);

/**
 * Resolves the HTTP access settings. Direct scrapes ignore the proxy environment variables and are not retried, as in
 * Prometheus.
 */
function accessFor(given: z.output<typeof settings>, pathOf: (written: string) => string) {
  return { ...(given.scrape && { proxy: 'none', retries: 0 }), ...resolveHttpAccess(given, pathOf) };
}

/** Null for direct scraping, which has neither history nor rates at the first look. */
async function serverSourceOf(
  given: z.output<typeof settings>,
  { pathOf, profileFolders }: Pick<IntegrationContext, 'pathOf' | 'profileFolders'>,
) {
  const { url, only = {}, resources, findLimits = true } = given;
  if (url === undefined) return null;
  const { loadProfiles } = await import('../../config/profile-files.ts');
  const loaded = loadProfiles(profileFolders);
  if (!loaded.ok) throw new Error(loaded.problems.map(({ where, message }) => `${where}: ${message}`).join('; '));
  return {
    server: { url, ...resolveHttpAccess(given, pathOf) },
    only,
    resources,
    findLimits,
    profiles: loaded.profiles,
  };
}

/** Null if there is no server, or if an empty `only` says that all of its data is one cluster. */
function sourceToCheck(given: z.output<typeof settings>, pathOf: IntegrationContext['pathOf']) {
  const { url, only } = given;
  if (url === undefined || (only !== undefined && Object.keys(only).length === 0)) return null;
  return { server: { url, ...accessFor(given, pathOf) }, only: only ?? {} };
}

async function checkSelection(
  given: z.output<typeof settings>,
  { pathOf, period }: Parameters<NonNullable<Integration['checkSelection']>>[1],
) {
  const source = sourceToCheck(given, pathOf);
  return (
    source &&
    (await import('./clusters.ts')).findSelectionProblem(source, AbortSignal.timeout(selectionTimeoutMs), period)
  );
}

export const prometheusIntegration: Integration<typeof settings> = {
  kind: 'prometheus',
  means: phrase('current and past metrics of hosts, containers and processes, from Prometheus or a compatible server'),
  needs: phrase('a server that scrapes node-exporter, cAdvisor, kube-state-metrics or your own processes'),
  settings,
  example: { url: 'http://10.0.0.5:9090', alertsAreSymptoms: true, watchCounters: true, findLimits: true },
  trust: 'queried',
  evaluatesSlosWith: 'url',
  selectsCluster: true,
  checkSelection,
  owns: [],
  namedEntities: ({ series = [], queues = [] }) => [
    ...series.map(({ name, of }) => ({ usedBy: `series.${name}`, entity: of })),
    ...queues.flatMap(({ id: queue, consumers, producers = [], broker = [] }) =>
      [consumers, producers, broker]
        .flat()
        .map((id) => ({ usedBy: `queues.${queue}`, entity: { kind: 'workload' as const, id } })),
    ),
  ],
  conditions: [
    ...brokerMetricConditionTypes,
    ...consumerConditionTypes,
    ...selectEngineConditionTypes('consumer-stalled'),
  ],
  actions: [],
  scanTargets: [
    {
      name: 'prometheus',
      example: 'http://prometheus:9090',
      recognizes: /^(https?:\/\/)?[^/]+:9090(\/|$)/,
      // A browser's address ends in a page of the server's own UI.
      settings: (address) => ({
        url: address.replace(/^(?!\w+:\/\/)/, 'http://').replace(/\/(graph|query|alerts|targets)?([?#].*)?$/, ''),
      }),
    },
  ],
  // The check needs a long timeout: it reads the whole inventory, which takes many requests for thousands of pods.
  checkTimeoutMs: 60_000,
  async check(given, { signal, pathOf, profileFolders, slos, isStopped }) {
    const { usableProfiles } = await import('../../config/profile-files.ts');
    const profiles = usableProfiles(profileFolders);
    const { checkScrapeTargets, checkPrometheus } = await import('./check.ts');
    const access = accessFor(given, pathOf);
    const { url, scrape = {}, only = {}, queues, series, resources, findLimits } = given;
    if (url === undefined) return checkScrapeTargets({ scrape, access, profiles, isStopped }, signal);
    const source = { server: { url, ...access }, only, profiles, queues, series, resources, findLimits };
    const [findings, problem] = await Promise.all([
      checkPrometheus(source, signal, slos),
      checkSelection(given, { pathOf }),
    ]);
    if (problem !== null)
      findings.push({
        result: 'WARN',
        what: phrase('clusters'),
        says: escapeForDisplay(problem.why, 2_000),
        fix: escapeForDisplay(problem.fix, 2_000),
      });
    if (findings.some(({ result }) => result === 'FAIL')) return findings;
    if (given.alertsAreSymptoms)
      findings.push(await (await import('./check-alert-rules.ts')).checkAlertRules(source, signal));
    const { checkQueryVolume } = await import('./volume.ts');
    return findings.toSpliced(
      1,
      0,
      ...(await checkQueryVolume({ ...source, watchCounters: given.watchCounters }, given.every, signal)),
    );
  },
  async open(given, { clock, timer, past, calls, pathOf, memoryBytes, kept, profileFolders, ...measures }) {
    const { sloMetrics, slos = [], metricSlis, isUnboundAddress, isStopped, metricSettings } = measures;
    const { loadProfiles } = await import('../../config/profile-files.ts');
    const loaded = loadProfiles(profileFolders);
    if (!loaded.ok) return loaded;
    const profiles = (await import('../../config/profile-drafts.ts')).followDrafts(loaded.profiles);
    const { ExportedConsumers } = await import('./consumers/exported-consumers.ts');
    const consumers = new ExportedConsumers(given.groups, kept);
    const { prometheusCollector } = await import('./prometheus-collector.ts');
    const access = accessFor(given, pathOf);
    const { url, scrape = {}, only = {}, queues, series, resources, findLimits } = given;
    const { createDirectScrapeReader } = await import('./scrape-reader.ts');
    const { createPrometheusServerReader } = await import('./server-reader.ts');
    const pastAt = past && { ...past, clock };
    const reader =
      url === undefined
        ? createDirectScrapeReader({
            scrape,
            access,
            clock,
            calls,
            memoryBytes,
            profiles,
            metricSlis,
            findLimits,
            metricSettings,
            isUnboundAddress,
            isStopped,
          })
        : createPrometheusServerReader({
            server: { url, ...access },
            only,
            calls,
            past: pastAt,
            profiles,
            queues,
            series,
            resources,
            metricSlis,
            watchCounters: given.watchCounters,
            findLimits,
            metricSettings,
            everyMs: given.every,
          });
    const schedule = { clock, timer, past, intervalMs: past?.steps?.stepMs ?? given.every };
    const collector = prometheusCollector({ reader, consumers, sloMetrics, ...schedule });
    if (url === undefined) return { ok: true, collector, actuator: null };
    const { withSloEvents } = await import('./slo-events.ts');
    const source = { server: { url, ...access }, only, calls, past: pastAt };
    const withSlos = withSloEvents(collector, { source, slos, ...schedule });
    const { withRuleAlerts } = await import('./rule-alerts.ts');
    // A replay's report compares the agent with these alerts, so it must not be told of them.
    const whole =
      given.alertsAreSymptoms && !past?.steps ? withRuleAlerts(withSlos, { source, ...schedule }) : withSlos;
    const { withSelectionCheck } = await import('./clusters.ts');
    const toCheck = past ? null : sourceToCheck(given, pathOf);
    const checked = toCheck ? withSelectionCheck(whole, { source: { ...toCheck, calls }, clock, timer }) : whole;
    return { ok: true, collector: checked, actuator: null };
  },
  async scan(given, context) {
    const source = await serverSourceOf(given, context);
    return source && (await import('./scan/scan.ts')).scanPrometheus({ ...source, queues: given.queues }, context);
  },
  async sample(given, context, isWanted) {
    const { sampleEndpoints, sampleServer } = await import('./scan/sample-workloads.ts');
    const source = await serverSourceOf(given, context);
    if (source !== null) return sampleServer(source, context, isWanted);
    return sampleEndpoints({ scrape: given.scrape ?? {}, access: accessFor(given, context.pathOf) }, context, isWanted);
  },
  scraping: {
    settingsFor: (scrape) => ({ scrape, findLimits: true }),
    async survey(given, { pathOf, profileFolders, clock, metricSlis, signal }) {
      if (given.scrape === undefined) return [];
      const profiles = (await import('../../config/profile-files.ts')).usableProfiles(profileFolders);
      const source = { scrape: given.scrape, access: accessFor(given, pathOf), clock, profiles, metricSlis };
      return (await import('./slis/survey.ts')).surveyScrapedSlis(source, signal);
    },
  },
  async history(given, context) {
    const source = await serverSourceOf(given, context);
    return source && (await import('./history.ts')).prometheusHistory(source);
  },
  inspector(given, { pathOf }) {
    const { url, only = {} } = given;
    if (url === undefined) return {};
    return {
      metrics: async (...request) =>
        (await import('./inspect-metrics.ts')).inspectMetrics(
          { server: { url, ...accessFor(given, pathOf) }, only },
          ...request,
        ),
      deviations: async (...request) =>
        (await import('./search-series.ts')).searchSeries(
          { server: { url, ...accessFor(given, pathOf) }, only },
          ...request,
        ),
    };
  },
};
