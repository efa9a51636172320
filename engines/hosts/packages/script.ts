import { readFileSync } from 'node:fs';
import { quote } from '../command-script.ts';
import type { FeatureScript, Verb } from '../feature.ts';
import { isSelected, type Target } from '../targets.ts';
import type { PackageSettings } from './settings.ts';

export const mayInstall = ({ install }: PackageSettings, host: Target): boolean =>
  typeof install === 'boolean' ? install : isSelected(host, install);

const files = new Map(
  ['common', 'apt', 'dnf', 'jobs'].map((name) => [
    name,
    readFileSync(new URL(`host/${name}.sh`, import.meta.url), 'utf8'),
  ]),
);

const seconds = { pattern: '[0-9]{1,2}' };
/** `start_job` and `await_job` check their arguments themselves, without a process for each of 500 changes. */
const checkedLater = { oneOf: ['*'] };

const readingVerbs: readonly Verb[] = [
  { name: 'packages-list', args: [], script: 'packages list' },
  { name: 'packages-refresh', args: [seconds], script: 'packages start_refresh "$1"' },
];

const changingVerbs: readonly Verb[] = [
  {
    name: 'packages-start',
    args: [{ oneOf: ['fetch', 'install'] }, checkedLater, checkedLater],
    rest: checkedLater,
    script: 'packages start_job "$@"',
  },
  { name: 'packages-job', args: [checkedLater, seconds], script: 'packages await_job "$@"' },
];

/** @param units names or patterns of the watched units */
export function packagesScript(settings: PackageSettings, host: Target, units: readonly string[]): FeatureScript {
  const isInstalling = mayInstall(settings, host);
  const parts = ['common', ...(settings.manager === 'auto' ? ['apt', 'dnf'] : [settings.manager])];
  const code = [
    ...[...parts, ...(isInstalling ? ['jobs'] : [])].map((name) => files.get(name)),
    `manager=${settings.manager} lock_timeout=${Math.ceil(settings.lockTimeout / 1_000)}`,
    `unit_patterns=(${units.map(quote).join(' ')})`,
    'main "$@"',
  ].join('\n');
  return {
    shared: `packages_code() { cat <<'PACKAGES'\n${code}\nPACKAGES\n}\npackages() { bash -c "$(packages_code)" packages "$@"; }`,
    verbs: isInstalling ? [...readingVerbs, ...changingVerbs] : readingVerbs,
    sections: [{ name: 'packages', script: 'packages status' }],
  };
}
