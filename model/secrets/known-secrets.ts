import { encodedFormsOf, escapedFormsOf } from './encoded-forms.ts';
import {
  type Fingerprint,
  FingerprintIndex,
  fingerprintChars,
  secretDigestOf,
  secretFingerprintOf,
} from './fingerprints.ts';
import { looksRandom } from './values.ts';

/**
 * Where a value is masked. Masking `example` or `orders-db` in every sentence and name would garble the evidence, and
 * give the password away.
 */
type Reach = 'quoted' | 'whole-word' | 'anywhere';

export interface KnownForm extends Fingerprint {
  readonly reach: Reach;
}

const prose = /^(?:[A-Z]?[a-z]{1,14}|[A-Z]{1,14}|\d{1,9})(?: [A-Za-z]{1,14})*$/;
const nameLike = /^[a-z]{1,30}\d{0,4}(?:[-_.][a-z]{0,20}\d{0,4}){0,8}$/i;

function reachOf(value: string): Reach {
  if (prose.test(value)) return 'quoted';
  return nameLike.test(value) && !looksRandom(value, 10) ? 'whole-word' : 'anywhere';
}

export const couldBeName = (value: string): boolean => reachOf(value) !== 'anywhere';

/** What precedes and follows a match. An escape or a color code ends in a letter, but is no part of the word. */
const borders = {
  quoted: [/["'`]$/, /^\\*["'`]/],
  'whole-word': [/(?:^|[^\w-]|\\[nrt]|%[\dA-F]{2}|[[;]\d{1,3}m| -\w)$/, /^(?![\w-])/],
} as const;
const borderChars = 8;
const valueCharsMax = 8_192;

/** The last piece overlaps the one before, so that none is short. */
function piecesOf(form: string): string[] {
  const { max } = fingerprintChars;
  return Array.from({ length: Math.ceil(form.length / max) }, (_, index) =>
    form.slice(0, (index + 1) * max).slice(-max),
  );
}

/** Recognizes secrets by their value, of which it keeps only hashes. A rotated value stays until room is needed. */
export class KnownSecrets {
  /** Changes when a form is added. */
  revision = 0;
  readonly #entriesMax: number;
  /** By digest; the one that was reported longest ago comes first. */
  readonly #forms = new Map<string, KnownForm>();
  readonly #publicNames = new Set<string>();
  readonly #readSources = new Set<string>();
  #index = new FingerprintIndex();

  constructor(entriesMax = 50_000) {
    this.#entriesMax = entriesMax;
  }

  add(secret: string): void {
    if (secret.length < fingerprintChars.min) return;
    const value = secret.slice(0, valueCharsMax);
    const formsOf = (texts: string[], reach: Reach) =>
      [...new Set(texts)].flatMap(piecesOf).map((piece) => ({ ...secretFingerprintOf(piece), reach }));
    const reach = value.length > fingerprintChars.max ? 'anywhere' : reachOf(value);
    this.addForms([...formsOf(encodedFormsOf(value), 'anywhere'), ...formsOf(escapedFormsOf(value), reach)]);
  }

  addForms(forms: readonly KnownForm[]): void {
    for (const form of forms) {
      if (!this.#forms.delete(form.digest)) this.revision++;
      this.#forms.set(form.digest, form);
      this.#index.add(form);
    }
    if (!this.#makeRoom(this.#forms)) return;
    this.#index = new FingerprintIndex();
    for (const form of this.#forms.values()) this.#index.add(form);
  }

  forms(): KnownForm[] {
    return [...this.#forms.values()];
  }

  /** A name that is shown anyway, such as a service's. A password that equals it is not masked by value. */
  addPublicName(name: string): void {
    if (name.length < fingerprintChars.min) return;
    const digest = secretDigestOf(name);
    this.#publicNames.delete(digest);
    this.#publicNames.add(digest);
    this.#makeRoom(this.#publicNames);
  }

  /** Runs `read` unless what it would add is still known, since engines report the same settings at every poll. */
  readOnce(source: string, read: () => void): void {
    const digest = secretDigestOf(source);
    if (this.#readSources.has(digest)) return;
    this.#makeRoom(this.#readSources);
    this.#readSources.add(digest);
    read();
  }

  /** @param isConfig words and names stay, because objects refer to each other by them */
  spansIn(text: string, isConfig: boolean): [from: number, to: number][] {
    if (this.#forms.size === 0) return [];
    return this.#index.spansIn(text, (from, to) => {
      const form = this.#forms.get(secretDigestOf(text.slice(from, to)));
      if (form === undefined || this.#publicNames.has(form.digest)) return false;
      if (form.reach === 'anywhere') return true;
      const [before, after] = borders[form.reach];
      const lead = text.slice(Math.max(0, from - borderChars), from);
      return !isConfig && before.test(lead) && after.test(text.slice(to, to + borderChars));
    });
  }

  mask(text: string, isConfig = false): string {
    let [clean, copied] = ['', 0];
    for (const [from, to] of this.spansIn(text, isConfig)) {
      clean += `${text.slice(copied, from)}[secret]`;
      copied = to;
    }
    return clean + text.slice(copied);
  }

  /** Drops the oldest quarter of a full table. What is still in use is then read again. */
  #makeRoom(table: Map<string, unknown> | Set<string>): boolean {
    if (table.size <= this.#entriesMax) return false;
    for (const key of table.keys().take(table.size - 0.75 * this.#entriesMax)) table.delete(key);
    this.#readSources.clear();
    return true;
  }
}

/** One for the process, so that no caller of the redactor can forget it. Only adapters add to it; a simulation does not. */
export const knownSecrets = new KnownSecrets();
