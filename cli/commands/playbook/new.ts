import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { parseDocument } from 'yaml';
import type { Playbook } from '../../../agent/plan/playbooks/playbook.ts';
import { closestMatch } from '../../../config/closest-match.ts';
import { builtInPlaybooksFolder } from '../../../daemon/agent-files.ts';
import { isBuiltInCause } from '../../../model/incident.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { readUserFile } from '../../user-file.ts';
import { pageTemplates, pageTemplateText } from './page-templates.ts';
import { loadDeclaredCauseKinds, playbookParser, readNamedPlaybooks } from './playbook-files.ts';

interface Prompt {
  /** The option that supplies the answer without prompting. */
  readonly option: string;
  readonly asks: string;
  readonly help: string;
  /** Default answer if the user just presses Enter. */
  readonly fallback: string;
  readonly validate: (answer: string) => string | null;
}

/**
 * `homeostat playbook new`: asks four questions and adapts a built-in playbook. The built-in playbook supplies the
 * pre-checks and the verification, which the questions do not cover.
 */
export async function playbookNewCommand(
  io: CliIo,
  [given = 'playbooks']: readonly string[],
  options: CliOptions,
): Promise<number> {
  if (options.from !== undefined) return (await import('./from.ts')).draftPlaybookCommand(io, given, options);
  const known = [...(await readNamedPlaybooks(io, [builtInPlaybooksFolder()])), ...pageTemplates()];
  const folder = resolve(io.workDir, given);
  const ask = (prompt: Prompt) => answerOf(io, options, prompt);

  const declared = loadDeclaredCauseKinds(io);
  const cause = await ask(causePrompt(known, declared));
  const templates = templatesFor(cause, known);
  const template = chosen(templates, await ask(templatePrompt(templates)))!;
  const when = await ask({
    option: 'when',
    asks: t`3/4 Any additional condition? Press Enter for none.`,
    help: t`For example ${'target.workload == "worker"'}; see docs/reference/conditions.md.`,
    fallback: '',
    validate: (answer) => lint(draft(template, cause, answer, template.name), io),
  });
  const name = await ask({
    option: 'name',
    asks: t`4/4 What is it called?`,
    help: t`Lower-case words with dashes.`,
    fallback: `on-${cause}`,
    validate: (answer) =>
      existsSync(join(folder, answer)) || known.some((one) => one.name === answer)
        ? t`there is a playbook ${answer} already`
        : lint(draft(template, cause, when, answer), io),
  });

  const file = join(folder, name, 'playbook.yaml');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, draft(template, cause, when, name), { flag: 'wx' });
  // Paths in homeostat.yaml are relative to that file, so suggest a relative path only if it is in the working
  // directory.
  const configured = existsSync(join(io.workDir, 'homeostat.yaml')) ? `./${relative(io.workDir, folder)}` : folder;
  printResult(io, { name, file, from: template.name }, () =>
    [
      t`wrote ${join(given, name, 'playbook.yaml')}; it passes lint`,
      t`To use it, add a policy rule for ${actionsOf(template)}, and this line to homeostat.yaml:`,
      `  extraPlaybooks: [${configured}]`,
    ].join('\n'),
  );
  return exitCodes.done;
}

/** Prompts until the answer is valid. In non-interactive use, an invalid value is a usage error. */
async function answerOf(
  io: CliIo,
  options: CliOptions,
  { option, asks, help, fallback, validate }: Prompt,
): Promise<string> {
  const given = textOption(options, option);
  if (given !== null || io.ask === null) {
    const error = validate(given ?? fallback);
    if (error !== null) throw usageError(`--${option}`, error, help);
    return given ?? fallback;
  }
  io.log(`\n${asks}\n${help}`);
  for (;;) {
    const answer = (await io.ask(fallback === '' ? '> ' : `[${fallback}] > `)) || fallback;
    const error = validate(answer);
    if (error === null) return answer;
    io.log(error);
  }
}

function causePrompt(known: readonly Playbook[], declared: readonly string[]): Prompt {
  const causes: string[] = [...new Set([...known.flatMap(({ trigger }) => trigger.causes), ...declared])].sort();
  return {
    option: 'cause',
    asks: t`1/4 Which cause is it for?`,
    help: causes
      .join(', ')
      .replace(/(.{1,78})( |$)/g, '$1\n')
      .trimEnd(),
    fallback: '',
    validate(answer) {
      if (causes.includes(answer)) return null;
      const near = closestMatch(answer, causes);
      return near === null ? t`name one of those listed` : t`did you mean ${near}?`;
    },
  };
}

/** Built-in playbooks that match the cause. The template that only pages matches every cause and comes last. */
function templatesFor(cause: string, known: readonly Playbook[]): Playbook[] {
  const isPage = ({ name }: Playbook) => name === 'page-a-person';
  const isFor = ({ trigger }: Playbook) =>
    trigger.causes.some((kind) => kind === cause) ||
    ((trigger.anyCondition ?? trigger.remedy) !== undefined && !isBuiltInCause(cause));
  const fits = (one: Playbook) => !isPage(one) && isFor(one);
  return [...known.filter(fits), ...known.filter(isPage)];
}

function templatePrompt(templates: readonly Playbook[]): Prompt {
  const offer = (one: Playbook, index: number) =>
    `${index + 1}  ${one.name} (${[actionsOf(one), one.trigger.engine ?? []].flat().join(', ')})\n   ${translated(one.summary)}`;
  return {
    option: 'like',
    asks: t`2/4 What should it do?`,
    help: templates.map(offer).join('\n'),
    fallback: '',
    validate: (answer) => (chosen(templates, answer) === undefined ? t`name one of those listed` : null),
  };
}

function chosen(templates: readonly Playbook[], answer: string): Playbook | undefined {
  return templates.find(({ name }, index) => answer === name || answer === String(index + 1));
}

function actionsOf({ steps }: Playbook): string {
  return [...new Set(steps.map(({ action }) => action))].join(', ');
}

/**
 * Builds the new playbook's YAML from a template playbook. The template's `drill` and `tests` are left out, because
 * they were written for a different trigger.
 */
function draft(template: Playbook, cause: string, when: string, name: string): string {
  const document = parseDocument(pageTemplateText(template.name) ?? readUserFile(template.file));
  document.commentBefore = ` Based on ${template.name}. All keys are described in docs/reference/playbooks.md.`;
  document.set('playbook', name);
  document.setIn(['trigger', 'causes'], document.createNode([cause], { flow: true }));
  if (when !== '') {
    // For the `page-a-person` template, put the user's condition under `diagnose`, which is evaluated on the affected
    // entity. Its `checks` would be evaluated on the whole cluster.
    if (template.name === 'page-a-person') document.set('diagnose', { require: 1, of: [when] });
    else document.addIn(['checks'], when);
  }
  document.deleteIn(['trigger', 'fallback']);
  for (const key of ['anyCondition', 'remedy']) document.deleteIn(['trigger', key]);
  document.delete('drill');
  document.delete('tests');
  return document.toString({ lineWidth: 0 });
}

function lint(text: string, io: CliIo): string | null {
  const parsed = playbookParser(io)(text, 'playbook.yaml');
  return parsed.ok ? null : parsed.problems.flatMap(({ message, hint }) => [message, hint ?? []].flat()).join('; ');
}
