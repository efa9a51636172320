import {
  type CommandTranslation,
  type CommandTranslator,
  readOnlyTranslation,
  unsupportedTranslation,
} from '../../../model/actions/runbook-command.ts';
import { t } from '../../../model/messages/language.ts';
import { translateCurl } from './curl.ts';
import { checkDeclarable } from './declarable.ts';
import type { RunbookBlock, RunbookCodeLine } from './markdown.ts';
import { isReadOnlyCommand, mayBeMutating } from './read-only.ts';
import type { RunbookCommand, RunbookShellParser } from './shell.ts';

export interface TranslatedCommand extends RunbookCommand {
  /** Null if no rule recognizes the command. */
  readonly translation: CommandTranslation | null;
}

const shells = /^(|sh|bash|zsh|shell|console|shell-session|terminal|text|txt|powershell|ps1|cmd)$/;
const outputs = /^(promql|logql|json|log|logs|output|mermaid|markdown|md|csv|none|plaintext)$/;
const programs =
  /^(systemctl|service|helm|ssh|psql|mysql|redis-cli|aws|gcloud|az|terraform|ansible\S*|rm|kill|make|npm)$/;

/** Extracts and translates the shell commands in a runbook block, from its code fence or its inline code spans. */
export function shellCommandsInRunbookBlock(
  block: RunbookBlock,
  shell: RunbookShellParser,
  translators: readonly CommandTranslator[],
): TranslatedCommand[] {
  const read = (code: readonly RunbookCodeLine[]) =>
    shell.commandsIn(code).map(
      (command): TranslatedCommand => ({
        ...command,
        translation: checkDeclarable(translateArgv(command.words, translators), command),
      }),
    );
  if (block.form === 'code') return block.code.length === 0 ? [] : fenced(block, read);
  const spans = [...block.text.matchAll(/(\b(?:run|execute):? )?`+([^`]+)`+/gi)];
  const inline = spans.flatMap(([, lead, text]) => {
    const found = read([{ line: block.line, text: text!.trim() }]);
    return lead !== undefined || found.some(isCommand) ? found : [];
  });
  if (spans.length > 0) return inline;
  // Look for a command without backticks, as in "Restart it: kubectl ...". Accept it only if a translator recognizes
  // it, since it could be plain prose.
  const bare = read([
    { line: block.line, text: block.text.replace(/^.*?(?::|→|->|\b[Rr]un) +(?=[a-z$])/, '').replace(/\.$/, '') },
  ]);
  return bare.slice(0, 1).some(({ words: argv }) => translators.some((one) => one(argv) !== null)) ? bare : [];
}

/** Guesses whether an inline code span is a command rather than a name, a value or an error message. */
function isCommand({ words: argv, translation }: TranslatedCommand): boolean {
  const [program = '', ...rest] = argv;
  if (/^\.\/|\.(sh|py)$/.test(program)) return true;
  const hasFlag = /^[a-z][\w.-]*$/.test(program) && rest.some((arg) => /^--?[a-z]/.test(arg));
  return rest.length > 0 && (translation !== null || programs.test(program) || hasFlag);
}

function fenced(
  { code, language, parent }: RunbookBlock,
  read: (code: readonly RunbookCodeLine[]) => TranslatedCommand[],
): TranslatedCommand[] {
  const isSample = /\b(output|looks? like|you (should|will) see|expected)\b|출력/i.test(parent?.text ?? '');
  if (shells.test(language)) {
    const isLoose = /^(|text|txt)$/.test(language);
    const isTyped = ({ words: argv, translation }: TranslatedCommand) =>
      translation !== null || (!isSample && /^([a-z./~][\w./-]*|[A-Z]{3,})$/.test(argv[0]!));
    return read(code).filter((command) => !isLoose || isTyped(command));
  }
  if (outputs.test(language) || isSample) return [];
  // SQL, a manifest or a program counts as a single manual step.
  const source = code.map(({ text }) => text).join(' ');
  const translation = language.includes('sql') && !mayBeMutating(source) ? readOnlyTranslation : null;
  return [
    {
      line: code[0]!.line,
      source,
      words: [language],
      after: '',
      comment: '',
      isScripted: false,
      unresolved: [],
      translation,
    },
  ];
}

function translateArgv(argv: readonly string[], translators: readonly CommandTranslator[]): CommandTranslation | null {
  const [program = '', ...rest] = argv;
  if (program === 'watch') {
    const watched = rest
      .join(' ')
      .replace(/^(-\S+ (\d+ )?)*/, '')
      .split(' ');
    return watched[0] !== 'watch' && translateArgv(watched, translators) === readOnlyTranslation
      ? readOnlyTranslation
      : null;
  }
  const writesFile = rest.some(
    (arg, i) => /^>>?/.test(arg) && /^>*\/(?!tmp|dev\/null)/.test(arg + (rest[i + 1] ?? '')),
  );
  if (writesFile) return unsupportedTranslation(t`the action catalogue has no equivalent`);
  if (isReadOnlyCommand(argv)) return readOnlyTranslation;
  if (program === 'curl') return translateCurl(rest);
  for (const translator of translators) {
    const translation = translator(argv);
    if (translation !== null) return translation;
  }
  return null;
}
