import { settingsOf } from '../../model/actions.ts';
import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';

export interface OwnerLogins {
  /** Whether the address has logged in after a time, with a key that was known before it. */
  hasOwnerLoggedIn(address: string, sinceMs: number): boolean;
}

/** The addresses of a block that turned out to be a user's. A login says nothing about a blocked destination. */
export function wronglyBlockedAddresses(
  { spec, cause, changedAtMs, endedAtMs }: OutstandingChange,
  logins: OwnerLogins,
): string[] {
  const { block } = settingsOf(spec);
  if (block === undefined || endedAtMs !== null || `${cause.kind}` !== 'password-guessing') return [];
  return block.addresses.filter((address) => logins.hasOwnerLoggedIn(address, changedAtMs));
}
