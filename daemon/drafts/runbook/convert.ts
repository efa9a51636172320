import { actionParameterError } from '../../../agent/guard/parameters.ts';
import type { Integration } from '../../../agent/integration.ts';
import { causeCleared, diagnoseFor } from '../../../agent/plan/conditions/cause-functions.ts';
import type { LanguageModel } from '../../../agent/ports.ts';
import { declaredCauseIds } from '../../../config/causes.ts';
import type { CustomActionDeclaration } from '../../../config/custom-actions.ts';
import type { Profile } from '../../../config/profile.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import { isCustomActionName } from '../../../model/actions/custom-action.ts';
import type { CommandAction, DeclarableCommand } from '../../../model/actions/runbook-command.ts';
import { type ActionName, actionEntryOf } from '../../../model/actions.ts';
import type { UserCause } from '../../../model/conditions/user-cause.ts';
import { causeKinds } from '../../../model/incident.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { builtInIntegrations } from '../../integrations.ts';
import { type DraftStep, playbookStepsMax, playbookYaml } from '../playbook-text.ts';
import { chooseTrigger, type RunbookTrigger, runbookTriggerOriginLabels } from './choose-trigger.ts';
import { type ClusterNames, programsOf, resolveRunbookName, workloadsMentionedIn } from './cluster-names.ts';
import { declarationOf } from './declarations.ts';
import {
  findCommandProhibition,
  findRunbookProhibition,
  resolveRunbookPreconditionsAndAlternatives,
} from './instruction-context.ts';
import { type RunbookInstruction, runbookInstructionsOf } from './instructions.ts';
import { chooseActionWithLlm, chooseCauseWithLlm, type RunbookLlm } from './llm-choices.ts';
import { parseRunbookOutline, type RunbookOutline } from './markdown.ts';
import { runbookSectionOf } from './prose-analysis.ts';
import { redactRunbookText, withoutPrivateKeys } from './redact.ts';

export interface RunbookConvertOptions {
  /** Null to convert with rules only. */
  readonly model: LanguageModel | null;
  /** Name of the playbook. */
  readonly name?: string;
  /**
   * The runbook's file name. It is cited in the draft's comments, and in the page that asks an operator to do a manual
   * step.
   */
  readonly fileName?: string;
  /** The trigger cause, if the operator specifies it. */
  readonly cause?: string | null;
  /** Timeout for one LLM request. */
  readonly timeoutMs?: number;
  readonly maxCompletionTokens?: number;
  readonly integrations?: readonly Integration[];
  /** Without it, names stay as the runbook has them. */
  readonly cluster?: ClusterNames | null;
  /** The workload of commands that name none. */
  readonly workload?: string | null;
  readonly profiles?: readonly Profile[];
  /** What the configuration declares. */
  readonly causes?: readonly UserCause[] | undefined;
  readonly actions?: readonly CustomActionDeclaration[] | undefined;
}

export interface ConvertedRunbookStep {
  readonly line: number;
  readonly source: string;
  readonly action: ActionName;
  /**
   * What produced the step: a translation rule or the LLM. `manual` is the final step that pages an operator to do the
   * rest.
   */
  readonly by: 'rule' | 'model' | 'manual';
  readonly note: string | null;
}

export interface UntranslatedRunbookStep {
  readonly line: number;
  readonly source: string;
  readonly reason: keyof typeof reasons | 'manual' | 'conditional';
  readonly why: string;
}

export interface RunbookConversion {
  /** The text of `playbook.yaml`; null if the runbook has no step to run or page about. */
  readonly playbook: string | null;
  readonly trigger: RunbookTrigger | null;
  /** The actions of the playbook that the configuration has yet to declare. */
  readonly declarations: readonly CustomActionDeclaration[];
  readonly steps: readonly ConvertedRunbookStep[];
  readonly untranslated: readonly UntranslatedRunbookStep[];
  /** Requests to the model that failed, and replies that were invalid. */
  readonly modelErrors: readonly string[];
}

const reasons = {
  diagnostic: phrase('a diagnostic; it changes nothing'),
  pause: phrase('a playbook cannot pause; give the step before it an `until` condition for what it waits for'),
  negated: phrase('the runbook says not to do this'),
  rollback: phrase('in a rollback section'),
  escalation: phrase('in an escalation section'),
  background: phrase('outside the procedure'),
  'after-manual': phrase('it comes after a manual step'),
} as const;

type Step = ConvertedRunbookStep & Pick<DraftStep, 'targets' | 'params'> & { readonly scope?: string | undefined };

interface ConversionContext {
  readonly fileName: string;
  readonly llm: RunbookLlm | null;
  readonly all: readonly RunbookInstruction[];
  readonly modelErrors: string[];
  readonly title: string;
  readonly cluster: ClusterNames | null;
  readonly workload: string | null;
  readonly declarations: CustomActionDeclaration[];
}

/** Converts a runbook in Markdown to a draft playbook. It reads and writes no file. */
export async function convertRunbook(text: string, options: RunbookConvertOptions): Promise<RunbookConversion> {
  const { model, name = 'from-runbook', timeoutMs = 60_000, maxCompletionTokens = 1_000 } = options;
  const loading = (options.integrations ?? builtInIntegrations).flatMap((one) => one.runbookCommands?.() ?? []);
  const outline = parseRunbookOutline(withoutPrivateKeys(text), isSection);
  const all = resolveRunbookPreconditionsAndAlternatives(
    runbookInstructionsOf(outline.blocks, await Promise.all(loading)),
  );
  const fileName = escapeForDisplay(options.fileName ?? 'runbook', 80);
  const run: ConversionContext = {
    fileName,
    llm: model && { model, timeoutMs, maxCompletionTokens },
    all,
    modelErrors: [],
    title: outline.title ?? '',
    cluster: options.cluster ?? null,
    workload: options.workload ?? null,
    declarations: [...(options.actions ?? [])],
  };
  const { steps, untranslated } = await translate(run);
  const { modelErrors } = run;
  const declarations = run.declarations
    .slice(options.actions?.length)
    .filter((declared) => steps.some(({ action }) => action === `custom.${declared.name}`));
  if (steps.length === 0) return { playbook: null, trigger: null, declarations, steps, untranslated, modelErrors };
  const trigger = options.cause
    ? { cause: options.cause, by: 'option' as const }
    : await triggerOf(outline, steps, run, options);
  const names = triggerNamesOf(trigger, steps, run);
  const playbook = playbookYaml({
    name,
    summary: `From the runbook ${shown(outline.title ?? fileName, 150)}`.slice(0, 200),
    trigger: { causes: [trigger.cause], ...(names.length > 0 && { names }) },
    diagnose: diagnoseFor([trigger.cause]),
    triggerComment: translated(runbookTriggerOriginLabels[trigger.by]),
    steps: steps.map((step) => ({ ...step, comments: commentsOf(step, fileName) })),
    expect: steps.some(({ action }) => isCustomActionName(action) || /\.(re)?start$/.test(action))
      ? [causeCleared]
      : [],
    header: [t`Converted from ${fileName}. Review every step before you load it.`],
    footer:
      untranslated.length === 0
        ? []
        : [
            t`Not translated:`,
            ...untranslated.map(({ line, source, why }) => `${fileName}:${line}: ${source} (${why})`),
          ],
  });
  const listed = steps.map(({ line, source, action, by, note }) => ({ line, source, action, by, note }));
  return { playbook, trigger, declarations, steps: listed, untranslated, modelErrors };
}

/** A numbered heading of a word or two, such as "3. Rollback", is a section; a longer one is a step. */
function isSection(heading: string): boolean {
  const section = runbookSectionOf(heading);
  return (
    section !== null &&
    (heading.split(' ').length === 1 ||
      /^(roll.?back|escalation|post.?\w+|mitigation|immediate|common|root) \w+$/i.test(heading))
  );
}

const shown = (text: string, lengthMax = 240) => escapeForDisplay(redactRunbookText(text, lengthMax), lengthMax);

function commentsOf({ line, source, by, note }: Step, fileName: string): string[] {
  return [`${fileName}:${line}: ${source}`, ...(note === null ? [] : [by === 'manual' ? t`manual: ${note}` : note])];
}

async function translate(run: ConversionContext): Promise<{ steps: Step[]; untranslated: UntranslatedRunbookStep[] }> {
  const steps: Step[] = [];
  const untranslated: UntranslatedRunbookStep[] = [];
  for (const [index, instruction] of run.all.entries()) {
    const { line, kind } = instruction;
    const source = shown(instruction.source);
    const isSkipped = Object.hasOwn(reasons, kind);
    if (isSkipped || steps.at(-1)?.by === 'manual') {
      const reason = isSkipped ? (kind as keyof typeof reasons) : 'after-manual';
      untranslated.push({ line, source, reason, why: translated(reasons[reason]) });
      continue;
    }
    const isAtStepLimit =
      steps.length === playbookStepsMax - 1 &&
      run.all.slice(index + 1).some((one) => !Object.hasOwn(reasons, one.kind));
    const found = isAtStepLimit ? t`a playbook has at most ${playbookStepsMax} steps` : await stepOf(instruction, run);
    if (typeof found !== 'string') {
      // Skip a step that repeats the previous one. A runbook often says "Restart the pod" and then gives the command
      // for it.
      if (!isRepeat(found, steps.at(-1))) steps.push({ ...found, line, source });
      else untranslated.push({ line, source, reason: 'background', why: t`it repeats the step before it` });
      continue;
    }
    const why = shown(found);
    const summary = shown(t`Manual step, ${run.fileName}:${line}: ${instruction.context}`, 499);
    steps.push({ line, source, action: 'person.page', by: 'manual', note: why, params: { severity: 2, summary } });
    untranslated.push({ line, source, reason: kind === 'conditional' ? kind : 'manual', why });
  }
  return { steps, untranslated };
}

type Found = Omit<Step, 'line' | 'source'>;

function isRepeat(step: Found, last: Found | undefined): boolean {
  const essence = ({ action, targets, params }: Found) => JSON.stringify([action, targets, params]);
  return last !== undefined && essence(step) === essence(last);
}

/** Returns the translated step, or the reason why it must be done manually. */
async function stepOf(instruction: RunbookInstruction, run: ConversionContext): Promise<Found | string> {
  if ('why' in instruction) return instruction.why;
  if (instruction.kind === 'declarable') return byDeclaration(instruction.command, instruction.wording, run);
  const step = instruction.kind === 'action' ? byRule(instruction.action) : await byModel(instruction, run);
  if (typeof step === 'string') return step;
  const written = instruction.kind === 'action' ? instruction.action : { action: step.action, name: null };
  const forbidden = findRunbookProhibition(written, run.all);
  if (forbidden !== undefined) return t`line ${forbidden.line} may forbid it`;
  const literals = Object.entries(step.params).filter(([, value]) => typeof value === 'number');
  const wrong = literals.find(([key, value]) => actionParameterError(step.action, key, value) !== null);
  return wrong === undefined ? withClusterNames(step, run.cluster) : t`${wrong[0]} is out of range for ${step.action}`;
}

function withClusterNames(step: Found, cluster: ClusterNames | null): Found {
  const { action, scope, targets, note } = step;
  if (cluster === null || scope === undefined || !/^(instance|workload)\./.test(action)) return step;
  const { workload, instance = workload, warning } = resolveRunbookName(scope, cluster);
  if (warning !== undefined) return { ...step, note: noteOf(note, warning) };
  return {
    ...step,
    scope: instance,
    targets: targets && { ...targets, name: action.startsWith('instance.') ? instance : workload },
  };
}

const noteOf = (...parts: (string | null | undefined)[]) => shown(parts.filter(Boolean).join('; ')) || null;

function byDeclaration(command: DeclarableCommand, wording: string, run: ConversionContext): Found | string {
  const forbidden = findCommandProhibition(command, run.all);
  if (forbidden !== undefined) return t`line ${forbidden.line} may forbid it`;
  const found = declarationOf(command, wording, run);
  if (typeof found === 'string') return found;
  const { declaration, target } = found;
  if (!run.declarations.includes(declaration)) run.declarations.push(declaration);
  return {
    action: `custom.${declaration.name}`,
    targets: target.instance === undefined ? undefined : { type: 'instance', from: 'named', name: target.instance },
    params: {},
    by: 'rule',
    note: noteOf(command.note, target.warning),
    scope: target.workload,
  };
}

function byRule({ action, name: written, idPrefix = '', workload, params = {}, note }: CommandAction): Found {
  const name = written === null ? null : idPrefix + written;
  const isInstance = actionEntryOf(action).targetKind === 'instance';
  const targets = name === null ? undefined : { from: 'named' as const, name, ...(isInstance && { maxItems: 10 }) };
  const asItIs = (bound: string) => ({ value: `workload.${bound}(target.workload)`, min: 0, max: 10_000 });
  const values = Object.entries(params).map(([key, value]) => [
    key,
    value === null && action === 'workload.set-autoscaler' ? asItIs(key) : value,
  ]);
  return {
    action,
    targets,
    params: Object.fromEntries(values),
    by: 'rule',
    note: note === undefined ? null : shown(note),
    scope: name ?? workload,
  };
}

async function byModel(
  { context }: RunbookInstruction,
  { llm, modelErrors }: ConversionContext,
): Promise<Found | string> {
  if (llm === null) return t`no rule translates it, and no model is configured`;
  const chosen = await chooseActionWithLlm(redactRunbookText(context, 1_000), llm);
  if (!chosen.ok) {
    modelErrors.push(shown(chosen.why));
    return chosen.why;
  }
  if (chosen.value === null) return t`the model found no action for it`;
  return { ...chosen.value, by: 'model', note: t`chosen by the model ${shown(chosen.model, 80)}; review it` };
}

/** The workloads whose faults may trigger the playbook; empty for all. */
function triggerNamesOf({ by }: RunbookTrigger, steps: readonly Step[], run: ConversionContext): string[] {
  const targets = steps.flatMap(({ scope }) => scope ?? []);
  // A node's fault belongs to no workload, and an alert need not name one.
  if (targets.length === 0 || by === 'alert' || steps.some(({ action }) => action.startsWith('node.'))) return [];
  // "API errors: flush the cache" repairs one workload for the fault of another.
  const [subject = []] = workloadsMentionedIn(run.title, run.cluster);
  return [...new Set([subject, targets].flat())];
}

function triggerOf(
  { blocks }: RunbookOutline,
  steps: readonly Step[],
  { llm, modelErrors, fileName, title, cluster }: ConversionContext,
  { integrations = builtInIntegrations, profiles = builtInProfiles(), causes = [] }: RunbookConvertOptions,
): Promise<RunbookTrigger> {
  const { line: firstLine = 0, action = 'person.page' } = steps[0] ?? {};
  const before = blocks.filter(({ line }) => line < firstLine);
  const prose = [fileName.replace(/[-_]/g, ' '), ...before.flatMap(({ text }) => text || []).slice(0, 8)];
  const quoted = before.flatMap(({ code }) => code.map(({ text }) => text)).slice(0, 20);
  const sources = steps.map(({ source }) => source);
  const fault = {
    title: title.slice(0, 1_000),
    opening: prose.map((text) => text.slice(0, 1_000)),
    quoted: quoted.map((text) => text.slice(0, 1_000)),
    steps: steps.map((step) => `${step.source} ${step.action}`).join(' '),
    programs: steps.flatMap(({ scope = '' }) => programsOf(scope, cluster)),
  };
  const ofProfiles = profiles.flatMap(({ conditions }) => conditions.map(({ id }) => id));
  const ids = [...causeKinds, ...declaredCauseIds(integrations, causes), ...ofProfiles];
  return chooseTrigger(fault, action, { ids, profiles, causes }, async () => {
    const about = [title, ...prose, ...sources].map((text) => redactRunbookText(text, 300));
    const chosen = llm && (await chooseCauseWithLlm(about.join('\n').slice(0, 1_500), llm));
    if (chosen?.ok === false) modelErrors.push(shown(chosen.why));
    return chosen?.ok ? chosen.value : null;
  });
}
