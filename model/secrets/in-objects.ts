import { isPlainMap } from '../collections/plain-map.ts';
import { isSecretSetting, secrecyOf } from './names.ts';
import { isPersonalSetting } from './personal-fields.ts';
import { withoutConfigSecrets, withoutSecrets } from './secret-patterns.ts';

const hidden = '[secret]';

/** API fields that name a Secret or a key, but contain no secret value. */
const referenceFields: ReadonlySet<string> = new Set(['key', 'secretName', 'topologyKey']);

/** The value with every secret and personal value in it replaced. `name` is the key or variable that holds it. */
export function redactObjectSecrets(value: unknown, name: string): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item, index) => redactObjectSecrets(item, flagOf(value[index - 1]) ?? name));
    return isWordList(items) ? withoutCommandSecrets(items) : items;
  }
  if (isPlainMap(value)) {
    const nameOf = (key: string) => (key === 'value' && typeof value.name === 'string' ? value.name : key);
    const fields = Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, redactObjectSecrets(inner, nameOf(key))]),
    );
    const { command, args } = fields;
    if (!isWordList(command) || !isWordList(args)) return fields;
    return { ...fields, args: withoutCommandSecrets([...command, ...args]).slice(command.length) };
  }
  if (typeof value !== 'string' || value === '' || name === 'image') return value;
  if ((isSecretSetting(name) && !referenceFields.has(name)) || isPersonalSetting(name, value)) return hidden;
  return withoutConfigSecrets(value);
}

/** Whether the name of a field or label, with its value, shows that the value is a secret or personal. */
export const isPrivateField = (name: string, value: string): boolean =>
  ['password', 'secret'].includes(secrecyOf(name)) || isPersonalSetting(name, value);

/** Labels or attributes as they are shown. Unlike settings, they keep ids and hashes. */
export const withoutSecretLabels = <Value>(labels: Readonly<Record<string, Value>>): Record<string, Value | string> =>
  Object.fromEntries(
    Object.entries(labels).map(([name, value]) => {
      if (typeof value !== 'string') return [name, value];
      return [name, isPrivateField(name, value) ? hidden : withoutSecrets(value)];
    }),
  );

/**
 * Returns the argument if it is a flag such as `--password`. The flag's name decides whether the next argument is
 * redacted.
 */
const flagOf = (argument: unknown): string | undefined =>
  typeof argument === 'string' && /^-[\w.-]{2,}$/.test(argument) ? argument : undefined;

const isWordList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');

/** Hides the arguments that only the whole command shows to be secrets, as in `redis-cli -a PASSWORD`. */
function withoutCommandSecrets(command: readonly string[]): readonly string[] {
  // No shell reads these arguments, so each must stay one word of the joined line.
  const words = command.map((argument) => argument.replace(/[\s"'`|;&]/g, '_'));
  const judged = withoutSecrets(words.join(' ')).split(' ');
  return command.map((argument, index) => {
    const [word = '', inContext = ''] = [words[index], judged[index]];
    if (inContext === word || inContext === withoutSecrets(word)) return argument;
    const lead = inContext.slice(0, Math.max(0, inContext.indexOf(hidden)));
    return `${argument.startsWith(lead) ? lead : ''}${hidden}`;
  });
}
