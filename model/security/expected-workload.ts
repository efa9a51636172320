import { matchesGlob } from '../strings/glob.ts';
import type { ApiRequest } from './event.ts';

/** Patterns that name a privileged workload. All that are given must match. */
export interface ExpectedWorkload {
  readonly user?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly via?: string | undefined;
}

export function isExpectedRequest(
  { action, user, impersonated, object }: ApiRequest,
  expected: ExpectedWorkload,
): boolean {
  // A CI runner attaches to its pods. Naming only a namespace does not invite everybody into them.
  if (action === 'admin-binding' || (action === 'exec' && !(expected.user && expected.namespace))) return false;
  // Otherwise `kubectl --as` would hide a request behind an expected user.
  if (impersonated !== undefined && expected.user !== undefined && expected.via === undefined) return false;
  const fits = (value: string | null, pattern?: string) => pattern === undefined || matchesGlob(value ?? '', pattern);
  return (
    fits(impersonated ?? user, expected.user) &&
    fits(user, expected.via) &&
    fits(object.namespace, expected.namespace) &&
    fits(object.name, expected.name)
  );
}
