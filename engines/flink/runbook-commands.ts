import {
  type CommandTranslation,
  noEquivalentActionTranslation,
  readOnlyTranslation,
  translationToActions,
} from '../../model/actions/runbook-command.ts';

/**
 * Translates a `flink` command in a runbook to actions. The job id in the command is ignored, because it changes with
 * every run; the diagnosis supplies the target.
 */
export function translateFlinkCommand([program, subcommand, ...rest]: readonly string[]): CommandTranslation | null {
  if (program !== 'flink') return null;
  if (subcommand === 'list' || subcommand === 'info') return readOnlyTranslation;
  return subcommand === 'stop' && rest.length === 1
    ? translationToActions([{ action: 'job.stop', name: null }])
    : noEquivalentActionTranslation();
}
