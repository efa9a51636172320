import { t } from '../model/messages/language.ts';
import { knownSecrets } from '../model/secrets/known-secrets.ts';
import { learnSettingSecrets } from '../model/secrets/learn-secrets.ts';
import { OutboundError } from '../net/error.ts';
import { readSettingFile } from '../net/files.ts';

/** A secret can be given in the configuration itself (`url`), in a file (`urlFile`) or in a variable (`urlEnv`). */
type SecretSettings<Name extends string> = {
  readonly [Key in Name | `${Name}File` | `${Name}Env`]?: string | undefined;
};

/** The key under which the configuration gives a secret. Error messages name it. */
export function secretKeyOf<Name extends string>(settings: SecretSettings<Name>, name: Name) {
  return ([`${name}File`, `${name}Env`] as const).find((key) => settings[key] !== undefined) ?? name;
}

/**
 * Reads a secret, and makes it known to the redactor. It is not cached, so that a rotated file is used at once.
 * @throws OutboundError if the file cannot be read, or the variable is not set
 */
export async function readReceiverSecret<Name extends string>(
  settings: SecretSettings<Name>,
  name: Name,
): Promise<string> {
  const setting = secretKeyOf(settings, name);
  const given = settings[setting] ?? '';
  if (setting === name) return given;
  if (setting.endsWith('File')) return (await readSettingFile(given, setting)).trim();
  const value = process.env[given]?.trim();
  // The name is not repeated, because a user may have written the secret itself in its place.
  if (!value) throw invalidSecret(setting, t`names an environment variable that is not set`);
  learnSettingSecrets(name, value);
  return value;
}

/** Reads a URL that is a secret, as that of a webhook is. */
export async function readReceiverUrl(settings: SecretSettings<'url'>): Promise<URL> {
  const url = URL.parse(await readReceiverSecret(settings, 'url'));
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw invalidSecret(secretKeyOf(settings, 'url'), t`does not hold an http or https address`);
}

export const invalidSecret = (setting: string, problem: string): OutboundError =>
  new OutboundError('credentials', `${setting}: ${problem}`, { setting });

/** Masks secrets in a server's reply, because a server may quote the request that it rejects. */
export function withoutSecrets(reply: string, ...secrets: readonly string[]): string {
  return knownSecrets.mask(
    secrets.filter(Boolean).reduce((text, secret) => text.replaceAll(secret, '[secret]'), reply),
  );
}
