import type { CommandAction, CommandTranslator, DeclarableCommand } from '../../../model/actions/runbook-command.ts';
import { t } from '../../../model/messages/language.ts';
import { shellCommandsInRunbookBlock, type TranslatedCommand } from './commands.ts';
import type { RunbookBlock } from './markdown.ts';
import {
  analyzeRunbookProse,
  headingListsAlternatives,
  isAlternativeHeading,
  oneLineRunbookSectionOf,
  type RunbookProseAnalysis,
  type RunbookSection,
  runbookSectionOf,
} from './prose-analysis.ts';
import { mayBeMutating } from './read-only.ts';
import { RunbookShellParser } from './shell.ts';

type Classification =
  | { readonly kind: 'action'; readonly action: CommandAction }
  | { readonly kind: 'declarable'; readonly command: DeclarableCommand; readonly wording: string }
  /**
   * `open` means that no rule recognizes the step, so the LLM is asked to translate it. `gate` is a precondition, such
   * as "Make sure that ...".
   */
  | { readonly kind: 'diagnostic' | 'pause' | 'negated' | 'rollback' | 'escalation' | 'background' | 'open' | 'gate' }
  /** `otherwise` is what a command would be without its condition. */
  | { readonly kind: 'manual' | 'conditional'; readonly why: string; readonly otherwise?: Classification };

/** One thing that a runbook says to do, or not to do. */
export type RunbookInstruction = Classification & {
  readonly line: number;
  readonly source: string;
  /** The instruction with its lead-in text and the commands below it. */
  readonly context: string;
  /** The headings above the instruction. */
  readonly headings: readonly string[];
};

interface Parsed {
  readonly block: RunbookBlock;
  readonly wording: RunbookProseAnalysis;
  readonly commands: readonly TranslatedCommand[];
  /** Enclosing blocks, outermost first. */
  readonly ancestors: readonly Parsed[];
  readonly descendants: Parsed[];
  readonly section: RunbookSection | null;
  next?: Parsed;
}

const isChange = ({ translation }: TranslatedCommand) => translation?.kind !== 'read-only';
const isPause = ({ words, isScripted }: TranslatedCommand) => words[0] === 'sleep' && !isScripted;
const conditional = (otherwise?: Classification): Classification => ({
  ...(otherwise && { otherwise }),
  kind: 'conditional',
  why: t`it depends on a condition that a person must judge`,
});

/** Extracts instructions from a runbook's blocks, using rules only. */
export function runbookInstructionsOf(
  blocks: readonly RunbookBlock[],
  translators: readonly CommandTranslator[],
): RunbookInstruction[] {
  const shell = new RunbookShellParser();
  const all = new Map<RunbookBlock, Parsed>();
  let last: Parsed | undefined;
  let hasChanged = false;
  for (const block of blocks) {
    const parent = block.parent === null ? undefined : all.get(block.parent);
    const ancestors = parent === undefined ? [] : [...parent.ancestors, parent];
    const commands = shellCommandsInRunbookBlock(block, shell, translators);
    const prose = commands.reduce((text, { source }) => text.replace(source, ''), block.text);
    const parsed = {
      block,
      wording: analyzeRunbookProse(prose),
      commands,
      ancestors,
      descendants: [],
      section: sectionAt(block, parent, hasChanged),
    };
    hasChanged ||= commands.some(
      ({ translation }) => translation?.kind === 'actions' || translation?.kind === 'declarable',
    );
    for (const ancestor of ancestors) ancestor.descendants.push(parsed);
    if (last !== undefined) last.next = parsed;
    all.set(block, parsed);
    last = parsed;
  }
  return withOnlyCommandAsStep([...all.values()].flatMap(instructionsIn));
}

/**
 * The condition of a runbook's only remedy describes the fault, and chooses between no alternatives. So that command becomes a
 * step. Its drafted rule asks, and whoever approves judges the condition.
 */
function withOnlyCommandAsStep(all: readonly RunbookInstruction[]): RunbookInstruction[] {
  const remedies = all.filter(({ kind }) => ['action', 'declarable', 'open', 'manual', 'conditional'].includes(kind));
  return all.map((one) => {
    if (remedies.length !== 1 || one.kind !== 'conditional' || one.otherwise === undefined) return one;
    const { line, source, context, headings } = one;
    return { ...one.otherwise, line, source, context, headings };
  });
}

/**
 * Returns the runbook section that a block belongs to. An enclosing rollback, escalation or follow-up section takes
 * precedence; otherwise the nearest heading decides.
 */
function sectionAt(
  { headings, text, form }: RunbookBlock,
  parent: Parsed | undefined,
  hasChanged: boolean,
): RunbookSection | null {
  const label = oneLineRunbookSectionOf(text);
  // A step such as "2. Rollback" is the fix itself, not an undo procedure, if no earlier step has changed anything.
  const isRemediation = label === 'rollback' && !hasChanged && form !== 'paragraph';
  const found = [...headings.map(runbookSectionOf), parent?.section ?? null, isRemediation ? null : label].filter(
    (one) => one !== null,
  );
  return found.find((one) => ['rollback', 'escalation', 'afterwards'].includes(one)) ?? found.at(-1) ?? null;
}

function instructionsIn(parsed: Parsed): RunbookInstruction[] {
  const { block, ancestors, descendants, commands } = parsed;
  const { headings } = block;
  const cases = headings.filter(
    (heading) => isAlternativeHeading(heading) || analyzeRunbookProse(heading).isConditional,
  );
  const lead = [...cases, ...ancestors.map((one) => one.block.text), block.text];
  const textOf = (one: RunbookBlock) => [one.text, ...one.code.map(({ text }) => text)];
  const joined = (parts: readonly string[]) => parts.filter((part) => part !== '').join(' ');
  const prose = block.text === '' ? null : readProse(parsed);
  const below = [...textOf(block).slice(1), ...descendants.slice(0, 20).flatMap((one) => textOf(one.block))];
  const own =
    prose === null
      ? []
      : [{ ...prose, line: block.line, source: block.text, context: joined([...lead, ...below]), headings }];
  // If the sentence itself is an instruction, do not add separate instructions for its inline commands.
  if (prose !== null && block.form !== 'code') return own;
  const lines = Map.groupBy(commands, ({ line, source }) => `${line} ${source}`).values();
  const found = lines.flatMap((inLine) => {
    const changes = inLine.filter((command) => isChange(command) || isPause(command));
    return (changes.length === 0 ? inLine.slice(0, 1) : changes).flatMap((command) => {
      const { line } = command;
      // If the command is part of a short sentence, quote the whole sentence as its source.
      const source = block.form === 'code' || block.text.length > 200 ? command.source : block.text;
      const context = joined([...lead, block.form === 'code' ? source : '']);
      return readCommand(command, inLine, parsed).map((classification) => ({
        ...classification,
        line,
        source,
        context,
        headings,
      }));
    });
  });
  return [...own, ...found];
}

function outsideProcedure({ section, ancestors, wording, block }: Parsed): Classification | null {
  if (section === 'rollback' || section === 'escalation') return { kind: section };
  if (section === 'afterwards') return { kind: 'background' };
  const isNegated = [...ancestors.map((one) => one.wording), wording, ...block.headings.map(analyzeRunbookProse)].some(
    ({ forbids }) => forbids,
  );
  return isNegated ? { kind: 'negated' } : null;
}

function isDiagnostic({ section, ancestors, wording }: Parsed): boolean {
  return (
    section === 'diagnosis' ||
    wording.isDiagnostic ||
    ancestors.some((one) => one.wording.isDiagnostic && one.wording.changes === 0)
  );
}

function isConditional({ block, ancestors, wording, section, descendants, next }: Parsed): boolean {
  const own = [...ancestors.map((one) => one.wording), wording];
  const item =
    ancestors.at(-1)?.block.form === 'step' || block.form !== 'code'
      ? descendants
      : (ancestors.at(-1)?.descendants ?? []);
  const note =
    next?.block.form === 'paragraph' && next.commands.length === 0 && next.descendants.length === 0 ? [next] : [];
  return (
    block.form === 'row' ||
    section === 'diagnosis' ||
    block.headings.some(headingListsAlternatives) ||
    own.some((one) => one.isConditional || one.isGate) ||
    block.headings.some((heading) => isAlternativeHeading(heading) || analyzeRunbookProse(heading).isConditional) ||
    [...item, ...note].some((one) => one.wording.restricts && one.block.form !== 'code')
  );
}

function readCommand(
  command: TranslatedCommand,
  inLine: readonly TranslatedCommand[],
  parsed: Parsed,
): Classification[] {
  const { translation, after, isScripted, source, comment } = command;
  if (translation?.kind === 'read-only') return [{ kind: isPause(command) ? 'pause' : 'diagnostic' }];
  const outside = outsideProcedure(parsed);
  if (outside !== null) return [outside];
  const isUnknown = translation === null || command.words.includes('exec');
  if (parsed.section === 'background' || (parsed.block.form === 'row' && translation === null))
    return [{ kind: 'background' }];
  if (isUnknown && isDiagnostic(parsed) && !mayBeMutating(source)) return [{ kind: 'diagnostic' }];
  const before = after === '&&' ? inLine.slice(0, inLine.indexOf(command)) : [];
  const checks = before.filter(
    (other) => !isChange(other) && other.after !== '$(' && !/^(cd|sleep)$/.test(other.words[0] ?? ''),
  );
  // A check in a container, as in `nginx -t && nginx -s reload`, can be a step: a failed step ends the plan.
  const checkSteps = checks.flatMap(({ translation: read }) => (read?.kind === 'read-only' && read.check) || []);
  const followsCheck = checkSteps.length < checks.length || (checks.length > 0 && before.some(isChange));
  const feedsChange = inLine.slice(inLine.indexOf(command) + 1).some((other) => other.after === '|' && isChange(other));
  if (translation?.kind === 'declarable' && (after === '|' || feedsChange))
    return [
      { kind: 'manual', why: t`a pipe cannot become a fixed argument list; put it in a script in the container` },
    ];
  const dependsOnShell = isScripted || followsCheck || after === '||' || after === '|';
  const hasCondition = isConditional(parsed) || analyzeRunbookProse(comment).isConditional;
  if (dependsOnShell || (hasCondition && translation?.kind !== 'declarable')) return [conditional()];
  if (translation === null) return [{ kind: 'open' }];
  if (translation.kind === 'unsupported') return [{ kind: 'manual', why: translation.why }];
  const texts = [...parsed.ancestors, parsed].map(({ block }) => block.text.replace(source, '').replaceAll('`', ''));
  const wording = texts.findLast((text) => /\p{L}/u.test(text)) ?? comment;
  const declarable = (declared: DeclarableCommand): Classification => ({
    kind: 'declarable',
    command: declared,
    wording,
  });
  const own =
    translation.kind === 'declarable'
      ? translation.commands.map(declarable)
      : translation.actions.map((action): Classification => ({ kind: 'action', action }));
  const steps = [...checkSteps.map(declarable), ...own];
  return hasCondition ? [conditional(steps.length === 1 ? steps[0] : undefined)] : steps;
}

/** Classifies the prose of a runbook block, ignoring its commands. Returns null if the prose adds no instruction. */
function readProse(parsed: Parsed): Classification | null {
  const { block, wording, section, descendants } = parsed;
  const commands = [parsed, ...descendants].flatMap((one) => one.commands);
  const outside = outsideProcedure(parsed);
  const isLeaf = commands.length === 0 && descendants.length === 0;
  if (block.form === 'row' || outside?.kind === 'background') return null;
  if (outside !== null) return isLeaf ? outside : null;
  const isUnderCommand =
    block.form !== 'code' && parsed.commands.length === 0 && parsed.ancestors.some((one) => one.commands.length > 0);
  if (wording.restricts && commands.length === 0 && !isUnderCommand) return conditional();
  if (wording.needsOperator)
    return wording.isConditional ? conditional() : { kind: 'manual', why: t`it needs a person` };
  if (section === 'background') return null;
  const changes =
    commands.filter(isChange).length +
    descendants.filter((one) => one.commands.length === 0 && one.wording.changes > 0).length;
  if (changes > 0)
    return wording.changes > changes ? { kind: 'manual', why: t`its text describes more than its commands do` } : null;
  if (wording.changes > 0 || wording.branches)
    return isConditional(parsed) || wording.branches ? conditional() : { kind: 'open' };
  if (/^(make sure|ensure)/i.test(block.text) && section !== 'diagnosis') return { kind: 'gate' };
  if (commands.length > 0) return null;
  if (wording.isGate && section !== 'diagnosis') return { kind: 'gate' };
  return isLeaf ? readPlainText(parsed) : null;
}

/** Classifies text that has no command and no known mutating verb. */
function readPlainText(parsed: Parsed): Classification | null {
  const { block, wording } = parsed;
  if (wording.isRemark || block.form === 'code') return null;
  if (isDiagnostic(parsed)) return wording.isDiagnostic || block.form !== 'paragraph' ? { kind: 'diagnostic' } : null;
  const isMetadata = /^[\p{L} ]{1,24}: \S|^\[[^\]]*\]\([^)]*\)$|^<[^>]*>$|^\w+$/u.test(block.text);
  const isIntroduction = block.headings.length === 0 && block.parent === null && block.form === 'paragraph';
  if ((isMetadata && block.form !== 'numbered') || isIntroduction) return null;
  return isConditional(parsed) ? conditional() : { kind: 'open' };
}
