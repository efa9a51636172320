import { readFileSync } from 'node:fs';

/** The namespace of the agent's pod, or null outside one. The read is synchronous, so that a replay's virtual time cannot run on meanwhile. */
export function readOwnNamespace(): string | null {
  try {
    return readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/namespace', 'utf8').trim();
  } catch {
    return null;
  }
}
