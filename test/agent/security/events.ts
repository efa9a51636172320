import { authEvent } from '../../../collectors/security/auth-message.ts';
import type { SecurityEvent } from '../../../model/security/event.ts';

let port = 1_024;

/** Each is a connection of its own. */
export function failed(account: string, address: string): SecurityEvent {
  port = 1_024 + ((port + 1) % 60_000);
  return authEvent('sshd', `Failed password for ${account} from ${address} port ${port} ssh2`, `${port}`)!;
}

export const accepted = (account: string, address: string, method = 'password'): SecurityEvent =>
  authEvent('sshd', `Accepted ${method} for ${account} from ${address} port 50000 ssh2`, '1')!;

export const joinsSudo = (account: string): SecurityEvent =>
  authEvent('usermod', `add '${account}' to group 'sudo'`, '2')!;

export const times = (count: number, event: (index: number) => SecurityEvent): SecurityEvent[] =>
  Array.from({ length: count }, (_, index) => event(index));
