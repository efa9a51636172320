import { z } from 'zod';
import { parseDocumentWithSchema } from '../../config/document.ts';
import type { TeamDomain } from '../../model/cluster/domain.ts';
import type { Problem } from '../../model/problem.ts';
import { type Statement, verbatimStatement } from '../../model/statement.ts';
import { withCustomActions } from './custom-actions.ts';
import type { Policy, RestrictingPolicy } from './policy.ts';
import { compilePolicy } from './policy-reader.ts';
import { selectorSchema } from './selector.ts';
import { mapWorkloadLimits } from './workload-limits.ts';

/**
 * Schema of a team's policy within a cluster, and of the fleet-wide platform policy. Values are then validated like any
 * policy's.
 */
export const restrictingPolicySchema = z.strictObject({
  mode: z.string().default('autonomous'),
  timezone: z.string().optional(),
  limits: z.record(z.string(), z.unknown()).default({}),
  windows: z.record(z.string(), z.unknown()).default({}),
  rules: z
    .array(
      z.strictObject({
        id: z.string(),
        effect: z.enum(['ask', 'deny']),
        actions: z.array(z.string()),
        match: selectorSchema.optional(),
        // Regular expressions and macros are forbidden here, because a slow one would block the agent loop for all
        // teams.
        when: z
          .string()
          .max(300)
          .refine(
            (text) => !/matches|all|exists|map|filter/.test(text.replace(/"[^"\\']*"/g, '')),
            'may use only comparisons; matches, all, exists, map and filter are not allowed',
          )
          .optional(),
        why: z.string(),
      }),
    )
    .max(20)
    .default([]),
});

const cache = new WeakMap<
  Policy,
  Map<string, { readonly text: string; readonly read: RestrictingPolicy | Statement }>
>();

/**
 * Compiles a team's policy, using the cluster's limits for those that it does not set. Returns the validation error if
 * it is invalid.
 */
export function policyOfTeam(
  platform: Policy,
  { id, policy }: Pick<TeamDomain, 'id' | 'policy'>,
): RestrictingPolicy | Statement {
  const text = policy ?? '{}';
  const ofPlatform = cache.get(platform) ?? new Map();
  cache.set(platform, ofPlatform);
  if (ofPlatform.get(id)?.text !== text) ofPlatform.set(id, { text, read: parseRestrictingPolicy(platform, text) });
  return ofPlatform.get(id).read;
}

function parseRestrictingPolicy(platform: Policy, text: string): RestrictingPolicy | Statement {
  const wrong = (problems: readonly Problem[]) => verbatimStatement(problems.map(({ message }) => message).join('; '));
  const own = parseDocumentWithSchema(text, 'policy', { schema: restrictingPolicySchema, prefix: 'POLICY' });
  if (!own.ok) return wrong(own.problems);
  const { name, people, timezone } = platform;
  const compiled = compilePolicy(
    JSON.stringify({ version: 1, name, people, timezone, ...own.value }),
    'policy',
    own.droppedNegations,
  );
  if (!compiled.ok) return wrong(compiled.problems);
  const { workloads = {} } = compiled.policy.limits;
  const named = [...new Set([own.value.limits, ...Object.values(workloads)].flatMap(Object.keys))];
  const written = Object.entries(compiled.policy.limits).filter(([limit]) => limit in own.value.limits);
  // If this policy sets a concurrency limit, use its own `limits.scope` too. Otherwise the cluster could loosen the
  // limit by counting per namespace.
  const isScoped = ['targetsAtOnce', 'oneFailureDomainAtATime'].some((limit) => named.includes(limit));
  const scope = isScoped ? compiled.policy.limits.scope : platform.limits.scope;
  const limits = { ...withoutExceptionsTo(named, platform.limits), scope, ...Object.fromEntries(written) };
  // Planned scaling is normally exempt from these limits, but not if this policy sets one of them itself.
  const isStricter = ['changeBudget', 'keepHealthy', 'capacityAtOnce'].some((limit) => named.includes(limit));
  return {
    ...withCustomActions({ ...compiled.policy, names: platform.names }, platform.customActions),
    limits,
    named,
    capacity: isStricter ? undefined : platform.capacity,
    patching: named.includes('changeBudget') ? undefined : platform.patching,
    modelMayChoose: platform.modelMayChoose,
    genericMitigations: platform.genericMitigations,
    modelMoves: platform.modelMoves,
    giveBack: platform.giveBack,
  };
}

/** Whether this is the policy of a team or of the platform, and sets the limit itself. */
export function isRestrictingOn(policy: Policy | RestrictingPolicy, limit: string): boolean {
  return 'named' in policy && policy.named.includes(limit);
}

/** The cluster's exceptions for single workloads must not loosen a limit that a restricting policy sets. */
function withoutExceptionsTo(named: readonly string[], limits: Policy['limits']): Policy['limits'] {
  const workloads = mapWorkloadLimits(limits.workloads, (own) =>
    Object.fromEntries(Object.entries(own).filter(([limit]) => !named.includes(limit))),
  );
  const keepsCapacity = named.includes('keepHealthy') || named.includes('capacityAtOnce');
  return {
    ...limits,
    workloads,
    ...(keepsCapacity && { allowDowntime: undefined }),
  };
}
