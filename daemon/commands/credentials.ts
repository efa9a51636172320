import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { CommandEntry } from '../../config/commands/schema.ts';
import { readTextFile } from '../../config/files/text-file.ts';
import { pathResolverFor } from '../../config/resolve-path.ts';
import { t } from '../../model/messages/language.ts';
import { knownSecrets } from '../../model/secrets/known-secrets.ts';

/** Where the chart mounts each Secret that an entry names. */
const commandSecretsFolder = '/etc/homeostat/command-secrets';

const credentialBytesMax = 32_768;

type ResolvedCredentials =
  | { readonly ok: true; readonly env: Readonly<Record<string, string>> }
  | { readonly ok: false; readonly problem: string };

/**
 * Reads an entry's credentials, without a final line break, and makes them known to the redactor. Call it for each run,
 * so that a rotated credential is used at once.
 * @param commandsFile the path of `commands.yaml`
 */
export function resolveCredentials(
  credentials: CommandEntry['credentials'],
  commandsFile: string,
  secretsFolder = commandSecretsFolder,
): ResolvedCredentials {
  const env: Record<string, string> = {};
  for (const [name, from] of Object.entries(credentials ?? {})) {
    const path =
      'file' in from ? pathResolverFor(dirname(commandsFile))(from.file) : join(secretsFolder, from.secret, from.key);
    const value = readValue(path);
    if (value === null) {
      const problem =
        'file' in from
          ? t`cannot read ${name} from ${path}; it must be a text file of at most 32 KiB that the agent may read`
          : t`cannot read ${name} from ${path}; create the Secret, and apply the chart's values so that it is mounted`;
      return { ok: false, problem };
    }
    knownSecrets.add(value);
    env[name] = value;
  }
  return { ok: true, env };
}

/** Null for a pipe too, which would block the agent. */
function readValue(path: string): string | null {
  try {
    const stats = statSync(path);
    const text = stats.isFile() && stats.size <= credentialBytesMax ? readTextFile(path) : null;
    return text === null || text.includes('\0') ? null : text.replace(/\r?\n$/, '');
  } catch {
    return null;
  }
}
