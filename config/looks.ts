import { z } from 'zod';
import { type LookPermission, lookNames, lookPermissions } from '../model/investigation/look.ts';
import type { IntegrationConfig } from './integrations.ts';

export const looksSetting = z
  .union([z.boolean(), z.array(z.enum(lookPermissions))])
  .optional()
  .describe(
    'the fixed, read-only commands that may run inside containers: a list, or `true` for all except `statements`, `outside` and `certificates`; default none',
  );

/** `true` keeps to the inspections that it has always allowed. A wider permission must be listed by name. */
export function allowedLooks({ settings }: Pick<IntegrationConfig, 'settings'>): readonly LookPermission[] {
  const given = looksSetting.parse(settings.looks);
  return given === true ? lookNames : given || [];
}

/**
 * With `llm.investigate: always`, a model can read every inspection. It is sent the names of locked tables and the
 * settings of sessions only if the owner has agreed to more than that, with `llm.plans` or with `statements`.
 */
export function hidesLockDetails(
  llm: { readonly investigate?: boolean | 'always'; readonly plans?: boolean | undefined } | null,
  integration: Pick<IntegrationConfig, 'settings'>,
): boolean {
  return llm?.investigate === 'always' && !llm.plans && !allowedLooks(integration).includes('statements');
}
