import { z } from 'zod';
import { fitsMenu, isCommandStep, type RepairStep, stepActionName } from '../../model/actions/repair-steps.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { writtenStepsMax } from '../../model/plans/written-repair.ts';
import { actionFields, checkDeclaration, fillParameters, workloadField } from '../custom-actions.ts';

/* The `steps` of a repair in `commands.yaml`. */

const place = { workload: workloadField, container: actionFields.shape.container };
const text = z.string().max(4_000);

const step = z.union(
  [
    z.strictObject({
      ...place,
      user: actionFields.shape.user,
      exec: actionFields.shape.exec.unwrap(),
      inCopy: z.literal(true).optional(),
    }),
    z.strictObject({ workload: workloadField, restart: z.literal(true) }),
    z.strictObject({ ...place, variable: z.string().min(1).max(200), value: text.nullable() }),
    z.strictObject({ ...place, file: z.string().startsWith('/'), before: text, after: text, restarts: z.boolean() }),
  ],
  phrase('needs workload, and one of: exec; restart; variable and value; file, before, after and restarts'),
);

export const stepsField = z
  .array(step)
  .min(1)
  .max(writtenStepsMax)
  .optional()
  .describe('in place of `exec`: up to four commands, restarts and settings, which stop at the first that fails');

type Declaration = z.output<typeof actionFields>;
type WithSteps = Declaration & { readonly steps?: readonly RepairStep[] | undefined };

/** Checks a repair. Each command among its steps is checked like an action of its own. */
export function checkRepair(repair: WithSteps, context: z.RefinementCtx): void {
  if (repair.steps === undefined) checkDeclaration(repair, context);
  else checkSteps(repair, repair.steps, context);
}

function checkSteps(repair: Declaration, steps: readonly RepairStep[], context: z.RefinementCtx): void {
  const { name, params = {} } = repair;
  const report = (path: PropertyKey[], message: string, hint: string) =>
    context.addIssue({ code: 'custom', path, message, params: { hint } });
  for (const key of ['exec', 'signal', 'http', 'container', 'user', 'workdir', 'undo'] as const)
    if (repair[key] !== undefined) report([key], t`cannot go with steps`, t`remove ${key}`);
  if (stepActionName(name, steps.length - 1).length > 63) report(['name'], t`is too long`, t`choose another name`);
  const unused = new Set(Object.keys(params));
  for (const [index, one] of steps.entries()) {
    if (!isCommandStep(one)) continue;
    const used = new Set<string>();
    fillParameters(one.exec, (key) => used.add(key));
    for (const key of used) unused.delete(key);
    const own = Object.fromEntries(Object.entries(params).filter(([key]) => used.has(key)));
    const addIssue = (issue: { path: PropertyKey[] }) =>
      context.addIssue({
        ...issue,
        path: issue.path[0] === 'exec' ? ['steps', index, ...issue.path] : issue.path,
      } as never);
    checkDeclaration({ name, exec: [...one.exec], params: own }, { ...context, addIssue } as z.RefinementCtx);
  }
  for (const key of unused) report(['params', key], t`is never used`, t`remove ${key}`);
  if (Object.keys(params).length > 0 && !fitsMenu(steps))
    report(['params'], t`cannot go with steps that are offered as a written repair`, t`remove ${'params'}`);
}

/** The names of the own actions that a repair declares, its own first. */
export const actionNamesOf = ({ name, steps }: Pick<WithSteps, 'name' | 'steps'>): string[] =>
  steps && fitsMenu(steps)
    ? steps.flatMap((one, index) => (isCommandStep(one) ? stepActionName(name, index) : []))
    : [name];
