import { entityKey } from '../../../model/entity.ts';
import type { Step } from './step.ts';

/** Steps that belong together, and become one incident. */
export interface Intrusion {
  readonly id: string;
  /** By key, the most recently updated last. */
  readonly steps: Map<string, Step>;
  readonly links: Set<string>;
  /** Set while it is nothing but guessing against this host, which unrelated addresses share. */
  guessingAt: string | null;
  /** It was opened by text that anybody could have written. */
  readonly isUnproven: boolean;
  untilMs: number;
}

const stepsMax = 64;
const linksMax = 256;
/** Each apart, so that forged text cannot crowd out what is vouched for, nor scanners an intrusion. */
const intrusionsMax = { vouched: 500, unproven: 50 };

const idOf = ({ key, vouched }: Step) => (vouched ? key : `${key} (text)`);

export class Intrusions {
  readonly open = new Map<string, Intrusion>();
  #count = 0;

  /** Whether an intrusion with vouched evidence has one of these links. */
  has(links: readonly string[]): boolean {
    return this.open.values().some((one) => !one.isUnproven && links.some((link) => one.links.has(link)));
  }

  /** @returns the intrusion that it joined; null for context without one, and at the limit */
  add(step: Step, id?: string): Intrusion | null {
    this.expire(step.atMs);
    const intrusion = (id === undefined ? this.#find(step) : this.open.get(id)) ?? this.#create(step, id);
    if (intrusion === null) return null;
    if (step.follows !== undefined) this.#adoptGuessing(intrusion, step);
    put(intrusion, step);
    return intrusion;
  }

  expire(nowMs: number): void {
    for (const { id, untilMs } of this.open.values()) if (untilMs <= nowMs) this.open.delete(id);
  }

  #find(step: Step): Intrusion | undefined {
    const all = [...this.open.values()];
    const place = placeOf(step);
    if (step.cause === 'password-guessing')
      return (
        all.find((one) => one.guessingAt === null && one.steps.has(idOf(step))) ??
        all.find((one) => one.guessingAt === place)
      );
    const linked = all.find(({ links }) => step.links.some((link) => links.has(link)));
    if (linked !== undefined || step.follows === undefined) return linked;
    // The incident of the guessing goes on, unless other scanners are in it.
    const isOwn = ({ key }: Step) => step.follows!.includes(key);
    return all.find((one) => one.guessingAt === place && one.steps.values().every(isOwn));
  }

  #create(step: Step, restoredId: string | undefined): Intrusion | null {
    const guessingAt = step.cause === 'password-guessing' ? placeOf(step) : null;
    const isUnproven = !step.vouched;
    const alike = [...this.open.values()].filter(
      (one) => one.isUnproven === isUnproven && !one.guessingAt === !guessingAt,
    );
    if (step.cause === null || alike.length >= intrusionsMax[isUnproven ? 'unproven' : 'vouched']) return null;
    const id = restoredId ?? `${entityKey(step.place)}@${step.atMs}.${this.#count++}`;
    const intrusion = { id, steps: new Map(), links: new Set<string>(), guessingAt, isUnproven, untilMs: 0 };
    this.open.set(id, intrusion);
    return intrusion;
  }

  #adoptGuessing(intrusion: Intrusion, step: Step): void {
    intrusion.guessingAt = null;
    for (const other of this.open.values()) {
      if (other.guessingAt !== placeOf(step)) continue;
      for (const [id, guessing] of other.steps) {
        if (!step.follows!.includes(guessing.key)) continue;
        other.steps.delete(id);
        put(intrusion, guessing);
      }
      if (other.steps.size === 0) this.open.delete(other.id);
    }
  }
}

function placeOf({ place, vouched }: Step): string {
  return `${entityKey(place)} ${vouched}`;
}

function put(intrusion: Intrusion, step: Step): void {
  const { steps, links } = intrusion;
  const id = idOf(step);
  const earlier = steps.get(id);
  steps.delete(id);
  // A login that is repeated keeps its place in the timeline.
  const times = earlier && {
    sinceMs: Math.min(earlier.sinceMs, step.sinceMs),
    atMs: step.follows ? earlier.atMs : step.atMs,
  };
  steps.set(id, times ? { ...step, ...times } : step);
  if (step.cause !== null) {
    intrusion.untilMs = Math.max(intrusion.untilMs, step.untilMs);
    if (step.cause !== 'password-guessing') intrusion.guessingAt = null;
    if (links.size < linksMax) for (const link of step.links) links.add(link);
  }
  if (steps.size <= stepsMax) return;
  const worth = ({ cause, severity, vouched }: Step) => (cause === null ? 0 : 5 - severity + (vouched ? 5 : 0));
  const [least] = [...steps].reduce((a, b) => (worth(b[1]) < worth(a[1]) ? b : a));
  steps.delete(least);
}
