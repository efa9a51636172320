import type { Profile } from './profile.ts';

/** What is known of a process. An `InstanceProfile` fits. */
export interface ProgramClues {
  /** Base names of images and executables. */
  readonly programs?: readonly string[];
  readonly ports?: readonly number[];
  readonly metrics?: readonly string[];
  readonly lines?: readonly string[];
}

export const matchesAny = (patterns: readonly RegExp[], text: string): boolean =>
  patterns.some((pattern) => pattern.test(text));

/** The engine refuses an expression that is too large. */
const joinedMax = 50;

/** Fewer patterns that together match the same lines. One that names or refers to its groups stays by itself. */
export function joinedPatterns(patterns: readonly RegExp[]): RegExp[] {
  const { alone = [], joinable = [] } = Object.groupBy(patterns, ({ source }) =>
    /\\[1-9]|\(\?<[^=!]/.test(source) ? 'alone' : 'joinable',
  );
  const parts = Map.groupBy(joinable, ({ flags }, index) => `${Math.floor(index / joinedMax)} ${flags}`);
  const joined = [...parts.values()].map(
    (part) => new RegExp(part.map(({ source }) => source).join('|'), part[0]?.flags),
  );
  return [...joined, ...alone];
}

/** A draft does not, so it can never hide that a program may hold data. */
export const identifiesServer = ({ embedded, draft }: Profile): boolean => !embedded && draft === undefined;

/** The profiles of what a process runs, servers first. A port counts only if nothing else names a server. */
export function recognize(profiles: readonly Profile[], clues: ProgramClues): Profile[] {
  const { programs = [], ports = [], metrics = [], lines = [] } = clues;
  const named = profiles.filter(
    ({ recognize: by }) =>
      programs.some((name) => matchesAny(by.images, name) || matchesAny(by.commands, name)) ||
      metrics.some((name) => matchesAny(by.metrics, name)) ||
      lines.some((line) => matchesAny(by.logs, line)),
  );
  const servers = named.filter(identifiesServer);
  const listening = profiles.filter((profile) => profile.recognize.ports.some((port) => ports.includes(port)));
  return [...new Set([...(servers.length > 0 ? servers : listening), ...named])];
}
