import type { IncidentId } from '../entity.ts';
import { restoresFile } from '../plans/prepared-steps.ts';
import { shellQuote } from '../strings/shell-quote.ts';

/* The steps of a repair in `commands.yaml` that does more than run one command. */

interface Place {
  readonly workload: string;
  /** A pod's container. */
  readonly container?: string | undefined;
}

export interface CommandStep extends Place {
  readonly exec: readonly (string | { readonly param: string })[];
  readonly user?: string | undefined;
  /** The container cannot start during the fault, so the command needs a temporary copy of it. */
  readonly inCopy?: true | undefined;
}

export type RepairStep =
  | CommandStep
  | { readonly workload: string; readonly restart: true }
  /** A null value removes the variable. */
  | (Place & { readonly variable: string; readonly value: string | null })
  | (Place & { readonly file: string; readonly before: string; readonly after: string; readonly restarts: boolean });

/** What the journal says about an accepted repair that was kept from an incident. */
export interface KeptRepair {
  readonly incidentId: IncidentId;
  readonly workload: string;
  readonly purpose: string;
  /** The steps that ended that incident. */
  readonly text: readonly string[];
}

export const isCommandStep = (step: RepairStep): step is CommandStep => 'exec' in step;

/**
 * Whether the steps can stand on the menu, as own actions and restarts. Any others need an engine's preview each time, so they
 * are offered as a written repair, which always asks.
 */
export const fitsMenu = (steps: readonly RepairStep[]): boolean =>
  steps.every((step, index) => (isCommandStep(step) ? !step.inCopy : index > 0 && 'restart' in step));

/** The name of the own action that runs a step. The first has the name of the repair. */
export const stepActionName = (repairName: string, index: number): string =>
  index === 0 ? repairName : `${repairName}-step-${index + 1}`;

/** A command as one line for `sh -c`. */
export function scriptOf({ exec }: Pick<CommandStep, 'exec'>): string {
  const [program, flag, script] = exec;
  if (exec.length === 3 && program === 'sh' && flag === '-c' && typeof script === 'string') return script;
  return exec.map((word) => (typeof word === 'string' ? shellQuote(word) : `{${word.param}}`)).join(' ');
}

/** A step whole and on one line. It is in English, because a model reads it too. */
export function stepText(step: RepairStep): string {
  if ('restart' in step) return `restart ${step.workload}`;
  const place = step.container ? `${step.workload} (container ${step.container})` : step.workload;
  if (isCommandStep(step)) return `run in ${place}${step.user ? ` as ${step.user}` : ''}: ${scriptOf(step)}`;
  if ('variable' in step)
    return step.value === null
      ? `remove the variable ${step.variable} of ${place}`
      : `set the variable ${step.variable} of ${place} to ${JSON.stringify(step.value)}`;
  const edit = restoresFile(step)
    ? `give ${step.file} of ${place} its earlier text`
    : `in ${step.file} of ${place}, replace ${JSON.stringify(step.before)} by ${JSON.stringify(step.after)}`;
  return step.restarts ? `${edit}, and restart it` : edit;
}
