import { z } from 'zod';
import type { AgentOptions } from '../../agent/agent-state.ts';
import { asEngines } from '../../agent/monitor/evidence.ts';
import { readInvestigationCase } from '../../investigate/case-file.ts';
import { workloadRoles } from '../../model/cluster/membership.ts';
import { isPlainMap } from '../../model/collections/plain-map.ts';
import { t } from '../../model/messages/language.ts';
import type { Observation } from '../../model/observation.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import { createInvalidConditionFilter } from '../condition-filters.ts';
import { isInventoryListName, isValidObservation } from '../validate-observations.ts';
import type { SourceBatch } from './past-polls.ts';
import { type RecordingLine, recordingFormat, recordingLinesOf, tooManyValuesIn } from './recording-lines.ts';

type RecordedBatch = SourceBatch & { readonly atMs: number; readonly line: number };

export interface Recording {
  readonly fromMs: number;
  readonly toMs: number;
  readonly agent: Pick<
    AgentOptions,
    | 'clusterId'
    | 'integrations'
    | 'slos'
    | 'causes'
    | 'dependencies'
    | 'applications'
    | 'roles'
    | 'guessedRoles'
    | 'sliSettings'
  >;
  /** Reads the file again, a line at a time. */
  batches(): AsyncIterable<RecordedBatch> | Iterable<RecordedBatch>;
  /** Digests of the names of labels that were not exported. */
  readonly omittedLabels: readonly string[];
  /** What the file lacks. */
  readonly notes: readonly string[];
}

const time = z.number().min(0).max(Date.UTC(9999, 0));
const names = z.array(z.string());
const headSchema = z
  .object({
    format: z.literal(recordingFormat),
    version: z.literal(1),
    fromMs: time,
    toMs: time,
    omitted: z.number(),
    batches: z.int(),
    omittedLabels: names.default([]),
    agent: z.object({
      clusterId: z.string(),
      integrations: z.array(
        z.looseObject({
          name: z.string(),
          trust: z.enum(['engine', 'queried', 'pushed']),
          owns: names,
          actions: names,
        }),
      ),
      slos: z.array(
        z.looseObject({ id: z.string(), entity: z.object({ kind: z.string(), id: z.string() }), metric: z.string() }),
      ),
      causes: z.array(z.looseObject({ id: z.string(), title: z.string() })),
      dependencies: z.record(z.string(), names),
      applications: z.record(z.string(), names).optional(),
      roles: z.record(z.string(), z.enum(workloadRoles)).optional(),
      guessedRoles: names.optional(),
      sliSettings: z
        .object({
          disabled: z.array(z.object({ workload: z.string(), name: z.string() })),
          probed: z.array(z.object({ workload: z.string(), path: z.string(), everyMs: z.number().positive() })),
          trustedLogs: z
            .array(z.object({ workload: z.string(), name: z.string(), words: z.string().nullable() }))
            .optional(),
        })
        .optional(),
    }),
  })
  .refine(({ fromMs, toMs }) => toMs >= fromMs && toMs - fromMs <= 2 * hourMs, { path: ['toMs'] });

const batchSchema = z.object({
  atMs: time,
  source: z.string(),
  isPushed: z.boolean().default(false),
  // A schema for the items would collect an error for each of millions.
  observations: z.custom<Record<string, unknown>[]>((list) => Array.isArray(list) && list.every(isPlainMap)),
});

const headValuesMax = 200_000;

/**
 * Checks a whole file of `incident export` or of `case record`, so that a damaged one is refused before it is played.
 * @throws Error with what is wrong, and in which line
 */
export async function openRecording(path: string): Promise<Recording> {
  let first: RecordingLine | undefined;
  let count = -1;
  for await (const line of recordingLinesOf(path)) {
    first ??= line;
    count++;
  }
  if (first === undefined) throw new Error(t`it is damaged, or not a recording`);
  if (count === 0 && 'recording' in parseLine(z.custom<object>(isPlainMap), first)) return recordingOfCase(path);
  if (first.values > headValuesMax) throw tooManyValuesIn(first.number, headValuesMax);
  const head = parseLine(headSchema, first);
  const { fromMs, toMs, omitted, omittedLabels } = head;
  const removed = head.batches - count;
  const batches = () => batchesOf(path, head, removed > 0);
  let lastMs = -Infinity;
  for await (const { atMs } of batches()) lastMs = atMs;
  // Users delete private lines. A file without its end was cut off, and would play as an outage of every source.
  if (removed < 0 || (removed > 0 && lastMs < toMs - minuteMs))
    throw new Error(t`it has ${count} of its ${head.batches} batches`);
  const notes = [
    ...(omitted > 0 ? [t`${omitted} observations came too fast to be recorded.`] : []),
    ...(removed > 0 ? [t`The recording lacks ${removed} of its ${head.batches + 1} lines.`] : []),
  ];
  return { fromMs, toMs, agent: head.agent as unknown as Recording['agent'], batches, omittedLabels, notes };
}

async function* batchesOf(
  path: string,
  { fromMs, toMs }: Pick<Recording, 'fromMs' | 'toMs'>,
  lacksLines: boolean,
): AsyncGenerator<RecordedBatch> {
  const parts = new Map<unknown, unknown>();
  let latestMs = fromMs;
  const lines = recordingLinesOf(path);
  await lines.next();
  for await (const line of lines) {
    const batch = parseLine(batchSchema, line);
    // The minute allows for a clock that was corrected.
    if (batch.atMs < latestMs - minuteMs || batch.atMs > toMs + minuteMs) throw invalid(line.number, 'atMs');
    latestMs = Math.max(latestMs, batch.atMs);
    for (const seen of batch.observations.filter(({ kind }) => kind === 'inventory')) {
      seen.part ??= parts.get(seen.source);
      parts.set(seen.source, seen.part);
    }
    // An inventory may repeat that of a deleted line.
    const whole = batch.observations.filter(({ kind, part }) => !lacksLines || kind !== 'inventory' || part);
    yield { ...batch, line: line.number, observations: checked(whole, line.number) };
  }
}

const invalid = (line: number, field: string) => new Error(t`line ${line} has no valid ${field}`);

/** 0.5.0 wrote the list of a placement rule's labels as an object. */
const withLabelLists = (_key: string, value: unknown): unknown =>
  isPlainMap(value) && 'topologyKey' in value && isPlainMap(value.labels)
    ? { ...value, labels: Object.values(value.labels) }
    : value;

function parseLine<Value>(schema: z.ZodType<Value>, { text, number }: RecordingLine): Value {
  try {
    return schema.parse(JSON.parse(text, text.includes('"topologyKey"') ? withLabelLists : undefined));
  } catch (error) {
    throw invalid(number, (error instanceof z.ZodError && error.issues[0]?.path.join('.')) || 'JSON');
  }
}

/** A file is trusted no more than a collector. */
function checked(observations: readonly unknown[], line: number): Observation[] {
  const clean = createInvalidConditionFilter(() => {
    throw invalid(line, 'conditions');
  });
  return observations.map((given, index) => {
    const observation = clean(given as Observation);
    if (!isValidObservation(observation)) throw invalid(line, `observations.${index}${invalidListOf(observation)}`);
    return observation;
  });
}

/** An inventory is a long line, so the message names its list. */
function invalidListOf({ part }: { readonly part?: unknown }): string {
  const [name] =
    Object.entries(isPlainMap(part) ? part : {}).find(
      ([list, items]) => !isValidObservation({ kind: 'inventory', observedAtMs: 0, part: { [list]: items } }),
    ) ?? [];
  return name === undefined ? '' : `.part.${name}`;
}

/** Long enough for the hold-downs of most faults. */
const caseHeld = { forMs: 3 * minuteMs, everyMs: 5_000 };

function recordingOfCase(path: string): Recording {
  const { nowMs, inventory, events } = readInvestigationCase(path).recording;
  if (!inventory) throw invalid(1, 'recording.inventory');
  const source = 'case';
  const part = Object.fromEntries(Object.entries(inventory).filter(([name]) => isInventoryListName(name)));
  const batches = Array.from({ length: caseHeld.forMs / caseHeld.everyMs }, (_, step) => {
    const atMs = nowMs + step * caseHeld.everyMs;
    const seen = [{ kind: 'inventory', observedAtMs: atMs, part }, ...(step === 0 ? events : [])];
    return {
      atMs,
      line: 1,
      source,
      observations: checked(
        seen.map((observation) => ({ ...observation, source })),
        1,
      ),
    };
  });
  const integrations = asEngines([{ name: source, trust: 'engine', owns: [], actions: [] }]);
  const notes = [t`A case holds one moment. Only its inventory and events are replayed.`];
  return {
    fromMs: nowMs,
    toMs: nowMs + caseHeld.forMs,
    agent: { clusterId: inventory.clusterId, integrations, slos: [] },
    batches: () => batches,
    omittedLabels: [],
    notes,
  };
}
