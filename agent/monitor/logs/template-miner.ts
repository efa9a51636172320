import { DigitBlindIndex, numbersMatter } from './digit-blind-index.ts';
import { maskLine, maxLineLength } from './mask.ts';
import { type ValueForms, valueForms } from './value-forms.ts';
import { clause, commonOf, fieldsOf, opened, openedKeys, telling, type Wording, wordingOf } from './wording.ts';

export interface MinerSettings {
  /** Distinct words seen at one place of otherwise equal templates before the place counts as variable. */
  readonly fanOut: number;
  /** The same where they tell what happened, or have one or two letters. */
  readonly fanOutOfStates: number;
  /** Distinct masked forms kept; the rest share one overflow template. */
  readonly maxForms: number;
  readonly valueForms: ValueForms;
}

export const anySystem: MinerSettings = {
  fanOut: 3,
  fanOutOfStates: 8,
  maxForms: 20_000,
  valueForms,
};

const overflow = '(other lines: the template limit is reached)';
/** Templates that a new one is laid beside. */
const mostAlike = 16;
/** Share of the fixed words that two templates must have in common to be variants of one sentence. */
const leastCommon = 0.6;
const leastCommonWords = 3;

interface Cluster {
  readonly handle: number;
  readonly fields: number;
  /** What its lines have in common. */
  wording: Wording;
  /** The cluster that it became a part of, as the words at these places turned out variable. */
  merged?: { readonly into: Cluster; readonly places: readonly number[] };
}

/** A cluster, and places at which it may turn out to have values. */
interface Opening {
  readonly cluster: Cluster;
  readonly places: readonly number[];
}

/**
 * Streaming template miner. Each line is masked by form, then placed among the templates: where otherwise equal
 * templates show many different words at one place, the place is variable and they become one. Differs from Drain (He
 * et al., ICWS 2017) in judging each place by its fan-out rather than whole lines by similarity.
 * Memory is bounded by the distinct masked forms, not by the lines.
 */
export class TemplateMiner {
  readonly #settings: MinerSettings;
  readonly #clusters: Cluster[] = [];
  /** Handle of the cluster each masked form was first put into. */
  readonly #clusterOfForm = new Map<string, number>();
  readonly #clusterOfWording = new Map<string, Cluster>();
  /** Of all clusters. What comes to one of them with a place left open is a case of it. */
  readonly #outlines = new Set<string>();
  /** Newest openings that come to each outline. */
  readonly #openings = new Map<string, Opening[]>();
  readonly #seen = new DigitBlindIndex();
  /** Newest clusters that have the same number of words between the same gaps. */
  readonly #alike = new Map<string, Cluster[]>();

  constructor(settings: MinerSettings = anySystem) {
    this.#settings = settings;
  }

  /** Distinct masked forms kept, at most `maxForms`. */
  get forms(): number {
    return this.#clusterOfForm.size;
  }

  /** The handle of a line like this one but for its numbers, -1 where there was none: costs a look at the line. */
  recall(text: string): number {
    return text.length <= maxLineLength ? this.#seen.find(text) : -1;
  }

  /**
   * @param mayLearn false: a form not met before shares the overflow template
   * @returns a handle of the line's cluster; clusters may merge later, so ask `clusterOf` at the end.
   */
  add(text: string, mayLearn = true): number {
    const seen = this.recall(text);
    if (seen >= 0) return seen;
    const form = maskLine(text, this.#settings.valueForms);
    const known = this.#clusterOfForm.get(form);
    if (known === undefined && !mayLearn) return this.#addForm(overflow);
    const cluster = known ?? this.#addForm(form);
    if (text.length <= maxLineLength && !numbersMatter(form)) this.#seen.keep(text, cluster);
    return cluster;
  }

  #addForm(masked: string): number {
    const form = this.#clusterOfForm.size >= this.#settings.maxForms ? overflow : masked;
    const handle = this.#clusterOfForm.get(form) ?? this.clusterOf(this.#place(wordingOf(form)).handle);
    this.#clusterOfForm.set(form, handle);
    return handle;
  }

  clusterOf(handle: number): number {
    let cluster = this.#clusters[handle]!;
    while (cluster.merged !== undefined) cluster = cluster.merged.into;
    return cluster.handle;
  }

  templateOf(handle: number): string {
    return this.#clusters[this.clusterOf(handle)]!.wording.texts.join('');
  }

  #place(wording: Wording): Cluster {
    const key = wording.keys.join('\n');
    const known = this.#clusterOfWording.get(key);
    if (known !== undefined) {
      known.wording = commonOf(known.wording, wording);
      if (known.merged !== undefined) this.#place(opened(known.wording, known.merged.places));
      return known;
    }
    const cluster: Cluster = { handle: this.#clusters.length, fields: fieldsOf(wording), wording };
    this.#clusters.push(cluster);
    this.#clusterOfWording.set(key, cluster);
    const outline = outlineOf({ cluster, places: [] });
    this.#outlines.add(outline);
    this.#merge((this.#openings.get(outline) ?? []).filter(tellsNothing));
    // A template keeps one word at least.
    if (wording.keys.length <= 3) return cluster;
    for (let at = 1; at < wording.keys.length && cluster.merged === undefined; at += 2)
      this.#open({ cluster, places: [at] });
    if (cluster.merged === undefined) this.#placeAmongAlike(cluster);
    return cluster;
  }

  /** Places that vary together never leave all other words equal, so whole templates are laid side by side. */
  #placeAmongAlike(cluster: Cluster): void {
    const { keys } = cluster.wording;
    const words = (keys.length - 1) / 2;
    const shape = keys.filter((_, at) => at % 2 === 0).join('w');
    const others = this.#alike.get(shape) ?? [];
    this.#alike.set(shape, [...others, cluster].slice(-mostAlike));
    for (const other of others) {
      const places = keys.flatMap((key, at) => (key === other.wording.keys[at] ? [] : [at]));
      const inCommon = words - places.length >= Math.max(leastCommonWords, leastCommon * words);
      if (!inCommon || places.length < 2 || cluster.merged !== undefined) continue;
      this.#open({ cluster: other, places });
      this.#open({ cluster, places });
    }
  }

  /** Takes one more witness that the words at these places vary, and merges all of them once that is certain. */
  #open(opening: Opening): void {
    const { cluster, places } = opening;
    if (places.some((at) => clause.test(cluster.wording.keys[at]!))) return;
    const outline = outlineOf(opening);
    const others = (this.#openings.get(outline) ?? []).filter((other) => other.cluster !== cluster);
    const siblings = [...others, opening].slice(-mostAlike);
    this.#openings.set(outline, siblings);
    if (allVary(siblings, places, this.#settings)) this.#merge(siblings);
    else if (this.#outlines.has(outline) && tellsNothing(opening)) this.#merge([opening]);
  }

  #merge(openings: readonly Opening[]): void {
    for (const { cluster, places } of openings) {
      cluster.merged ??= { into: this.#place(opened(cluster.wording, places)), places };
    }
  }
}

function outlineOf({ cluster, places }: Opening): string {
  return openedKeys(cluster.wording, places).join('') + cluster.fields;
}

/** `job failed` is no case of `job 17`. */
function tellsNothing({ cluster, places }: Opening): boolean {
  return !places.some((at) => telling.test(cluster.wording.keys[at]!));
}

function allVary(siblings: readonly Opening[], places: readonly number[], settings: MinerSettings): boolean {
  // Several places at once need one witness more.
  const least = settings.fanOut + (places.length > 1 ? 1 : 0);
  if (siblings.length < least) return false;
  const wordings = siblings.filter((other) => `${other.places}` === `${places}`).map(({ cluster }) => cluster.wording);
  return wordings.length >= least && places.every((at) => varies(wordings, at, settings));
}

function varies(wordings: readonly Wording[], at: number, settings: MinerSettings): boolean {
  const words = [...new Set(wordings.map(({ keys }) => keys[at]!))];
  const { keys } = wordings.at(-1)!;
  // The first word is mostly the event's name: unless it is numbered, it only joins what is open there already.
  if (at === 1 && keys[0] === '') {
    const enoughElse = keys.length > 2 * leastCommonWords + 1;
    return enoughElse && words.filter((word) => /\d/.test(word)).length >= settings.fanOut;
  }
  const plain = words.filter((word) => word.length > 2 && !telling.test(word));
  return plain.length >= settings.fanOut || words.length >= settings.fanOutOfStates;
}
