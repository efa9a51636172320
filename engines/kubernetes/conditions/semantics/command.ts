import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { formatValueOnOneLine } from '../field-paths.ts';
import { commandWordsOf } from './environment.ts';
import type { SpecRule } from './explanation.ts';

/** How the runtime reads `command` and `args`: without a shell, and in place of the image's ENTRYPOINT and CMD. */
export const commandRule: SpecRule = ({ subject, text, cause }) => {
  const [program = '', option = '', script = '', ...rest] = commandWordsOf(subject);
  const found = (advice: string, word: string) => ({
    why: templated('{0}. {1}', cause.summary, templated(advice, formatValueOnOneLine(word))),
    field: subject.fields('container.command', 'container.args')[0],
  });
  if (/executable file not found|no such file/.test(text) && text.includes(`"${program}`)) {
    if (program.startsWith('-'))
      return found(
        phrase(
          'The flag {0} is run as the program: command replaces the ENTRYPOINT of the image, and args replaces its CMD',
        ),
        program,
      );
    if (/\s/.test(program)) return found(unsplit, program);
  }
  if (cause.type !== 'container-crashing') return null;
  if (/(^|\/)(ba|a|da)?sh$/.test(program))
    return /^-\w*c$/.test(option) && /^[\w./-]+$/.test(script) && rest.length > 0
      ? found(
          phrase('sh -c runs only its first argument, {0}, and ignores the others: join them into a single string'),
          script,
        )
      : null;
  const joined = commandWordsOf(subject).find(
    (word) => /^--?[\w.-]+ \S/.test(word) && text.includes(word.replace(/^-+/, '')),
  );
  return joined ? found(unsplit, joined) : null;
};

const unsplit = phrase(
  '"{0}" is passed as a single argument, since no shell reads it: split it into separate list items',
);
