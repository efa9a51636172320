import { z } from 'zod';
import {
  customEffects,
  customParameterKinds,
  customWordKinds,
  isCustomActionName,
  wordKindOf,
} from '../model/actions/custom-action.ts';
import { isSameData } from '../model/collections/same-data.ts';
import { causeIdPattern } from '../model/conditions/condition.ts';
import { phrase, t } from '../model/messages/language.ts';
import { certAndKeyRefinement, credentialSettings, outboundSettings } from './outbound.ts';
import { isScriptPosition } from './script-arguments.ts';
import { isPastedIntoCode } from './shell-parameters.ts';
import { configHttpUrlSchema, durationMsSchema } from './units.ts';

/* The schema of `actions:`, the owner's own actions. */

const signals = [
  'HUP',
  'INT',
  'QUIT',
  'ABRT',
  'KILL',
  'USR1',
  'USR2',
  'TERM',
  'CONT',
  'STOP',
  'TSTP',
  'TTIN',
  'TTOU',
  'WINCH',
];

const choice = z.string().regex(/^[^-\p{C},][^\p{C},]{0,199}$/u, phrase('must not begin with - or contain a comma'));
/** A negative number would begin with `-`. */
const bound = z.number().min(0).max(1e15);

const parameter = z.union(
  [
    z.strictObject({ oneOf: z.array(choice).min(1).max(50), default: choice.optional() }),
    z.strictObject({ min: bound, max: bound, default: bound.optional() }),
    z.strictObject({ idOf: z.enum(customParameterKinds) }),
    z.strictObject({ printedBy: z.string().min(1).max(63), is: z.enum(customWordKinds).optional() }),
    z.strictObject({ any: z.enum(customWordKinds) }),
  ],
  phrase('needs oneOf, min and max, idOf, printedBy, or any; no value may begin with -'),
);

export const commandCharsMax = 1_500;

const reference = z.strictObject({ param: z.string() });

const http = z
  .strictObject({
    method: z.enum(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']).default('POST').describe('method of the request'),
    url: configHttpUrlSchema.describe('fixed address, as the agent reaches it; a redirect is a failure'),
    body: z.unknown().optional().describe('sent as JSON; `{ param: NAME }` stands for a whole value'),
    ...outboundSettings,
    ...credentialSettings,
  })
  .refine(...certAndKeyRefinement);

/** The keys of a declaration, without its workload. */
export const actionFields = z.strictObject({
  name: z
    .string()
    .refine((name) => isCustomActionName(`custom.${name}`), phrase('is not a lower-case name with dashes'))
    .describe('the action is `custom.NAME` in policies and playbooks'),
  signal: z
    .enum(signals.map((name) => `SIG${name}`))
    .optional()
    .describe('signal for the main process of the container'),
  exec: z
    .array(
      z.union([z.string(), reference], phrase('is not a text or a parameter; put a number in quotes')),
      phrase('must be a list of arguments, such as [nginx, -s, reload]; there is no shell'),
    )
    .min(1)
    .max(64)
    .optional()
    .describe('program and arguments to run in the container; `{ param: NAME }` stands for a whole argument'),
  http: http.optional().describe('request that the agent sends'),
  container: z.string().min(1).max(63).optional().describe('container of a pod; default: its first one'),
  user: z.string().min(1).max(200).optional().describe('user that runs the command; not in a pod'),
  workdir: z.string().startsWith('/').optional().describe('folder in which the command runs; not in a pod'),
  instances: z
    .enum(['all', 'one'])
    .optional()
    .describe('whether a signal or command for the workload runs in all running instances, or in one; default: `all`'),
  params: z
    .record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), parameter)
    .optional()
    .describe(
      'parameters by name: `{ oneOf, default }`, `{ min, max, default }`, `{ idOf: KIND }`, `{ printedBy: INSPECTION, is: number or name }` or `{ any: number or name }`',
    ),
  effects: z
    .array(z.enum(customEffects))
    .optional()
    .describe('what it does to its target; `[]` interrupts nothing; default: it interrupts, irreversibly'),
  verify: z.array(z.string().min(1).max(500)).optional().describe('conditions that must become true for `target`'),
  undo: z.string().min(1).optional().describe('name of the action that undoes it, declared for the same workload'),
  for: z
    .array(z.string().regex(causeIdPattern, { error: phrase('is not an id such as pool-exhausted') }))
    .optional()
    .describe('causes for which it is offered without a playbook'),
  timeout: durationMsSchema
    .refine((ms) => ms >= 1_000 && ms <= 600_000, phrase('is not between 1s and 10m'))
    .optional()
    .describe('how long to wait for its result; default: 1m'),
});

export const workloadField = z.string().min(1).max(300).describe('the only workload that it acts on, by id or alias');

export const customActionSchema = actionFields.extend({ workload: workloadField }).superRefine(checkDeclaration);

export type CustomActionDeclaration = z.output<typeof customActionSchema>;

export const customActionsSchema = z.array(customActionSchema).max(100).superRefine(checkReferences);

/** Copies an argument list or a JSON body, with each `{ param: NAME }` replaced. */
export function fillParameters(value: unknown, fill: (name: string) => unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => fillParameters(item, fill));
  const found = reference.safeParse(value);
  if (found.success) return fill(found.data.param);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, fillParameters(item, fill)]));
}

export function undoDeclarationOf({ undo }: CustomActionDeclaration, all: readonly CustomActionDeclaration[]) {
  return all.find(({ name }) => name === undo || `custom.${name}` === undo);
}

const reporter = (context: z.RefinementCtx) => (path: PropertyKey[], message: string, hint: string) =>
  context.addIssue({ code: 'custom', path, message, params: { hint } });

export function checkDeclaration(declaration: z.output<typeof actionFields>, context: z.RefinementCtx): void {
  const { signal, exec, http, params = {} } = declaration;
  const report = reporter(context);
  if ([signal, exec, http].filter(Boolean).length !== 1)
    report([], t`needs exactly one of signal, exec and http`, 'signal: SIGHUP');
  for (const key of ['container', 'instances'] as const)
    if (http && declaration[key]) report([key], t`does not apply to a request`, t`remove ${key}`);
  for (const key of ['user', 'workdir'] as const)
    if (!exec && declaration[key]) report([key], t`applies only to exec`, t`remove ${key}`);
  if (JSON.stringify(exec ?? [http?.url, http?.body]).length > commandCharsMax)
    report(
      [exec ? 'exec' : 'http'],
      t`is too long for an approval card`,
      t`keep it within ${commandCharsMax} characters`,
    );
  if (exec?.[0] === '') report(['exec', 0], t`names no program`, 'exec: [nginx, -s, reload]');
  const literals = exec?.map((argument) => (typeof argument === 'string' ? argument : null)) ?? [];
  for (const [index, literal] of literals.entries())
    if (literal === null && isScriptPosition(literals.slice(0, index)))
      report(
        ['exec', index],
        t`a parameter cannot be a program or a script`,
        t`pass it to a fixed script as an argument`,
      );
  for (const [index, word] of exec?.entries() ?? [])
    if (typeof word !== 'string' && takesAnyName(params[word.param]) && isPastedIntoCode(literals, index))
      report(
        ['exec', index],
        t`the script may paste the parameter ${word.param} into a query or another script`,
        t`use it only as a quoted word of its own, such as "$1", or declare it as a number or with oneOf`,
      );
  const used = new Set<string>();
  fillParameters(exec ?? http?.body, (name) => used.add(name));
  for (const name of used)
    if (!Object.hasOwn(params, name))
      report([exec ? 'exec' : 'http'], t`the parameter ${name} is not declared`, t`add it under params`);
  for (const [name, values] of Object.entries(params)) {
    if (!used.has(name))
      report(['params', name], t`is never used`, t`write ${`{ param: ${name} }`} as a whole argument or JSON value`);
    if (!isConsistent(values))
      report(['params', name], t`allows no value, or not its default`, t`correct its bounds or its default`);
  }
}

/** The owner has read each listed value, and a number cannot change the meaning of a query. */
const takesAnyName = (values: z.output<typeof parameter> | undefined): boolean =>
  values !== undefined && ('any' in values || 'printedBy' in values) && wordKindOf(values) === 'name';

function isConsistent(values: z.output<typeof parameter>): boolean {
  if ('oneOf' in values) return values.default === undefined || values.oneOf.includes(values.default);
  if (!('min' in values)) return true;
  const { min, max, default: value = min } = values;
  return min <= value && value <= max;
}

export function checkReferences(all: readonly CustomActionDeclaration[], context: z.RefinementCtx): void {
  const report = reporter(context);
  for (const [index, action] of all.entries()) {
    if (all.findIndex(({ name }) => name === action.name) < index)
      report([index, 'name'], t`is declared twice`, t`choose another name`);
    if (action.undo === undefined) continue;
    const [undo, path] = [undoDeclarationOf(action, all), [index, 'undo']];
    if (undo === action || undo?.workload !== action.workload)
      report(path, t`is not another action of ${action.workload}`, t`declare it under actions, with the same workload`);
    for (const [name, values] of Object.entries(undo?.params ?? {}))
      if (!('default' in values) && !isSameData(values, action.params?.[name]))
        report(path, t`its parameter ${name} would have no value`, t`give it a default, or declare it alike in both`);
  }
}
