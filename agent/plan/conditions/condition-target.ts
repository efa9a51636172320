import type { EntityRef } from '../../../model/entity.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { readEntityFacts } from '../../guard/rule-facts.ts';
import { subjectsOfEntity } from '../../policy/selector-subjects.ts';
import { ConditionEntity, type PlaybookConditionFacts, requireTopology } from './condition-facts.ts';

/** The `target` of a playbook's conditions. It has the fields that a policy's has, computed when they are read. */
export class ConditionTarget extends ConditionEntity {
  readonly #facts: PlaybookConditionFacts;

  constructor(ref: EntityRef, facts: PlaybookConditionFacts) {
    super(ref, facts.topology);
    this.#facts = facts;
  }

  get role(): string {
    return this.#read().role;
  }

  get namespace(): string {
    return this.#read().namespace;
  }

  get zone(): string {
    return this.#read().zone;
  }

  get site(): string {
    return this.#read().site;
  }

  get state(): string {
    return this.#read().state;
  }

  get healthy(): boolean {
    return this.#read(unhealthyInstances(requireTopology(this.#facts).inventory, this.#facts.signals)).healthy;
  }

  get holdsData(): boolean {
    const { inventory, instancesOfNode, nodes } = requireTopology(this.#facts);
    const mayHoldData = (entity: EntityRef) =>
      subjectsOfEntity(entity, inventory).some((one) => one.holdsData !== false);
    if (this.kind !== 'node') return mayHoldData(this);
    const { localVolumes = [] } = nodes.get(this.id) ?? { localVolumes: null };
    return (
      localVolumes?.length !== 0 ||
      (instancesOfNode.get(this.id) ?? []).some(({ id }) => mayHoldData({ kind: 'instance', id }))
    );
  }

  get presentLabels(): Map<string, string> {
    return new Map(Object.entries(this.#read().labels));
  }

  /** As in a policy, a missing label reads as the empty string, where CEL would throw. */
  get labels(): Map<string, string> {
    const labels = this.presentLabels;
    return Object.assign(new Map(labels), { get: (key: string) => labels.get(key) ?? '' });
  }

  #read(unhealthy: ReadonlySet<string> = new Set()) {
    const entity: EntityRef = this.kind === 'queue' ? { kind: 'workload', id: this.workload } : this;
    return readEntityFacts(entity, {
      inventory: requireTopology(this.#facts).inventory,
      unhealthyInstances: unhealthy,
    });
  }
}
