import type { EngineQuerySubject, IntegrationCheckFinding, IntegrationContext } from '../../../agent/integration.ts';
import type { RestartRisk } from '../../../model/actions/restart-risk.ts';
import { formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import { type Translate, t } from '../../../model/messages/language.ts';
import { resolveHttpAccess } from '../../../net/access.ts';
import { RestClient } from '../../../net/rest-client.ts';
import { joinInventoryParts } from '../../shared/join-parts.ts';
import { KubeResourceClient } from '../../shared/kube-resources.ts';
import type { PollResult } from '../../shared/polled-engine.ts';
import { flinkJobsInventoryPart } from '../cluster-jobs.ts';
import { flinkUnreachableCondition } from '../conditions.ts';
import { type DiscoveredFlinkCluster, DiscoveredFlinkClusters } from '../discovered-clusters.ts';
import { flinkOperatorRootException } from '../exception.ts';
import { flinkRestActions } from '../rest-actions.ts';
import type { FlinkOperatorSettings, FlinkSettings } from '../settings.ts';
import type { FlinkClusterSource, FlinkPollPacing } from '../source.ts';
import { flinkOperatorJobActions } from './actions.ts';
import { FlinkResourceHistoryTracker } from './histories.ts';
import {
  conditionSubjectOfFlinkResource,
  flinkOperatorErrorConditions,
  observeOperatorManagedFlinkJob,
  toOperatorManagedFlinkJob,
} from './managed-job.ts';
import { flinkDeploymentMembersOf } from './members.ts';
import {
  type FlinkPod,
  type FlinkResource,
  flinkClusterIdOf,
  flinkLifecycleStateOf,
  flinkObjectRefOf,
  flinkPodSchema,
  flinkPodSelector,
  flinkResourceIdOf,
  flinkResourceSchema,
  flinkResourceTypes,
  flinkRestUrlOf,
  hasStatelessUpgradeMode,
  isFlinkResourceSuspended,
} from './resources.ts';

/**
 * Minimum interval between listings of Flink resources and pods. The lists are large, and the Kubernetes operator
 * updates a status only every 10 to 60 s.
 */
const listEveryMs = 9_000;

interface Listing {
  readonly atMs: number;
  /** Null if the Flink operator's CRDs are not installed. */
  readonly resources: readonly FlinkResource[] | null;
  /** Pods by cluster id. */
  readonly pods: ReadonlyMap<string, readonly FlinkPod[]>;
}

/** The FlinkDeployments and FlinkSessionJobs of the Flink Kubernetes Operator. */
export class FlinkOperatorClusters implements FlinkClusterSource {
  readonly setting = 'kubernetes';
  readonly #kube: KubeResourceClient;
  readonly #clusters: DiscoveredFlinkClusters;
  readonly #histories = new FlinkResourceHistoryTracker();
  readonly #settings: FlinkSettings;
  readonly #context: IntegrationContext;
  #listing: Listing | null = null;

  constructor(kubernetes: FlinkOperatorSettings, settings: FlinkSettings, context: IntegrationContext) {
    this.#kube = new KubeResourceClient(kubernetes, context);
    this.#clusters = new DiscoveredFlinkClusters(context.kept);
    this.#settings = settings;
    this.#context = context;
  }

  get observed() {
    return this.#clusters.observed;
  }

  get cost(): number {
    return this.#clusters.cost;
  }

  async poll(pace: FlinkPollPacing, signal: AbortSignal): Promise<PollResult> {
    const { resources, pods } = await this.#list(pace, signal);
    const all = resources ?? [];
    this.#histories.observe(all, pace.nowMs);
    const results = await Promise.all(
      [...Map.groupBy(all, flinkClusterIdOf)].map(([id, own]) =>
        this.#pollCluster(own, pods.get(id) ?? [], pace, signal),
      ),
    );
    const deployments = all.filter(({ kind }) => kind === 'FlinkDeployment');
    this.#clusters.retain(deployments.map(({ metadata }) => metadata.uid));
    const restartRisks = all.filter((one) => one.spec.job && hasStatelessUpgradeMode(one)).map(statelessRisk);
    return {
      part: joinInventoryParts([{ jobs: [], conditions: [], restartRisks }, ...results.map(({ part }) => part)]),
      summary: t`${deployments.length} FlinkDeployments, ${all.length - deployments.length} FlinkSessionJobs`,
      findings: resources === null ? [noOperator()] : results.flatMap(({ findings }) => findings),
    };
  }

  actionsFor(jobId: string) {
    const polledResource = this.#resourceOf(jobId);
    if (polledResource === undefined) {
      const cluster = this.#clusters.withJob(jobId);
      return cluster === undefined ? {} : flinkRestActions(cluster.jobs);
    }
    const deployment = this.#deploymentOf(polledResource);
    return flinkOperatorJobActions({
      kube: this.#kube,
      polledResource,
      deployment,
      jobs: deployment && this.#clusterOf(deployment).jobs,
    });
  }

  async describe({ id }: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]> {
    const resource = this.#resourceOf(id);
    const cluster = this.#clusters.withJob(id);
    return [
      ...(resource ? [`${formatEngineObjectRef(flinkObjectRefOf(resource))}: ${flinkLifecycleStateOf(resource)}`] : []),
      ...(resource?.status.error ? [flinkOperatorRootException(resource.status.error)] : []),
      ...((await cluster?.jobs.describe(id, signal, t)) ?? []),
    ];
  }

  async #list({ nowMs, isForEffect }: FlinkPollPacing, signal: AbortSignal): Promise<Listing> {
    if (this.#listing && !isForEffect && Math.abs(nowMs - this.#listing.atMs) < listEveryMs) return this.#listing;
    const [deployments, sessionJobs, pods] = await Promise.all([
      this.#kube.list(flinkResourceTypes.FlinkDeployment, flinkResourceSchema, { signal }),
      this.#kube.list(flinkResourceTypes.FlinkSessionJob, flinkResourceSchema, { signal }),
      this.#kube.list({ apiVersion: 'v1', plural: 'pods' }, flinkPodSchema, {
        signal,
        labelSelector: flinkPodSelector,
      }),
    ]);
    const listing = {
      atMs: nowMs,
      resources: deployments && [...deployments, ...(sessionJobs ?? [])],
      pods: Map.groupBy(pods ?? [], ({ metadata }) => `${metadata.namespace}/${metadata.labels.app}`),
    };
    this.#listing = listing;
    return listing;
  }

  /**
   * Polls one Flink cluster.
   * @param resources its FlinkDeployment and FlinkSessionJobs; the deployment is absent if it does not exist
   */
  async #pollCluster(
    resources: readonly FlinkResource[],
    pods: readonly FlinkPod[],
    pace: FlinkPollPacing,
    signal: AbortSignal,
  ) {
    const deployment = resources.find(({ kind }) => kind === 'FlinkDeployment');
    const managed = resources.filter(({ spec }) => spec.job);
    const { jobs: settings } = this.#settings;
    if (deployment === undefined) {
      const seen = managed.map((one) => observeOperatorManagedFlinkJob(one, this.#histories.of(one), {}));
      return { part: flinkJobsInventoryPart(seen, [], settings), findings: [] };
    }
    const cluster = this.#clusterOf(deployment);
    const history = this.#histories.of(deployment);
    const isPaused = isFlinkResourceSuspended(deployment) || history.change === 'under-way';
    cluster.jobs.managed = managed.map(toOperatorManagedFlinkJob);
    const version = JSON.stringify(
      resources.map(({ metadata, status }) => [metadata.generation, status.jobStatus?.state]),
    );
    if (!isFlinkResourceSuspended(deployment)) await cluster.poll(version, pace, signal);
    const ids = new Set(managed.map(flinkResourceIdOf));
    const seen = [
      ...managed.map((one) =>
        observeOperatorManagedFlinkJob(one, this.#histories.of(one, deployment), { deployment, cluster }),
      ),
      ...(isPaused ? [] : cluster.seen.filter(({ job }) => !ids.has(job.id))),
    ];
    const { identities, ...protection } = flinkDeploymentMembersOf(deployment, pods, seen, cluster);
    const errors = flinkOperatorErrorConditions(deployment, history);
    const isExpected = !isPaused && errors.length === 0 && shouldBeReachable(deployment);
    const conditions = [
      ...(deployment.spec.job ? [] : errors),
      ...(isExpected && cluster.isLost
        ? [flinkUnreachableCondition(conditionSubjectOfFlinkResource(deployment), cluster.problem!)]
        : []),
    ];
    const part: InventoryPart = joinInventoryParts([
      flinkJobsInventoryPart(seen, identities, settings),
      { ...protection, conditions },
    ]);
    const fix = t`set \`kubernetes.restUrl\` if the agent runs outside the cluster or Flink uses TLS`;
    const findings = isExpected ? cluster.findings(formatEngineObjectRef(flinkObjectRefOf(deployment)), fix) : [];
    return { part, findings: [...findings, ...managed.flatMap(limitsOf)] };
  }

  #resourceOf(jobId: string): FlinkResource | undefined {
    return this.#listing?.resources?.find((one) => one.spec.job && flinkResourceIdOf(one) === jobId);
  }

  #deploymentOf(resource: FlinkResource): FlinkResource | undefined {
    const id = flinkClusterIdOf(resource);
    return this.#listing?.resources?.find((one) => one.kind === 'FlinkDeployment' && flinkClusterIdOf(one) === id);
  }

  #clusterOf(deployment: FlinkResource): DiscoveredFlinkCluster {
    const { pathOf, calls } = this.#context;
    const { kubernetes, jobs } = this.#settings;
    // Send credentials only if `restUrl` is configured. The default URL is a Service that anyone who can create a
    // FlinkDeployment controls.
    const access = resolveHttpAccess(kubernetes?.restUrl === undefined ? {} : this.#settings, pathOf);
    const servers = [
      new RestClient(flinkRestUrlOf(deployment, kubernetes?.restUrl), { what: 'a JobManager', access, calls }),
    ];
    return this.#clusters.at(deployment.metadata.uid, {
      servers,
      jobs,
      pathOf,
      prefix: `${flinkClusterIdOf(deployment)}/`,
    });
  }
}

/** False if the JobManager is expected to be down: while a new spec is starting, or after its job has ended. */
const shouldBeReachable = (deployment: FlinkResource): boolean =>
  (flinkLifecycleStateOf(deployment) !== 'DEPLOYED' || deployment.status.jobManagerDeploymentStatus === 'READY') &&
  !['FINISHED', 'CANCELED', 'FAILED'].includes(deployment.status.jobStatus?.state ?? '');

const statelessRisk = (resource: FlinkResource): RestartRisk => ({
  kind: 'restart-drops-state',
  entity: { kind: 'job', id: flinkResourceIdOf(resource) },
  setting: '`upgradeMode: stateless`',
});

const noOperator = (): IntegrationCheckFinding => ({
  result: 'FAIL',
  what: 'kubernetes',
  says: t`the Flink Kubernetes Operator is not installed: the API server does not serve flink.apache.org/v1beta1`,
  fix: t`name the JobManager of a cluster without the operator in \`urls\``,
});

function limitsOf(resource: FlinkResource): IntegrationCheckFinding[] {
  const [owner] = resource.metadata.ownerReferences;
  const what = formatEngineObjectRef(flinkObjectRefOf(resource));
  if (owner !== undefined)
    return [
      { result: 'WARN', what, says: t`only monitored: ${t`${owner.kind} ${owner.name} owns its spec`}`, fix: null },
    ];
  const message = t`\`upgradeMode\` is stateless: a restart needs an approval, and the job is not rescaled or stopped`;
  const fix = t`set \`spec.job.upgradeMode\` to savepoint or last-state if the job has state`;
  return hasStatelessUpgradeMode(resource) ? [{ result: 'WARN', what, says: message, fix }] : [];
}
