import type { IncidentId } from '../entity.ts';
import { knownSecrets } from '../secrets/known-secrets.ts';
import { shellQuote } from '../strings/shell-quote.ts';
import type { RepairStep } from './repair-steps.ts';

export type CustomActionName = `custom.${string}`;

export const isCustomActionName = (name: string): name is CustomActionName =>
  /^custom\.[a-z][a-z0-9-]{0,62}$/.test(name);

/** The effects that an owner can declare. */
export const customEffects = ['interrupts', 'stops', 'restricts', 'releases', 'destroys-state', 'costs'] as const;

export const customParameterKinds = ['workload', 'instance', 'node', 'queue'] as const;

/** A number has only digits. A name has no space, quote or other character that a shell or a query reads as syntax. */
export const customWordKinds = ['number', 'name'] as const;
export type CustomWordKind = (typeof customWordKinds)[number];

export const entityIdPattern = /^\w[\w.:/@-]{0,252}$/;

/** A name has no `/`, `..` or `--`, so it can neither leave a folder nor begin a comment in SQL. */
export const customWordPatterns: Readonly<Record<CustomWordKind, RegExp>> = {
  number: /^\d{1,20}$/,
  name: /^(?!.*(\.\.|--))\w[\w.:@-]{0,199}$/,
};

type WordParameter =
  /** A word that this accepted inspection has just printed at the start of a line. By default it is a number. */
  | { readonly printedBy: string; readonly is?: CustomWordKind | undefined; readonly default?: undefined }
  | { readonly any: CustomWordKind; readonly default?: undefined };

export const wordKindOf = (parameter: WordParameter): CustomWordKind =>
  'any' in parameter ? parameter.any : (parameter.is ?? 'number');

export type CustomParameter =
  | { readonly oneOf: readonly string[]; readonly default?: string | undefined }
  | { readonly min: number; readonly max: number; readonly default?: number | undefined }
  | { readonly idOf: (typeof customParameterKinds)[number]; readonly default?: undefined }
  | WordParameter;

export type CustomValues = Readonly<Record<string, string | number>>;

/**
 * What the agent knows of a declaration. Plans carry it, so an approval covers it and the journal outlives the
 * declaration. Nothing is ever run from it: the actuator reads the configuration (docs/adr/0055).
 */
export interface CustomActionDefinition extends CustomActionFields {
  /** It has no undo of its own, because two actions may undo each other. */
  readonly undo: CustomUndoDefinition | null;
}

export interface CustomUndoDefinition extends CustomActionFields {
  readonly undo: null;
}

interface CustomActionFields {
  readonly name: CustomActionName;
  /** Covers the whole declaration. */
  readonly hash: string;
  /** As the owner wrote it: an id or an alias. */
  readonly workload: string;
  readonly kind: 'signal' | 'exec' | 'http';
  /** For display, without secrets, and with `parameterMark` for each parameter. */
  readonly command: string;
  /** Its `container`, `user` and `workdir`, for display. */
  readonly place: readonly string[];
  readonly instances: 'all' | 'one';
  readonly params: Readonly<Record<string, CustomParameter>>;
  /** Null if none are declared. */
  readonly effects: readonly (typeof customEffects)[number][] | null;
  readonly verify: readonly string[];
  readonly for: readonly string[];
  readonly timeoutMs: number;
  /** Set for an accepted repair of `commands.yaml`. Both texts are its author's claims, which the owner has read. */
  readonly repair?: {
    readonly purpose: string;
    readonly deletes: string | null;
    /** The incident from which the owner kept it. */
    readonly keptFrom?: IncidentId;
    /** Set if the repair is more than this one command. */
    readonly steps?: readonly RepairStep[];
    /** It is a later step of this repair, and is not offered by itself. */
    readonly stepOf?: string;
  };
}

/** What an engine runs in the instances of an action's target. */
export interface InstanceCommand {
  readonly run: { readonly signal: string } | { readonly exec: readonly string[] };
  readonly container?: string | undefined;
  readonly user?: string | undefined;
  readonly workdir?: string | undefined;
  /** Credentials for `exec`. They never appear in its arguments, and are masked in its output. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly instances: 'all' | 'one';
  /** After this time it is ended. It must start within the call's own timeout. */
  readonly timeoutMs: number;
}

export const parameterMark = (name: string): string => `‹${name}›`;

/** The command as it runs with these values. */
export function customCommandText({ command, kind }: CustomActionDefinition, values: CustomValues): string {
  // A secret may have become known since the definition was made.
  return knownSecrets.mask(command).replace(/‹(\w+)›/g, (mark, name: string) => {
    if (!Object.hasOwn(values, name)) return mark;
    return kind === 'http' ? JSON.stringify(values[name]) : shellQuote(String(values[name]));
  });
}

/** The value that a text stands for; undefined if the parameter does not allow it. The guard checks that an id exists. */
export function customValueOf(parameter: CustomParameter, text: string): string | number | undefined {
  if ('oneOf' in parameter) return parameter.oneOf.includes(text) ? text : undefined;
  if ('idOf' in parameter) return entityIdPattern.test(text) ? text : undefined;
  if (!('min' in parameter)) return customWordPatterns[wordKindOf(parameter)].test(text) ? text : undefined;
  const isInRange = /^\d+(\.\d+)?$/.test(text) && Number(text) >= parameter.min && Number(text) <= parameter.max;
  return isInRange ? Number(text) : undefined;
}

export function defaultCustomValues({ params }: CustomActionDefinition): CustomValues {
  return Object.fromEntries(
    Object.entries(params).flatMap(([name, { default: value }]) => (value === undefined ? [] : [[name, value]])),
  );
}

/** Stands in where only an action's name is known. It declares no effects, so it counts as the worst case. */
export function assumedCustomAction(name: CustomActionName): CustomActionDefinition {
  const unknown = { hash: '', workload: '', command: '', place: [], params: {}, verify: [], for: [] };
  return { ...unknown, name, kind: 'exec', instances: 'all', effects: null, undo: null, timeoutMs: 60_000 };
}
