import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { ContainerInspectInfo } from 'dockerode';
import type { LazyDockerClient } from '../client.ts';
import { composeServiceOf, dockerComposeLabels } from '../container.ts';
import { hasAllBindSources } from '../mounted-configs.ts';
import { readCopiedFiles } from '../replace/copied-files.ts';
import type { DockerChangeHistory } from './change-history.ts';

const attemptsMax = 3;
/** These requests come out of the collector's budget. A container that has just started has written few files. */
const pathsMax = 16;
/** The engine walks the whole image for each read, which takes seconds for a large one, and holds up `inspect`. */
const pauseFactor = 5;
const composeFileBytesMax = 2 ** 20;

/** False if the project's files can be read, and declare nothing that Compose would copy. */
export function mayHaveCopies(labels: Readonly<Record<string, string>>): boolean {
  return (labels[`${dockerComposeLabels.project}.config_files`] ?? '').split(',').some((file) => {
    try {
      const stats = statSync(file);
      if (!stats.isFile() || stats.size === 0 || stats.size > composeFileBytesMax) return true;
      return /\b(configs|secrets|include)["']?\s*:/.test(readFileSync(file, 'utf8'));
    } catch {
      // The agent may run in a container, or as another user.
      return true;
    }
  });
}

/**
 * Returns a task that gives the history the digests of the files that Compose copied into one more container, because
 * neither `inspect` nor Compose's hash shows a change of their content.
 */
export function copiedFileWatch(docker: LazyDockerClient, history: DockerChangeHistory) {
  let attempts = new Map<string, number>();
  let pausedUntilMs = 0;
  return async (members: readonly ContainerInspectInfo[], nowMs: number, signal: AbortSignal): Promise<void> => {
    attempts = new Map(members.map(({ Id }) => [Id, attempts.get(Id) ?? 0]));
    const isDue = (member: ContainerInspectInfo) =>
      (attempts.get(member.Id) ?? 0) < attemptsMax &&
      composeServiceOf(member.Config.Labels) !== null &&
      member.State.Status !== 'created' &&
      hasAllBindSources(member);
    const container = members.find(isDue);
    if (container === undefined || nowMs < pausedUntilMs) return;
    const beganAtMs = Date.now();
    const read = { docker: await docker(), signal, withOlder: false, pathsMax };
    // A replacement reads the files itself, and reports why it cannot.
    const files = mayHaveCopies(container.Config.Labels)
      ? await readCopiedFiles(container, read).catch(() => null)
      : [];
    pausedUntilMs = nowMs + (1 + pauseFactor) * (Date.now() - beganAtMs);
    // The engine goes on with a read that has timed out, so another would only add to its load.
    attempts.set(container.Id, files || signal.aborted ? attemptsMax : (attempts.get(container.Id) ?? 0) + 1);
    const digests = files?.map(({ name, content }) => [name, hash('sha256', content)] as const);
    if (digests) history.recordCopies(container, Object.fromEntries(digests), nowMs);
  };
}
