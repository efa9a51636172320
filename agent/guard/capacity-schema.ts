import { z } from 'zod';
import { durationMs, loadFactor, ratio } from '../../config/units.ts';
import { phrase } from '../../model/words/language.ts';
import { nodesSchema } from './node-schema.ts';

const name = z.string().min(1).max(253);
const members = z.int().min(0).max(10_000);
const between = (minMs: number, maxMs: number, otherwise: string) =>
  durationMs.refine((ms) => ms >= minMs && ms <= maxMs, otherwise);

const cover = z
  .string()
  .regex(/^p[5-9]\d(\.\d)?$/, phrase('is not a quantile from p50 to p99.9'))
  .transform((text) => Number(text.slice(1)) / 100);

/** What may be said for all workloads, and otherwise for one. */
const sizing = {
  mode: z
    .enum(['act', 'recommend'])
    .optional()
    .describe('with `recommend` plans are only recorded and scored; `act` unless told'),
  cover: cover.optional().describe('quantile of the forecast for which there are members in time; p95 unless told'),
  busy: ratio
    .refine((share) => share >= 0.1, phrase('is less than 10%'))
    .optional()
    .describe('how full members may be under that load; 85% unless told'),
  floor: members.optional().describe('fewest members; that of its autoscaler, or 2, unless told'),
  ceiling: members.min(1).optional().describe('most members; that of its autoscaler, or 100, unless told'),
  spareZone: z.boolean().optional().describe('the load is covered even without the members of one zone'),
  downAfter: between(10_000, 86_400_000, phrase('is not between 10s and 1d'))
    .optional()
    .describe('members go once they were spare for so long; 15m unless told'),
};

const workload = z.strictObject({
  ...sizing,
  load: name
    .optional()
    .describe(
      'a series of it that tells what arrives a second; else the queue that it alone reads, else its processor time',
    ),
  perMember: z.number().positive().optional().describe('load that fills one member, until that has been learned'),
  coldStart: durationMs.optional().describe('with `floor: 0`: how long the first piece of work may wait for a member'),
  resize: z
    .array(z.enum(['memory', 'cpu']))
    .optional()
    .describe('limits that follow the peak use of the last two weeks, once a week of it is known'),
});

const amount = (means: string) =>
  z
    .union([z.number().min(0), z.strictObject({ series: name })])
    .optional()
    .describe(means);

const prices = z.strictObject({
  currency: z
    .string()
    .regex(/^[A-Z]{3}$/, phrase('is not a code such as EUR'))
    .default('USD'),
  coreHour: amount('of one core of a member’s limit'),
  gibHour: amount('of one GiB of a member’s limit'),
  nodeHour: amount('of a node that is awake'),
  kWh: amount('where power is paid for apart'),
  coreWatts: amount('drawn for one core of a member’s limit'),
  nodeWatts: amount('that an idle node draws more than a parked one'),
  carbonGramsPerKWh: amount('of CO2 equivalent'),
});

const event = z.strictObject({
  why: name,
  at: z.iso
    .datetime({ offset: true, error: phrase('is not a moment such as 2027-03-01T09:00:00+01:00') })
    .transform(Date.parse),
  lasts: durationMs,
  load: loadFactor.describe('times the load that is forecast, such as 3x'),
  workloads: z.array(name).optional().describe('all, unless named'),
});

const job = z
  .strictObject({
    within: durationMs.describe('it must be done so long after it was handed in'),
    takes: durationMs.describe('at most'),
  })
  .refine(({ within, takes }) => takes <= within, phrase('takes longer than it may'));

export const capacitySchema = z
  .strictObject({
    ...sizing,
    period: between(1_000, 300_000, phrase('is not between 1s and 5m'))
      .default(30_000)
      .describe('time between two looks'),
    changesPerHour: z
      .int()
      .min(1)
      .default(12)
      .describe(
        'after so many planned changes of a target nothing more is taken from it; they spend nothing of `limits.changeBudget`',
      ),
    workloads: z
      .record(name, workload)
      .optional()
      .describe(
        'workloads and streaming jobs, by id, its end, or a beginning with `*`; unless named, those with an autoscaler or a queue of their own',
      ),
    events: z.array(event).default([]).describe('load that no history tells of'),
    jobs: z.record(name, job).default({}).describe('jobs that are handed in suspended, to be started in a quiet hour'),
    park: z
      .strictObject({
        nodes: z.array(name).min(1).describe('those that may be parked'),
        spare: members.default(1).describe('so many nodes that are awake may be lost, and there is still room for all'),
      })
      .optional(),
    drain: z
      .strictObject({ outage: durationMs.describe('how long a member is out when its node fails under it') })
      .optional()
      .describe('nodes that are predicted to fail are emptied, where that saves more than it costs'),
    nodes: nodesSchema.optional(),
    prices: prices.prefault({}).describe('each a number, or `{ series: NAME }` of the cluster'),
  })
  .refine(
    (all) =>
      [all, ...Object.values(all.workloads ?? {})].every(
        (own) => (own.floor ?? all.floor ?? 0) <= (own.ceiling ?? all.ceiling ?? Number.POSITIVE_INFINITY),
      ),
    phrase('has a floor above its ceiling'),
  );

export type CapacityPolicy = z.output<typeof capacitySchema>;

/** Whether people mean an id by a name: all of it, its end, or with `*` its beginning. */
export function isMeant(id: string, by: string): boolean {
  return by.endsWith('*') ? `/${id}`.includes(`/${by.slice(0, -1)}`) : `/${id}`.endsWith(`/${by}`);
}

/** The entry for an id; of several that mean it, the one with the longest name. */
export function entryFor<Entry>(id: string, entries: Readonly<Record<string, Entry>> = {}): Entry | undefined {
  const [best] = Object.keys(entries)
    .filter((by) => isMeant(id, by))
    .sort((a, b) => b.length - a.length);
  return best === undefined ? undefined : entries[best];
}

/** What the policy wants for one workload or job. */
export function wantedFor(id: string, all: CapacityPolicy) {
  const own = entryFor(id, all.workloads) ?? {};
  return {
    acts: (own.mode ?? all.mode) !== 'recommend',
    cover: own.cover ?? all.cover ?? 0.95,
    busyRatio: own.busy ?? all.busy ?? 0.85,
    floor: own.floor ?? all.floor,
    ceiling: own.ceiling ?? all.ceiling,
    spareZone: own.spareZone ?? all.spareZone ?? false,
    downAfterMs: own.downAfter ?? all.downAfter ?? 900_000,
    load: own.load,
    perMember: own.perMember,
    coldStartMs: own.coldStart ?? 0,
    resize: own.resize ?? [],
  };
}

export type Wanted = ReturnType<typeof wantedFor>;
