/**
 * Arrival times of waiting messages are tracked for this many 10 s steps (ten minutes). For an older backlog,
 * these steps are stretched.
 */
export const backlogHistorySteps = 60;

/**
 * A simulated FIFO backlog. For each time step it counts the messages that arrived and those still waiting; `head` is
 * the oldest step with any waiting.
 */
export interface SimulatedBacklog {
  /**
   * Number of time steps that the arrays cover. They are allocated on first use, because most partitions never have a
   * backlog.
   */
  readonly length: number;
  arrived: number[];
  left: number[];
  head: number;
  /** One past the newest step in which anything has arrived. */
  tail: number;
  total: number;
  /** The length of a step before the rehearsal began, in steps. */
  stretch: number;
}

const unallocated: number[] = [];
/** Copying a plain array is many times faster than allocating a typed one, and a rehearsal needs thousands. */
let zeros: number[] = [];

/** An empty backlog with capacity for arrivals in the next `steps` steps. */
export function emptyBacklog(steps: number): SimulatedBacklog {
  const length = backlogHistorySteps + steps;
  return { length, arrived: unallocated, left: unallocated, head: length, tail: 0, total: 0, stretch: 1 };
}

export function addToBacklog(backlog: SimulatedBacklog, step: number, count: number): void {
  if (count <= 0) return;
  if (backlog.left.length === 0) {
    // Starting from fractions makes V8 store the elements as doubles.
    if (zeros.length < backlog.length) zeros = Array.from({ length: backlog.length }, () => 0.5).fill(0);
    backlog.arrived = zeros.slice(0, backlog.length);
    backlog.left = zeros.slice(0, backlog.length);
  }
  backlog.arrived[step]! += count;
  backlog.left[step]! += count;
  backlog.total += count;
  if (step < backlog.head) backlog.head = step;
  if (step >= backlog.tail) backlog.tail = step + 1;
}

/** Adds messages that arrived evenly over the last `ageMs`. */
export function seedBacklog(backlog: SimulatedBacklog, count: number, ageMs: number, stepMs: number): void {
  if (count <= 0) return;
  backlog.stretch = Math.max(backlog.stretch, ageMs / stepMs / backlogHistorySteps);
  const overSteps = Math.min(backlogHistorySteps, Math.max(ageMs / stepMs / backlog.stretch, 1e-3));
  const perStep = count / overSteps;
  for (let back = 1; back <= Math.ceil(overSteps); back++) {
    const step = backlogHistorySteps - back;
    const share = Math.min(1, overSteps - back + 1);
    addToBacklog(backlog, step, perStep * share);
    // The oldest time step is only partly covered. Record its remainder as already consumed, so that the oldest
    // message's age comes out right.
    backlog.arrived[step]! += perStep * (1 - share);
  }
}

/** Message counts below this are rounding errors and count as zero. */
const epsilon = 1e-6;

/** Removes the oldest messages first. */
export function takeFromBacklog(backlog: SimulatedBacklog, count: number): void {
  let remaining = Math.min(count, backlog.total);
  backlog.total -= remaining;
  // Also skips steps with no arrivals, so that `head` is always a step with messages left.
  while (backlog.head < backlog.tail && (remaining > epsilon || backlog.left[backlog.head]! <= epsilon)) {
    const taken = Math.min(remaining, backlog.left[backlog.head]!);
    remaining -= taken;
    backlog.left[backlog.head]! -= taken;
    if (backlog.left[backlog.head]! > epsilon) return;
    backlog.left[backlog.head] = 0;
    backlog.head++;
  }
  if (backlog.head >= backlog.tail) backlog.head = backlog.length;
  if (backlog.total <= epsilon) backlog.total = 0;
}

/** Age of the oldest message at the end of `step`; 0 if the backlog is empty. */
export function backlogAgeMs(backlog: SimulatedBacklog, step: number, stepMs: number): number {
  if (backlog.total <= epsilon || backlog.head > backlogHistorySteps + step) return 0;
  const share = backlog.left[backlog.head]! / backlog.arrived[backlog.head]!;
  const stretched = (backlog.stretch - 1) * Math.max(0, backlogHistorySteps - 1 - backlog.head + share);
  return (backlogHistorySteps + step - backlog.head + share + stretched) * stepMs;
}

export function moveBacklog(from: SimulatedBacklog, to: SimulatedBacklog): void {
  for (let s = from.head; s < from.tail; s++) addToBacklog(to, s, from.left[s]!);
  to.stretch = Math.max(to.stretch, from.stretch);
  clearBacklog(from);
}

export function clearBacklog(backlog: SimulatedBacklog): void {
  backlog.left.fill(0, backlog.head);
  backlog.arrived.fill(0, backlog.head);
  backlog.head = backlog.length;
  backlog.total = 0;
}
