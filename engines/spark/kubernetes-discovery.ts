import { isIP } from 'node:net';
import type { IntegrationCheckFinding, IntegrationContext } from '../../agent/integration.ts';
import type { EntityRef } from '../../model/entity.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { resolveHttpAccess } from '../../net/access.ts';
import { callBudgetUsedUpMessage, RestClient } from '../../net/rest-client.ts';
import { KubeApiError } from '../shared/kube-api.ts';
import { KubeResourceClient, kubeResourcePath } from '../shared/kube-resources.ts';
import {
  groupSparkAttemptsByJob,
  type SparkApplication,
  sparkApplicationShape,
  sparkApplicationToJob,
  sparkApplicationType,
  sparkConfOfSpec,
} from './operator.ts';
import { sparkOperatorPermissions } from './permissions.ts';
import {
  describePodExit,
  executorExitOf,
  findSparkContainer,
  podEndedAtMs,
  podResourceType,
  type SparkPod,
  sparkAppIdOf,
  sparkPodShape,
  sparkPodStateOf,
  sparkTerminationOf,
} from './pods.ts';
import { type DiscoveredSparkRuns, hasJobEnded, type SparkRun, type SparkUi, truncateStackTrace } from './run.ts';
import type { SparkSettings } from './settings.ts';

/**
 * How long a failed application is reported. It matches how long the `kubernetes` integration reports a failed pod, so
 * that both stay in one incident.
 */
const failureRetentionMs = 86_400_000;

const idOf = ({ metadata }: SparkPod | SparkApplication): string => `${metadata.namespace}/${metadata.name}`;
const warning = (says: string, fix: string): IntegrationCheckFinding => ({
  result: 'WARN',
  what: phrase('applications'),
  says,
  fix,
});

/** The ids under which the Kubernetes integration reports the same pod or SparkApplication. */
const aliasesOf = (kind: string, one: SparkPod | SparkApplication): EntityRef[] => [
  { kind: 'resource', id: `${kind}/${idOf(one)}` },
  { kind: 'workload', id: idOf(one) },
];

/** Finds applications by the labels that Spark puts on its pods, and by the Spark operator's resources. */
export class SparkKubernetesDiscovery {
  readonly kube: KubeResourceClient;
  readonly #settings: NonNullable<SparkSettings['kubernetes']>;
  readonly #context: IntegrationContext;

  constructor(settings: NonNullable<SparkSettings['kubernetes']>, context: IntegrationContext) {
    this.kube = new KubeResourceClient(settings, context);
    this.#settings = settings;
    this.#context = context;
  }

  /** @param isThorough also lists running executors and checks permissions, for `doctor` */
  async discover(endedSinceMs: number, isThorough: boolean, signal: AbortSignal): Promise<DiscoveredSparkRuns> {
    const findings: IntegrationCheckFinding[] = [];
    const pods = async (role: string, fieldSelector = '') =>
      (await this.kube.list(podResourceType, sparkPodShape, {
        signal,
        labelSelector: `spark-role=${role}`,
        fieldSelector,
      })) ?? [];
    const [drivers, executors, resources] = await Promise.all([
      pods('driver'),
      pods('executor', isThorough ? '' : 'status.phase=Failed'),
      this.kube.list(sparkApplicationType, sparkApplicationShape, { signal }).catch((error) => {
        if (!(error instanceof KubeApiError && error.status === 403)) throw error;
        findings.push(warning(error.message, t`grant list on sparkapplications.sparkoperator.k8s.io`));
        return null;
      }),
    ]);
    const byApp = Map.groupBy(executors, sparkAppIdOf);
    const ofPods = new Map(drivers.map((one) => [idOf(one), this.#ofPod(one, byApp.get(sparkAppIdOf(one)) ?? [])]));
    const ofResources = [...groupSparkAttemptsByJob(resources ?? [])].map(([id, all]) => ofResource(id, all, ofPods));
    const operated = new Set(resources?.map(idOf));
    const bare = drivers.filter(
      ({ metadata }) => !operated.has(`${metadata.namespace}/${metadata.labels['sparkoperator.k8s.io/app-name']}`),
    );
    const failedSinceMs = Math.min(endedSinceMs, this.#context.clock.nowMs() - failureRetentionMs);
    const runs = [...ofResources, ...bare.map((one) => ofPods.get(idOf(one))!)].filter(
      ({ job, endedAtMs }) =>
        endedAtMs === null || endedAtMs >= (job.state === 'failed' ? failedSinceMs : endedSinceMs),
    );
    if (isThorough)
      findings.push(...unsupported(drivers, executors), ...(await this.#missingPermissions(runs, signal)));
    return { runs, findings };
  }

  #ofPod(driver: SparkPod, executors: readonly SparkPod[]): SparkRun {
    const { namespace, name } = driver.metadata;
    const job = { id: idOf(driver), workloadId: '', state: sparkPodStateOf(driver), attempts: 1, repeatable: false };
    const query = new URLSearchParams({
      container: findSparkContainer(driver)?.name ?? '',
      tailLines: '400',
      limitBytes: '500000',
    });
    return {
      job,
      appId: sparkAppIdOf(driver),
      object: { kind: 'Pod', namespace, name },
      aliases: aliasesOf('Pod', driver),
      endedAtMs: hasJobEnded(job) ? podEndedAtMs(driver) : null,
      ui: job.state === 'running' && sparkAppIdOf(driver) !== '' ? this.#uiOf(driver) : null,
      exits: executors.flatMap(executorExitOf),
      ...(job.state === 'failed' && {
        diagnostics: describePodExit(driver),
        isDriverOomKilled: sparkTerminationOf(driver)?.reason === 'OOMKilled',
        readDriverLog: (signal) =>
          this.#text(`${kubeResourcePath(podResourceType, namespace, name)}/log?${query}`, signal),
      }),
    };
  }

  /**
   * A client for a driver's web UI. The driver runs untrusted user code, so no credentials reach it: direct requests
   * carry none, and the API server's proxy strips them.
   */
  #uiOf(driver: SparkPod): SparkUi | null {
    const { metadata, status } = driver;
    const port = findSparkContainer(driver)?.ports.find(({ name }) => name === 'spark-ui')?.containerPort ?? 4040;
    if (this.#settings.driverUi === 'direct') {
      const { pathOf, calls } = this.#context;
      const host = { 4: status.podIP, 6: `[${status.podIP}]` }[isIP(status.podIP)];
      return host
        ? new RestClient(`http://${host}:${port}`, { what: 'Spark', access: resolveHttpAccess({}, pathOf), calls })
        : null;
    }
    const root = `${kubeResourcePath(podResourceType, metadata.namespace, metadata.name)}:${port}/proxy`;
    const text = (path: string, signal: AbortSignal) => this.#text(root + path, signal);
    return {
      text,
      async get(path, shape, signal) {
        const { data } = shape.safeParse(tryParseJson(await text(path, signal)));
        if (data === undefined) throw new Error(t`the response of ${root + path} is not that of a Spark driver`);
        return data;
      },
    };
  }

  async #text(path: string, signal: AbortSignal): Promise<string> {
    if (!this.#context.calls.take(1)) throw new Error(callBudgetUsedUpMessage());
    return (await this.kube.api()).text({ path, signal });
  }

  async #missingPermissions(runs: readonly SparkRun[], signal: AbortSignal): Promise<IntegrationCheckFinding[]> {
    const namespace = runs.find(({ job }) => job.repeatable)?.object.namespace;
    if (namespace == null) return [];
    const missing = sparkOperatorPermissions.verbs.map(async (verb) => {
      if (await this.kube.isAllowed(verb, sparkApplicationType, namespace, signal)) return [];
      const fix = t`grant ${verb} on sparkapplications.sparkoperator.k8s.io`;
      return warning(t`the agent may not resubmit SparkApplications in ${namespace}`, fix);
    });
    return (await Promise.all(missing)).flat();
  }
}

function ofResource(id: string, all: readonly SparkApplication[], ofPods: ReadonlyMap<string, SparkRun>): SparkRun {
  const latest = all[0]!;
  const { metadata, status } = latest;
  const driverOf = (one: SparkApplication) => ofPods.get(`${metadata.namespace}/${one.status.driverInfo.podName}`);
  const driver = driverOf(latest);
  const job = sparkApplicationToJob(id, latest);
  const endedAt = status.terminationTime ?? status.lastSubmissionAttemptTime ?? '';
  return {
    ui: null,
    ...driver,
    job,
    appId: status.sparkApplicationId || (driver?.appId ?? ''),
    object: { kind: 'SparkApplication', namespace: metadata.namespace, name: metadata.name },
    aliases: all.flatMap((one) => [...aliasesOf('SparkApplication', one), ...(driverOf(one)?.aliases ?? [])]),
    endedAtMs: hasJobEnded(job) ? Date.parse(endedAt) || null : null,
    diagnostics: driver?.diagnostics ?? truncateStackTrace(status.applicationState.errorMessage),
    isDriverOomKilled:
      driver?.isDriverOomKilled ??
      /driver container .*OOMKilled/.test(truncateStackTrace(status.applicationState.errorMessage)),
    conf: sparkConfOfSpec(latest),
  };
}

function unsupported(drivers: readonly SparkPod[], executors: readonly SparkPod[]): IntegrationCheckFinding[] {
  const known = new Set(drivers.map(sparkAppIdOf));
  const orphan = executors.find((one) => sparkPodStateOf(one) === 'running' && !known.has(sparkAppIdOf(one)));
  const foreign = drivers.find(({ metadata }) => metadata.labels['spark.operator/name'] !== undefined);
  return [
    orphan &&
      warning(
        t`executor ${idOf(orphan)} has no driver pod; applications in client mode are not monitored`,
        t`submit in cluster mode, or label the driver’s pod with spark-role=driver and spark-app-selector`,
      ),
    foreign &&
      warning(
        t`${idOf(foreign)} belongs to the Apache Spark operator, whose resources are not supported`,
        t`its pods are diagnosed; for retries set restartConfig in its resource`,
      ),
  ].filter((one) => one !== undefined);
}
