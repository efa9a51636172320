import { dirname, isAbsolute, relative } from 'node:path';
import { type CommandEntry, probeCommandSchema } from '../../../config/commands/schema.ts';
import { pathResolverFor } from '../../../config/resolve-path.ts';
import { resolveCredentials } from '../../../daemon/commands/credentials.ts';
import { t } from '../../../model/messages/language.ts';
import { isFile } from '../../config-location.ts';
import type { ReviewSession } from './session.ts';

type Credential = NonNullable<CommandEntry['credentials']>[string];

export const credentialText = (credential: Credential): string =>
  'file' in credential
    ? t`the file ${credential.file}`
    : t`the key ${credential.key} of the Secret ${credential.secret}`;

/** The credentials that the agent could not read. An installed agent has Secrets, and none of this machine's files. */
export function missingCredentials(session: ReviewSession, { credentials = {} }: CommandEntry) {
  return Object.entries(credentials).flatMap(([variable, credential]) => {
    if (session.installed.exists)
      return 'secret' in credential ? [] : { variable, problem: t`the installed agent needs a Secret for ${variable}` };
    const read = resolveCredentials({ [variable]: credential }, session.config().commands!);
    return read.ok
      ? []
      : { variable, problem: t`it needs ${variable}, and ${credentialText(credential)} cannot be read` };
  });
}

export const needsInstalledAgent = (session: ReviewSession, { credentials = {} }: CommandEntry): boolean =>
  session.installed.exists && Object.keys(credentials).length > 0;

/** Undefined unless the answer is a Secret's key, or a file that exists. So a password that was typed is never written. */
export function credentialFromAnswer(session: ReviewSession, answer: string): Credential | undefined {
  const [secret, ...key] = answer.split('/');
  const [path, home] = [pathResolverFor(session.io.workDir)(answer), dirname(session.config().commands!)];
  const inside = relative(home, path);
  const file = inside.startsWith('..') || isAbsolute(inside) ? path : `./${inside}`;
  const given = session.installed.exists ? { secret, key: key.join('/') } : isFile(path) && { file };
  return probeCommandSchema.shape.credentials.safeParse({ GIVEN: given }).data?.GIVEN;
}
