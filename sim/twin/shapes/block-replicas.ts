import {
  type BlockLayout,
  type BlockSet,
  type MemberIndex,
  totalPartitionOrBlockCount,
} from '../../../model/cluster/layout.ts';
import type { RandomStream } from '../kernel/random.ts';
import {
  type DataPlacementSimulation,
  type LayoutActionHandlers,
  type MemberLiveness,
  memberLivenessOf,
  type SimulatedMemberProcess,
} from './layout-model.ts';

const isReadable = ({ holders, needed = 1 }: BlockSet, works: MemberLiveness['works']): boolean =>
  holders.filter(works).length >= needed;

/**
 * Models block storage with replication or erasure coding. A replicated block needs one live holder to be readable, and
 * an erasure-coded group needs several. Readable blocks with too few copies are re-replicated.
 */
export class BlockReplicasModel implements DataPlacementSimulation {
  unserved = 0;
  readonly #first: BlockLayout;
  readonly #random: RandomStream;
  readonly #sets: { -readonly [Key in keyof BlockSet]: BlockSet[Key] }[];
  readonly #leaving: Map<MemberIndex, 'for-now' | 'for-good'>;
  #replicationsDue = 0;
  #settledFor = '';

  constructor(layout: BlockLayout, random: RandomStream) {
    this.#first = layout;
    this.#random = random;
    this.#sets = layout.sets.map((set) => ({ ...set }));
    this.#leaving = new Map(layout.drained.map((member) => [member, 'for-now']));
  }

  readonly actions: LayoutActionHandlers = {
    'instance.drain': (member) => this.#setLeaving(member, 'for-now'),
    'instance.decommission': (member) => this.#setLeaving(member, 'for-good'),
    'instance.undrain': (member) => this.#setLeaving(member, null),
  };

  advance(processes: readonly SimulatedMemberProcess[], dtMs: number): void {
    const liveness = memberLivenessOf(processes, this.#first);
    const { works, gist: fingerprint } = liveness;
    if (this.#settledFor === fingerprint()) return;
    const isFound = this.#first.coordinators.some(works);
    this.unserved = totalPartitionOrBlockCount(this.#sets.filter((set) => !isFound || !isReadable(set, works)));
    const isCopying = isFound && this.#replicate(liveness, dtMs);
    this.#settledFor = isCopying ? '' : fingerprint();
  }

  /** The current block placement. A member counts as drained once its blocks are replicated elsewhere. */
  layout(): BlockLayout {
    const underReplicated = this.#sets.filter((set) => this.#isUnderReplicated(set, () => false));
    const drained = [...this.#leaving.keys()].filter(
      (member) => !underReplicated.some(({ holders }) => holders.includes(member)),
    );
    return { ...this.#first, drained, sets: this.#sets.map((set) => ({ ...set })) };
  }

  /**
   * Re-replicates blocks, those with the fewest spare replicas first.
   * @returns whether any block was under-replicated
   */
  #replicate({ works, isGivenUp }: MemberLiveness, dtMs: number): boolean {
    const { members, coordinators, copiesPerMemberPerS } = this.#first;
    const destinations = [...members.keys()].filter(
      (one) => works(one) && !coordinators.includes(one) && !this.#leaving.has(one),
    );
    const spareOf = ({ holders, needed = 1 }: BlockSet) => holders.filter(works).length - needed;
    const underReplicated = this.#sets
      .filter((set) => this.#isUnderReplicated(set, isGivenUp))
      .filter((set) => isReadable(set, works) && destinations.some((one) => !set.holders.includes(one)))
      .sort((a, b) => spareOf(a) - spareOf(b));
    this.#replicationsDue = (this.#replicationsDue % 1) + (destinations.length * copiesPerMemberPerS * dtMs) / 1000;
    for (const set of underReplicated) {
      const count = Math.min(set.count, Math.floor(this.#replicationsDue));
      if (count === 0) break;
      this.#replicationsDue -= count;
      const free = destinations.filter((one) => !set.holders.includes(one));
      const holders = [...set.holders, free[this.#random.below(free.length)]!];
      if (count < set.count) this.#sets.push({ ...set, count: set.count - count });
      Object.assign(set, { count, holders });
    }
    return underReplicated.length > 0;
  }

  /**
   * Whether a block set has too few copies. A copy on a member in maintenance still counts, as long as the block is
   * readable without it.
   */
  #isUnderReplicated({ holders, wanted, needed = 1 }: BlockSet, isGivenUp: MemberLiveness['isGivenUp']): boolean {
    const staying = holders.filter((one) => !isGivenUp(one) && !this.#leaving.has(one)).length;
    if (staying >= wanted) return false;
    return staying < needed || staying + holders.filter((one) => this.#leaving.get(one) === 'for-now').length < wanted;
  }

  #setLeaving(member: MemberIndex, how: 'for-now' | 'for-good' | null): boolean {
    if (this.#first.coordinators.includes(member)) return false;
    if (how === null) this.#leaving.delete(member);
    else this.#leaving.set(member, how);
    this.#settledFor = '';
    return true;
  }
}
