import { isDeepStrictEqual } from 'node:util';
import type { IntegrationContext, Subject } from '../../agent/integration.ts';
import type { Clock, Kept } from '../../agent/ports.ts';
import { accessOf } from '../../collectors/access.ts';
import { parseDurationMs } from '../../config/units.ts';
import type { Complaint } from '../../model/complaint.ts';
import type { Edge, Identity, InventoryPart, Job, Objection } from '../../model/inventory.ts';
import type { Layout } from '../../model/layout.ts';
import type { RestartRisk } from '../../model/restart-risk.ts';
import { isoTime } from '../../model/text.ts';
import { type Say, t } from '../../model/words/language.ts';
import { keptSection, withListAs } from '../kept-section.ts';
import { Members, speakerAt } from '../members.ts';
import type { Look, Polled } from '../polled.ts';
import { Rest } from '../rest.ts';
import { type Cluster, type Run, readCluster, readRun, readSubtaskBusyMs, readWatermark } from './api.ts';
import { hasStandby, isAdaptive, isApplicationMode } from './deployment.ts';
import { handsOn, type Reach } from './hands.ts';
import { checkpointsOf, layoutOf, type Progress, usuallyLateAfterMs } from './layout.ts';
import { isUnsaved, restoreFacts, whyNotRescaled, whyNotRestored, whyNotSubmitted } from './refusals.ts';
import { hasEnded, type Listed, sharesName } from './runs.ts';
import { SavedStates } from './saved.ts';
import type { Settings } from './settings.ts';
import { forgottenWithinMs, isStateless, StateLoss } from './state-loss.ts';
import { Troubles } from './troubles.ts';

export const openFlink = (settings: Settings, context: IntegrationContext) => new Flink(settings, context);

interface SeenJob {
  readonly job: Job;
  readonly complaints: Complaint[];
  readonly objections: Objection[];
  readonly risks: RestartRisk[];
}

class Flink implements Polled {
  readonly hands: Polled['hands'];
  remembered: InventoryPart | null;
  readonly #keptRisks: Kept;
  readonly #stateLoss: StateLoss;
  /** The last of each TaskManager, by host. */
  #heartbeats = new Map<string, number>();
  readonly #reach: Reach;
  readonly #clock: Clock;
  readonly #members = new Members();
  /** By the id of each run. One that has ended is read once. */
  #followed = new Map<string, { readonly troubles: Troubles; ended?: Run }>();
  /** By name, as each was last seen alive: Flink tells no checkpoint of one that has failed. */
  readonly #progress = new Map<string, Progress & { readonly atMs: number }>();

  constructor(settings: Settings, { pathOf, calls, kept, clock }: IntegrationContext) {
    const servers = settings.urls.map(
      (url) => new Rest(url, { what: 'a JobManager', access: accessOf(settings, pathOf), calls }),
    );
    const sections = withListAs(kept, 'saved');
    this.#keptRisks = keptSection(sections, 'risks');
    this.remembered = this.#keptRisks.read() as InventoryPart | null;
    this.#stateLoss = new StateLoss(keptSection(sections, 'stateful'));
    this.#reach = { servers, saved: new SavedStates(keptSection(sections, 'saved')), jobs: settings.jobs, pathOf };
    this.#clock = clock;
    this.hands = handsOn(this.#reach);
  }

  async look(signal: AbortSignal): Promise<Look> {
    const cluster = await readCluster(this.#reach.servers, signal);
    const lasts = [...cluster.runs].map(([id, runs]) => ({ id, ...runs.at(-1)! }));
    this.#followed = new Map(lasts.map(({ jid }) => [jid, this.#followed.get(jid) ?? { troubles: new Troubles() }]));
    const seen = await Promise.all(lasts.map((last) => this.#lookAt(last.id, last, cluster, signal)));
    this.#stateLoss.keep(this.#clock.nowMs());
    const jobs = [...seen.map(({ job }) => job), ...this.#forgotten(cluster)];
    const workers = cluster.taskManagers.map(({ host }) => ({ id: host, host, isHeard: true }));
    // Which of several answers first says nothing of the others.
    const managers = this.#reach.servers.map(({ url }) => speakerAt(url));
    const { identities, complaints } = await this.#members.see([...managers, ...workers], this.#clock.nowMs());
    const edges = jobs.flatMap(({ id }) => {
      const from = { kind: 'job', id } as const;
      const reads = this.#reach.jobs[cluster.runs.get(id)?.[0]?.name ?? id]?.reads ?? [];
      return [
        ...identities.map(({ entity: to }): Edge => ({ kind: 'runs-on', from, to })),
        ...reads.map((queue): Edge => ({ kind: 'consumes-from', from, to: { kind: 'queue', id: queue } })),
      ];
    });
    const part = {
      jobs,
      edges,
      identities,
      layouts: this.#layoutsOf(jobs, identities, cluster),
      objections: seen.flatMap((one) => one.objections),
      complaints: [...this.#atLastHeartbeats(complaints, cluster), ...seen.flatMap((one) => one.complaints)],
      restartRisks: seen.flatMap((one) => one.risks).slice(0, 1),
    };
    this.#remember(part);
    return { part, summary: t`${workers.length} TaskManagers, ${jobs.length} jobs at ${cluster.rest.url}` };
  }

  async describe({ id }: Subject, signal: AbortSignal, t: Say): Promise<string[]> {
    const { rest, runs } = await readCluster(this.#reach.servers, signal);
    const last = runs.get(id)?.at(-1);
    if (last === undefined) return [t`the JobManager does not know it`];
    const { latest, failures } = await readRun(rest, last, signal);
    return [
      t`completed: ${latest.completed?.external_path ?? t`none`}`,
      t`savepoint: ${latest.savepoint?.external_path ?? t`none`}`,
      t`restored: ${latest.restored?.external_path ?? t`none`}`,
      ...(latest.failed ? [t`checkpoint ${latest.failed.id} failed: ${latest.failed.failure_message}`] : []),
      ...failures.toReversed().map(({ atMs, root }) => `${isoTime(atMs)} ${root}`),
    ];
  }

  async #lookAt(id: string, listed: Listed, cluster: Cluster, signal: AbortSignal): Promise<SeenJob> {
    const followed = this.#followed.get(listed.jid)!;
    const run = followed.ended ?? (await readRun(cluster.rest, listed, signal));
    const { saved, jobs } = this.#reach;
    if (jobs[id]?.jar !== undefined) saved.note(listed, run, this.#clock.nowMs(), sharesName(cluster.runs, id));
    const settings = jobs[listed.name];
    const restore = restoreFacts(run, saved.all.get(id), settings);
    const isRescalable = whyNotRescaled(run, cluster, settings) === null;
    const job = { ...this.#about(id, cluster, restore), ...standingOf(listed, run, cluster, isRescalable) };
    const seen = {
      job,
      risks: risksOf(job, listed, run, cluster),
      complaints: this.#stateLoss.see(id, listed, run, cluster),
    };
    if (hasEnded(listed)) {
      followed.ended = run;
      return { ...seen, objections: [] };
    }
    const found = await this.#measure(id, listed, run, cluster, signal);
    return {
      ...seen,
      // Capacity is planned by this number.
      job: { ...job, ...(isRescalable && followed.troubles.busyTasks(run)) },
      complaints: [
        ...seen.complaints,
        ...found.map((one) => (one.kind === 'job-looping' ? { ...one, ...restore } : one)),
      ],
      objections: objectionsOf(id, listed, run, cluster),
    };
  }

  async #measure(id: string, listed: Listed, run: Run, cluster: Cluster, signal: AbortSignal): Promise<Complaint[]> {
    const { jid, name, state } = listed;
    const { troubles } = this.#followed.get(jid)!;
    const { lateAfter } = this.#reach.jobs[name] ?? {};
    const entity = { kind: 'job', id } as const;
    const isTimed = lateAfter !== undefined && state === 'RUNNING';
    const behindMs = isTimed ? run.now - ((await readWatermark(cluster.rest, jid, run, signal)) ?? run.now) : 0;
    const isDue = state === 'RUNNING' && troubles.isSampleDue(run);
    const busyMs = isDue ? await readSubtaskBusyMs(cluster.rest, jid, run, signal) : undefined;
    const complaints = troubles.of(entity, listed, run, behindMs, busyMs);
    if (isTimed && behindMs > lateAfter) complaints.push({ kind: 'job-behind', entity, forMs: behindMs });
    this.#progress.set(id, {
      ...checkpointsOf(listed, run),
      atMs: this.#clock.nowMs(),
      parallelism: run.parallelism,
      parallelismMin: isAdaptive(run, cluster) ? 1 : run.parallelism,
      busyRatio: troubles.busyRatio,
      isLooping: complaints.some(({ kind }) => kind === 'job-looping'),
      behindMs: Math.max(0, behindMs),
      lateAfterMs: lateAfter ?? usuallyLateAfterMs,
    });
    return complaints;
  }

  /** Flink lists a dead TaskManager until its heartbeat times out, by when its successor may have started: that is not hung. */
  #atLastHeartbeats(complaints: readonly Complaint[], { taskManagers }: Cluster): Complaint[] {
    const unheard = complaints.map(({ entity }) => entity.id);
    const missed = [...this.#heartbeats].filter(([host]) => unheard.includes(host));
    this.#heartbeats = new Map([...missed, ...taskManagers.map(({ host, heardAtMs }) => [host, heardAtMs] as const)]);
    return complaints.map((one) =>
      one.kind === 'unheard' ? { ...one, heardAtMs: this.#heartbeats.get(one.entity.id) ?? one.heardAtMs } : one,
    );
  }

  /** A dead JobManager cannot say what starting it would lose, so the next process of the agent must know already. */
  #remember({ identities, restartRisks }: Required<Pick<InventoryPart, 'identities' | 'restartRisks'>>): void {
    const now = restartRisks.length === 0 ? null : { identities, restartRisks };
    if (!isDeepStrictEqual(now, this.remembered)) this.#keptRisks.write(now);
    this.remembered = now;
  }

  #layoutsOf(jobs: readonly Job[], identities: readonly Identity[], cluster: Cluster): Layout[] {
    const managers = this.#reach.servers.map(({ url }) => speakerAt(url).id);
    const processes = {
      taskManagers: cluster.taskManagers,
      hosts: identities.map(({ entity }) => entity.id).filter((id) => !managers.includes(id)),
      alone: hasStandby(cluster) ? null : speakerAt(cluster.rest.url).id,
    };
    const wanted = new Map(
      jobs.filter(({ state }) => state !== 'succeeded' && state !== 'stopped').map((job) => [job.id, job]),
    );
    for (const id of this.#progress.keys()) if (!wanted.has(id)) this.#progress.delete(id);
    return [...this.#progress].map(([id, { atMs, behindMs, ...progress }]) =>
      layoutOf(wanted.get(id)!, { ...progress, behindMs: behindMs + this.#clock.nowMs() - atMs }, processes),
    );
  }

  #about(id: string, cluster: Cluster, restore: ReturnType<typeof restoreFacts> = {}): Omit<Job, 'state'> {
    const { runs, taskManagers } = cluster;
    const canSubmit = whyNotSubmitted(id, cluster, this.#reach.jobs[id]) === null;
    const saved = this.#reach.saved.all.get(id);
    const attempts = Math.max(1, runs.get(id)?.filter(({ state }) => state === 'FAILED').length ?? 0);
    return {
      id,
      workloadId: '',
      attempts,
      repeatable: canSubmit && saved?.checkpoint != null && taskManagers.length > 0,
      restorable: canSubmit && whyNotRestored(restore) === null,
    };
  }

  /** A JobManager without high availability comes back without its jobs. One with it is only late. */
  #forgotten(cluster: Cluster): Job[] {
    return [...this.#reach.saved.all]
      .filter(
        ([id, { ranAtMs }]) =>
          !cluster.runs.has(id) && ranAtMs !== null && this.#clock.nowMs() - ranAtMs < forgottenWithinMs,
      )
      .map(([id]) => ({
        ...this.#about(id, cluster),
        state: hasStandby(cluster) ? 'unknown' : 'failed',
        reason: 'the JobManager has forgotten it',
      }));
  }
}

/** Those at work, by whether they have missed a heartbeat. */
function workersOf({ taskManagers, config }: Cluster, nowMs: number) {
  const written = config.get('heartbeat.interval') ?? '10000';
  const everyMs = Number(written) || (parseDurationMs(written.replace(' ', '')) ?? 10_000);
  const atWork = taskManagers.filter(({ freeSlots, slotsNumber }) => freeSlots < slotsNumber);
  return Object.groupBy(atWork, ({ heardAtMs }) => (nowMs - heardAtMs > everyMs + 3_000 ? 'silent' : 'heard'));
}

function standingOf(
  { state }: Listed,
  run: Run,
  cluster: Cluster,
  isRescalable: boolean,
): Pick<Job, 'state'> & Partial<Job> {
  const { parallelism, vertices, latest, failures } = run;
  if (state === 'FAILED') return { state: 'failed', reason: failures[0]?.root ?? 'it does not say why' };
  if (state === 'CANCELED' || state === 'FINISHED')
    return { state: state === 'CANCELED' || latest.savepoint ? 'stopped' : 'succeeded' };
  if (state !== 'RUNNING') return { state: 'pending' };
  // Flink goes on saying so until it has given up on its last worker.
  if (workersOf(cluster, run.now).heard === undefined) return { state: 'unknown', reason: 'no TaskManager is heard' };
  const free =
    isRescalable && isAdaptive(run, cluster)
      ? cluster.taskManagers.reduce((sum, { freeSlots }) => sum + freeSlots, 0)
      : 0;
  return {
    state: 'running',
    parallelism,
    parallelismMax: Math.min(parallelism + free, Math.max(...vertices.map((one) => one.maxParallelism))),
  };
}

/** With any of its workers a job goes back to its last checkpoint. A worker that is silent has taken that with it already. */
function objectionsOf(id: string, { state }: Listed, run: Run, cluster: Cluster): Objection[] {
  const about = { of: { kind: 'job', id }, values: {} } as const;
  const workers = state === 'RUNNING' && isUnsaved(run) ? (workersOf(cluster, run.now).heard ?? []) : [];
  return [
    ...workers.map(({ host }): Objection => ({ ...about, instanceId: host, code: 'NO_SAVEPOINT' })),
    ...(hasStandby(cluster)
      ? []
      : [{ ...about, instanceId: speakerAt(cluster.rest.url).id, code: 'NO_STANDBY' } as const]),
  ];
}

/** What a JobManager without high availability would lose of a job. Its objection ends when it no longer answers; this stays. */
function risksOf({ id: job, repeatable }: Job, listed: Listed, run: Run, cluster: Cluster): RestartRisk[] {
  if (hasStandby(cluster) || (isStateless(run) && !hasEnded(listed))) return [];
  const entity = { kind: 'instance', id: speakerAt(cluster.rest.url).id } as const;
  if (isApplicationMode(cluster)) return [{ kind: 'job-starts-empty', entity, job }];
  return hasEnded(listed) || repeatable ? [] : [{ kind: 'job-is-lost', entity, job }];
}
