import type { SetupObservation } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';

/** A text that a configuration file has had. */
export interface FileVersion {
  /** Redacted. */
  readonly text: string;
  /** When the agent first read it. */
  readonly sinceMs: number;
}

export interface KnownSetup {
  readonly last: SetupObservation;
  /** The versions of each file by `fileKeyOf`, the oldest first. The last is the present one. */
  readonly versions: ReadonlyMap<string, readonly FileVersion[]>;
  readonly chars: number;
}

const versionsMax = 6;
const filesMax = 100;
/** For all workloads together. */
const charsMax = 8_000_000;

export const fileKeyOf = ({ container = '', path }: SetupObservation['files'][number]): string =>
  `${container}:${path}`;

/** How each workload is set up, with the earlier texts of its files. They are kept in memory only. */
export class WorkloadSetups {
  /** By workload id, the one that was read longest ago first. */
  readonly #known = new Map<string, KnownSetup>();

  of(workloadId: string): KnownSetup | undefined {
    return this.#known.get(workloadId);
  }

  add(setup: SetupObservation): void {
    const before = this.#known.get(setup.entity.id)?.versions;
    const versions = new Map(
      setup.files.map((file) => {
        const earlier = before?.get(fileKeyOf(file)) ?? [];
        if (earlier.at(-1)?.text === file.text) return [fileKeyOf(file), earlier];
        return [fileKeyOf(file), [...earlier, { text: file.text, sinceMs: setup.observedAtMs }].slice(-versionsMax)];
      }),
    );
    // A file that could not be read this time keeps its past.
    for (const [key, earlier] of before ?? [])
      if (!versions.has(key) && versions.size < filesMax) versions.set(key, earlier);
    const chars = sum([...versions.values()].flat().map(({ text }) => text.length));
    this.#known.delete(setup.entity.id);
    this.#known.set(setup.entity.id, { last: setup, versions, chars });
    let total = sum([...this.#known.values()].map((known) => known.chars));
    for (const [id, known] of this.#known) {
      if (total <= charsMax || id === setup.entity.id) return;
      total -= known.chars;
      this.#known.delete(id);
    }
  }
}
