import { statSync } from 'node:fs';
import { readApiTokenFile } from '../api/tokens.ts';
import { readDeclaredActions } from '../config/commands/declared-actions.ts';
import type { Config } from '../config/config.ts';
import { readTextFile } from '../config/files/text-file.ts';
import { stateFiles } from '../config/state-files.ts';
import { isPlainMap } from '../model/collections/plain-map.ts';
import { type KnownForm, knownSecrets } from '../model/secrets/known-secrets.ts';
import { learnObjectSecrets, learnSettingSecrets, learnUrlSecrets } from '../model/secrets/learn-secrets.ts';
import { isSecretSetting } from '../model/secrets/names.ts';
import { minuteMs } from '../model/time.ts';
import type { LeadershipOptions } from './daemon-options.ts';
import { openIntegrationState, sealedState } from './integration-state.ts';
import { integrationEnvironmentOf } from './open-integrations.ts';
import { repeat } from './own-problems/repeat.ts';
import { readPseudonymKey } from './safe-names.ts';

/** The variables from which the agent or its libraries take credentials. */
const ownVariable = /^(?:HOMEOSTAT_|OPENAI_|ANTHROPIC_|GEMINI_|AWS_|OS_|OTEL_|PGPASSWORD$|https?_proxy$)/i;

/**
 * Keeps the agent's own secrets known to the redactor, and stores the hashes of all known ones, because a program may
 * log a rotated password after the agent has restarted.
 * @returns a function that saves them and stops
 */
export function keepKnownSecrets({ config, time, logger }: Pick<LeadershipOptions, 'config' | 'time' | 'logger'>) {
  const report = (problem: string) => logger.warn({ source: 'known-secrets' }, problem);
  const store = hashStoreOf(config, report);
  const stored = (store.read() as KnownForm[] | null) ?? [];
  knownSecrets.addForms(stored);
  let savedRevision = knownSecrets.forms().length === stored.length ? knownSecrets.revision : null;
  const save = () => {
    if (savedRevision !== knownSecrets.revision) store.write(knownSecrets.forms());
    savedRevision = knownSecrets.revision;
  };
  learnOwnSecrets(config);
  const stop = repeat(time, minuteMs, () => {
    learnOwnSecrets(config);
    save();
  });
  return () => {
    stop();
    save();
  };
}

function hashStoreOf({ stateDir }: Config, report: (problem: string) => void) {
  const file = openIntegrationState(stateFiles(stateDir).secretHashes, 'forms', report);
  return sealedState(file, () => readPseudonymKey(stateDir), report);
}

/**
 * Call it before the policy and playbooks are loaded, which fixes the text of each declared action for this run.
 * `keepKnownSecrets` later reports a file that cannot be read.
 */
export function recallKnownSecrets(config: Config): void {
  knownSecrets.addForms((hashStoreOf(config, () => {}).read() as KnownForm[] | null) ?? []);
  learnOwnSecrets(config);
}

export function learnOwnSecrets(config: Config): void {
  const { pathOf } = integrationEnvironmentOf(config);
  const visit = (value: unknown, name: string): void => {
    if (Array.isArray(value)) for (const item of value) visit(item, name);
    else if (isPlainMap(value))
      for (const [key, inner] of Object.entries(value)) visit(inner, key === 'file' ? `${name}File` : key);
    else if (typeof value === 'string') {
      const held = name.replace(/File$/, '');
      if (name.endsWith('Env')) learnSettingSecrets(name.slice(0, -'Env'.length), process.env[value] ?? '');
      else if (held === name) learnSettingSecrets(name, value);
      else if (isSecretSetting(held)) learnSettingSecrets(held, contentOf(pathOf(value)));
    }
  };
  // Causes describe log lines, such as `password: rejected`.
  visit({ ...config, causes: [] }, '');
  for (const { exec = [] } of readDeclaredActions(config))
    learnObjectSecrets(exec.map((word) => (typeof word === 'string' ? word : '$PARAMETER')));
  for (const url of secretUrlsOf(config)) learnUrlSecrets(url);
  for (const [name, value = ''] of Object.entries(process.env))
    if (ownVariable.test(name)) learnSettingSecrets(name, value);
  const read = readApiTokenFile(config.stateDir);
  for (const { secret } of read.ok ? read.tokens : []) learnSettingSecrets('token', secret);
}

/** Whoever has the path of one of these can send to the receiver. */
function secretUrlsOf({ notify }: Config): string[] {
  const urls = [notify, ...Object.values(notify.pagers)].flatMap(({ webhook, ntfy, teams }) => [
    ...(webhook?.urls ?? []),
    ...[ntfy, teams].map((one) =>
      one?.urlFile ? contentOf(one.urlFile) : one?.urlEnv ? process.env[one.urlEnv] : one?.url,
    ),
  ]);
  return [...urls, notify.heartbeat?.url].flatMap((url) => url ?? []);
}

/** Empty for a pipe, which reading would drain, and for an unreadable file, which the part that needs it reports. */
function contentOf(path: string): string {
  try {
    return statSync(path).isFile() ? readTextFile(path) : '';
  } catch {
    return '';
  }
}
