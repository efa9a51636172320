import { z } from 'zod';
import {
  investigationToolParameters,
  investigationTools,
  type ToolName,
} from '../../model/investigation/investigation-tools.ts';

export const investigatorToolArgumentsSchema = z
  .object({
    entity: z.string().max(300).describe(investigationToolParameters.entity),
    incident: z.string().max(20).describe(investigationToolParameters.incident),
    search: z.string().max(300).describe(investigationToolParameters.search),
    minutes: z.coerce.number().min(1).max(10_080).describe(investigationToolParameters.minutes),
    namespace: z.string().max(100).describe(investigationToolParameters.namespace),
    kind: z.string().max(100).describe(investigationToolParameters.kind),
    object: z.string().max(400).describe(investigationToolParameters.object),
    query: z.string().max(1_000).describe(investigationToolParameters.query),
    load: z.coerce.number().positive().max(100).describe(investigationToolParameters.load),
  })
  .partial();

export type ToolCall = { readonly tool: ToolName } & z.output<typeof investigatorToolArgumentsSchema>;

/** The schema of the arguments that the given tool accepts. */
export function argumentsSchemaOfTool(tool: ToolName): z.ZodObject {
  return z.object(
    Object.fromEntries(
      investigationTools[tool].takes.map((name) => [name, investigatorToolArgumentsSchema.shape[name]]),
    ),
  );
}
