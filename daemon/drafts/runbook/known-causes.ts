import type { Profile } from '../../../config/profile.ts';
import { matchesAny, recognize } from '../../../config/profile-recognition.ts';
import type { UserCause } from '../../../model/conditions/user-cause.ts';
import { textsOfCall } from './declarable.ts';
import { commandsRunBy } from './read-only.ts';

/** What a runbook says about its fault. */
export interface FaultDescription {
  readonly title: string;
  /** The text before the first step, and the lines in its fences. */
  readonly opening: readonly string[];
  readonly quoted: readonly string[];
  /** The steps as they are written. */
  readonly steps: string;
  /** What the targets of the steps run. */
  readonly programs: readonly string[];
}

export interface ScoredCause {
  readonly id: string;
  readonly score: number;
}

/** One word of the title, or the same remedy, suggests a cause. Two of those, or a quoted log line, make it likely. */
export const causeScores = { suggested: 2, likely: 4 } as const;

/** A suggested command may be long with safeguards that a runbook leaves out. */
const remedyWordsMax = 10;

const common = new Set(
  `the and for its are was has not out with from too after when cannot runbook alert high many error errors fail fails failed
  worker workers task tasks server service client clients request requests select where restart`.split(/\s+/),
);

const wordsOf = (text: string): string[] =>
  text
    .replace(/([a-z])([A-Z][a-z])/g, '$1 $2')
    .toLowerCase()
    .match(/[a-z]{3,}/g) ?? [];

const stemsOf = (text: string) =>
  new Set(
    wordsOf(text)
      .filter((word) => !common.has(word))
      .map((word) => word.replace(/(?<=...)(ing|ed|es|s|e)$/, '').slice(0, 7)),
  );

/** The cause of a profile or of the configuration that fits a runbook best. */
export function bestKnownCause(
  fault: FaultDescription,
  profiles: readonly Profile[],
  causes: readonly UserCause[],
): ScoredCause | undefined {
  const texts = [fault.title, ...fault.opening, ...fault.quoted];
  const [title, opening, steps] = [stemsOf(fault.title), stemsOf(fault.opening.join(' ')), stemsOf(fault.steps)];
  const wordScore = (stems: Set<string>) =>
    causeScores.suggested * stems.intersection(title).size + stems.difference(title).intersection(opening).size;
  const ofProfiles = profilesInvolved(fault, profiles).flatMap(({ name, conditions, commands }) =>
    conditions.map(({ id, title: says, logs, clientLogs, begins }) => {
      const own = (text: string) => stemsOf(text).difference(stemsOf(name));
      const patterns = [...logs, ...clientLogs, ...begins];
      const isQuoted = texts.some((text) => matchesAny(patterns, text)) || isTitleOf(fault.title, id, patterns);
      const repair = commands.repairs.find((one) => one.for?.includes(id));
      const remedy = own(textsOfCall([repair?.name, repair?.signal, repair?.exec]).join(' '));
      const shared = remedy.size === 0 ? 0 : remedy.intersection(steps).size / Math.min(remedy.size, remedyWordsMax);
      const bonus = (isQuoted ? causeScores.likely : 0) + (shared > 1 / 3 ? causeScores.suggested : 0);
      return { id, score: wordScore(own(`${id} ${says}`)) + bonus + shared / 2 };
    }),
  );
  const ofOwner = causes.map(({ id, title: says, log }) => {
    const isQuoted = texts.some((text) =>
      log?.contains.every((part) => text.toLowerCase().includes(part.toLowerCase())),
    );
    return { id, score: wordScore(stemsOf(`${id} ${says}`)) + (isQuoted ? causeScores.likely : 0) };
  });
  return [...ofOwner, ...ofProfiles]
    .toSorted((a, b) => b.score - a.score)
    .find(({ score }) => score >= causeScores.suggested);
}

/** Whether a title has every word of a condition's id, or is a part of its log message, as "too many clients" is. */
function isTitleOf(title: string, id: string, patterns: readonly RegExp[]): boolean {
  const plain = (text: string) => wordsOf(text).map((word) => word.replace(/^(oom|maxmemory)$/, 'memory'));
  if (plain(id).length > 1 && new Set(plain(id)).isSubsetOf(new Set(plain(title)))) return true;
  const said = wordsOf(title).filter((word) => !id.startsWith(word));
  return said.length > 2 && patterns.some(({ source }) => wordsOf(source).join(' ').includes(said.join(' ')));
}

function profilesInvolved(
  { title, opening, steps, programs }: FaultDescription,
  profiles: readonly Profile[],
): Profile[] {
  const words = [...wordsOf([title, ...opening, steps].join(' ')), ...programs];
  const running = recognize(profiles, { programs: words });
  // A client, such as psql, is known by the commands that the profile suggests.
  const clientsOf = ({ commands }: Profile) =>
    commands.repairs.flatMap(({ exec, for: causes }) => commandsRunBy(textsOfCall(causes && exec)).at(-1)?.[0] ?? []);
  return profiles.filter(
    (profile) =>
      running.includes(profile) || [profile.name, ...clientsOf(profile)].some((name) => words.includes(name)),
  );
}
