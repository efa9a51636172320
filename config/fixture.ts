import { z } from 'zod';
import { t } from '../model/messages/language.ts';
import type { Observation } from '../model/observation.ts';
import type { Problem } from '../model/problem.ts';
import { parseDocumentWithSchema } from './document.ts';
import derived from './observation-schema.json' with { type: 'json' };

/** Limit on reported problems, because the same error often repeats on every line. */
const problemsMax = 10;

const kinds = derived.$defs.Observation.anyOf.map(
  (form) => z.fromJSONSchema({ ...form, $defs: derived.$defs } as z.core.JSONSchema.JSONSchema) as z.ZodObject,
);
const schema = z.discriminatedUnion('kind', [kinds[0]!, ...kinds.slice(1)]);

export type ParsedPlaybookFixture =
  | { readonly ok: true; readonly observations: readonly Observation[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/** Reads the fixture of a playbook's test: one observation per line, as JSON. */
export function parsePlaybookFixture(text: string, fileName: string): ParsedPlaybookFixture {
  const observations: Observation[] = [];
  const problems: Problem[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '' || problems.length >= problemsMax) continue;
    try {
      const data: unknown = JSON.parse(line);
      if (schema.safeParse(data).success) observations.push(data as Observation);
      else {
        // Parse the invalid line again as YAML, because the YAML reader reports the position of each error.
        const read = parseDocumentWithSchema(
          '\n'.repeat(index) + line,
          fileName,
          { schema, prefix: 'FIXTURE' },
          () => data,
        );
        if (!read.ok) problems.push(...read.problems);
      }
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      const hint = t`write one JSON object per line`;
      problems.push({ code: 'FIXTURE_SYNTAX', message: error.message, where: `${fileName}:${index + 1}:1`, hint });
    }
  }
  if (problems.length > 0) return { ok: false, problems: problems.slice(0, problemsMax) };
  return { ok: true, observations };
}
