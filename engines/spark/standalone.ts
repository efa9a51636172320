import type { EngineQuerySubject, IntegrationContext } from '../../agent/integration.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { ReplicaGroup, Veto } from '../../model/inventory.ts';
import { type Translate, t } from '../../model/messages/language.ts';
import { resolveHttpAccess } from '../../net/access.ts';
import { RestClient } from '../../net/rest-client.ts';
import { MemberTracker, memberEntity, probeCoordinators } from '../shared/member-tracker.ts';
import type { PolledEngine, PollResult } from '../shared/polled-engine.ts';
import { JobStallDetector } from '../shared/stall-detector.ts';
import { storeSection } from '../shared/store-section.ts';
import {
  describeSparkStages,
  readOldestRunningSparkJob,
  readSparkDriverUrl,
  readSparkExecutors,
  readSparkMaster,
  readSparkSubmissionFile,
  type SparkApp,
  type SparkExecutor,
  type SparkJobProgress,
  type SparkMasterState,
} from './api.ts';
import {
  type DeclaredSparkApplication,
  type SparkStandaloneApplication,
  standaloneApplicationsOf,
  standaloneApplicationToJob,
} from './applications.ts';
import { sparkJobLayoutsForTwin, sumOverExecutors } from './layout.ts';
import { relevantSparkConf, type SparkRun, truncateStackTrace } from './run.ts';
import type { SparkSettings } from './settings.ts';
import { type SparkStandaloneClusterReader, sparkStandaloneActions } from './standalone-actions.ts';

/** Timeout for a driver request. For 30 s after its start a driver returns 404 or does not respond. */
const driverWithinMs = 2_500;
/** Exit code of an executor whose heap is full. */
const outOfHeap = /code 52\b/;
const failedTasksMin = 4;
const recentWindowMs = 300_000;
const asWorker = { kind: 'Worker', role: 'worker' } as const;
/** Maximum number of Spark drivers queried per poll; the others take turns. Before an action, all are queried. */
const driversPerPoll = 20;

export async function openSparkStandalone(settings: SparkSettings, context: IntegrationContext) {
  const declared = await Promise.all(
    settings.applications.map(async (one) => ({
      ...one,
      submission: await readSparkSubmissionFile(context.pathOf(one.submission)),
    })),
  );
  if (new Set(declared.map(({ submission }) => submission.mainClass)).size < declared.length)
    throw new Error(t`two \`applications\` have the same mainClass, so the master cannot distinguish their drivers`);
  return new SparkStandaloneCluster(settings, declared, context);
}

type DriverReports = ReadonlyMap<
  string,
  { readonly executors: readonly SparkExecutor[]; readonly work: SparkJobProgress | undefined }
>;

/** A standalone master, its workers and its applications. */
export class SparkStandaloneCluster {
  readonly actions: PolledEngine['actions'];
  readonly #settings: SparkSettings;
  readonly #context: IntegrationContext;
  readonly #declared: readonly DeclaredSparkApplication[];
  readonly #read: SparkStandaloneClusterReader;
  readonly #servers: readonly RestClient[];
  readonly #members: MemberTracker;
  readonly #stallDetector: JobStallDetector;
  /** The last driver report of each run, by id; cached because the driver's API goes away when the run ends. */
  #driverReports: DriverReports = new Map();
  /** By running application id: its UI address, and when it was last polled. */
  #drivers = new Map<string, { url: string | undefined; askedAtMs: number }>();
  #recentReports: { atMs: number; reports: DriverReports }[] = [];

  constructor(settings: SparkSettings, declared: readonly DeclaredSparkApplication[], context: IntegrationContext) {
    this.#settings = settings;
    this.#context = context;
    this.#declared = declared;
    this.#stallDetector = new JobStallDetector(storeSection(context.kept, 'stalled'), settings.stalledAfter);
    this.#members = new MemberTracker(storeSection(context.kept, 'members'));
    this.#servers = settings.urls.map((url) => this.#at(url));
    this.#read = async (signal) => {
      const master = await readSparkMaster(this.#servers, signal);
      const { protocol, hostname } = new URL(master.rest.url);
      return {
        master,
        applications: standaloneApplicationsOf(master, declared),
        submissions: this.#at(settings.submitUrl ?? `${protocol}//${hostname}:6066`),
      };
    };
    this.actions = sparkStandaloneActions(this.#read);
  }

  declares(name: string): boolean {
    return this.#declared.some(({ submission }) => submission.sparkProperties['spark.app.name'] === name);
  }

  async poll(signal: AbortSignal, isForEffect: boolean): Promise<{ look: PollResult; runs: SparkRun[] }> {
    const { master, applications } = await this.#read(signal);
    await this.#pollDrivers(applications, master, isForEffect);
    const result = await this.#assess(applications, master);
    const runs = applications.map((one, i) => this.#runOf(one, result.part.jobs![i]!, master));
    // If an action is waiting for this poll, remove each run's `ui`, so that the drivers are not queried again. A hung
    // driver would delay the action.
    return { look: result, runs: isForEffect ? runs.map((run) => ({ ...run, ui: null })) : runs };
  }

  #runOf(application: SparkStandaloneApplication, job: Job, master: SparkMasterState): SparkRun {
    const { name, app, declared } = application;
    const nowMs = this.#context.clock.nowMs();
    const endedAtMs = app && app.state !== 'RUNNING' && app.state !== 'WAITING' ? app.starttime + app.duration : null;
    const removed = this.#driverReports.get(app?.id ?? '')?.executors.filter(({ isActive }) => !isActive) ?? [];
    return {
      job,
      appId: app?.id ?? '',
      object: { kind: 'Application', namespace: null, name },
      endedAtMs,
      ui: this.#driverOf(application, master),
      exits: removed.map(({ id, removeTime = nowMs, removeReason = '' }) => ({
        id,
        atMs: removeTime,
        reason: truncateStackTrace(removeReason),
      })),
      conf: relevantSparkConf([
        ...Object.entries(declared?.submission.sparkProperties ?? {}),
        ...(app ? [['spark.executor.memory', `${app.memoryperexecutor}m`] as const] : []),
      ]),
      isStandalone: true,
    };
  }

  async #assess(applications: readonly SparkStandaloneApplication[], master: SparkMasterState): Promise<PollResult> {
    const nowMs = this.#context.clock.nowMs();
    this.#recentReports = [
      ...this.#recentReports.filter(({ atMs }) => nowMs - atMs < recentWindowMs),
      { atMs: nowMs, reports: this.#driverReports },
    ];
    const executorsOf = ({ app }: SparkStandaloneApplication, reports = this.#driverReports) =>
      reports.get(app?.id ?? '')?.executors ?? [];
    const running = applications.filter(({ app }) => app?.state === 'RUNNING');
    const group = workersOf(master);
    const workers = group.members.map(({ instanceId: id, online }) => ({ id, host: id, isHeard: online, ...asWorker }));
    const { identities, complaints: unreachable } = await this.#members.observe(
      [...(await probeCoordinators(this.#servers, 'Master', '/json/', master.rest)), ...workers],
      nowMs,
    );
    const atWork = running.filter((one) => executorsOf(one).some(({ activeTasks }) => activeTasks > 0));
    const stalled = this.#stallDetector.observe(
      atWork.map((one) => [one.name, sumOverExecutors(executorsOf(one), 'completedTasks')]),
      nowMs,
    );
    const jobs = applications.map((one) => {
      const hasRunOut = executorsOf(one).some(({ removeReason = '' }) => outOfHeap.test(removeReason));
      return {
        ...standaloneApplicationToJob(one),
        ...(hasRunOut && { outOfMemoryAtBytes: one.app!.memoryperexecutor * 2 ** 20 }),
      };
    });
    const conditions: EngineCondition[] = [
      ...unreachable,
      ...running.flatMap((one) =>
        failingHostsOf(one, executorsOf(one), executorsOf(one, this.#recentReports[0]!.reports)),
      ),
      ...stalled,
      ...applications
        .filter(waits)
        .map(
          ({ name }) =>
            ({ kind: 'job-waiting', entity: job(name), detail: 'no worker has enough free cores or memory' }) as const,
        ),
    ];
    const edges = jobs
      .filter(({ state }) => state === 'running' || state === 'failed')
      .flatMap(({ id }) => identities.map(({ entity: to }): TopologyEdge => ({ kind: 'runs-on', from: job(id), to })));
    const vetoes = [
      ...running.flatMap((one) => workerVetoesOf(one, executorsOf(one), master)),
      ...undeclaredDrivers(master, applications),
    ];
    const hosts = workers.map(({ host }) => host);
    const layouts = applications.flatMap((one, i) => {
      const reports = this.#driverReports.get(one.app?.id ?? '');
      return reports === undefined
        ? []
        : sparkJobLayoutsForTwin(jobs[i]!, { ...reports, hosts, driverHost: driverHostOf(one, master) });
    });
    return {
      part: { jobs, replicaGroups: [group], edges, identities, complaints: conditions, objections: vetoes, layouts },
      summary: t`${workers.length} workers, ${jobs.length} applications at ${master.rest.url}`,
    };
  }

  async describe({ id }: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]> {
    const { master, applications } = await this.#read(signal);
    const application = applications.find(({ name }) => name === id);
    const app = application?.app;
    if (app && this.#drivers.has(app.id)) await this.#pollDriver({ ...application, app }, master);
    const driver = application && this.#driverOf(application, master);
    if (!driver) return application?.drivers.map((one) => `${one.id} ${one.state}`) ?? [];
    const [executors, stages] = await Promise.all([
      readSparkExecutors(driver, application.app!, signal),
      describeSparkStages(driver, application.app!, signal, t),
    ]);
    return [
      ...executors.map(
        (one) =>
          t`executor ${one.id} on ${one.host}: ${one.completedTasks} tasks, ${one.failedTasks} failed ${one.removeReason ?? ''}`,
      ),
      ...stages,
    ];
  }

  async #pollDrivers(
    applications: readonly SparkStandaloneApplication[],
    master: SparkMasterState,
    isForEffect: boolean,
  ): Promise<void> {
    const running = applications.flatMap(({ app, ...rest }) => (app?.state === 'RUNNING' ? { ...rest, app } : []));
    this.#drivers = new Map(
      running.map(({ app }) => [app.id, this.#drivers.get(app.id) ?? { url: undefined, askedAtMs: 0 }]),
    );
    const askedAtMs = ({ app }: { app: SparkApp }) => this.#drivers.get(app.id)!.askedAtMs;
    const due = running.sort((a, b) => askedAtMs(a) - askedAtMs(b)).slice(0, isForEffect ? Infinity : driversPerPoll);
    const answers = await Promise.all(due.map((one) => this.#pollDriver(one, master)));
    const listed = new Set(applications.map(({ app }) => app?.id));
    this.#driverReports = new Map([...this.#driverReports, ...answers].filter(([id]) => listed.has(id)));
  }

  async #pollDriver(application: SparkStandaloneApplication & { app: SparkApp }, master: SparkMasterState) {
    const { app } = application;
    const signal = AbortSignal.timeout(driverWithinMs);
    const known = this.#drivers.get(app.id)!;
    known.askedAtMs = this.#context.clock.nowMs();
    if (!this.#settings.reverseProxy)
      known.url ??= await readSparkDriverUrl(master.rest, app, signal).catch(() => undefined);
    const driver = this.#driverOf(application, master);
    const before = this.#driverReports.get(app.id);
    const [executors, work] = await Promise.all([
      driver && readSparkExecutors(driver, app, signal).catch(() => null),
      driver && readOldestRunningSparkJob(driver, app, signal).catch(() => null),
    ]);
    return [app.id, { executors: executors ?? before?.executors ?? [], work: work ?? before?.work }] as const;
  }

  /** A driver is untrusted user code, so the master's credentials are not sent to it. */
  #driverOf(application: SparkStandaloneApplication, master: SparkMasterState): RestClient | null {
    const { app, declared } = application;
    if (app?.state !== 'RUNNING') return null;
    if (this.#settings.reverseProxy) return this.#at(`${master.rest.url}/proxy/${app.id}`);
    const linked = this.#drivers.get(app.id)?.url;
    const host = driverHostOf(application, master);
    if (host === undefined) return linked === undefined ? null : this.#at(linked, {});
    // Reach the driver at its worker's address, which is known to be reachable. Take the port from the UI link if
    // possible, because Spark uses the first free port from 4040.
    const port = (linked && new URL(linked).port) || declared?.submission.sparkProperties['spark.ui.port'] || 4040;
    return this.#at(`http://${host}:${port}`, {});
  }

  #at(url: string, given: Parameters<typeof resolveHttpAccess>[0] = this.#settings): RestClient {
    return new RestClient(url, {
      what: 'Spark',
      access: resolveHttpAccess(given, this.#context.pathOf),
      calls: this.#context.calls,
    });
  }
}

const job = (id: string) => ({ kind: 'job', id }) as const;
const waits = ({ app, drivers }: SparkStandaloneApplication): boolean =>
  app?.state === 'WAITING' || drivers.at(-1)?.state === 'SUBMITTED';
const driverHostOf = ({ drivers }: SparkStandaloneApplication, { workers }: SparkMasterState) =>
  workers.find(({ id }) => id === drivers.at(-1)?.worker)?.host;

/** Groups workers by host, since dead workers stay listed next to their replacements. */
function workersOf({ workers }: SparkMasterState): ReplicaGroup {
  const members = [...Map.groupBy(workers, ({ host }) => host)].map(([instanceId, own]) => {
    const [isAlive, isDrained] = ['ALIVE', 'DECOMMISSIONED'].map((state) => own.some((one) => one.state === state));
    return {
      instanceId,
      online: isAlive! || isDrained!,
      inSync: isAlive!,
      ...(isDrained && !isAlive && { drained: true as const }),
    };
  });
  return { id: 'spark-workers', members, leaderId: null, leaderless: true, quorum: 1, minInSync: 1 };
}

/**
 * Hosts on which most recent tasks failed while no task failed on other hosts. Only recent tasks are counted, because
 * lifetime totals would hide a host that just started failing.
 */
function failingHostsOf(
  { name }: SparkStandaloneApplication,
  executors: readonly SparkExecutor[],
  before: readonly SparkExecutor[],
): EngineCondition[] {
  const living = executors
    .filter(({ isActive }) => isActive)
    .map((one) => {
      const { failedTasks = 0, completedTasks = 0 } = before.find(({ id }) => id === one.id) ?? {};
      return {
        ...one,
        failedTasks: one.failedTasks - failedTasks,
        completedTasks: one.completedTasks - completedTasks,
      };
    });
  return [...Map.groupBy(living, ({ host }) => host)].flatMap(([host, own]): EngineCondition[] => {
    const [failed, completed] = [sumOverExecutors(own, 'failedTasks'), sumOverExecutors(own, 'completedTasks')];
    const isAlone =
      sumOverExecutors(living, 'failedTasks') === failed && sumOverExecutors(living, 'completedTasks') > completed;
    const detail = `${failed} tasks of ${name} have failed there and none elsewhere`;
    return isAlone && failed >= Math.max(failedTasksMin, completed)
      ? [{ kind: 'unfit', entity: memberEntity(host), detail }]
      : [];
  });
}

/** Forbids disrupting workers that run the driver of an application that is not in the `applications` setting. */
function undeclaredDrivers(
  { drivers, workers }: SparkMasterState,
  applications: readonly SparkStandaloneApplication[],
): Veto[] {
  const declared = new Set(applications.flatMap((one) => one.drivers));
  return drivers
    .filter((driver) => driver.state === 'RUNNING' && !declared.has(driver))
    .flatMap((driver) =>
      workers
        .filter(({ id, state }) => id === driver.worker && state !== 'DEAD')
        .map(({ host }): Veto => ({ instanceId: host, code: 'RUNS_DRIVER', of: job(driver.id), values: {} })),
    );
}

/** Forbids disrupting Spark workers that run the application's driver or hold shuffle data that it still needs. */
function workerVetoesOf(
  application: SparkStandaloneApplication,
  executors: readonly SparkExecutor[],
  master: SparkMasterState,
): Veto[] {
  const isAtWork = executors.some(({ activeTasks }) => activeTasks > 0);
  return master.workers.flatMap(({ host: instanceId, state, coresused }): Veto[] => {
    const about = { instanceId, of: job(application.name) };
    if (state !== 'DEAD' && driverHostOf(application, master) === instanceId)
      return [{ ...about, code: 'RUNS_DRIVER', values: {} }];
    // An empty executor list means that the driver has not responded, since it always lists itself. Whether this worker
    // holds shuffle data is then unknown.
    if (executors.length === 0 && state === 'ALIVE' && coresused !== 0)
      return [{ ...about, code: 'SHUFFLE_UNKNOWN', values: {}, exceptHandovers: true }];
    const bytes = executors.reduce(
      (total, one) => total + (one.isActive && one.host === instanceId ? one.totalShuffleWrite : 0),
      0,
    );
    return state === 'ALIVE' && isAtWork && bytes > 0
      ? [{ ...about, code: 'SHUFFLE_DATA', values: { bytes }, exceptHandovers: true }]
      : [];
  });
}
