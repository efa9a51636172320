import { t, translated } from '../model/messages/language.ts';
import { cliCommands } from './commands/index.ts';

/** The commands that a new user needs, in order. */
const firstSteps = ['scan', 'init', 'run', 'status', 'demo'];

/** The text printed by `homeostat` without arguments: what it is and how to start. */
export function welcomeText(): string {
  const steps = firstSteps.map(
    (name) => `  homeostat ${name.padEnd(8)} ${translated(cliCommands.find((entry) => entry.name === name)!.summary)}`,
  );
  return [
    t`Homeostat is an AIOps agent that finds, explains and repairs faults in clusters\nand data pipelines, within a policy that you write.`,
    steps.join('\n'),
    t`homeostat help --all lists every command, homeostat COMMAND --help explains one.`,
  ].join('\n\n');
}
