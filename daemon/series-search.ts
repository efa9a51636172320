import { servicesBehind, workloadRef } from '../agent/analyze/services/service-graph.ts';
import { isRequestIncident, openIncidents } from '../agent/knowledge/incident-queries.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { periodsOfBrief } from '../agent/plan/brief/periods.ts';
import type { BriefSources } from '../agent/plan/brief/sources.ts';
import { workloadsOfBrief } from '../agent/plan/brief/workloads-of-brief.ts';
import type { EntityRef, IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import type { SeriesDeviation, SeriesSearchRequest } from '../model/investigation/inspection.ts';
import type { DeviationsObservation } from '../model/observation.ts';
import { entityDisplayName, escapeForDisplay } from '../model/text.ts';
import { minuteMs } from '../model/time.ts';
import type { AbnormalSeries } from '../views/abnormal-series.ts';
import type { ReadAccess } from '../views/query/read-access.ts';

/** By integration name. Each searches the series of one workload, and throws if it fails. */
export type SeriesSearchers = ReadonlyMap<
  string,
  (request: SeriesSearchRequest) => Promise<readonly SeriesDeviation[]>
>;

/** An incident is searched again after half of its age, within these limits. An old one is searched seldom. */
const repeat = { minMs: 15_000, maxMs: minuteMs, oldAfterMs: 30 * minuteMs, oldMs: 10 * minuteMs };
/** The pause after a round, for each of its queries. A storm of incidents then causes at most 80 queries a minute. */
const pausePerQueryMs = 750;
const queriesPerRoundMax = 20;
/** Of a larger workload only one replica is searched, so that the answer stays small. */
const replicasMax = 6;
/** An incident shows fewer series than the brief, and only those that are far from their baseline. */
const cited = { max: 3, scoreMin: 5, lengthMax: 200 };
const incidentsKeptMax = 200;

interface Search {
  readonly atMs: number;
  readonly suspect: EntityRef;
  readonly found: readonly AbnormalSeries[];
}

/** One query: a workload by the agent's id, and by the ids of the source that scrapes it. */
interface Subject extends Pick<SeriesSearchRequest, 'instanceId' | 'workloadId'> {
  readonly source: string;
  readonly entity: EntityRef;
}

/**
 * Searches all series of the workloads in each open incident's brief, also those that no profile reads. The results are
 * shown in the brief and beside the incident's suspect. They reach no diagnosis, and an idle agent searches nothing.
 */
export class SeriesSearch {
  readonly #searchers: SeriesSearchers;
  readonly #onProblem: (problem: string) => void;
  readonly #emit: (found: DeviationsObservation) => void;
  readonly #searches = new Map<IncidentId, Search>();
  #pause = { fromMs: 0, toMs: 0 };

  constructor(
    searchers: SeriesSearchers,
    onProblem: (problem: string) => void,
    emit: (found: DeviationsObservation) => void,
  ) {
    this.#searchers = searchers;
    this.#onProblem = onProblem;
    this.#emit = emit;
  }

  foundFor(id: IncidentId, reader: ReadAccess): readonly AbnormalSeries[] {
    const search = this.#searches.get(id);
    return search && reader.mayInspect !== false && reader.mayRead(search.suspect) ? search.found : [];
  }

  /** Searches for at most one incident: of those that are due, the one that has waited longest. */
  async searchNext(agent: BriefSources, nowMs: number): Promise<void> {
    if (this.#searchers.size === 0 || (nowMs >= this.#pause.fromMs && nowMs < this.#pause.toMs)) return;
    const open = openIncidents(agent.knowledge).filter((one) => !isRequestIncident(one));
    const searchedAtMs = ({ id }: Incident) => this.#searches.get(id)?.atMs ?? 0;
    const [incident] = open
      .filter((one) => Math.abs(nowMs - searchedAtMs(one)) >= repeatAfterMs(nowMs - one.openedAtMs))
      .sort((a, b) => searchedAtMs(a) - searchedAtMs(b));
    if (incident === undefined) return;
    const results = await this.search(
      agent,
      incident,
      workloadsOfBrief(agent, incident, nowMs, () => true),
      nowMs,
    );
    const diagnosis = agent.knowledge.diagnoses.get(incident.id);
    const { entity: suspect } = diagnosis?.causes[0] ?? diagnosis?.suspects?.[0] ?? incident;
    const found = citedSeries(agent.monitor, suspect, results);
    const last = this.#searches.get(incident.id);
    // A fault that is over keeps what an earlier search found.
    this.#searches.set(
      incident.id,
      last && found.length === 0 ? { ...last, atMs: nowMs } : { suspect, found, atMs: nowMs },
    );
    for (const id of this.#searches.keys())
      if (this.#searches.size > incidentsKeptMax && open.every((one) => one.id !== id)) this.#searches.delete(id);
  }

  /** Searches the workloads of one brief, and emits each result as it arrives. */
  async search(
    agent: BriefSources,
    incident: Incident | null,
    workloadIds: readonly string[],
    nowMs: number,
  ): Promise<DeviationsObservation[]> {
    const { monitor } = agent;
    const { before } = periodsOfBrief(agent, incident, workloadIds, nowMs);
    const subjects = withExporters(monitor, workloadIds)
      .flatMap((id) => subjectOf(monitor, [...this.#searchers.keys()], id) ?? [])
      .slice(0, queriesPerRoundMax);
    this.#pause = { fromMs: nowMs, toMs: nowMs + subjects.length * pausePerQueryMs };
    const results: DeviationsObservation[] = [];
    const problems: string[] = [];
    for (const { source, entity, ...ids } of subjects) {
      try {
        const deviations = (await this.#searchers.get(source)?.({ ...ids, before, toMs: nowMs })) ?? [];
        const found = deviations.map((one) => withAgentsReplicas(monitor, source, one));
        const result = { kind: 'deviations', source, observedAtMs: nowMs, entity, found } as const;
        results.push(result);
        this.#emit(result);
      } catch (error) {
        problems.push(`the series of workload/${entity.id} were not searched: ${(error as Error).message}`);
      }
    }
    // A server that refuses such queries would fail every one, in every round.
    if (problems[0] !== undefined && (incident === null || !this.#searches.has(incident.id)))
      this.#onProblem(problems[0]);
    return results;
  }
}

const repeatAfterMs = (ageMs: number): number =>
  ageMs > repeat.oldAfterMs ? repeat.oldMs : Math.min(repeat.maxMs, Math.max(repeat.minMs, ageMs / 2));

/** A server such as PostgreSQL has its series on its exporter's target. */
function withExporters({ observedInventory: inventory }: Monitor, workloadIds: readonly string[]): string[] {
  const edges = inventory?.edges.filter(({ exportsMetrics }) => exportsMetrics) ?? [];
  const exportersOf = (id: string) => edges.flatMap(({ from, to }) => (to.id === id ? from.id : []));
  return [...new Set(workloadIds.flatMap((id) => [id, ...exportersOf(id)]))];
}

/** Undefined if none of these sources scrapes the workload. A source may know only the workload, or only its replicas. */
function subjectOf(monitor: Monitor, sources: readonly string[], id: string): Subject | undefined {
  const entity = workloadRef(id);
  const inventory = monitor.observedInventory;
  const [member] = (inventory && topologyOf(inventory).instancesOfWorkload.get(id)) ?? [];
  const workloads = entityNamesBySource(monitor, entity);
  const members = member && entityNamesBySource(monitor, { kind: 'instance', id: member.id });
  for (const source of sources) {
    const instances = monitor.rawParts.get(source)?.part.instances ?? [];
    const workloadId =
      workloads.get(source)?.id ?? instances.find((one) => one.id === members?.get(source)?.id)?.workloadId;
    const listed = instances.filter((one) => one.workloadId === workloadId);
    const instanceId = (listed.find(({ ready }) => ready !== false) ?? listed[0])?.id;
    if (instanceId !== undefined)
      return { source, entity, instanceId, ...(listed.length <= replicasMax && { workloadId }) };
  }
  return undefined;
}

/** Names the replicas that differ by the agent's ids. An address that matches no replica would say nothing. */
function withAgentsReplicas(monitor: Monitor, source: string, { extremes, ...deviation }: SeriesDeviation) {
  const named = extremes?.flatMap(({ instanceId, value }) => {
    const own = monitor.rawParts.get(source)?.part.instances?.find(({ id }) => `/${id}`.endsWith(`/${instanceId}`));
    return own ? { instanceId: monitor.aliases.get(source)?.get(`instance/${own.id}`) ?? own.id, value } : [];
  });
  return named?.length === 2 ? { ...deviation, extremes: named } : deviation;
}

function citedSeries(monitor: Monitor, suspect: EntityRef, all: readonly DeviationsObservation[]): AbnormalSeries[] {
  const inventory = monitor.observedInventory;
  const ids = withExporters(monitor, inventory ? servicesBehind(topologyOf(inventory), suspect) : []);
  const entity = escapeForDisplay(entityDisplayName(suspect));
  return all
    .filter((result) => ids.includes(result.entity.id))
    .flatMap(({ found, observedAtMs: atMs }) => found.map(({ extremes: _, ...one }) => ({ ...one, entity, atMs })))
    .filter(({ score }) => score >= cited.scoreMin)
    .sort((a, b) => b.score - a.score)
    .slice(0, cited.max)
    .map((one) => ({ ...one, series: escapeForDisplay(redactText(one.series), cited.lengthMax) }));
}
