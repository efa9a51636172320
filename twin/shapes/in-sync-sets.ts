import { countOf, type Member, type PartitionLayout, type PartitionSet } from '../../model/layout.ts';
import { type Hands, type Process, type Shape, type Standing, standingOf } from './shape.ts';

/** Partitions, each with a leader and copies in sync. One that is not in sync never leads. */
export class InSyncSets implements Shape {
  unserved = 0;
  readonly #first: PartitionLayout;
  #sets: readonly PartitionSet[];
  #hasQuorum = true;
  #settledFor = '';
  /** Who comes back catches up. Who is behind although it runs has a reason that is not known here, and stays behind. */
  readonly #wasGone = new Set<Member>();

  constructor(layout: PartitionLayout) {
    this.#first = layout;
    this.#sets = layout.sets;
  }

  readonly hands: Hands = {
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

  advance(processes: readonly Process[]): void {
    const standing = standingOf(processes, this.#first);
    const { works, gist } = standing;
    if (this.#settledFor === gist()) return;
    this.#settledFor = gist();
    for (const member of processes.keys()) if (!works(member)) this.#wasGone.add(member);
    const { controllers } = this.#first;
    this.#hasQuorum = controllers.length === 0 || controllers.filter(works).length > controllers.length / 2;
    if (this.#hasQuorum) this.#sets = this.#sets.map((set) => this.#settle(set, standing));
    this.unserved = countOf(
      this.#sets.filter(({ leader, inSync, minInSync }) => !works(leader) || inSync.filter(works).length < minInSync),
    );
  }

  layout(): PartitionLayout {
    return { ...this.#first, sets: this.#sets };
  }

  #settle(set: PartitionSet, { works, isGivenUp }: Standing): PartitionSet {
    const left = set.inSync.filter((member) => !isGivenUp(member));
    // The last in sync stay so: they alone have all that was written.
    if (left.length === 0) return { ...set, leader: -1 };
    const leader = left.includes(set.leader) ? set.leader : (left.find(works) ?? left[0]!);
    const catchesUp = (member: Member) => works(leader) && works(member) && this.#wasGone.has(member);
    return { ...set, leader, inSync: set.replicas.filter((member) => left.includes(member) || catchesUp(member)) };
  }

  #elect(orderOf: (set: PartitionSet, index: number) => readonly Member[]): boolean {
    if (!this.#hasQuorum) return false;
    this.#sets = this.#sets.map((set, i) => {
      const replicas = orderOf(set, i);
      return { ...set, replicas, leader: replicas.find((member) => set.inSync.includes(member)) ?? -1 };
    });
    this.#settledFor = '';
    return true;
  }
}
