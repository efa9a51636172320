import type { ActionName } from '../actions.ts';
import { t } from '../messages/language.ts';

/** A catalogue action that is equivalent to a command in a runbook. */
export interface CommandAction {
  readonly action: ActionName;
  /**
   * The target's name. Null if the runbook gives a placeholder or a short-lived name such as a pod's; the target then
   * comes from the incident's diagnosis.
   */
  readonly name: string | null;
  /** What precedes the target's name in its id, where the command selects a project. */
  readonly idPrefix?: string;
  /** For a target without a name, the workload that it belongs to, if the command shows it. */
  readonly workload?: string;
  /** The action's parameters. Null for an autoscaler bound means that the bound is left unchanged. */
  readonly params?: Readonly<Record<string, number | string | null>>;
  /** How the action differs from the command. */
  readonly note?: string;
}

/** What a command does, in the keys of a declaration under `actions:`. */
export type CommandCall =
  | { readonly signal: string }
  | {
      readonly exec: readonly string[];
      readonly container?: string | undefined;
      readonly user?: string | undefined;
      readonly workdir?: string | undefined;
    }
  | {
      readonly http: {
        readonly method: string;
        readonly url: string;
        readonly headers?: Readonly<Record<string, string>>;
        readonly body?: unknown;
      };
    };

/** A command that no catalogue action is equivalent to, but that the owner can declare. */
export interface DeclarableCommand {
  /** The name of a workload or of one of its instances; null if the runbook gives none. */
  readonly target: string | null;
  /** What precedes the target's name in its id, where the command selects a project. */
  readonly idPrefix?: string;
  readonly call: CommandCall;
  /** How the declaration differs from the command. */
  readonly note?: string;
}

export type CommandTranslation =
  /** `check` is the command, where it could run as a step on whose exit code a later one depends. */
  | { readonly kind: 'read-only'; readonly check?: DeclarableCommand }
  | { readonly kind: 'declarable'; readonly commands: readonly DeclarableCommand[] }
  | { readonly kind: 'actions'; readonly actions: readonly CommandAction[] }
  | { readonly kind: 'unsupported'; readonly why: string };

/** Translates the arguments of one shell command; null for an unknown program. */
export type CommandTranslator = (args: readonly string[]) => CommandTranslation | null;

export const readOnlyTranslation: CommandTranslation = { kind: 'read-only' };
export const unsupportedTranslation = (why: string): CommandTranslation => ({ kind: 'unsupported', why });
export const noEquivalentActionTranslation = (): CommandTranslation =>
  unsupportedTranslation(t`the action catalogue has no equivalent`);
export const nonLiteralFlagTranslation = (flag: string): CommandTranslation =>
  unsupportedTranslation(t`${flag} has no literal value`);
export const unsupportedFlagTranslation = (flag: string): CommandTranslation =>
  unsupportedTranslation(t`the flag ${flag} has no equivalent`);

export function translationToActions(list: readonly CommandAction[]): CommandTranslation {
  return list.length === 0
    ? unsupportedTranslation(t`the command names no target`)
    : { kind: 'actions', actions: list };
}

export interface CommandArguments {
  readonly positional: readonly string[];
  /** Flag values by name. A flag without a value maps to the string `true`. */
  readonly flags: ReadonlyMap<string, string>;
}

/**
 * Separates flags, in any position, from positional arguments.
 * @param withValue the flags that consume the next argument
 */
export function parseCommandArguments(args: readonly string[], withValue: readonly string[]): CommandArguments {
  const positional: string[] = [];
  const flags = new Map<string, string>();
  for (let i = 0; i < args.length; i += 1) {
    const word = args[i]!;
    if (word === '--') return { positional: [...positional, ...args.slice(i)], flags };
    const [, flag, value] = /^(--?[\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (flag === undefined) positional.push(word);
    else if (value !== undefined) flags.set(flag, value);
    else if (withValue.includes(flag)) flags.set(flag, args[++i] ?? '');
    else if (withValue.includes(flag.slice(0, 2))) flags.set(flag.slice(0, 2), flag.slice(2));
    else flags.set(flag, 'true');
  }
  return { positional, flags };
}

/**
 * Returns the first flag that is not in `known`. Callers must not ignore such a flag, because it may change what the
 * command does.
 */
export function findUnknownFlag({ flags }: CommandArguments, known: readonly string[]): string | undefined {
  return [...flags.keys()].find((flag) => !known.includes(flag));
}

const placeholder =
  /^(your[-_].*|x{3,}|name|(pod|node|deployment|deploy|container|service|namespace|app)([-_]?(name|id))?)$/;

/**
 * Returns the word if it is a valid resource name. Null for a variable or a placeholder such as `<pod>`, `$POD` or
 * `POD_NAME`.
 */
export function parseLiteralResourceName(word: string | undefined): string | null {
  return word !== undefined && /^[a-z0-9][a-z0-9_.-]{0,200}$/.test(word) && !placeholder.test(word) ? word : null;
}

export function parseLiteralCount(word: string | undefined): number | null {
  return word !== undefined && /^\d{1,5}$/.test(word) ? Number(word) : null;
}

interface FlagList {
  /** The values of a flag under any of its spellings, in order. */
  valuesOf(...spellings: string[]): string[];
  readonly names: readonly string[];
  readonly operands: readonly string[];
}

/**
 * Reads flags as getopt does: they may repeat, and `-itu root` is three of them.
 * @param operandsMax flags end after this many operands, since the rest is another program's command line
 */
export function parseFlagList(args: readonly string[], withValue: readonly string[], operandsMax = Infinity): FlagList {
  const left = [...args];
  const flags: (readonly [name: string, value: string])[] = [];
  const operands: string[] = [];
  while (operands.length < operandsMax) {
    const word = left.shift();
    if (word === undefined || word === '--') break;
    const [, name, rest = ''] = /^(--[\w.-]+|-[\w#])(.*)$/s.exec(word) ?? [];
    if (name === undefined) operands.push(word);
    else if (rest.startsWith('=')) flags.push([name, rest.slice(1)]);
    else if (withValue.includes(name)) flags.push([name, rest || (left.shift() ?? '')]);
    else {
      flags.push([name, 'true']);
      if (rest !== '') left.unshift(`-${rest}`);
    }
  }
  return {
    valuesOf: (...spellings) => flags.flatMap(([name, value]) => (spellings.includes(name) ? value : [])),
    names: flags.map(([name]) => name),
    operands: [...operands, ...left],
  };
}

/** The workload that a placeholder such as `<redis-pod>` or `$REDIS_CONTAINER` stands for. */
export function workloadInPlaceholder(word: string): string | null {
  const named = /^[<${ ]*(?:your[-_ ])?([\w-]+?)[-_ ](?:pod|container)(?:[-_ ](?:name|id))?[>} ]*$/i.exec(word)?.[1];
  return parseLiteralResourceName(named?.toLowerCase().replace(/^(your|my|the|affected|target|failing)$/, ''));
}
