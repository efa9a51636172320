import { incidentHeadline } from '../agent/knowledge/incident-title.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { faultsOfStorm, isStorm } from '../agent/knowledge/storms.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import type { SharedTrait } from '../model/incidents/storm.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';

/** What a storm is made of. */
export interface StormView {
  readonly shared: readonly SharedTrait[];
  /** Every affected workload. */
  readonly workloads: readonly string[];
  /** The open ones first. `incident show` and `why` take their ids too. */
  readonly faults: readonly {
    readonly id: IncidentId;
    readonly state: Incident['state'];
    readonly headline: string;
    /** Its latest decision. */
    readonly decisionId: DecisionId | null;
  }[];
}

/** Null unless the incident is a storm. */
export function stormView(knowledge: Knowledge, incident: Incident): StormView | null {
  if (!isStorm(incident)) return null;
  const faults = faultsOfStorm(knowledge, incident)
    .filter(({ resolution }) => resolution !== 'merged')
    .sort((a, b) => Number(a.resolvedAtMs !== null) - Number(b.resolvedAtMs !== null))
    .map((fault) => ({
      id: fault.id,
      state: fault.state,
      headline: incidentHeadline(knowledge, fault),
      decisionId: fault.decisionIds.at(-1) ?? null,
    }));
  return renderForDisplay({ shared: incident.storm.shared, workloads: incident.workloadIds ?? [], faults });
}

/** The sections in which every front end lists a storm's workloads and faults. None for any other incident. */
export function stormSections(storm: StormView | null | undefined): { title: string; lines: string[] }[] {
  if (!storm) return [];
  const { workloads, faults } = storm;
  const open = faults.filter(({ state }) => state !== 'resolved').length;
  return [
    { title: t`Affected workloads (${workloads.length})`, lines: workloads.length === 0 ? [] : [workloads.join(', ')] },
    {
      title: t`Faults (${open} of ${faults.length} open)`,
      lines: faults.map(
        ({ id, state, headline, decisionId }) =>
          `${id} ${term(state)}: ${headline}${decisionId ? ` (${decisionId})` : ''}`,
      ),
    },
  ].filter(({ lines }) => lines.length > 0);
}
