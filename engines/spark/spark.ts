import type { EngineQuerySubject, IntegrationCheckFinding, IntegrationContext } from '../../agent/integration.ts';
import { conditionLines } from '../../model/conditions/condition-lines.ts';
import { phrase, type Translate, t } from '../../model/messages/language.ts';
import { resolveHttpAccess } from '../../net/access.ts';
import { RestClient } from '../../net/rest-client.ts';
import type { ActionHandler, ActionRequest, PolledEngine, PollResult } from '../shared/polled-engine.ts';
import { YarnDiscovery } from '../shared/yarn-applications.ts';
import { diagnoseSparkRun, sparkErrorExcerpt } from './diagnose.ts';
import { SparkEventLogs } from './event-logs.ts';
import { historyServerArchive } from './history-server.ts';
import { type InspectedSparkRun, SparkRunInspector } from './inspector.ts';
import { SparkKubernetesDiscovery } from './kubernetes-discovery.ts';
import { sparkResubmitHandler } from './operator.ts';
import type { ArchivedSparkApp, DiscoveredSparkRuns, SparkArchive, SparkRun } from './run.ts';
import type { SparkSettings } from './settings.ts';
import { openSparkStandalone, type SparkStandaloneCluster } from './standalone.ts';
import { currentStreamingQueries } from './streaming-queries.ts';
import { discoverSparkRunsOnYarn } from './yarn-discovery.ts';

/** Interval between listings; hundreds of pods or applications are too many to list at every poll. */
const listEveryMs = 9_000;
const archiveWithinMs = 3_000;

export async function openSpark(settings: SparkSettings, context: IntegrationContext): Promise<PolledEngine> {
  return new Spark(settings, context, settings.urls.length === 0 ? null : await openSparkStandalone(settings, context));
}

/** For `doctor` and `scan`: one poll reads all applications, as far as `withinMs` allows, instead of a few. */
export async function openSparkForOneLook(
  settings: SparkSettings,
  context: IntegrationContext,
  withinMs: number,
): Promise<PolledEngine> {
  const standalone = settings.urls.length === 0 ? null : await openSparkStandalone(settings, context);
  return Object.assign(new Spark(settings, context, standalone), { readsAllWithinMs: withinMs });
}

interface Listing extends DiscoveredSparkRuns {
  readonly atMs: number;
  readonly archived: ReadonlyMap<string, ArchivedSparkApp>;
}

/**
 * Finds Spark applications on all configured sources (standalone, Kubernetes, YARN, History Server, event logs) and
 * diagnoses them.
 */
class Spark implements PolledEngine {
  readonly actions: PolledEngine['actions'];
  readsAllWithinMs = 0;
  readonly #settings: SparkSettings;
  readonly #context: IntegrationContext;
  readonly #standalone: SparkStandaloneCluster | null;
  readonly #kubernetes: SparkKubernetesDiscovery | undefined;
  readonly #yarn: YarnDiscovery | undefined;
  /**
   * The sources of finished applications, by setting name. If both list an application, the History Server takes
   * precedence over the event log directory.
   */
  readonly #archives = new Map<string, { readonly archive: SparkArchive; listed: readonly ArchivedSparkApp[] }>();
  readonly #inspector: SparkRunInspector;
  #listing: Listing | null = null;

  constructor(settings: SparkSettings, context: IntegrationContext, standalone: SparkStandaloneCluster | null) {
    const { kubernetes, yarn, eventLogDir, historyServer: history, skewedAfter } = settings;
    const { pathOf, calls } = context;
    this.#settings = settings;
    this.#context = context;
    this.#standalone = standalone;
    this.#kubernetes = kubernetes && new SparkKubernetesDiscovery(kubernetes, context);
    this.#yarn = yarn && new YarnDiscovery(yarn, context);
    this.#inspector = new SparkRunInspector(skewedAfter);
    if (eventLogDir)
      this.#archives.set('eventLogDir', {
        archive: new SparkEventLogs(pathOf(eventLogDir), settings.stalledAfter),
        listed: [],
      });
    if (history) {
      const ui = new RestClient(history.url, {
        what: 'a History Server',
        access: resolveHttpAccess(history, pathOf),
        calls,
      });
      this.#archives.set('historyServer', { archive: historyServerArchive(ui, skewedAfter), listed: [] });
    }
    this.actions = {
      'instance.drain': routed((request) => this.#standaloneHandler(request)),
      'job.kill': routed((request) => this.#standaloneHandler(request)),
      'job.restart': routed((request) => this.#resubmitter(request)),
      'job.enlarge': routed((request) => this.#resubmitter(request)),
    };
  }

  async poll(signal: AbortSignal, isForEffect: boolean): Promise<PollResult> {
    const nowMs = this.#context.clock.nowMs();
    const { own, runs, listing } = await this.#discover(signal, isForEffect);
    this.#inspector.keepOnly(runs);
    let inspected = await this.#inspector.inspect(runs, listing.archived, nowMs);
    while (
      this.readsAllWithinMs > 0 &&
      this.#inspector.unread > 0 &&
      this.#context.clock.nowMs() - nowMs < this.readsAllWithinMs
    )
      inspected = await this.#inspector.inspect(runs, listing.archived, nowMs);
    const { unread } = this.#inspector;
    const partial: IntegrationCheckFinding[] =
      unread === 0
        ? []
        : [
            {
              result: 'WARN',
              what: phrase('applications'),
              says: t`${unread} applications were not read in time, and may have failed`,
              fix: null,
            },
          ];
    const diagnosed = inspected.map((one) => diagnoseSparkRun(one, this.#settings, nowMs));
    // Sort by severity, because the agent accepts only a limited number of conditions.
    const conditions = diagnosed.flatMap((one) => one.conditions).sort((a, b) => (a.severity ?? 3) - (b.severity ?? 3));
    const failed = diagnosed.filter(({ job }) => job.state === 'failed').length;
    return {
      ...own,
      part: { ...own?.part, jobs: diagnosed.map(({ job }) => job), conditions },
      summary: own?.summary ?? t`${runs.length} applications, ${failed} failed`,
      findings: [...(own?.findings ?? []), ...listing.findings, ...unreadable(inspected), ...partial],
    };
  }

  async describe(subject: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]> {
    const nowMs = this.#context.clock.nowMs();
    const { runs, listing } = await this.#discover(signal, false);
    const asked = runs.filter(({ job }) => job.id === subject.id);
    const [one] = await this.#inspector.inspect(asked, listing.archived, nowMs);
    if (one === undefined) return [];
    return [
      ...(one.run.isStandalone ? await this.#standalone!.describe(subject, signal, t) : telemetryLines(one, t)),
      ...(one.problem === null
        ? []
        : [t`${one.run.job.id} is not diagnosed in full: ${sparkErrorExcerpt(one.problem)}`]),
      ...diagnoseSparkRun(one, this.#settings, nowMs).conditions.flatMap(conditionLines),
    ];
  }

  async #discover(signal: AbortSignal, isForEffect: boolean) {
    const [standalone, listing] = await Promise.all([
      this.#standalone?.poll(signal, isForEffect),
      this.#list(signal, isForEffect),
    ]);
    const { urls, kubernetes, yarn } = this.#settings;
    // Id prefixes of applications on standalone, Kubernetes and YARN, if configured. Such applications are reported
    // only if their cluster manager lists them, so that logs do not bring back filtered or deleted ones.
    const managed = [urls.length > 0 && 'app-', kubernetes && 'spark-', yarn && 'application_'];
    const runs = [...(standalone?.runs ?? []), ...listing.runs];
    const known = new Set(runs.map(({ appId }) => appId));
    const logged = [...listing.archived.values()].filter(
      ({ appId }) => !known.has(appId) && !managed.some((prefix) => prefix && appId.startsWith(prefix)),
    );
    return { own: standalone?.look, listing, runs: [...runs, ...logged.map(archivedSparkRun)] };
  }

  async #list(signal: AbortSignal, isForEffect: boolean): Promise<Listing> {
    const atMs = this.#context.clock.nowMs();
    if (!isForEffect && this.#listing && Math.abs(atMs - this.#listing.atMs) < listEveryMs) return this.#listing;
    const sinceMs = Math.max(0, atMs - this.#settings.reportEndedFor);
    const found = await Promise.all([
      this.#kubernetes?.discover(sinceMs, isForEffect, signal),
      this.#yarn && discoverSparkRunsOnYarn(this.#yarn, sinceMs, signal),
      this.#listArchives(sinceMs, signal),
    ]);
    this.#listing = {
      atMs,
      runs: found.flatMap((one) => one?.runs ?? []),
      findings: found.flatMap((one) => one?.findings ?? []),
      archived: new Map([...this.#archives.values()].flatMap(({ listed }) => listed.map((one) => [one.appId, one]))),
    };
    return this.#listing;
  }

  /**
   * Lists the finished applications in the History Server and the event log directory. If one cannot be read, the poll
   * fails only if no cluster manager is configured.
   */
  async #listArchives(sinceMs: number, signal: AbortSignal): Promise<DiscoveredSparkRuns> {
    const isOptional = Boolean(this.#standalone ?? this.#kubernetes ?? this.#yarn);
    const findings: IntegrationCheckFinding[] = [];
    const within = isOptional ? AbortSignal.timeout(archiveWithinMs) : signal;
    for (const [what, one] of this.#archives)
      one.listed = await one.archive.list(sinceMs, within).catch((error) => {
        if (!isOptional) throw new Error(`${what}: ${error.message}`);
        findings.push({
          result: 'FAIL',
          what,
          says: error.message,
          fix: t`docs/engines/${'spark'}.md lists what it needs`,
        });
        return one.listed;
      });
    return { runs: [], findings };
  }

  #standaloneHandler({ spec }: ActionRequest): ActionHandler<never> {
    const handler = this.#standalone?.actions[spec.name];
    if (handler === undefined) throw new Error(t`${spec.name} needs a standalone Spark master in \`urls\``);
    return handler as ActionHandler<never>;
  }

  #resubmitter(request: ActionRequest): ActionHandler<never> {
    if (this.#standalone?.declares(request.spec.target.id)) return this.#standaloneHandler(request);
    return this.#kubernetes
      ? (sparkResubmitHandler(this.#kubernetes.kube) as ActionHandler<never>)
      : this.#standaloneHandler(request);
  }
}

function routed(handlerFor: (request: ActionRequest) => ActionHandler<never>) {
  return {
    prepare: async (request: ActionRequest) => handlerFor(request).prepare(request as ActionRequest<never>),
    isDone: async (request: ActionRequest) => handlerFor(request).isDone(request as ActionRequest<never>),
  };
}

export function archivedSparkRun({ appId, endedAtMs, writtenAtMs }: Omit<ArchivedSparkApp, 'read'>): SparkRun {
  return {
    job: { id: appId, workloadId: '', state: 'unknown', attempts: 1, repeatable: false },
    appId,
    object: { kind: 'Application', namespace: null, name: appId },
    endedAtMs,
    writtenAtMs,
    ui: null,
  };
}

function unreadable(inspected: readonly InspectedSparkRun[]): IntegrationCheckFinding[] {
  return inspected.flatMap(({ run, problem }): IntegrationCheckFinding | [] =>
    problem === null
      ? []
      : {
          result: 'WARN',
          what: phrase('applications'),
          says: t`${run.job.id} is not diagnosed in full: ${sparkErrorExcerpt(problem)}`,
          fix: t`docs/engines/${'spark'}.md lists what it needs`,
        },
  );
}

function telemetryLines({ run, telemetry: { exits, stages, queries } }: InspectedSparkRun, t: Translate): string[] {
  const newest = stages.toSorted((a, b) => a.id - b.id).slice(-3);
  return [
    `${run.object.name} ${run.appId} ${run.job.state}`,
    ...exits.slice(-5).map(({ id, reason }) => t`Executor ${id}: ${sparkErrorExcerpt(reason)}`),
    ...newest.map(({ id, name, failure }) => t`Stage ${id}: ${sparkErrorExcerpt(failure ?? name)}`),
    ...currentStreamingQueries(queries).map(({ name, id, state }) => t`Query ${name || id}: ${state}`),
  ];
}
