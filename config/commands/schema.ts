import { z } from 'zod';
import { phrase, t } from '../../model/messages/language.ts';
import { actionFields, checkReferences, commandCharsMax, workloadField } from '../custom-actions.ts';
import { durationMsSchema } from '../units.ts';
import { actionNamesOf, checkRepair, stepsField } from './steps.ts';

/* The schema of `commands.yaml`. It sets no default, so that the hash of an entry covers only what was written. */

const sentence = z.string().trim().min(1).max(400);

const between = (minMs: number, maxMs: number, message: string) =>
  durationMsSchema.refine((ms) => ms >= minMs && ms <= maxMs, message).optional();

const credential = z.union(
  [
    z.strictObject({ file: z.string().min(1).max(300) }),
    z.strictObject({
      secret: z.string().regex(/^[a-z0-9][a-z0-9.-]{0,252}$/),
      key: z.string().regex(/^\w[\w.-]{0,252}$/),
    }),
  ],
  phrase('needs file, or secret and key; a credential is never written here'),
);

/** What every entry says about itself. */
const described = {
  workload: workloadField,
  purpose: sentence.describe('what it does or shows; for a repair, when it helps'),
  creates: sentence.optional().describe('anything that it creates or needs, such as an account'),
  deletes: sentence.optional().describe('anything that it may delete, as its author claims'),
  credentials: z
    .record(z.string().regex(/^[A-Z][A-Z0-9_]{0,62}$/), credential)
    .optional()
    .describe(
      'variables for the command, each `{ file: PATH }` on the agent’s machine or `{ secret: NAME, key: KEY }`',
    ),
  draftedBy: z.string().min(1).max(200).optional().describe('`model`, or the profile that suggested it'),
  keptFrom: z
    .templateLiteral(['INC-', z.string().regex(/^\d{4,12}$/)])
    .optional()
    .describe('the incident from which `homeostat keep` made it'),
};

/** What `homeostat review` writes. The hash of an entry leaves these out. */
const decided = {
  accepted: z
    .strictObject({ by: z.string().min(1).max(200), at: z.iso.datetime(), hash: z.string().regex(/^[0-9a-f]{64}$/) })
    .optional()
    .describe('who accepted which text, and when; `homeostat review` writes it'),
  declined: z.literal(true).optional().describe('it was rejected or revoked, so it neither runs nor waits'),
};

/** A probe, an inspection or a gauge. None has parameters. */
const reading = actionFields.pick({ name: true, container: true, user: true, workdir: true }).extend({
  ...described,
  exec: z
    .array(
      z.string(phrase('is not a text; put a number in quotes')),
      phrase('must be a list of arguments, such as [sh, -c, SCRIPT]'),
    )
    .min(1)
    .max(64)
    .refine((words) => words[0] !== '', phrase('names no program'))
    .refine((words) => JSON.stringify(words).length <= commandCharsMax, phrase('is too long to be reviewed'))
    .describe('program and arguments to run in one instance of the workload'),
  timeout: between(1_000, 120_000, phrase('is not between 1s and 2m')).describe(
    'after this time it is ended; default: 20s for a probe, and otherwise 5s',
  ),
  ...decided,
});

const every = between(5_000, 3_600_000, phrase('is not between 5s and 1h'));

export const probeCommandSchema = reading.extend({
  every: every.describe('time between two runs; default: 15s'),
  work: z
    .enum(['requests', 'jobs'])
    .optional()
    .describe(
      'the kind of counted work that it imitates; default: `requests` if it only calls curl or wget, else `jobs`',
    ),
});
export const inspectionCommandSchema = reading.extend({
  once: z.literal(true).optional().describe('it runs only when commands are drafted, and the model is sent its output'),
});
export const gaugeCommandSchema = reading.extend({
  every: every.describe('time between two runs; default: 1m, and 5s while it climbs fast'),
});

/** A repair without the checks that span its keys. */
export const repairFields = actionFields.extend({
  ...described,
  steps: stepsField,
  measured: z
    .array(z.string().max(9_000))
    .max(4)
    .optional()
    .describe('the steps that ended that incident, if a model has since made them general'),
  advice: z
    .enum(['ask', 'unattended'])
    .optional()
    .describe('what its author advises; only the policy’s rule decides whether it asks'),
  ...decided,
});

function checkCredentials({ exec, steps, credentials }: z.output<typeof repairFields>, context: z.RefinementCtx): void {
  if (credentials === undefined || (exec ?? steps) !== undefined) return;
  const params = { hint: t`remove ${'credentials'}` };
  context.addIssue({ code: 'custom', path: ['credentials'], message: t`applies only to exec`, params });
}

export const commandKinds = ['probes', 'inspections', 'gauges', 'repairs'] as const;
export type CommandKind = (typeof commandKinds)[number];

/** People leave a list empty, which YAML reads as null. */
const listOf = <Entry extends z.ZodType>(entry: Entry, max: number) =>
  z.preprocess((given) => given ?? [], z.array(entry).max(max));

const lists = z.strictObject({
  probes: listOf(probeCommandSchema, 50).describe(
    'each does one small piece of real work, and exits with 0 if it was done',
  ),
  inspections: listOf(inspectionCommandSchema, 100).describe('each prints what an expert would read first'),
  gauges: listOf(gaugeCommandSchema, 100).describe('each prints a quantity, and then the limit at which work fails'),
  repairs: listOf(repairFields.superRefine(checkRepair).superRefine(checkCredentials), 100)
    .superRefine(checkReferences)
    .describe('own actions for the menu'),
  unprobed: listOf(sentence, 20).describe('the kinds of work that no probe covers'),
});

export type Commands = z.output<typeof lists>;
export type CommandOf<Kind extends CommandKind> = Commands[Kind][number];
export type CommandEntry = CommandOf<CommandKind>;

/** Whether an entry only informs drafting, so that the running agent leaves it alone. */
export const isForDrafting = (entry: CommandEntry): boolean => 'once' in entry && entry.once === true;

export const commandsSchema = lists.superRefine(checkNames);

export const noCommands: Commands = { probes: [], inspections: [], gauges: [], repairs: [], unprobed: [] };

/** `review` takes a name without its list, so a name stands once in the whole file. */
function checkNames(commands: Commands, context: z.RefinementCtx): void {
  const report = (path: PropertyKey[], message: string, hint: string) =>
    context.addIssue({ code: 'custom', path, message, params: { hint } });
  const listOfName = new Map<string, CommandKind>();
  for (const kind of commandKinds)
    for (const [index, { name }] of commands[kind].entries()) {
      const earlier = listOfName.get(name);
      // Two repairs of one name are reported with their references.
      if (earlier && earlier !== 'repairs') report([kind, index, 'name'], t`is declared twice`, t`choose another name`);
      listOfName.set(name, earlier ?? kind);
    }
  const running = commands.inspections.filter((entry) => !isForDrafting(entry)).map(({ name }) => name);
  for (const [index, repair] of commands.repairs.entries())
    for (const taken of actionNamesOf(repair).filter((name) => name !== repair.name && listOfName.has(name)))
      report(['repairs', index, 'name'], t`one of its steps needs the name ${taken}`, t`choose another name`);
  for (const [index, { params = {} }] of commands.repairs.entries())
    for (const [name, values] of Object.entries(params))
      if ('printedBy' in values && !running.includes(values.printedBy))
        report(['repairs', index, 'params', name], t`names no inspection of this file`, t`add it under inspections`);
}
