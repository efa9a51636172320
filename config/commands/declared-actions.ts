import type { Config } from '../config.ts';
import type { CustomActionDeclaration } from '../custom-actions.ts';
import { acceptedCommands } from './acceptance.ts';
import { readCommands } from './read-commands.ts';
import { type CommandOf, type Commands, noCommands } from './schema.ts';

/** An entry of `actions`, or an accepted repair. Only a repair has a `purpose`. */
export type DeclaredAction = CustomActionDeclaration & Partial<CommandOf<'repairs'>>;

/**
 * The owner's actions and the accepted repairs. An action of the configuration keeps its name, and a repair whose undo is not
 * accepted has none.
 */
export function declaredActionsOf({ actions = [] }: Pick<Config, 'actions'>, accepted: Commands): DeclaredAction[] {
  const repairs = accepted.repairs.filter(({ name }) => !actions.some((action) => action.name === name));
  const isAccepted = (undo: string) => repairs.some(({ name }) => undo === name || undo === `custom.${name}`);
  return [
    ...actions,
    ...repairs.map(({ undo, ...repair }) => ({ ...repair, ...(undo && isAccepted(undo) && { undo }) })),
  ];
}

/** The same, from the file as it is now. A broken file has no repairs here; `doctor` and the agent report it. */
export function readDeclaredActions(config: Pick<Config, 'actions' | 'commands'>): DeclaredAction[] {
  const read = readCommands(config.commands);
  return declaredActionsOf(config, read.ok ? acceptedCommands(read.commands) : noCommands);
}
