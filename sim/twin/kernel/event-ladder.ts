import { EventHeap } from './event-heap.ts';

/** Up to this many pending events, a plain heap is faster than buckets. */
const bucketingThreshold = 64;
const bucketsMax = 1 << 20;

/**
 * A priority queue of events, ordered by time and then by insertion, with constant cost per event. The nearest events
 * are in a small heap, later ones in equal-width buckets, and the rest in an unsorted list.
 * See Tang, Goh and Thng, "Ladder queue: an O(1) priority queue structure for large-scale discrete event simulation"
 * (2005).
 */
export class EventLadderQueue {
  readonly #near = new EventHeap();
  #timeOf = new Float64Array(1024);
  #orderOf = new Float64Array(1024);
  /** The next event of the same bucket, by id; -1 ends a list. */
  #nextOf = new Int32Array(1024);
  #heads = new Int32Array(0);
  #farHead = -1;
  #farCount = 0;
  #inBuckets = 0;
  #startTime = Number.NEGATIVE_INFINITY;
  #bucketsPerTime = 1;
  /** Buckets before this one have gone into the heap. */
  #bucket = 0;
  #buckets = 0;
  #nextOrder = 0;

  get size(): number {
    return this.#near.size + this.#inBuckets + this.#farCount;
  }

  /** Time of the next event; Infinity when there is none. */
  nextTime(): number {
    if (this.#near.size === 0) this.#refill();
    return this.#near.nextTime();
  }

  /** `id` is a small non-negative integer, unique among the pending events. */
  push(time: number, id: number): void {
    const order = this.#nextOrder++;
    const bucket = Math.floor((time - this.#startTime) * this.#bucketsPerTime);
    if (bucket < this.#bucket) {
      this.#near.push(time, order, id);
      return;
    }
    if (id >= this.#timeOf.length) this.#grow(id);
    this.#timeOf[id] = time;
    this.#orderOf[id] = order;
    this.#addToBucket(id, bucket);
  }

  /** Removes the next event and returns its id; there must be one. */
  pop(): number {
    if (this.#near.size === 0) this.#refill();
    return this.#near.pop();
  }

  #addToBucket(id: number, bucket: number): void {
    if (bucket < this.#buckets) {
      this.#nextOf[id] = this.#heads[bucket]!;
      this.#heads[bucket] = id;
      this.#inBuckets++;
    } else {
      this.#nextOf[id] = this.#farHead;
      this.#farHead = id;
      this.#farCount++;
    }
  }

  /**
   * Moves the next non-empty bucket into the heap. If all buckets are empty, they are first refilled from the unsorted
   * list.
   */
  #refill(): void {
    if (this.#inBuckets === 0) {
      if (this.#farCount === 0) return;
      this.#spreadFar();
    }
    while (this.#near.size === 0 && this.#inBuckets > 0) this.#drainBucket();
  }

  #drainBucket(): void {
    let id = this.#heads[this.#bucket]!;
    this.#heads[this.#bucket++] = -1;
    for (; id !== -1; id = this.#nextOf[id]!) {
      this.#near.push(this.#timeOf[id]!, this.#orderOf[id]!, id);
      this.#inBuckets--;
    }
  }

  #spreadFar(): void {
    let [least, most] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
    for (let id = this.#farHead; id !== -1; id = this.#nextOf[id]!) {
      least = Math.min(least, this.#timeOf[id]!);
      most = Math.max(most, this.#timeOf[id]!);
    }
    const count = this.#farCount;
    const isSpread = count > bucketingThreshold && most > least && most < Number.POSITIVE_INFINITY;
    this.#buckets = isSpread ? Math.min(bucketsMax, count) : 0;
    this.#bucket = 0;
    // If no buckets are used, start at the latest event's time, so that earlier events pushed from now on go straight
    // into the heap.
    this.#startTime = isSpread ? least : most;
    // Shrink the scale slightly, so that rounding never puts an event past the last bucket.
    this.#bucketsPerTime = isSpread ? (this.#buckets / (most - least)) * (1 - 1e-9) : 1;
    if (this.#heads.length < this.#buckets) this.#heads = new Int32Array(this.#buckets).fill(-1);
    this.#distributeFar();
  }

  #distributeFar(): void {
    let id = this.#farHead;
    this.#farHead = -1;
    this.#farCount = 0;
    while (id !== -1) {
      const next = this.#nextOf[id]!;
      const time = this.#timeOf[id]!;
      if (this.#buckets === 0) this.#near.push(time, this.#orderOf[id]!, id);
      else this.#addToBucket(id, Math.floor((time - this.#startTime) * this.#bucketsPerTime));
      id = next;
    }
  }

  #grow(id: number): void {
    const length = Math.max(id + 1, this.#timeOf.length * 2);
    const [times, orders, nexts] = [new Float64Array(length), new Float64Array(length), new Int32Array(length)];
    times.set(this.#timeOf);
    orders.set(this.#orderOf);
    nexts.set(this.#nextOf);
    [this.#timeOf, this.#orderOf, this.#nextOf] = [times, orders, nexts];
  }
}
