import type { ConfigFile, ContainerFacts } from '../../model/investigation/container-setup.ts';
import type { LimitSource } from '../../model/prediction/limit.ts';

/** One value that a program was given. */
export interface Setting {
  /** As it was written. */
  readonly name: string;
  /** A flag without a value has `yes`. */
  readonly value: string;
  readonly source: Extract<LimitSource, 'argument' | 'variable' | 'file'>;
  readonly path?: string;
}

const settingsMax = 5_000;
const lineCharsMax = 500;

/** `--max-connections`, `max_connections` and `MAX_CONNECTIONS` are one name. `-m` and `-M` are not. */
export const settingKey = (name: string): string =>
  /^-\w$/.test(name) ? name : name.replace(/^-+/, '').replaceAll('-', '_').toLowerCase();

/** The settings of a container, in the order in which they usually override each other: files, variables, arguments. */
export function settingsOf({ command, variables }: ContainerFacts, files: readonly ConfigFile[]): Setting[] {
  const values = new Map(variables.map(({ name, value }) => [name, value]));
  const expanded = (text: string) => withVariables(text, values);
  const ofVariables = variables.flatMap(({ name, value }): Setting[] => [
    { name, value, source: 'variable' },
    // Such as JAVA_OPTS or REDIS_ARGS.
    ...(/^\s*-/.test(value) ? flagsIn(value, 'variable') : []),
  ]);
  const ofFiles = files.flatMap(({ path, text }) => keysIn(text).map((one) => ({ ...one, path })));
  return [
    ...ofFiles.slice(-settingsMax).map((one) => ({ ...one, value: expanded(one.value) })),
    ...ofVariables,
    ...flagsIn(expanded(command), 'argument'),
  ];
}

/** Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and Kubernetes' `$(NAME)`. An unknown name stays. */
export const withVariables = (text: string, values: ReadonlyMap<string, string>): string =>
  text.replace(
    /\$(?:(\w+)|\{(\w+)(?::?-([^}]{0,100}))?\}|\((\w+)\))/g,
    (whole, bare, braced, fallback, bracketed) => values.get(bare ?? braced ?? bracketed) || (fallback ?? whole),
  );

function flagsIn(command: string, source: Setting['source']): Setting[] {
  const words = command.split(/[\s;&|]+/).map((word) => word.replaceAll(/["']/g, ''));
  return words.flatMap((word, index): Setting | [] => {
    // Java and Node.js, `-m64`, and then `--name=value` and the `name=value` that follows a flag such as `-c`.
    const [, name, value] =
      /^(-Xm[xs]|-Xss)(\d+\w?)$/.exec(word) ??
      /^-(?:XX:|D)([\w.-]+)=(.+)/.exec(word) ??
      /^(-[A-Za-z])(\d+\w{0,3})$/.exec(word) ??
      /^(-{0,2}[A-Za-z][\w.-]*)=(.*)/.exec(word) ??
      [];
    if (name !== undefined && value !== undefined) return { name, value, source };
    if (!/^--?[A-Za-z][\w.-]*$/.test(word)) return [];
    const next = words[index + 1] ?? '';
    return { name: word, value: next === '' || /^--?[A-Za-z]/.test(next) ? 'yes' : next, source };
  });
}

/** Reads `key = value`, `key: value`, `key value;` and `key="value"`, which covers most formats. Nesting is ignored. */
function keysIn(text: string): Setting[] {
  return text.split('\n').flatMap((whole) => {
    const line = whole.slice(0, lineCharsMax).replace(/^\s*(;|\/\/|<!--|%).*|(^|\s)#.*/, '');
    const ofAttributes = line.matchAll(/(?<=\s)([A-Za-z][\w.-]*)="([^"]*)"/g);
    const ofStatements = line
      .split(/(?<!\$)\{|[;,]|(?<=\s)\}/)
      .map((part) => /^[\s-]*"?([A-Za-z][\w.-]*)"?(?:\s*[=:]\s*|\s+)["']?([^\s"']+(?: [KMG]i?B\b)?)/.exec(part));
    return [...ofStatements, ...ofAttributes].flatMap((found) =>
      found?.[1] && found[2]
        ? { name: found[1], value: found[2].replace(/^([^$]*)\}+$/, '$1'), source: 'file' as const }
        : [],
    );
  });
}

/**
 * A positive number, or a size such as `90mb`. Programs differ on whether a megabyte is 10^6 bytes, which matters little here.
 * @param times what a number without a unit stands for
 */
export function amountOf(value: string, times = 1): number | null {
  const [, digits, unit] = /^(\d{1,15}(?:\.\d+)?) ?(?:([kmgt])(?:i?b?)|(b))?$/i.exec(value) ?? [];
  const factor = unit ? 1_024 ** ('kmgt'.indexOf(unit.toLowerCase()) + 1) : /b$/i.test(value) ? 1 : times;
  return Number(digits) > 0 ? Number(digits) * factor : null;
}
