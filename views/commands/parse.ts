import type { AgentCommand } from '../../model/command.ts';
import { t } from '../../model/messages/language.ts';
import { dayMs } from '../../model/time.ts';
import { waitingDecisions } from '../current-decisions.ts';
import { type CommandArguments, isChangeId, type ReadArguments, readArguments, reasonLengthMax } from './arguments.ts';
import { completed, doubtAbout, isAssent, onlyInCli, refuseExtraWord, refuseOrder } from './doubt.ts';
import { resolvePause, resolveResume } from './hold-back.ts';
import { resolveOrder } from './order.ts';
import { inOrderGrammar } from './order-wording.ts';
import { type RefusedLine, refuseLine } from './refusal.ts';
import { type CommandContext, resolveCommand } from './resolve.ts';
import {
  type CommandEntry,
  cliOnlySubcommands,
  commandNamed,
  commandTable,
  isOrder,
  isWrite,
  usageOf,
} from './table.ts';

export interface UnderstoodLine {
  readonly entry: CommandEntry;
  readonly args: CommandArguments;
  /** The command as understood, without its reason. */
  readonly line: string;
  /** A question that the user must answer before it runs. */
  readonly confirm: string | null;
  /** To be shown with the agent's reply. */
  readonly warning?: string;
}

export type ParsedLine =
  | (UnderstoodLine & { readonly kind: 'write'; readonly command: AgentCommand })
  /** A read, or a command that the front end completes: an approval needs the plan that the user saw. */
  | (UnderstoodLine & { readonly kind: 'call' })
  | { readonly kind: 'question'; readonly text: string }
  | RefusedLine;

const lineLengthMax = 2_000;
const durationMaxDays = 30;

/** Parses a typed line against the command table. Nothing is guessed: a near miss is refused with a suggestion. */
export function parseCommandLine(typed: string, context: CommandContext): ParsedLine {
  if (typed.length > lineLengthMax) return refuseLine('usage', t`That is longer than ${lineLengthMax} characters.`);
  const text =
    typed
      .replaceAll('`', '')
      .trim()
      .replace(/\s+/g, ' ')
      // Copied text keeps its bold or italics, and phones turn two hyphens into a dash.
      .replace(/^(\*{1,2}|_)(\S.*)\1$/, '$2')
      .replace(/ [—–](for|why|reason|repairs|now)\b/gi, ' --$1')
      .replace(/^help roll back$/i, 'help rollback')
      .replace(/^homeostat /i, '') || 'help';
  if (/^ask ./i.test(text)) return { kind: 'question', text: text.slice('ask '.length) };
  if (/^ask$/i.test(text)) return refuseLine('usage', t`Usage: ${'ask QUESTION'}.`);
  const words = inOrderGrammar(text, context)
    .replace(/^feedback (right|wrong-cause|not-an-incident|undo) (\S+)/, 'feedback $2 $1')
    .split(' ');
  // Other screens print the CLI's names, such as `plan moves`, and people paste them.
  const long = commandTable.findLast(({ cli }) => words.length > 1 && cli === `${words[0]} ${words[1]}`);
  const entry = long ?? commandNamed(words[0]!.toLowerCase().replace(/^(status|help)[?!.]+$/, '$1'));
  const pair = words.slice(0, 2).join(' ');
  if (cliOnlySubcommands.includes(pair)) return refuseLine('not-here', onlyInCli(pair));
  // "undo worker" is about what the agent has changed.
  const isOtherUndo = entry?.name === 'undo' && !long && !isChangeId(words[1] ?? '');
  if (entry === undefined || isOtherUndo) return refuseOrder(text, context) ?? { kind: 'question', text };
  if (!entry.frontEnds.includes(context.frontEnd)) return refuseLine('not-here', onlyInCli(entry.cli ?? 'chat'));
  const given = words.slice(long ? 2 : 1);
  const read = readArguments(entry, given);
  // Nothing else in the message may keep the emergency stop from running at once.
  if (read.args.now) return parseEmergencyStop(entry, read, context);
  if (isWrite(entry) && /[\r\n]/.test(typed.trim()))
    return refuseLine('doubtful', t`Send one command at a time, on one line.`);
  if ((read.args.forMs ?? 0) > durationMaxDays * dayMs)
    return refuseLine('usage', t`The longest duration is ${durationMaxDays} days.`);
  // "run out of disk when?" and "restart count of api?" only begin like orders.
  if (isOrder(entry) && /[?？]$/.test(text) && /^(out|counts?|history|status|of)$/i.test(given[0] ?? ''))
    return { kind: 'question', text };
  const isWhole =
    read.missing === null && (!read.args.why || entry.args.some((arg) => arg === 'why?' || arg === 'steps'));
  if (isWhole && isWrite(entry)) return doubtAbout(entry, read, context) ?? parseWrite(entry, read, context);
  if (isWhole) return { kind: 'call', entry, args: read.args, line: read.line, confirm: null };
  // "why 42" is a command, "why is orders late" is not.
  if (entry.type === null && entry.name !== 'lang' && given.length > 0)
    return (entry.name === 'incident' ? refuseExtraWord(text) : null) ?? { kind: 'question', text };
  if (/[가-힣]/.test(words[0]!)) return refuseOrder(text, context) ?? { kind: 'question', text };
  const meant = [
    entry.name === 'stop' && /^(|all|everything|(the )?agent)$/i.test(given.join(' '))
      ? 'pause'
      : completed(entry, given),
  ].filter((line) => line !== usageOf(entry));
  if (/[?？]/.test(text)) return refuseLine('doubtful', t`That reads as a question.`, meant);
  return refuseLine('usage', t`Usage: ${usageOf(entry)}.`, meant);
}

function parseEmergencyStop(
  entry: CommandEntry,
  { args, line, loose }: ReadArguments,
  { frontEnd }: CommandContext,
): ParsedLine {
  const words = [args.name ?? [], loose.filter((word) => !word.startsWith('--'))].flat().join(' ').slice(0, 80);
  const why = [args.name ?? [], args.why ?? []].flat().join(' ').slice(0, reasonLengthMax) || `from ${frontEnd}`;
  const warning = words && t`warning: --now stops the whole agent, not only "${words}"`;
  return { kind: 'write', command: { type: 'pause', why, now: true }, entry, args, line, confirm: null, warning };
}

function parseWrite(entry: CommandEntry, read: ReadArguments, context: CommandContext): ParsedLine {
  const command = commandOf(entry, read, context);
  const understood = { entry, args: read.args, line: read.line, confirm: confirmationOf(entry, read, context) };
  if (command === null) return { kind: 'call', ...understood };
  return 'kind' in command ? command : { kind: 'write', command, ...understood };
}

function commandOf(entry: CommandEntry, read: ReadArguments, context: CommandContext) {
  const why = read.args.why ?? `from ${context.frontEnd}`;
  if (entry.name === 'pause') return resolvePause(read, why, context);
  if (entry.name === 'resume') return resolveResume(read, why, context);
  return isOrder(entry) ? resolveOrder(entry, read, context) : resolveCommand(entry, read, why, context);
}

function confirmationOf(
  { name, confirmsWords }: CommandEntry,
  { line, loose, args }: ReadArguments,
  { knowledge }: CommandContext,
): string | null {
  // People say "accept" for "approve", but it does the opposite.
  const [waiting] = name === 'accept' ? waitingDecisions(knowledge, args.incidentId!) : [];
  if (waiting) return t`Close ${args.incidentId} without a repair? To run its plan instead: approve ${waiting.id}`;
  if (name === 'pause' && args.name === undefined)
    return t`Pause the whole agent? It will repair nothing until an approver resumes it.`;
  return (confirmsWords || args.repairs) && !isAssent(loose)
    ? t`Run "${line}" now, with "${args.why}" only as a note?`
    : null;
}
