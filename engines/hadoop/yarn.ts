import { z } from 'zod';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { InventoryPart, Veto } from '../../model/inventory.ts';
import { findActiveServer, firstLine, type RestClient } from '../../net/rest-client.ts';
import { MemberTracker, memberEntity, probeCoordinators } from '../shared/member-tracker.ts';
import type { ActionHandler, ActionRequest, PolledEngine } from '../shared/polled-engine.ts';
import { JobStallDetector } from '../shared/stall-detector.ts';
import { storeSection } from '../shared/store-section.ts';
import {
  type YarnApplication as App,
  activeResourceManagerInfoShape,
  passesYarnFilter,
  yarnApplicationListShape,
  yarnApplicationShape,
} from '../shared/yarn-applications.ts';
import { isYarnApplicationWaiting, yarnConditions } from './health/yarn-health.ts';
import type { HadoopSettings } from './settings.ts';

/*
 * The parts of the ResourceManager API that are used:
 * https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/ResourceManagerRest.html
 */

const node = z.object({
  id: z.string(),
  state: z.string(),
  healthReport: z.string().default(''),
  usedMemoryMB: z.number().default(0),
  availMemoryMB: z.number().default(0),
});
const nodes = z.object({ nodes: z.object({ node: z.array(node).default([]) }).nullable() });

/** How long an ended application is still reported. */
const endedReportedForMs = 600_000;

export class YarnCluster {
  readonly actions: PolledEngine['actions'];
  readonly #servers: readonly RestClient[];
  readonly #settings: HadoopSettings;
  readonly #members: MemberTracker;
  readonly #stallDetector: JobStallDetector;

  constructor(servers: readonly RestClient[], settings: HadoopSettings, store: IntegrationStateStore) {
    this.#stallDetector = new JobStallDetector(storeSection(store, 'stalled'), settings.stalledAfter);
    this.#members = new MemberTracker(storeSection(store, 'nodeManagers'));
    this.#servers = servers;
    this.#settings = settings;
    this.actions = {
      'job.move': this.#put<'job.move'>('queue', ({ spec }) => spec.params.queue),
      'job.kill': this.#put<'job.kill'>('state', () => 'KILLED'),
    };
  }

  async poll(signal: AbortSignal, nowMs: number): Promise<InventoryPart> {
    const rest = await this.#active(signal);
    const list = async (query: string) =>
      (await rest.get(this.#path('/apps', `${query}&deSelects=resourceRequests`), yarnApplicationListShape, signal))
        .apps?.app ?? [];
    const [everyOpen, everyEnded, nodeList, resourceManagers] = await Promise.all([
      list('states=ACCEPTED,RUNNING,NEW_SAVING'),
      list(`finishedTimeBegin=${nowMs - endedReportedForMs}`),
      rest.get(this.#path('/nodes'), nodes, signal),
      probeCoordinators(this.#servers, 'ResourceManager', this.#path('/info'), rest),
    ]);
    const isWatched = (one: App) => passesYarnFilter(one, this.#settings);
    const [open, ended] = [everyOpen.filter(isWatched), everyEnded.filter(isWatched)];
    const all = (nodeList.nodes?.node ?? []).map(nodeMember);
    const { identities, complaints: unheard } = await this.#members.observe([...resourceManagers, ...all], nowMs);
    const { spareQueue } = this.#settings;
    const spare = spareQueue === undefined || everyOpen.some(({ queue }) => queue === spareQueue) ? {} : { spareQueue };
    const mastered = open.filter(({ masterNodeId = '' }) =>
      all.some(({ id, isHeard }) => isHeard && id === idOf(masterNodeId)),
    );
    return {
      jobs: [...ended.map(toJob), ...open.map((one) => ({ ...toJob(one), ...spare }))],
      identities,
      conditions: yarnConditions([...ended, ...open], all),
      edges: mastered.map(
        ({ id, masterNodeId }): TopologyEdge => ({
          kind: 'runs-on',
          from: job(id),
          to: memberEntity(idOf(masterNodeId!)),
        }),
      ),
      // Compute vetoes for all applications, even unmonitored ones: restarting a NodeManager would kill their
      // ApplicationMaster too.
      objections: everyOpen.flatMap((one) => vetoesOf(one, all)),
      complaints: [
        ...unheard,
        ...all
          .filter(({ state }) => state === 'UNHEALTHY')
          .map(
            ({ id, healthReport }): EngineCondition => ({
              kind: 'unfit',
              entity: memberEntity(id),
              detail: firstLine(healthReport),
            }),
          ),
        ...this.#conditionsOfApps(open, nowMs),
      ],
    };
  }

  #conditionsOfApps(open: readonly App[], nowMs: number): EngineCondition[] {
    const stalled = this.#stallDetector.observe(
      open.filter(shouldProgress).map(({ id, progress }) => [id, progress]),
      nowMs,
    );
    return [
      ...open.filter(isYarnApplicationWaiting).map(
        ({ id, diagnostics }): EngineCondition => ({
          kind: 'job-waiting',
          entity: job(id),
          detail: firstLine(diagnostics.replace(/^\[.*?\]/, '')),
        }),
      ),
      ...stalled,
    ];
  }

  async application(id: string, signal: AbortSignal): Promise<App> {
    return (
      await (
        await this.#active(signal)
      ).get(this.#path(`/apps/${encodeURIComponent(id)}`), z.object({ app: yarnApplicationShape }), signal)
    ).app;
  }

  #put<Name extends 'job.move' | 'job.kill'>(
    field: 'queue' | 'state',
    wanted: (order: ActionRequest<Name>) => string,
  ): ActionHandler<Name> {
    return {
      prepare: async (order) => {
        const rest = await this.#active(order.signal);
        return () =>
          rest.send(
            'PUT',
            this.#path(`/apps/${encodeURIComponent(order.spec.target.id)}/${field}`),
            { [field]: wanted(order) },
            order.signal,
          );
      },
      isDone: async (order) => (await this.application(order.spec.target.id, order.signal))[field] === wanted(order),
    };
  }

  async #active(signal: AbortSignal): Promise<RestClient> {
    return (
      await findActiveServer(this.#servers, (one) =>
        one.get(this.#path('/info'), activeResourceManagerInfoShape, signal),
      )
    )[0];
  }

  #path(below: string, query = ''): string {
    return `/ws/v1/cluster${below}?user.name=${this.#settings.userName}&${query}`;
  }
}

const job = (id: string) => ({ kind: 'job', id }) as const;
const hostOf = (nodeId: string): string => nodeId.replace(/:-?\d+$/, '');
/** Omits the NodeManager's port, which changes on every start unless it is configured. */
const idOf = (nodeId: string): string => `nodemanager@${hostOf(nodeId)}`;

function nodeMember({ id, state, healthReport, usedMemoryMB, availMemoryMB }: z.output<typeof node>) {
  const isRetired = state === 'DECOMMISSIONED';
  const isHeard = !isRetired && state !== 'LOST' && state !== 'SHUTDOWN';
  const base = { kind: 'NodeManager', role: 'worker', memoryMiB: usedMemoryMB + availMemoryMB } as const;
  return { ...base, id: idOf(id), host: hostOf(id), state, healthReport, isHeard, isRetired };
}

/**
 * True if the application's progress value is expected to increase. That holds only for MapReduce and for Tez sessions
 * that are not idle. Spark and Flink always report a constant value.
 */
function shouldProgress({ state, applicationType, progress, runningContainers }: App): boolean {
  if (state !== 'RUNNING') return false;
  if (/TEZ/.test(applicationType)) return progress > 0 && progress < 100 && runningContainers > 1;
  return /MAPREDUCE/.test(applicationType);
}

/**
 * Vetoes a restart of the NodeManager that runs this application's ApplicationMaster. If YARN does not say which one
 * that is, all NodeManagers are vetoed.
 */
function vetoesOf(one: App, nodeManagers: readonly { id: string; isHeard: boolean }[]): Veto[] {
  const isUnplaced = !one.masterNodeId && one.state === 'RUNNING' && !one.unmanagedApplication;
  const code = isUnplaced ? 'DRIVER_UNKNOWN' : 'RUNS_DRIVER';
  return nodeManagers
    .filter(({ id, isHeard }) => isHeard && (isUnplaced || id === idOf(one.masterNodeId ?? '')))
    .map(({ id }) => ({ instanceId: id, code, of: job(one.id), values: {} }));
}

/**
 * Maps YARN states to job states. `FINISHED` is left out on purpose: it does not say whether the application succeeded.
 */
const states: Readonly<Record<string, Job['state']>> = {
  SUCCEEDED: 'succeeded',
  FAILED: 'failed',
  KILLED: 'stopped',
  RUNNING: 'running',
  ACCEPTED: 'pending',
  NEW_SAVING: 'pending',
};

function toJob({ id, name, queue, state, finalStatus, diagnostics }: App): Job {
  const reason = `${name}: ${firstLine(diagnostics)}`;
  return {
    id,
    workloadId: '',
    state: states[finalStatus] ?? states[state] ?? 'unknown',
    attempts: 1,
    repeatable: false,
    queue,
    reason,
  };
}
