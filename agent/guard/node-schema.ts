import { z } from 'zod';
import { durationMs, ratio } from '../../config/units.ts';
import { phrase } from '../../model/words/language.ts';

const name = z.string().min(1).max(253);
const nodes = z.int().min(0).max(10_000);
const span = durationMs.refine((ms) => ms >= 10_000 && ms <= 86_400_000, phrase('is not between 10s and 1d'));

/** For all groups, and overridden by one. */
const shared = {
  mode: z
    .enum(['act', 'recommend'])
    .optional()
    .describe('default `recommend`, which only records the plan, whatever `capacity.mode` is'),
  spare: nodes.optional().describe('nodes that may be lost with room left for every instance; default 0'),
  downAfter: span.optional().describe('a node is given up after it has been spare this long; default 10m'),
  joinWithin: span.optional().describe('a new node that is not ready by then has failed to join; default 15m'),
  replaceAbove: ratio.optional().describe('predicted failure probability from which a node is replaced; default 50%'),
};

const group = z
  .strictObject({
    ...shared,
    floor: nodes.optional().describe('fewest nodes; default 1, and 0 where an autoscaler owns the group'),
    ceiling: nodes.min(1).describe('most nodes, including those that are starting, parked or being replaced'),
    nodeHour: z
      .number()
      .min(0)
      .optional()
      .describe('price of one node for an hour; default `prices.nodeHour`, then the provider’s price'),
    workloads: z.array(name).optional().describe('the workloads that it grows for; default: those that run on it'),
    shrink: z.enum(['remove', 'park']).default('remove').describe('what happens to a spare node after its drain'),
    stateless: z
      .boolean()
      .default(false)
      .describe('declares that its machines hold no data, so that one which no runtime reports may be removed'),
  })
  .refine(({ floor = 0, ceiling }) => floor <= ceiling, phrase('has a floor above its ceiling'));

export const nodesSchema = z
  .strictObject({
    ...shared,
    spendPerHour: z
      .number()
      .min(0)
      .optional()
      .describe(
        'most that all node groups together may cost, in `prices.currency`; binds every action that adds nodes',
      ),
    groups: z.record(name, group).default({}).describe('the node groups to plan, by id, its end, or a prefix with `*`'),
  })
  .describe('node groups of a cloud or an autoscaler (docs/node-capacity.md)');
