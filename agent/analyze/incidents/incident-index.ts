import { InvertedIndex } from '../../../model/collections/inverted-index.ts';
import { entityKey } from '../../../model/entity.ts';
import type { SignalGroup } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';

/** Finds the open incidents that a group of signals may continue, during one pass over the groups. */
export class IncidentIndex {
  readonly #cases: IncidentRegistry['cases'];
  readonly #index = new InvertedIndex<TrackedIncident>();

  constructor({ cases }: Pick<IncidentRegistry, 'cases'>) {
    this.#cases = cases;
    for (const tracked of cases.values()) this.update(tracked);
  }

  /** Call this when an incident opens, gains a signal or moves to another entity. */
  update(tracked: TrackedIncident): void {
    this.#index.add(tracked, [entityKey(tracked.incident.entity), ...tracked.signals.keys()]);
  }

  /** The open incidents that have, or have had, the group's entity or one of its signals; the oldest first. */
  near({ anchor, signals }: SignalGroup): TrackedIncident[] {
    return this.#index
      .find([entityKey(anchor), ...signals.map(({ id }) => id)])
      .filter((tracked) => this.#cases.get(tracked.incident.id) === tracked);
  }
}
