import { hash } from 'node:crypto';
import type { ContainerInspectInfo } from 'dockerode';
import type { LazyDockerClient } from '../client.ts';
import { composeServiceOf } from '../container.ts';
import { hasAllBindSources } from '../mounted-configs.ts';
import { readCopiedFiles } from '../replace/copied-files.ts';
import type { DockerChangeHistory } from './change-history.ts';

const attemptsMax = 3;
/** These requests come out of the collector's budget. A container that has just started has written few files. */
const pathsMax = 16;

/**
 * Returns a task that gives the history the digests of the files that Compose copied into one more container, because
 * neither `inspect` nor Compose's hash shows a change of their content.
 */
export function copiedFileWatch(docker: LazyDockerClient, history: DockerChangeHistory) {
  let attempts = new Map<string, number>();
  return async (members: readonly ContainerInspectInfo[], nowMs: number, signal: AbortSignal): Promise<void> => {
    attempts = new Map(members.map(({ Id }) => [Id, attempts.get(Id) ?? 0]));
    const isDue = (member: ContainerInspectInfo) =>
      (attempts.get(member.Id) ?? 0) < attemptsMax &&
      composeServiceOf(member.Config.Labels) !== null &&
      member.State.Status !== 'created' &&
      hasAllBindSources(member, nowMs);
    const container = members.find(isDue);
    if (container === undefined) return;
    const read = { docker: await docker(), signal, withOlder: false, pathsMax };
    // A replacement reads the files itself, and reports why it cannot.
    const files = await readCopiedFiles(container, read).catch(() => null);
    attempts.set(container.Id, files ? attemptsMax : (attempts.get(container.Id) ?? 0) + 1);
    const digests = files?.map(({ name, content }) => [name, hash('sha256', content)] as const);
    if (digests) history.recordCopies(container, Object.fromEntries(digests), nowMs);
  };
}
