import { createHash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { canonicalJson } from '../model/collections/canonical-json.ts';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';
import type { Config } from './config.ts';
import { yamlValueOf } from './edit-yaml.ts';
import { readTextOrProblem } from './files/read-text.ts';
import { parseProfile, profileFilesIn } from './profile-files.ts';
import { type Probe, probesIn } from './sli.ts';
import { stateFiles } from './state-files.ts';

export const pathNameOf = ({ workload, port, path = '/' }: Pick<Probe, 'workload' | 'port' | 'path'>): string =>
  `${workload}:${port}${withoutSecrets(path)}`;

/** Like that of a command, the hash does not depend on how a file is laid out. */
const reviewed = (name: string, text: string, data: unknown = text) => ({
  name,
  text,
  hash: createHash('sha256').update(canonicalJson({ name, data })).digest('hex'),
});

/** The files of the configured profiles, and those of the limits that the model has drafted. */
export const reviewableProfileFiles = ({ profiles = [], stateDir }: Pick<Config, 'profiles' | 'stateDir'>): string[] =>
  [...profiles, stateFiles(stateDir).limits].flatMap(profileFilesIn);

/** The roles, paths and profiles that are in force, by their names in the review. `accepted` holds their signatures. */
export const reviewedTextsOf = ({
  roles = {},
  slis,
  ...places
}: Pick<Config, 'roles' | 'slis' | 'profiles' | 'stateDir'>) => [
  ...Object.entries(roles).map(([service, role]) => reviewed(`role:${service}`, role)),
  ...probesIn(slis).map((probe) => reviewed(pathNameOf(probe), `GET ${withoutSecrets(probe.path ?? '/')}`)),
  ...reviewableProfileFiles(places).flatMap((file) => {
    const read = readTextOrProblem(file);
    if (!read.ok || !parseProfile(read.text, file).ok) return [];
    return reviewed(`profile:${basename(dirname(file))}`, file, yamlValueOf(read.text));
  }),
];

/** Those that are still as they were accepted. */
export const signedSettingsOf = (config: Config) =>
  reviewedTextsOf(config).flatMap((written) => {
    const signature = config.accepted?.[written.name];
    return signature?.hash === written.hash ? { ...signature, ...written } : [];
  });
