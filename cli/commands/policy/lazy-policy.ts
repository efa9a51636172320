import type { Policy } from '../../../agent/policy/policy.ts';
import type { CliIo } from '../../io.ts';
import { withIntegrations } from '../../with-integrations.ts';

/** `loadNamedPolicy` for a command that usually leaves the policy to the daemon, and so starts without its parser. */
export async function loadPolicyLazily(io: CliIo, file: string | null): Promise<Policy> {
  const { loadNamedPolicy } = await import('./policy.ts');
  return loadNamedPolicy(await withIntegrations(io), file);
}
