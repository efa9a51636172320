import type { IntegrationStateStore } from '../../../agent/ports.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { ConsumerLagTracker } from '../../shared/consumers/consumer-lag.ts';
import { type ConsumerGroupSelection, consumerGroupSelection } from '../../shared/consumers/selection.ts';
import type { StoredConsumerGroup } from '../../shared/consumers/stored-group.ts';
import type { PrometheusSeries } from '../series.ts';
import { ExportedValueReader } from './exported-values.ts';
import { ExportedGroupReader } from './groups.ts';
import { logFactsFromExporters } from './log-facts.ts';

/** Runs the consumer analysis on the series of lag exporters. */
export class ExportedConsumers {
  readonly #values = new ExportedValueReader();
  readonly #groups = new ExportedGroupReader();
  readonly #selection: ConsumerGroupSelection;
  readonly #store: IntegrationStateStore | undefined;
  #tracker: ConsumerLagTracker | undefined;
  #storedJson = '[]';
  #samples: readonly MetricSample[] = [];
  #analyzed: ReadonlySet<string> = new Set();

  constructor(selection = consumerGroupSelection.parse({}), store?: IntegrationStateStore) {
    this.#selection = selection;
    this.#store = store;
  }

  get #lags(): ConsumerLagTracker {
    const stored = () => this.#store?.read() as { groups?: [string, StoredConsumerGroup][] } | null | undefined;
    this.#tracker ??= new ConsumerLagTracker(this.#selection, stored()?.groups);
    return this.#tracker;
  }

  get isActive(): boolean {
    return this.#analyzed.size > 0;
  }

  observe(series: readonly PrometheusSeries[], nowMs: number): void {
    this.#samples = [];
    if (series.length === 0) return;
    const values = this.#values.read(series);
    const facts = logFactsFromExporters(values);
    const groups = this.#groups.read(values, facts);
    const { isWatched } = this.#lags.query(nowMs);
    // An exporter that is down shows no groups, which does not mean that they were deleted.
    const isComplete = groups.length > 0 || (facts.topics.size > 0 && this.#analyzed.size === 1);
    const { samples } = this.#lags.observe(
      groups.filter(({ id }) => isWatched(id)),
      nowMs,
      isComplete,
      facts,
    );
    if (groups.length > 0) this.#analyzed = new Set(groups.map(({ id }) => id));
    // A mapping rule already gives these groups' commits, with their history.
    const mapped = new Set(values('committed').map(({ labels }) => labels.consumergroup));
    this.#samples = samples
      .filter(({ name, entity }) => name !== 'queue.dequeued' || !mapped.has(entity.id))
      .map((one) => ({ ...one, kind: 'metric', source: 'prometheus', observedAtMs: nowMs }));
    const stored = this.#lags.toStored();
    const json = JSON.stringify(stored);
    if (json !== this.#storedJson) this.#store?.write({ groups: stored });
    this.#storedJson = json;
  }

  addTo(part: InventoryPart, nowMs: number): InventoryPart {
    const { queues, stages, conditions, complaints } = this.#lags.remembered(nowMs);
    if (stages.length + conditions.length === 0) return part;
    const byId = new Map([...(part.queues ?? []), ...queues].map((one) => [one.id, one]));
    return {
      ...part,
      queues: [...byId.values()],
      stages,
      complaints,
      conditions: [...conditions, ...(part.conditions ?? [])],
    };
  }

  /** Replaces an exporter's own lag, which includes expired records and topics that a group has left. */
  withOwnSamples(mapped: readonly MetricSample[]): readonly MetricSample[] {
    if (this.#analyzed.size + this.#samples.length === 0) return mapped;
    const isReplaced = ({ name, entity }: MetricSample) => name === 'queue.depth' && this.#analyzed.has(entity.id);
    return mapped.filter((one) => !isReplaced(one)).concat(this.#samples);
  }
}
