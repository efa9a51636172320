import { posix } from 'node:path';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { whyNotFaithful } from '../../../config/commands/faithful.ts';
import type { ContainerSetup } from '../../../model/investigation/container-setup.ts';
import { t } from '../../../model/messages/language.ts';

/* Why a command that a model wrote is not shown to the owner. These checks stop accidents; the boundary is the person. */

/** Null if the owner would see exactly this text. */
export function whyNotShown(text: string): string | null {
  if (text.includes('\n') || whyNotFaithful(text)) return t`it contains a line break or another control character`;
  const redacted = redactText(text);
  if (redacted === text) return null;
  const at = [...redacted].findIndex((character, index) => character !== text[index]);
  const place = redacted.slice(Math.max(0, at - 30), at + 20);
  return t`a part of it looks like a secret or personal data, and would be hidden: ${place}`;
}

const host = String.raw`([a-z\d][\w.-]*)`;
const hostPatterns = [
  String.raw`\b(?!file:|unix:)[a-z][a-z\d+]*://(?:[^\s/@]*@)?${host}`,
  `/dev/(?:tcp|udp)/${host}`,
  String.raw`(?:--(?:host|hostname|server|bootstrap-server|broker)[= ]|\b\w*host=)["']?${host}`,
  String.raw`\b(?:psql|pg_\w+|mysql\w*|mariadb[\w-]*|\w+-cli) (?:[^;|&]* )?-h ?["']?${host}`,
  // The first operand of a network client, if only switches precede it.
  String.raw`(?:^|[;|&(] ?|-c |exec )(?:nc|ncat|telnet|ssh|ping|dig|nslookup|curl|wget)(?: -[a-z]+| -[a-z] ?\d+)* ["']?([a-z][\w.-]*)(?=[ /"']|:\d|$)(?<!-[a-z]*[abcdhotux] ["']?[\w.-]+)`,
  // Anywhere: a name with a port, or under a common top-level domain.
  String.raw`(?<![\w./$%{-])([a-z][\w-]*(?:\.[\w-]+)+):\d{2,5}\b`,
  String.raw`(?<![\w./$-])((?:[a-z\d-]+\.)+(?:com|net|org|io|dev|app|xyz|ru|cn|internal|example))(?![\w.(=-])`,
].map((source) => new RegExp(source, 'gi'));

/**
 * The first host that a command names and the application does not.
 * @param knownWords the words of the application's settings and the names of its services, in lower case
 */
export function unknownHostIn(command: string, knownWords: ReadonlySet<string>): string | undefined {
  return hostPatterns
    .flatMap((pattern) => [...command.matchAll(pattern)].map(([, name = '']) => name.toLowerCase().replace(/\.$/, '')))
    .find((name) => !/^(localhost|127(\.\d+){3}|0\.0\.0\.0)$/.test(name) && !knownWords.has(name));
}

/** A container runtime's socket, or a folder that holds one. A socket works also if it is mounted read-only. */
const runtimeSocket = /(docker|containerd|podman|crio)\.sock$|^\/(var\/?)?(run(\/(containerd|podman|crio))?)?$/;
const systemFolder =
  /^\/(etc|root|home|usr|s?bin|lib|boot|dev|var\/spool)?$|^\/(proc|sys|var\/lib\/(docker|kubelet))(\/|$)/;
const systemFile = /^\/etc\/(cron|sudoers|systemd|passwd|shadow)|\/\.ssh(\/|$)|^\/dev\/([shv]d|xvd|nvme|mapper|mem$)/;
const holds = (folder: string, path: string) => !posix.relative(folder, path).startsWith('..');

/**
 * The setting through which a container can control its host or the agent, if any.
 * @param agent its state holds the tokens of its API, so reading that is enough
 */
export function controlOf(
  { privileges, hostMounts }: ContainerSetup,
  agent: { readonly stateDir: string; readonly files: readonly string[] },
): string | undefined {
  const mount = hostMounts.find(
    ({ path, isWritable }) =>
      runtimeSocket.test(path) ||
      holds(path, agent.stateDir) ||
      holds(agent.stateDir, path) ||
      (isWritable && (systemFolder.test(path) || systemFile.test(path) || agent.files.some((own) => holds(path, own)))),
  );
  return privileges[0] ?? (mount && t`it mounts ${mount.path}`);
}
