import type { Policy } from './policy.ts';
import { disruptionLimits, type PolicyFile } from './policy-schema.ts';

/*
 * Determines which policy limits also apply to a plan that only starts what is down (docs/reference/rules/recovery.md).
 * Limits are named without the `limits.` prefix, such as `storm` or `windows.night`.
 */

/**
 * Dotted keys that a file sets under `limits`, two levels deep.
 * @param raw the file before defaults are filled in
 */
export function explicitLimitsOf(raw: unknown): ReadonlySet<string> {
  const { limits = {} } = raw as { limits?: Record<string, unknown> };
  const keysOf = (value: unknown) => (typeof value === 'object' && value !== null ? Object.keys(value) : []);
  return new Set(
    Object.entries(limits).flatMap(([key, value]) => [key, ...keysOf(value).map((sub) => `${key}.${sub}`)]),
  );
}

/**
 * The limits that apply even to a plan that only starts what is down: those listed in `recovery.keep`, and those that
 * the file sets explicitly and does not waive.
 */
export function limitsApplyingToRecovery(file: PolicyFile, written: ReadonlySet<string>): ReadonlySet<string> {
  const { keep, setAside = [] } = file.limits.recovery;
  const parts: Readonly<Record<string, readonly string[]>> = {
    changeBudget: ['changeBudget.perTarget', 'changeBudget.perCluster'],
    windows: Object.keys(file.windows).map((id) => `windows.${id}`),
  };
  return new Set(
    disruptionLimits.flatMap((limit) => {
      const names = parts[limit] ?? [limit];
      if (keep.includes(limit)) return names;
      if (setAside.includes(limit)) return [];
      return names.filter((name) => (limit === 'windows' || written.has(name)) && !setAside.includes(name));
    }),
  );
}

/** Whether a check's limit applies even to a plan that only starts what is down. */
export function limitAppliesToRecovery({ bindingRecovery, limits }: Policy, checkName: string): boolean {
  const name = checkName.replace(/^limits\./, '');
  return bindingRecovery.has(name) || limits.recovery.keep.some((entry) => entry === name.split('.')[0]);
}
