import { t } from '../model/messages/language.ts';
import { isExactText, type ShownWrittenLine } from '../model/plans/written-line.ts';

/** Discord's embeds and forms take 4,000 characters, and the rest of a card needs some of them. */
const charsMax = 2_800;

/** With the fences and escapes that Discord needs. */
const lengthOf = (line: ShownWrittenLine): number =>
  line.text.length + (isExactText(line) ? 12 : 7 + (line.text.match(/[\\*_~`|<>[\]#@:]/g)?.length ?? 0));

/** Whether Slack and Discord show every character. Nothing can escape three backticks in a code block. */
export const fitsInChat = (lines: readonly ShownWrittenLine[]): boolean =>
  lines.reduce((sum, line) => sum + lengthOf(line), 0) <= charsMax &&
  !lines.some((line) => isExactText(line) && line.text.includes('```'));

export const tooLongForChatText = (command: string): string =>
  t`This message cannot hold the whole text. Read it with: ${command}`;

/** What a chat platform is given: all lines, or only the command that shows them. */
export const writtenForChat = (lines: readonly ShownWrittenLine[], command: string): readonly ShownWrittenLine[] =>
  fitsInChat(lines) ? lines : [{ kind: 'warning', text: tooLongForChatText(command) }];

/** The lines, with those of one diff joined into one block. */
export function writtenRuns(lines: readonly ShownWrittenLine[]): ShownWrittenLine[] {
  const runs: ShownWrittenLine[] = [];
  for (const { kind, text } of lines) {
    const before = kind === 'diff' && runs.at(-1)?.kind === kind ? `${runs.pop()!.text}\n` : '';
    runs.push({ kind, text: before + text });
  }
  return runs;
}
