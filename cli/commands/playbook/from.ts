import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { closestMatch } from '../../../config/closest-match.ts';
import { configAdditions, policyAdditions } from '../../../daemon/drafts/additions.ts';
import { learnPlaybookFrom, whyPlaybookCannotBeLearned } from '../../../daemon/drafts/decision/learn.ts';
import { runbookTriggerOriginLabels } from '../../../daemon/drafts/runbook/choose-trigger.ts';
import {
  convertRunbook,
  type RunbookConversion,
  type RunbookConvertOptions,
} from '../../../daemon/drafts/runbook/convert.ts';
import { causeKinds } from '../../../model/incident.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { decisionView } from '../../../views/decision.ts';
import { incidentView } from '../../../views/incident.ts';
import type { ApiInventoryView } from '../../../views/inventory.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon } from '../../daemon-client.ts';
import { parseDecisionIdArgument } from '../../ids.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  printResult,
  requiredOption,
  textOption,
  usageError,
} from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { draftDeclarationsFile, resolvePlaybookDraftFolder, writePlaybookDraft } from './draft-files.ts';
import { hasConfigFile, loadDeclaredCauseKinds, playbookParser } from './playbook-files.ts';
import { readRunbook } from './runbook-file.ts';
import { readRunbookSurroundings } from './surroundings.ts';

const rulesFile = 'rules.yaml';

interface PlaybookDraft {
  readonly name: string;
  readonly from: string;
  readonly files: Readonly<Record<string, string>>;
  /** Details for `-o json`; `lines` holds the same as text. */
  readonly details: object;
  readonly lines: readonly string[];
}

/** `homeostat playbook new --from`: drafts a playbook from a past decision or a Markdown runbook. */
export async function draftPlaybookCommand(io: CliIo, given: string, options: CliOptions): Promise<number> {
  const source = requiredOption(options, 'from');
  const isDecision = /^(d-)?\d+(\.\d+)?$/i.test(source) && !existsSync(resolve(io.workDir, source));
  const unused = ['like', 'when', ...(isDecision ? ['cause', 'workload'] : [])].find(
    (option) => options[option] !== undefined,
  );
  if (unused !== undefined)
    throw usageError(`--${unused}`, t`--${unused} cannot be combined with --from ${source}`, t`edit the draft instead`);
  const name = textOption(options, 'name');
  if (name !== null && !/^[a-z][a-z0-9-]{0,99}$/.test(name))
    throw usageError('--name', t`"${name}" is not a playbook name`, t`Lower-case words with dashes.`);
  const drafted = isDecision
    ? await fromDecision(io, source, name)
    : await fromRunbook(io, source, name, given, options);
  const folder = resolvePlaybookDraftFolder(io, given, drafted.name);
  const file = resolve(io.workDir, folder, 'playbook.yaml');
  const parsed = playbookParser(io)(drafted.files['playbook.yaml']!, file, drafted.files[draftDeclarationsFile]);
  if (!parsed.ok) throw new CliError(exitCodes.failed, parsed.problems);
  writePlaybookDraft(io, folder, drafted.files);
  const actions = [...new Set(parsed.playbook.steps.map(({ action }) => action))];
  const next = nextSteps(folder, drafted, actions, parsed.playbook.tests.length > 0);
  const files = Object.keys(drafted.files).map((one) => resolve(io.workDir, folder, one));
  printResult(
    io,
    { name: drafted.name, file, from: drafted.from, draft: true, files, actions, ...drafted.details, next },
    () =>
      [
        t`wrote the draft ${join(folder, 'playbook.yaml')}; the daemon does not load it`,
        ...drafted.lines,
        '',
        t`Next steps:`,
        ...next.map((step, index) => `  ${index + 1}. ${step}`),
      ].join('\n'),
  );
  return exitCodes.done;
}

function nextSteps(folder: string, { files }: PlaybookDraft, actions: readonly string[], hasTests: boolean): string[] {
  const [path, target] = [shellQuote(folder), shellQuote(dirname(dirname(folder)))];
  return [
    t`Review the trigger and every step.`,
    `homeostat playbook ${hasTests ? 'test' : 'lint'} ${path}`,
    ...(draftDeclarationsFile in files
      ? [t`Copy the entries of ${join(folder, draftDeclarationsFile)} into homeostat.yaml.`]
      : []),
    rulesFile in files
      ? t`Copy the rules of ${join(folder, rulesFile)} into the policy.`
      : t`Add a policy rule for ${actions.join(', ')}.`,
    `mv ${path} ${target}`,
    t`List ${target} under extraPlaybooks: in homeostat.yaml, run homeostat doctor, and restart the daemon.`,
  ];
}

async function fromDecision(io: CliIo, source: string, name: string | null): Promise<PlaybookDraft> {
  const [id, config] = [parseDecisionIdArgument(source), loadConfig(io)];
  const refusal = (message: string) =>
    new CliError(exitCodes.failed, {
      code: 'DECISION_NOT_LEARNABLE',
      message,
      where: '--from',
      hint: `homeostat why ${id}`,
    });
  const decision = await readViewFromDaemonOrJournal(io, config, `/v1/decisions/${id}`, (knowledge) =>
    decisionView(knowledge, id),
  );
  const why = whyPlaybookCannotBeLearned(decision);
  if (why !== null) throw refusal(why);
  const { incidentId } = decision.plan;
  const quiet = { ...io, log: () => {} };
  const incident = await readViewFromDaemonOrJournal(quiet, config, `/v1/incidents/${incidentId}`, (known) =>
    incidentView(known, incidentId, io.nowMs()),
  );
  const answer = await getFromDaemon(config, '/v1/inventory');
  const inventory = answer?.status === 200 ? (answer.body as ApiInventoryView) : null;
  const learned = learnPlaybookFrom({ decision, incident, inventory }, name, loadDeclaredCauseKinds(io));
  if (typeof learned === 'string') throw refusal(learned);
  const actions = [...new Set(decision.plan.steps.map(({ action }) => action.name))];
  const files = { ...learned.files, [rulesFile]: policyAdditions(learned.name, actions) };
  return { ...learned, files, from: id, details: { notes: learned.notes }, lines: learned.notes };
}

async function fromRunbook(
  io: CliIo,
  source: string,
  chosen: string | null,
  given: string,
  options: CliOptions,
): Promise<PlaybookDraft> {
  const [text, fileName] = [readRunbook(io, source), basename(source)];
  const stem =
    fileName
      .toLowerCase()
      .replace(/\.\w+$/, '')
      .match(/[a-z0-9]+/g) ?? [];
  const name = chosen ?? ['runbook', ...stem.filter((word) => word !== 'runbook')].join('-').slice(0, 100);
  // Validate the target folder before paying for an LLM call.
  resolvePlaybookDraftFolder(io, given, name);
  const settings = {
    name,
    fileName,
    cause: causeOption(io, options),
    integrations: io.integrations,
    workload: textOption(options, 'workload'),
    ...(await readRunbookSurroundings(io)),
  };
  const { playbook, ...details } = await convertRunbook(text, { ...settings, ...(await modelOption(io, options)) });
  for (const error of details.modelErrors) io.log(error);
  if (playbook !== null) {
    const { declarations, trigger, steps } = details;
    const additions = configAdditions(declarations, trigger?.declaration ? [trigger.declaration] : []);
    const rules = policyAdditions(name, [...new Set(steps.map(({ action }) => action))]);
    const files = {
      'playbook.yaml': playbook,
      ...(additions && { [draftDeclarationsFile]: additions }),
      [rulesFile]: rules,
    };
    const shown = (heading: string, yaml: string | null) => (yaml === null ? [] : ['', heading, yaml.trimEnd()]);
    const lines = [
      ...conversionLines(details),
      ...shown(`# ${t`Add to homeostat.yaml`}`, additions),
      ...shown(`# ${t`Add to the policy`}`, rules),
    ];
    return { name, from: source, files, details, lines };
  }
  const problem = {
    code: 'RUNBOOK_NO_STEPS',
    message: t`${source} has no step that changes anything or needs a person`,
    where: source,
  };
  const listed = details.untranslated.slice(0, 20).map(({ line, source: text, why }) => ({
    code: 'RUNBOOK_NOT_TRANSLATED',
    message: text,
    where: `${source}:${line}`,
    hint: why,
  }));
  throw new CliError(exitCodes.usage, [
    { ...problem, hint: t`list the remediation under a heading such as "Mitigation"` },
    ...listed,
  ]);
}

function causeOption(io: CliIo, options: CliOptions): string | null {
  const [cause, known] = [textOption(options, 'cause'), [...causeKinds, ...loadDeclaredCauseKinds(io)]];
  if (cause === null || known.includes(cause)) return cause;
  const near = closestMatch(cause, known);
  throw usageError(
    '--cause',
    t`"${cause}" is not a kind of cause`,
    near === null ? t`one of ${known.join(', ')}` : t`did you mean ${near}?`,
  );
}

async function modelOption(
  io: CliIo,
  options: CliOptions,
): Promise<Pick<RunbookConvertOptions, 'model' | 'timeoutMs'>> {
  const wanted = textOption(options, 'model');
  const config = wanted === 'none' || !hasConfigFile(io) ? null : loadConfig(io);
  if (wanted !== null && wanted !== 'none' && wanted !== config?.llm?.model)
    throw usageError(
      '--model',
      t`the model ${wanted} is not configured`,
      t`give none, or the model under llm: in homeostat.yaml`,
    );
  if (config?.llm == null) return { model: null };
  const { createLlmClientFromConfig } = await import('../../../daemon/main.ts');
  // Allow a longer timeout, since no incident is waiting for this response.
  return { model: await createLlmClientFromConfig(config), timeoutMs: Math.max(config.llm.timeoutMs, 60_000) };
}

function conversionLines({ trigger, steps, untranslated }: Omit<RunbookConversion, 'playbook'>): string[] {
  const at = (line: number) => t`line ${line}`;
  return [
    t`trigger: ${trigger!.cause} (${translated(runbookTriggerOriginLabels[trigger!.by])})`,
    '',
    t`Steps:`,
    ...steps.flatMap(({ line, source, action, note }) => [
      `  ${at(line)}: ${source}`,
      `    -> ${action}${note === null ? '' : ` (${note})`}`,
    ]),
    ...(untranslated.length === 0 ? [] : ['', t`Not translated:`]),
    ...untranslated.map(({ line, source, why }) => `  ${at(line)}: ${source} (${why})`),
  ];
}
