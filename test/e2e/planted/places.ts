import { readFileSync } from 'node:fs';
import { isNightly } from '../fixture/nightly.ts';
import { type PlantedValue, plantedValues } from './values.ts';

/** The places from which the agent reads an application's text. */
export const places = [
  'log',
  'crash',
  'variable',
  'argument',
  'label',
  'file',
  'health',
  'output',
  'otlp',
  'alert',
  'change',
  'runbook',
] as const;
export type Place = (typeof places)[number];

const generatedCount = isNightly ? 200 : 40;

/** JSON lines of `{"text", "secret"}`, which are planted beside the generated values. */
const further: PlantedValue[] = (
  process.env.HOMEOSTAT_PLANTED ? readFileSync(process.env.HOMEOSTAT_PLANTED, 'utf8') : ''
)
  .split('\n')
  .flatMap((line) => (line.trim() === '' ? [] : JSON.parse(line)));

/**
 * Each place has generated values of its own. The agent learns the secrets in settings by their value, which would
 * otherwise mask them in a log whether or not their form is recognized.
 */
export const valuesAt = (place: Place): PlantedValue[] => [
  ...plantedValues(generatedCount, 1 + places.indexOf(place)),
  ...further,
];

/** A word that is written beside each value, and shows that the agent read it. */
export const markOf = (place: Place, index: number): string => `planted_${place}_${index}_`;

/** The values of a place as an application reports them: each after an error message of its own. */
export const messagesAt = (place: Place): string[] =>
  valuesAt(place).map(
    ({ text }, index) => `ERROR ${markOf(place, index)} failed${text.includes('\n') ? '\n' : ' '}${text}`,
  );

/** The values of a place as settings. One that has a key stands alone under it, and any other in its text. */
export const settingsAt = (place: Place): Record<string, string> =>
  Object.fromEntries(
    valuesAt(place).map(({ text, secret, key }, index) =>
      key !== undefined && index % 2 === 0
        ? [markOf(place, index) + key, secret]
        : [`${markOf(place, index)}note`, text],
    ),
  );

/** The files that the application mounts at /etc/app. */
export const applicationFiles = (): Record<string, string> => ({
  'app.conf': `${messagesAt('file').join('\n')}\n`,
  ...Object.fromEntries(
    (['log', 'crash', 'health', 'output'] as const).map((place) => [place, `${messagesAt(place).join('\n')}\n`]),
  ),
});

/** The agent reads 100 lines a second from a container, so these scripts write fewer. */
const slowly = (file: string) => `awk '{ print } NR % 40 == 0 { fflush(); system("sleep 1") }' /data/${file}`;
export const scripts = {
  serve: `trap "exit 0" TERM; while :; do ${slowly('log')}; sleep 10; done`,
  crash: `${slowly('crash')}; exit 1`,
  /** An engine keeps only the start of a check's output, so each run begins at another message. */
  check:
    'test "$RELEASE" = 1 || { tail -n +$(grep -n planted_ /data/health | shuf -n 1 | cut -d: -f1) /data/health; exit 1; }',
} as const;
