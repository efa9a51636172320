import { z } from 'zod';
import { failureHorizonMs } from '../../../../model/prediction/own-model.ts';
import { tryParseJson } from '../../../../model/strings/json.ts';

/** One input of the failure model with its outcome, for training. */
export interface FailureSample {
  readonly atMs: number;
  readonly nodeId: string;
  readonly input: readonly number[];
  /** Null if unknown: the node was cordoned, removed or not observed within the horizon. */
  readonly failed: boolean | null;
}

/**
 * Training samples are saved in 120 chunks of 6 h each, covering 30 days. The newest chunk overwrites the oldest,
 * because the store cannot delete.
 */
const chunkMs = 6 * 3_600_000;
const chunks = 120;
const keyPrefix = 'failure-samples ';
const keyOf = (index: number) => `${keyPrefix}${index % chunks}`;
const rowsPerStratumMax = 300;
const persistEveryMs = 15 * 60_000;
/** A node without fresh measurements for longer than this may have failed and recovered unobserved. */
const gapMsMax = 3 * 60_000;

const rowSchema = z.tuple([z.number(), z.string(), z.array(z.number())]);
const stratumSchema = z.object({ weight: z.number().min(1), rows: z.array(rowSchema) });
const chunkSchema = z.object({
  index: z.int(),
  // Samples grouped by outcome. Each group has its own size limit, so that healthy nodes do not crowd out the rare
  // failures.
  strata: z.object({ failed: stratumSchema, suspect: stratumSchema, healthy: stratumSchema, unknown: stratumSchema }),
});

type Chunk = z.infer<typeof chunkSchema>;

function emptyChunk(index: number): Chunk {
  const empty = () => ({ weight: 1, rows: [] });
  return { index, strata: { failed: empty(), suspect: empty(), healthy: empty(), unknown: empty() } };
}

/** A bounded, weighted sample of the failure model's inputs and their outcomes. */
export class FailureSamples {
  #chunk = emptyChunk(-1);
  #learned: ReadonlyMap<string, string> = new Map();
  #isChanged = false;
  #persistAtMs = 0;
  readonly #observed = new Map<string, { readonly sinceMs: number; readonly atMs: number }>();

  /**
   * Sets the saved samples from before an agent restart, so that new samples are added to them. They are parsed on the
   * next `tick`.
   */
  restore(learned: ReadonlyMap<string, string>): void {
    this.#learned = new Map([...learned].filter(([key]) => key.startsWith(keyPrefix)));
  }

  /** @param nodeIds the nodes that have fresh measurements */
  observe(nodeIds: readonly string[], nowMs: number): void {
    for (const [id, { atMs }] of this.#observed) if (nowMs - atMs > gapMsMax) this.#observed.delete(id);
    for (const id of nodeIds)
      this.#observed.set(id, { sinceMs: this.#observed.get(id)?.sinceMs ?? nowMs, atMs: nowMs });
  }

  add({ atMs, nodeId, input, failed }: FailureSample, isSuspect: boolean, nowMs: number): void {
    const observed = this.#observed.get(nodeId);
    const wasObserved = observed !== undefined && observed.sinceMs <= atMs && nowMs - observed.atMs <= gapMsMax;
    const isKnown = failed !== null && (failed ? nowMs - atMs <= failureHorizonMs + gapMsMax : wasObserved);
    const stratum = this.#chunk.strata[!isKnown ? 'unknown' : failed ? 'failed' : isSuspect ? 'suspect' : 'healthy'];
    if (hashOf(atMs, nodeId) % stratum.weight !== 0) return;
    stratum.rows.push([atMs, nodeId, input.map((value) => Number(value.toPrecision(7)))]);
    while (stratum.rows.length > rowsPerStratumMax) {
      stratum.weight *= 2;
      stratum.rows = stratum.rows.filter(([at, id]) => hashOf(at, id) % stratum.weight === 0);
    }
    this.#isChanged = true;
    if (failed) this.#persistAtMs = 0;
  }

  /**
   * Call before `add` in every tick.
   * @returns the chunk to write to the model store, if one is due
   */
  tick(nowMs: number): { readonly key: string; readonly text: string } | null {
    const index = Math.floor(nowMs / chunkMs);
    const chunk = this.#chunk;
    const isDue = this.#isChanged && (index !== chunk.index || nowMs >= this.#persistAtMs);
    if (index !== chunk.index) {
      const begun = parseChunk(this.#learned.get(keyOf(index)));
      this.#chunk = begun?.index === index ? begun : emptyChunk(index);
      this.#learned = new Map();
    }
    if (!isDue) return null;
    this.#isChanged = false;
    this.#persistAtMs = nowMs + persistEveryMs;
    return { key: keyOf(chunk.index), text: JSON.stringify(chunk) };
  }
}

/**
 * Returns all training samples in the model store, oldest first. `weight` is the number of original samples that each
 * one stands for.
 */
export function readFailureSamples(
  learned: ReadonlyMap<string, string>,
): (FailureSample & { readonly weight: number })[] {
  const outcomes = { failed: true, suspect: false, healthy: false, unknown: null } as const;
  return Array.from({ length: chunks }, (_, index) => parseChunk(learned.get(keyOf(index))) ?? emptyChunk(index))
    .flatMap(({ strata }) =>
      Object.entries(strata).flatMap(([name, { weight, rows }]) => {
        const failed = outcomes[name as keyof typeof outcomes];
        return rows.map(([atMs, nodeId, input]) => ({ atMs, nodeId, input, failed, weight }));
      }),
    )
    .sort((a, b) => a.atMs - b.atMs || (a.nodeId < b.nodeId ? -1 : 1));
}

/** An unreadable chunk is treated as missing. */
function parseChunk(text: string | undefined): Chunk | null {
  return chunkSchema.safeParse(tryParseJson(text)).data ?? null;
}

/**
 * Hash (FNV-1a plus bit mixing) that decides which samples are kept. Keeping every n-th sample would always pick the
 * same nodes.
 */
function hashOf(atMs: number, nodeId: string): number {
  let hash = 0x811c9dc5;
  for (const character of `${atMs} ${nodeId}`) hash = Math.imul(hash ^ character.codePointAt(0)!, 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}
