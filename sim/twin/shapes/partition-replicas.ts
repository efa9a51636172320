import {
  type MemberIndex,
  type PartitionLayout,
  type PartitionSet,
  totalPartitionOrBlockCount,
} from '../../../model/cluster/layout.ts';
import {
  type DataPlacementSimulation,
  type LayoutActionHandlers,
  type MemberLiveness,
  memberLivenessOf,
  type SimulatedMemberProcess,
} from './layout-model.ts';

/** Models partitions, each with a leader and in-sync replicas (ISR). An out-of-sync replica never becomes leader. */
export class PartitionReplicasModel implements DataPlacementSimulation {
  unserved = 0;
  readonly #first: PartitionLayout;
  #sets: readonly PartitionSet[];
  #hasQuorum = true;
  #settledFor = '';
  /**
   * Members that have been down. Only these rejoin the in-sync replicas; a member that lagged while running is assumed
   * to keep lagging.
   */
  readonly #wasGone = new Set<MemberIndex>();

  constructor(layout: PartitionLayout) {
    this.#first = layout;
    this.#sets = layout.sets;
  }

  readonly actions: LayoutActionHandlers = {
    'replica.elect-preferred': () => this.#elect(({ replicas }) => replicas),
    'instance.drain': (member) =>
      this.#sets.every(({ leader, inSync }) => leader !== member || inSync.length > 1) &&
      this.#elect(({ replicas }) => replicas.toSorted((a, b) => Number(a === member) - Number(b === member))),
    'instance.undrain': (member) =>
      this.#elect(({ replicas }, i) => {
        const declared = this.#first.sets[i]!.replicas;
        return declared[0] === member ? declared : replicas;
      }),
  };

  advance(processes: readonly SimulatedMemberProcess[]): void {
    const liveness = memberLivenessOf(processes, this.#first);
    const { works, gist: fingerprint } = liveness;
    if (this.#settledFor === fingerprint()) return;
    this.#settledFor = fingerprint();
    for (const member of processes.keys()) if (!works(member)) this.#wasGone.add(member);
    const { controllers } = this.#first;
    this.#hasQuorum = controllers.length === 0 || controllers.filter(works).length > controllers.length / 2;
    if (this.#hasQuorum) this.#sets = this.#sets.map((set) => this.#settle(set, liveness));
    this.unserved = totalPartitionOrBlockCount(
      this.#sets.filter(({ leader, inSync, minInSync }) => !works(leader) || inSync.filter(works).length < minInSync),
    );
  }

  layout(): PartitionLayout {
    return { ...this.#first, sets: this.#sets };
  }

  #settle(set: PartitionSet, { works, isGivenUp }: MemberLiveness): PartitionSet {
    const left = set.inSync.filter((member) => !isGivenUp(member));
    // The last in-sync replicas stay in the ISR, because only they have all the data.
    if (left.length === 0) return { ...set, leader: -1 };
    const leader = left.includes(set.leader) ? set.leader : (left.find(works) ?? left[0]!);
    const catchesUp = (member: MemberIndex) => works(leader) && works(member) && this.#wasGone.has(member);
    return { ...set, leader, inSync: set.replicas.filter((member) => left.includes(member) || catchesUp(member)) };
  }

  #elect(orderOf: (set: PartitionSet, index: number) => readonly MemberIndex[]): boolean {
    if (!this.#hasQuorum) return false;
    this.#sets = this.#sets.map((set, i) => {
      const replicas = orderOf(set, i);
      return { ...set, replicas, leader: replicas.find((member) => set.inSync.includes(member)) ?? -1 };
    });
    this.#settledFor = '';
    return true;
  }
}
