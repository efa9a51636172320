import { isUnconfirmed, type Profile } from '../../config/profile.ts';
import { builtInProfiles } from '../../config/profile-files.ts';
import type { ProfileLimit } from '../../config/profile-limits.ts';
import { matchesAny } from '../../config/profile-recognition.ts';
import type { SettingLimit } from '../../model/prediction/limit.ts';
import { guessLimits } from './guess-limits.ts';
import { amountOf, type Setting, settingKey } from './settings.ts';

/** An entry of a profile's `limits` that is about the program of a workload. */
export interface LimitRule extends ProfileLimit {
  readonly profile: Profile;
}

interface Program {
  readonly workloadId: string;
  /** The names of its image and executables. */
  readonly programs: readonly string[];
}

/** A port is no proof here: a pooler listens on its database's port, and has other limits. */
export function limitRulesFor(profiles: readonly Profile[], { workloadId, programs }: Program): LimitRule[] {
  return profiles.flatMap((profile) => {
    const { images, commands } = profile.recognize;
    return profile.limits.flatMap((entry) => {
      const patterns = entry.programs.length > 0 ? entry.programs : [...images, ...commands];
      const applies =
        patterns.length > 0
          ? programs.some((name) => matchesAny(patterns, name))
          : profile.draft?.workloads.includes(workloadId);
      return applies ? { ...entry, profile } : [];
    });
  });
}

interface Surroundings {
  readonly settings: readonly Setting[];
  /** Those of its machine, which is what a program counts. */
  readonly cores: number;
  /** False if the files that a profile names may hold a setting, but could not be read. */
  readonly hasReadFiles: boolean;
}

export interface FoundLimits {
  readonly limits: readonly SettingLimit[];
  /** The resources of which a profile or a draft says how they are limited, or that they are not. */
  readonly described: ReadonlySet<string>;
}

/** What the profiles say comes first. Only for the other resources are the names of settings taken as hints. */
export function findLimits(rules: readonly LimitRule[], surroundings: Surroundings): FoundLimits {
  const [described, limits] = [new Set<string>(), [] as SettingLimit[]];
  for (const rule of rules) {
    const { resource, when, kind, profile } = rule;
    if (described.has(resource) && !profile.embedded) continue;
    if (limits.some((one) => one.resource === resource)) continue;
    if (when && !when.is.test(named(surroundings.settings, when.settings).at(-1)?.value ?? when.default)) continue;
    const limit = kind === 'none' ? null : limitBy({ ...rule, kind }, surroundings);
    if (limit !== null) limits.push(limit);
    // A runtime knows nothing of the settings of the program that it runs.
    if (limit !== null || !profile.embedded) described.add(resource);
  }
  const guessed = guessLimits(surroundings.settings).filter(({ resource }) => !described.has(resource));
  return { limits: [...limits, ...guessed], described };
}

function named(settings: readonly Setting[], names: readonly string[]): Setting[] {
  const keys = names.map(settingKey);
  return settings.filter(({ name }) => keys.includes(settingKey(name)));
}

/** A letter without a number belongs to another command of the same script, as in `sh -c` or `initdb -N`. */
const amountsNamed = (settings: readonly Setting[], names: readonly string[]): Setting[] =>
  named(settings, names).filter(({ name, value }) => !/^-\w$/.test(name) || /^\d/.test(value));

function limitBy(rule: LimitRule & Pick<SettingLimit, 'kind'>, surroundings: Surroundings): SettingLimit | null {
  const { resource, times, plus, per, lowest, idleThreads, countsOutgoing, profile } = rule;
  const { settings, cores, hasReadFiles } = surroundings;
  const amount = (setting: Setting) => amountOf(setting.value, times) ?? Infinity;
  const given = amountsNamed(settings, rule.settings);
  const set = (lowest ? given.toSorted((a, b) => amount(b) - amount(a)) : given).at(-1);
  // A value such as 0, -1 or an unknown variable does not bring the default back.
  const each = set === undefined ? (rule.default ?? Infinity) * times : amount(set);
  const processes = per ? (amountsNamed(settings, per.settings).at(-1)?.value ?? String(per.default)) : '1';
  const value = each * (amountOf(processes) ?? Math.max(1, Math.ceil(cores))) + plus;
  if (!Number.isFinite(value) || value <= 0) return null;
  const kind = set === undefined && !hasReadFiles && rule.kind === 'cliff' ? 'unknown' : rule.kind;
  const statedBy = isUnconfirmed(profile) ? 'model' : builtInProfiles().includes(profile) ? 'profile' : 'review';
  const setting = set?.name ?? rule.settings[0];
  return {
    ...{ resource, value, kind, source: set?.source ?? 'default', statedBy: kind === 'unknown' ? null : statedBy },
    ...(setting !== undefined && { setting }),
    ...(set?.path !== undefined && { path: set.path }),
    ...(idleThreads !== undefined && { idleThreads }),
    ...(countsOutgoing && { countsOutgoing }),
  };
}
