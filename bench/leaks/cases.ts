import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

const caseSchema = z
  .object({
    name: z.string(),
    group: z.string().regex(/^[a-z0-9]+$/),
    kind: z.enum(['leak', 'look-alike']),
    services: z.array(z.string()).min(1),
    runsOutIn: z.string(),
    consumer: z.string(),
    resource: z.string(),
    /** The expected time from `begin` to the first failure. */
    buildUpS: z.number().positive().nullable(),
  })
  .refine(({ kind, buildUpS }) => (kind === 'leak') === (buildUpS !== null), 'only a leak has buildUpS, and it must');

export type LeakCase = z.output<typeof caseSchema>;

/** One Compose project. */
export interface Group {
  readonly id: string;
  /** The folder that holds `cases.yaml` and `app/`. */
  readonly home: string;
  readonly cases: readonly LeakCase[];
}

export function readGroups(home: string): Group[] {
  const file = join(home, 'cases.yaml');
  const parsed = z.array(caseSchema).safeParse(parse(readFileSync(file, 'utf8')));
  if (!parsed.success) throw new Error(`${file}: ${z.prettifyError(parsed.error)}`);
  return [...Map.groupBy(parsed.data, ({ group }) => group)].map(([id, cases]) => ({ id, home, cases }));
}
