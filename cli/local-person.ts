import { userInfo } from 'node:os';

/** Who runs a command that changes files without asking the agent. */
export function localPersonId(): string {
  try {
    return `unix:${userInfo().username}`;
  } catch {
    // A container may run as a user that has no name.
    return `unix:${process.getuid?.()}`;
  }
}
