import { dirname, resolve } from 'node:path';
import type { IntegrationCheckFinding } from '../agent/integration.ts';
import { fitsWriter, ProgramLogs } from '../agent/monitor/logs/program-logs.ts';
import { replayScrapes } from '../collectors/prometheus/profiles/replay-scrapes.ts';
import { readTextOrProblem } from '../config/files/read-text.ts';
import { dataBytesMax } from '../config/input-limits.ts';
import type { Profile } from '../config/profile.ts';
import { builtInProfiles, loadProfiles } from '../config/profile-files.ts';
import { phrase, t } from '../model/messages/language.ts';

const toleranceRatio = 0.01;

/** The conditions that these logs match, of this profile or of one that may share its log. Times play no part. */
function causesInLogs(
  profile: Profile,
  profiles: readonly Profile[],
  texts: readonly string[],
  isOwn: boolean,
): string[] {
  const logs = new ProgramLogs(profiles);
  const line = {
    kind: 'log',
    source: 'test',
    observedAtMs: 0,
    severity: 'unknown',
    entity: { kind: 'workload', id: 'recorded' },
  } as const;
  for (const text of texts.flatMap((file) => file.split(/\r?\n/))) logs.observe({ ...line, text }, null, 0);
  return [...logs.services.values()]
    .flatMap(({ runs }) => [...runs.values()])
    .filter((run) => fitsWriter(run, isOwn && run.rule.profile.name === profile.name))
    .map(({ rule }) => rule.id);
}

/** Runs one test of a profile among all profiles, and returns a message for each expectation that fails. */
export async function runProfileTest(
  profile: Profile,
  test: Profile['tests'][number],
  profiles: readonly Profile[],
): Promise<string[]> {
  const { name, every, expect = {}, causes } = test;
  const failed: string[] = [];
  const textOf = (path: string): string[] => {
    const read = readTextOrProblem(resolve(dirname(profile.file), path), dataBytesMax);
    if (!read.ok) failed.push(...read.problems.map(({ where, message }) => `${name}: ${where}: ${message}`));
    return read.ok ? [read.text] : [];
  };
  const values = await replayScrapes(profiles, test.scrapes.flatMap(textOf), every);
  const shown = [
    ...profiles.flatMap(({ conditions }) => conditions.map(({ id }) => id)).filter((id) => values[id] === 1),
    ...causesInLogs(profile, profiles, test.logs.flatMap(textOf), true),
    ...causesInLogs(profile, profiles, test.clientLogs.flatMap(textOf), false),
  ];
  if (failed.length > 0) return failed;
  for (const [metric, wanted] of Object.entries(expect)) {
    const found = values[metric] ?? null;
    const isClose =
      found === null || wanted === null ? found === wanted : Math.abs(found - wanted) <= toleranceRatio * wanted;
    if (!isClose) failed.push(t`${name}: ${metric} is ${found ?? t`none`}, expected ${wanted ?? t`none`}`);
  }
  const listed = (ids: readonly string[]) => [...new Set(ids)].sort().join(', ') || t`none`;
  if (causes !== undefined && listed(causes) !== listed(shown))
    failed.push(t`${name}: ${'causes'} is ${listed(shown)}, expected ${listed(causes)}`);
  return failed;
}

export async function failedProfileTests(profile: Profile, profiles: readonly Profile[]): Promise<string[]> {
  return (await Promise.all(profile.tests.map((test) => runProfileTest(profile, test, profiles)))).flat();
}

/** Loads the user's profiles and runs their tests. If one is invalid, only the built-in profiles are returned. */
export async function checkProfiles(
  folders: readonly string[] | undefined,
): Promise<{ profiles: readonly Profile[]; findings: IntegrationCheckFinding[] }> {
  const loaded = loadProfiles(folders);
  const profiles = loaded.ok ? loaded.profiles : builtInProfiles();
  const what = phrase('profiles');
  const findings: IntegrationCheckFinding[] = [];
  for (const { where, message, hint } of loaded.ok ? [] : loaded.problems)
    findings.push({ result: 'FAIL', what, says: `${where}: ${message}`, fix: hint });
  for (const profile of profiles.filter((candidate) => !builtInProfiles().includes(candidate))) {
    const failed = await failedProfileTests(profile, profiles);
    findings.push(
      failed.length === 0
        ? { result: 'ok', what, says: t`${profile.name} is valid; tests passed: ${profile.tests.length}`, fix: null }
        : {
            result: 'FAIL',
            what,
            says: `${profile.file}: ${failed.join('; ')}`,
            fix: t`correct the mapping or its test`,
          },
    );
  }
  return { profiles, findings };
}
