import {
  type CommandCall,
  type CommandTranslation,
  unsupportedTranslation,
} from '../../../model/actions/runbook-command.ts';
import { t } from '../../../model/messages/language.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { bareCommand, isReadOnlyCommand } from './read-only.ts';
import type { RunbookCommand } from './shell.ts';

/** What a reader is meant to replace. A variable in a container's own script is not. */
const placeholder =
  /<\p{L}[\p{L}\p{N} _./-]*>|\{\{[^{}]*\}\}|(?<![$%])\{[a-z_-]+\}|(?<![\w${])(?:YOUR_\w+|[A-Z_]+_(?:ID|NAME|PID)|PID|[xX]{3,})(?![\w=])|^(?:\.{3}|…)$/u;

/** Shells and clients that wait for a person to type, unless they are given something to run. */
const interactive = [
  /^((ba|da|a|z)?sh|python3?|node|irb)( -[il]+)?$/,
  /^(psql|mysql|mariadb|mongosh?)\b(?!.* (-[a-zA-Z]*[cef]\b|--(command|file|execute|eval)))/s,
  /^redis-cli( -\w \S+)*$/,
  /^(vim?|nano) | (rails c(onsole)?|manage\.py (db)?shell)$/,
];

/** All texts of a call, in the order in which they are written. */
export function textsOfCall(value: unknown): string[] {
  if (typeof value === 'object' && value !== null) return Object.values(value).flatMap(textsOfCall);
  return typeof value === 'string' ? [value] : [];
}

/** Keeps a translation declarable only if it changes something, and would do the same without a shell or a person. */
export function checkDeclarable(
  translation: CommandTranslation | null,
  written: RunbookCommand,
): CommandTranslation | null {
  const command = translation?.kind === 'declarable' ? translation.commands[0] : undefined;
  if (command === undefined) return translation;
  const why = whyNotFixed(command.call, written);
  if ('exec' in command.call && isReadOnlyCommand(command.call.exec))
    return { kind: 'read-only', ...(why === null && { check: command }) };
  return why === null ? translation : unsupportedTranslation(why);
}

function whyNotFixed(call: CommandCall, { unresolved, words }: RunbookCommand): string | null {
  const texts = textsOfCall(call);
  const line = ('exec' in call ? call.exec : words).join(' ');
  // The target may stay unresolved, since the declaration names a workload in its place.
  const needsShell = unresolved.find(
    (word) => 'http' in call || texts.some((text) => /[$`<>~&{\s]/.test(text) && word.endsWith(text)),
  );
  const open = texts.flatMap((text) => placeholder.exec(text)?.[0] ?? [])[0];
  if (open === undefined && needsShell === undefined && withoutSecrets(line) !== line)
    return t`it holds a secret, which a draft never copies; declare it by hand`;
  if (open !== undefined) return t`${open} has no literal value`;
  if (needsShell !== undefined) return t`${needsShell} needs a shell, so it cannot become a fixed argument list`;
  const isInteractive = 'exec' in call && interactive.some((pattern) => pattern.test(bareCommand(call.exec).join(' ')));
  return isInteractive ? t`it waits for input; give the command as its arguments` : null;
}
