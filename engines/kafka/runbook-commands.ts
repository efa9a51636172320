import {
  type CommandTranslation,
  noEquivalentActionTranslation,
  parseCommandArguments,
  readOnlyTranslation,
  translationToActions,
} from '../../model/actions/runbook-command.ts';
import { t } from '../../model/messages/language.ts';

/** Translates a `kafka-*` script call in a runbook to actions. */
export function translateKafkaCommand([program = '', ...rest]: readonly string[]): CommandTranslation | null {
  if (!program.startsWith('kafka-')) return null;
  const { flags } = parseCommandArguments(rest, ['--election-type']);
  if (['--describe', '--list', '--verify', '--dry-run'].some((flag) => flags.has(flag))) return readOnlyTranslation;
  const isPreferred = flags.get('--election-type')?.toLowerCase() === 'preferred';
  if (!program.startsWith('kafka-leader-election') || !isPreferred) return noEquivalentActionTranslation();
  const note = !flags.has('--all-topic-partitions') && { note: t`${'--topic'} is ignored in the playbook` };
  return translationToActions([{ action: 'replica.elect-preferred', name: null, ...note }]);
}
