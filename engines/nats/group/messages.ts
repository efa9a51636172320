import { hash } from 'node:crypto';
import { z } from 'zod';
import { otlpIdLengthMax } from '../../../collectors/otlp/entity.ts';
import { isValidMeasurement, seriesAttributesMax } from '../../../collectors/otlp/observations.ts';
import { type EntityRef, entityKey, entityKinds } from '../../../model/entity.ts';
import { tryParseJson } from '../../../model/strings/json.ts';
import type { MetricPoint } from '../../../model/telemetry/point.ts';
import { natsSubjectTokenSchema } from './settings.ts';

/**
 * Number of partitions into which a group of agents splits the metrics. It must never change, because all agents must
 * agree on it.
 */
export const agentGroupPartitionCount = 64;

/** The end of the NATS subject on which an entity's metrics are published: `PARTITION.HASH`. */
export function entityMetricsSubjectSuffix(entity: EntityRef): string {
  const digest = hash('sha256', entityKey(entity)).slice(0, 12);
  return `${Number.parseInt(digest, 16) % agentGroupPartitionCount}.${digest}`;
}

/** Turns an entity's NATS subject suffix (`PARTITION.HASH`) into the filter for its whole partition (`PARTITION.*`). */
export const partitionSubjectFilterOf = (address: string): string => address.replace(/\w+$/, '*');

/**
 * One member's partitions, as subject filters. Uses rendezvous hashing, so only the partitions of a joining or leaving
 * member move (D. Thaler and C. Ravishankar, "Using name-based mappings to increase hit rates", 1998).
 */
export function partitionsOfMember(member: string, members: readonly string[]): string[] {
  const weight = (who: string, partition: string) => hash('sha256', `${who} ${partition}`);
  const all = Array.from({ length: agentGroupPartitionCount }, (_, index) => `${index}.*`);
  return all.filter((partition) => members.every((other) => weight(other, partition) <= weight(member, partition)));
}

/** Maximum metric points per message, chosen so that even the largest points fit into NATS's 1 MB payload limit. */
const pointsMax = 40;

export function encodeMetricPointMessages(
  points: readonly MetricPoint[],
): { readonly address: string; readonly text: string }[] {
  return [...Map.groupBy(points, ({ of }) => entityKey(of.entity)).values()].flatMap((own) =>
    Array.from({ length: Math.ceil(own.length / pointsMax) }, (_, index) => ({
      address: entityMetricsSubjectSuffix(own[0]!.of.entity),
      text: JSON.stringify(own.slice(index * pointsMax, (index + 1) * pointsMax)),
    })),
  );
}

const short = z.string().max(otlpIdLengthMax);
/** Parses null as NaN, because `JSON.stringify` writes null for NaN and Infinity. */
const number = z.number().catch(Number.NaN);
const buckets = z.object({ bounds: z.array(number), counts: z.array(number), sum: number });

const point = z.object({
  of: z.object({
    kind: z.literal('metric'),
    source: short,
    observedAtMs: number,
    entity: z.object({ kind: z.enum(entityKinds), id: short }),
    name: short,
    unit: short,
    attributes: z
      .record(short, short)
      .refine((all) => Object.keys(all).length <= seriesAttributesMax)
      .exactOptional(),
  }),
  told: z.union([z.number(), buckets, z.array(z.tuple([number, number]))]).refine(isValidMeasurement),
  isDelta: z.boolean(),
  isCounter: z.boolean(),
});

/**
 * Maximum number of possibly faulty entities that an agent lists in its heartbeat. It equals the number of signals that
 * pushed telemetry may raise in one agent.
 */
export const suspectEntitiesPerHeartbeatMax = 50;

const beat = z.object({
  member: natsSubjectTokenSchema,
  acts: natsSubjectTokenSchema,
  suspects: z.array(z.string().regex(/^\d{1,2}\.[\da-f]{12}$/)).max(suspectEntitiesPerHeartbeatMax),
});

/** The heartbeat that a member publishes every second. */
export type GroupHeartbeat = z.output<typeof beat>;

export const parseMetricPointMessage = readerOf<MetricPoint[]>(z.array(point).max(pointsMax));
export const parseHeartbeat = readerOf(beat);

/** A parser that returns null for invalid messages, since any client of the server may have written them. */
function readerOf<Content>(schema: z.ZodType<Content>): (text: string) => Content | null {
  return (text) => schema.safeParse(tryParseJson(text)).data ?? null;
}
