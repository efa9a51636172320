import { isDeepStrictEqual } from 'node:util';
import type { EngineQuerySubject, IntegrationCheckFinding, IntegrationContext } from '../../agent/integration.ts';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { EngineLayout } from '../../model/cluster/layout.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { EntityIdentity, InventoryPart } from '../../model/inventory.ts';
import { type Translate, t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { resolveHttpAccess } from '../../net/access.ts';
import { RestClient } from '../../net/rest-client.ts';
import { coordinatorProcessFromUrl, MemberTracker, probeCoordinators } from '../shared/member-tracker.ts';
import type { PollResult } from '../shared/polled-engine.ts';
import { storeSection } from '../shared/store-section.ts';
import type { FlinkCluster } from './api.ts';
import { FlinkClusterJobs, flinkJobsInventoryPart } from './cluster-jobs.ts';
import {
  flinkManagesOwnTaskManagers,
  hasHighAvailability,
  isFlinkApplicationMode,
  isManagedByFlinkOperator,
} from './deployment.ts';
import { flinkJobVetoesOf, jobRestartRisksOf } from './job-state.ts';
import { flinkJobLayoutOf } from './layout.ts';
import type { ObservedFlinkJob } from './observed-job.ts';
import { flinkJarUploadRefusalReason, flinkStopRefusalReason } from './refusals.ts';
import { flinkRestActions } from './rest-actions.ts';
import type { FlinkSettings } from './settings.ts';
import type { FlinkClusterSource, FlinkPollPacing } from './source.ts';

/** The Flink cluster whose JobManagers are listed in `urls`. */
export class ConfiguredFlinkCluster implements FlinkClusterSource {
  readonly setting = 'urls';
  observed: FlinkClusterSource['observed'] = [];
  remembered: InventoryPart | null;
  readonly #jobs: FlinkClusterJobs;
  readonly #riskStore: IntegrationStateStore;
  readonly #members: MemberTracker;
  /** Time of each TaskManager's last heartbeat, by host. */
  #heartbeats = new Map<string, number>();
  /** Last known progress of each job while it ran. Flink reports no checkpoints for a failed job. */
  readonly #progress = new Map<string, NonNullable<ObservedFlinkJob['progress']>>();

  constructor(settings: FlinkSettings, { pathOf, calls, kept: store }: IntegrationContext) {
    const servers = settings.urls.map(
      (url) => new RestClient(url, { what: 'a JobManager', access: resolveHttpAccess(settings, pathOf), calls }),
    );
    this.#jobs = new FlinkClusterJobs({ servers, jobs: settings.jobs, store, pathOf });
    this.#members = new MemberTracker(storeSection(store, 'members'));
    this.#riskStore = storeSection(store, 'risks');
    this.remembered = this.#riskStore.read() as InventoryPart | null;
  }

  get cost(): number {
    return this.#jobs.cost;
  }

  async poll(pace: FlinkPollPacing, signal: AbortSignal): Promise<PollResult> {
    const cluster = await this.#jobs.read(signal);
    const seen = await this.#jobs.observe(cluster, pace, signal);
    this.observed = [{ cluster, seen }];
    const { identities, complaints: unreachableIds } = await this.#observeMembers(cluster, pace.nowMs);
    const leader = coordinatorProcessFromUrl(cluster.rest.url).id;
    const ids = { jobManagers: [leader], taskManagerAt: (host: string) => [host] };
    const jobs = flinkJobsInventoryPart(seen, identities, this.#jobs.options.jobs);
    const part = {
      ...jobs,
      layouts: this.#layoutsOf(seen, identities, cluster, pace.nowMs),
      objections: seen.flatMap((one) => flinkJobVetoesOf(one, cluster, ids)),
      complaints: [...this.#withLastHeartbeats(unreachableIds, cluster), ...jobs.complaints],
      restartRisks: seen.flatMap((one) => jobRestartRisksOf(one, cluster, leader)).slice(0, 1),
    };
    this.#storeRisks(part);
    const summary = t`${cluster.taskManagers.length} TaskManagers, ${seen.length} jobs at ${cluster.rest.url}`;
    return { part, summary, findings: findingsOf(cluster) };
  }

  actionsFor() {
    return flinkRestActions(this.#jobs);
  }

  describe({ id }: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]> {
    return this.#jobs.describe(id, signal, t);
  }

  async #observeMembers(cluster: FlinkCluster, nowMs: number) {
    const jobManagers = await probeCoordinators(this.#jobs.options.servers, 'JobManager', '/overview', cluster.rest);
    const workerBase = {
      kind: 'TaskManager',
      role: 'worker',
      isHeard: true,
      isElastic: flinkManagesOwnTaskManagers(cluster),
    } as const;
    const workers = cluster.taskManagers.map(({ host }) => ({ id: host, host, ...workerBase }));
    return this.#members.observe([...jobManagers, ...workers], nowMs);
  }

  /**
   * Corrects when each unreachable TaskManager was last seen, using its last heartbeat. Flink lists a dead TaskManager
   * for a while longer. If that time were used, a replacement started meanwhile could look hung.
   */
  #withLastHeartbeats(conditions: readonly EngineCondition[], { taskManagers }: FlinkCluster): EngineCondition[] {
    const unreachableIds = conditions.map(({ entity }) => entity.id);
    const missed = [...this.#heartbeats].filter(([host]) => unreachableIds.includes(host));
    this.#heartbeats = new Map([
      ...missed,
      ...taskManagers.map(({ host, lastHeartbeatAtMs }) => [host, lastHeartbeatAtMs] as const),
    ]);
    return conditions.map((one) =>
      one.kind === 'unheard' ? { ...one, heardAtMs: this.#heartbeats.get(one.entity.id) ?? one.heardAtMs } : one,
    );
  }

  /**
   * Stores what jobs would lose if the JobManager restarted. The guard needs this even when the JobManager is down or
   * the agent has restarted.
   */
  #storeRisks({ identities, restartRisks }: Required<Pick<InventoryPart, 'identities' | 'restartRisks'>>): void {
    const now = restartRisks.length === 0 ? null : { identities, restartRisks };
    if (!isDeepStrictEqual(now, this.remembered)) this.#riskStore.write(now);
    this.remembered = now;
  }

  #layoutsOf(
    seen: readonly ObservedFlinkJob[],
    identities: readonly EntityIdentity[],
    cluster: FlinkCluster,
    nowMs: number,
  ): EngineLayout[] {
    const jobManagers = this.#jobs.options.servers.map(({ url }) => coordinatorProcessFromUrl(url).id);
    const processes = {
      taskManagers: cluster.taskManagers,
      hosts: identities.map(({ entity }) => entity.id).filter((id) => !jobManagers.includes(id)),
      soleJobManagerId: hasHighAvailability(cluster) ? null : coordinatorProcessFromUrl(cluster.rest.url).id,
    };
    for (const { job, progress } of seen) if (progress) this.#progress.set(job.id, progress);
    const wanted = new Map(
      seen.filter(({ job: { state } }) => state !== 'succeeded' && state !== 'stopped').map(({ job }) => [job.id, job]),
    );
    for (const id of this.#progress.keys()) if (!wanted.has(id)) this.#progress.delete(id);
    return [...this.#progress].map(([id, { atMs, behindMs, ...progress }]) =>
      flinkJobLayoutOf(wanted.get(id)!, { ...progress, behindMs: behindMs + nowMs - atMs }, processes),
    );
  }
}

function findingsOf(cluster: FlinkCluster): IntegrationCheckFinding[] {
  const findings: IntegrationCheckFinding[] = [];
  const [noJar, noStop] = [flinkJarUploadRefusalReason(cluster), flinkStopRefusalReason(cluster)];
  for (const [what, why] of [['job.restart, job.restore', noJar] as const, ['job.stop', noStop] as const])
    if (why !== null) findings.push({ result: 'ok', what, says: t`not offered: ${renderStatement(why)}`, fix: null });
  const warn = (message: string, fix: string) => findings.push({ result: 'WARN', what: 'urls', says: message, fix });
  if (isFlinkApplicationMode(cluster) && !hasHighAvailability(cluster))
    warn(
      t`application mode without high availability: a restart of the JobManager drops the job's state`,
      t`set \`high-availability.type\` in Flink`,
    );
  if (isManagedByFlinkOperator(cluster))
    warn(
      t`the Flink Kubernetes Operator runs this cluster, and may undo changes that do not go through its resource`,
      t`replace \`urls\` by \`kubernetes: {}\``,
    );
  return findings;
}
