import { z } from 'zod';

const count = z.coerce.number().int().min(0).optional();

export const eventsQuery = z.object({
  from: count,
  backlog: count.describe(
    'send at most this many past rows. If that skips any, an event `state` comes first, in a format that is internal to the terminal UI',
  ),
});
