import { fitsMenu, stepActionName } from '../../model/actions/repair-steps.ts';
import type { Config } from '../config.ts';
import type { CustomActionDeclaration } from '../custom-actions.ts';
import { acceptedCommands } from './acceptance.ts';
import { readCommands } from './read-commands.ts';
import { type CommandOf, type Commands, noCommands } from './schema.ts';
import { actionNamesOf } from './steps.ts';

/** An entry of `actions`, or an accepted repair. Only a repair has a `purpose`. */
export type DeclaredAction = CustomActionDeclaration & Partial<CommandOf<'repairs'>> & { readonly stepOf?: string };

/**
 * The owner's actions and the accepted repairs. An action of the configuration keeps its name, and a repair whose undo is not
 * accepted has none.
 */
export function declaredActionsOf({ actions = [] }: Pick<Config, 'actions'>, accepted: Commands): DeclaredAction[] {
  const repairs = accepted.repairs
    .filter((repair) => !actions.some(({ name }) => actionNamesOf(repair).includes(name)))
    .flatMap(actionsOfRepair);
  const isAccepted = (undo: string) => repairs.some(({ name }) => undo === name || undo === `custom.${name}`);
  return [
    ...actions,
    ...repairs.map(({ undo, ...repair }) => ({ ...repair, ...(undo && isAccepted(undo) && { undo }) })),
  ];
}

/** Each command among a repair's steps is an action, so that the guard and the journal treat it like any other. */
function actionsOfRepair(repair: CommandOf<'repairs'>): DeclaredAction[] {
  const { steps, for: _, verify: __, ...shared } = repair;
  if (steps === undefined || !fitsMenu(steps)) return [repair];
  return steps.flatMap((step, index) => {
    if (!('exec' in step)) return [];
    const whole = index === 0 ? repair : { ...shared, stepOf: repair.name };
    return { instances: 'one', ...whole, ...step, name: stepActionName(repair.name, index) };
  });
}

/** The same, from the file as it is now. A broken file has no repairs here; `doctor` and the agent report it. */
export function readDeclaredActions(config: Pick<Config, 'actions' | 'commands'>): DeclaredAction[] {
  const read = readCommands(config.commands);
  return declaredActionsOf(config, read.ok ? acceptedCommands(read.commands) : noCommands);
}
