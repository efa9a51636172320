import type { EngineQuerySubject, IntegrationContext } from '../../agent/integration.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { phrase, type Translate, t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { templated } from '../../model/statement.ts';
import type { RestClient } from '../../net/rest-client.ts';
import { joinInventoryParts } from '../shared/join-parts.ts';
import type { PollResult } from '../shared/polled-engine.ts';
import { storeSection } from '../shared/store-section.ts';
import { type YarnApplication, YarnDiscovery } from '../shared/yarn-applications.ts';
import { flinkJobsInventoryPart } from './cluster-jobs.ts';
import { deploymentFailedCondition, flinkResourceSubject, flinkUnreachableCondition } from './conditions.ts';
import { DiscoveredFlinkClusters } from './discovered-clusters.ts';
import { rootException } from './exception.ts';
import { yarnProxyRefusal } from './refusals.ts';
import { flinkRestActions } from './rest-actions.ts';
import { type FlinkRunSummary, hasRunEnded, StableJobIds } from './runs.ts';
import type { FlinkSettings } from './settings.ts';
import type { FlinkClusterSource, FlinkPollPacing } from './source.ts';

/** How long an ended application is reported; the same as Flink lists an ended job. */
const endedForMs = 3_600_000;

type Application = FlinkRunSummary & { readonly application: YarnApplication; readonly proxy: RestClient };

/**
 * Finds Flink applications on YARN and reads each through the ResourceManager's web proxy. JobManagers and TaskManagers
 * are not reported as instances, because YARN starts and replaces their containers itself.
 */
export class FlinkYarnClusters implements FlinkClusterSource {
  readonly setting = 'yarn';
  readonly #discovery: YarnDiscovery;
  readonly #clusters: DiscoveredFlinkClusters;
  readonly #ids: StableJobIds;
  readonly #shared: Pick<FlinkSettings, 'jobs'> & Pick<IntegrationContext, 'pathOf'>;

  constructor(yarn: NonNullable<FlinkSettings['yarn']>, { jobs }: FlinkSettings, context: IntegrationContext) {
    this.#discovery = new YarnDiscovery(yarn, context);
    this.#clusters = new DiscoveredFlinkClusters(storeSection(context.kept, 'clusters'));
    this.#ids = new StableJobIds(storeSection(context.kept, 'ids'), (id) => id.split('_').at(-1)!);
    this.#shared = { jobs, pathOf: context.pathOf };
  }

  get observed() {
    return this.#clusters.observed;
  }

  get cost(): number {
    return this.#clusters.cost;
  }

  async poll(pace: FlinkPollPacing, signal: AbortSignal): Promise<PollResult> {
    const listed = await this.#discovery.list('Apache Flink', pace.nowMs - endedForMs, signal);
    const latestRuns = [...this.#ids.assign(listed.map(asRun))].map(([id, runs]) => [id, runs.at(-1)!] as const);
    const live = latestRuns.filter(([, one]) => !hasRunEnded(one));
    const results = await Promise.all(live.map(([id, one]) => this.#pollOne(id, one, pace, signal)));
    this.#clusters.retain(live.map(([, { jid }]) => jid));
    const conditions = latestRuns.flatMap(([id, one]) =>
      one.state === 'FAILED' ? failureOf(id, one.application) : [],
    );
    const message = t`not offered: ${renderStatement(yarnProxyRefusal)}`;
    return {
      part: joinInventoryParts([{ jobs: [], conditions }, ...results.map(({ part }) => part)]),
      summary: t`${live.length} Flink applications on YARN`,
      findings: [
        { result: 'ok', what: 'job.restart, job.restore, job.stop', says: message, fix: null },
        ...results.flatMap(({ findings }) => findings),
      ],
    };
  }

  actionsFor(jobId: string) {
    const cluster = this.#clusters.withJob(jobId);
    return cluster === undefined ? {} : flinkRestActions(cluster.jobs);
  }

  async describe({ id }: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]> {
    return this.#clusters.withJob(id)?.jobs.describe(id, signal, t) ?? [];
  }

  async #pollOne(id: string, { application, proxy }: Application, pace: FlinkPollPacing, signal: AbortSignal) {
    // The application is queued or between attempts, so the proxy has nothing to forward to.
    if (application.state !== 'RUNNING') return { part: {}, findings: [] };
    const options = { ...this.#shared, servers: [proxy], prefix: `${id}/`, isBehindYarnProxy: true };
    const cluster = this.#clusters.at(application.id, options);
    await cluster.poll('', pace, signal);
    const lost = cluster.isLost ? [flinkUnreachableCondition(affected(id, application), cluster.problem!)] : [];
    return {
      part: joinInventoryParts([flinkJobsInventoryPart(cluster.seen, [], this.#shared.jobs), { conditions: lost }]),
      findings: cluster.findings(application.id, t`check that the agent may use YARN’s web proxy for this application`),
    };
  }
}

/**
 * Converts a YARN application to a Flink job run, so that it can get a stable id. A resubmitted application is
 * recognised by its user and name.
 */
function asRun({ application, proxy }: Pick<Application, 'application' | 'proxy'>): Application {
  const { id, user, name, state, finalStatus, startedTime, finishedTime } = application;
  // An application whose job has failed is FINISHED, with the final status FAILED.
  const ended = state === 'FAILED' || finalStatus === 'FAILED' ? 'FAILED' : 'FINISHED';
  return {
    application,
    proxy,
    jid: id,
    name: `${user}/${name}`,
    state: ['FINISHED', 'FAILED', 'KILLED'].includes(state) ? ended : 'RUNNING',
    'start-time': startedTime,
    'end-time': finishedTime,
  };
}

const affected = (id: string, application: YarnApplication) =>
  flinkResourceSubject(id, { kind: 'Application', namespace: null, name: application.id });

function failureOf(id: string, application: YarnApplication): Condition {
  const root = rootException(application.diagnostics);
  const summary = root
    ? templated(phrase('YARN reports: {0}'), root)
    : templated(phrase('YARN reports that it failed, without a reason'));
  return {
    ...deploymentFailedCondition(affected(id, application), 'FAILED', summary),
    // The `hadoop` integration reports the same application as a failed job. Mark this condition as the cause of that
    // failure.
    explains: [{ kind: 'job', id: application.id }],
    fix: {
      text: templated(phrase('Read its logs, then submit it again from its last checkpoint')),
      command: ['yarn', 'logs', '-applicationId', application.id],
    },
  };
}
