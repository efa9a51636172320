import type { AgentState } from '../agent/agent-state.ts';
import { isRequestIncident, openIncidents } from '../agent/knowledge/incident-queries.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import { type EntityRef, entityKey, type IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import type { SeriesDeviation, SeriesSearchRequest } from '../model/investigation/inspection.ts';
import { entityDisplayName, escapeForDisplay } from '../model/text.ts';
import { minuteMs } from '../model/time.ts';
import type { AbnormalSeries } from '../views/abnormal-series.ts';
import type { ReadAccess } from '../views/query/read-access.ts';

/** By integration name. Each sends one query, and throws if it fails. */
export type SeriesSearchers = ReadonlyMap<
  string,
  (request: SeriesSearchRequest) => Promise<readonly SeriesDeviation[]>
>;

const searchesPerIncidentMax = 3;
const queriesPerSearchMax = 2;
/** When an incident opens, few scrapes have seen the fault. */
const repeatAfterMs = 2 * minuteMs;
const citedMax = 3;
const seriesLengthMax = 200;
const incidentsKeptMax = 200;

interface Search {
  readonly suspect: EntityRef;
  readonly atMs: number;
  readonly count: number;
  readonly isRepeat: boolean;
  readonly found: readonly AbnormalSeries[];
}

/**
 * Searches all series of each incident's suspect, also those that no profile reads. The results are for display only:
 * they stay in memory, and reach no diagnosis, journal or prompt.
 */
export class SeriesSearch {
  readonly #searchers: SeriesSearchers;
  readonly #onProblem: (problem: string) => void;
  readonly #searches = new Map<IncidentId, Search>();

  constructor(searchers: SeriesSearchers, onProblem: (problem: string) => void) {
    this.#searchers = searchers;
    this.#onProblem = onProblem;
  }

  foundFor(id: IncidentId, reader: ReadAccess): readonly AbnormalSeries[] {
    const search = this.#searches.get(id);
    return search && reader.mayInspect !== false && reader.mayRead(search.suspect) ? search.found : [];
  }

  /** Runs at most one search, the most severe incident's, so that a storm of incidents is no storm of queries. */
  async searchNext({ knowledge, monitor }: Pick<AgentState, 'knowledge' | 'monitor'>, nowMs: number): Promise<void> {
    if (this.#searchers.size === 0) return;
    const incidents = openIncidents(knowledge).filter((one) => !isRequestIncident(one));
    for (const incident of incidents) {
      const diagnosis = knowledge.diagnoses.get(incident.id);
      const { entity: suspect } = diagnosis?.causes[0] ?? diagnosis?.suspects?.[0] ?? incident;
      const last = this.#searches.get(incident.id);
      const isRepeat = last !== undefined && entityKey(last.suspect) === entityKey(suspect);
      const count = (last?.count ?? 0) + 1;
      if (count > searchesPerIncidentMax || (isRepeat && (last.isRepeat || nowMs - last.atMs < repeatAfterMs)))
        continue;
      const found = await this.#search(monitor, suspect, onsetOf(incident, knowledge), nowMs);
      // A fault that is over by the second search keeps what the first one found.
      const kept = isRepeat && found.length === 0 ? last.found : found;
      this.#searches.set(incident.id, { suspect, atMs: nowMs, count, isRepeat, found: kept });
      this.#forgetResolved(incidents);
      return;
    }
  }

  #forgetResolved(open: readonly Incident[]): void {
    for (const id of this.#searches.keys())
      if (this.#searches.size > incidentsKeptMax && open.every((one) => one.id !== id)) this.#searches.delete(id);
  }

  async #search(monitor: Monitor, suspect: EntityRef, onsetAtMs: number, toMs: number): Promise<AbnormalSeries[]> {
    const subjects = [...exportersOf(monitor, suspect), suspect];
    const queries = [...this.#searchers].flatMap(([source, search]) =>
      [...new Set(subjects.flatMap((one) => instanceIdsIn(monitor, source, one)))].map(
        (instanceId) => () => search({ instanceId, onsetAtMs, toMs }),
      ),
    );
    const found: SeriesDeviation[] = [];
    for (const query of queries.slice(0, queriesPerSearchMax)) {
      try {
        found.push(...(await query()).slice(0, citedMax));
      } catch (error) {
        this.#onProblem(`the series of ${entityKey(suspect)} were not searched: ${(error as Error).message}`);
      }
    }
    const entity = escapeForDisplay(entityDisplayName(suspect));
    return found
      .sort((a, b) => b.score - a.score)
      .filter(({ series }, index) => found.findIndex((other) => other.series === series) === index)
      .slice(0, citedMax)
      .map((one) => ({
        ...one,
        series: escapeForDisplay(redactText(one.series), seriesLengthMax),
        entity,
        atMs: toMs,
      }));
  }
}

const onsetOf = ({ openedAtMs, signalIds }: Incident, { signals }: AgentState['knowledge']): number =>
  Math.min(openedAtMs, ...signalIds.map((id) => signals.get(id)?.sinceMs ?? openedAtMs));

/** A server such as PostgreSQL has its series on its exporter's target. */
function exportersOf({ observedInventory: inventory }: Monitor, { kind, id }: EntityRef): EntityRef[] {
  const workloadId =
    kind === 'workload' ? id : inventory?.instances.find((one) => kind === 'instance' && one.id === id)?.workloadId;
  return (inventory?.edges ?? []).flatMap(({ from, to, exportsMetrics }) =>
    exportsMetrics && to.id === workloadId ? from : [],
  );
}

/** A source's own ids of the suspect's instances. It may know only their workload. */
function instanceIdsIn(monitor: Monitor, source: string, suspect: EntityRef): string[] {
  const own = entityNamesBySource(monitor, suspect).get(source);
  if (own?.kind === 'instance') return [own.id];
  const members = (monitor.observedInventory?.instances ?? []).filter(({ id, workloadId }) =>
    suspect.kind === 'workload' ? workloadId === suspect.id : suspect.kind === 'instance' && id === suspect.id,
  );
  const workloadId = suspect.kind === 'workload' ? suspect.id : members[0]?.workloadId;
  if (workloadId === undefined) return [];
  const workload = entityNamesBySource(monitor, { kind: 'workload', id: workloadId }).get(source);
  const listed = (monitor.rawParts.get(source)?.part.instances ?? []).filter((one) => one.workloadId === workload?.id);
  if (listed.length > 0)
    return listed.sort((a, b) => Number(b.ready === false) - Number(a.ready === false)).map(({ id }) => id);
  return members
    .slice(0, queriesPerSearchMax)
    .flatMap(({ id }) => entityNamesBySource(monitor, { kind: 'instance', id }).get(source)?.id ?? []);
}
