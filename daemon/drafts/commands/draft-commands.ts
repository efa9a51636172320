import type { Integration } from '../../../agent/integration.ts';
import type { LanguageModelResponse } from '../../../agent/ports.ts';
import { type ListedCommand, listCommands } from '../../../config/commands/acceptance.ts';
import {
  type CommandOf,
  type Commands,
  commandKinds,
  isForDrafting,
  noCommands,
} from '../../../config/commands/schema.ts';
import type { Config, LlmConfig } from '../../../config/config.ts';
import { createChatLanguageModel } from '../../../investigate/llm/chat-model.ts';
import { promptText } from '../../../investigate/prompts.ts';
import { extractJsonFromLlmReply } from '../../../model/investigation/reply-json.ts';
import { t } from '../../../model/messages/language.ts';
import { minuteMs } from '../../../model/time.ts';
import { sanitizeText } from '../../../views/query/sanitize.ts';
import { systemTime } from '../../system-clock.ts';
import { describeWorkloads, maySendLogs, quoted, section } from './describe-workloads.ts';
import { type ReadApplication, type ReadOptions, readWorkloads } from './read-workloads.ts';
import { readsOf, sectionsOfReads } from './reads.ts';
import { type ReadReply, type RefusedEntry, readReply, replySchema, replySchemaWithReads } from './reply.ts';
import { commandsOf, suggestedCommands } from './suggested-commands.ts';

export interface DraftOptions extends ReadOptions {
  /** What the file holds already. Its entries are not drafted again, and their names are not used. */
  readonly present?: Commands | undefined;
}

export interface DraftedCommands {
  /** No entry is accepted. */
  readonly commands: Commands;
  /** What was left out and why, in sentences that are safe to display. */
  readonly notes: readonly string[];
  readonly tokens: number;
  /** The model has seen the output of reads, so its `unprobed` is newer than that of the file. */
  readonly hasRead: boolean;
  /** For `draftedFor`. It is empty if the model has failed. */
  readonly images: ReadApplication['images'];
}

/** A probe crosses services, so the model sees several together. */
const workloadsPerRequest = 10;
/** About 40 entries. A model writes them in two or three minutes. */
const maxCompletionTokens = 12_000;
const tokensMax = 120_000;
const timeoutMsMin = 8 * minuteMs;
/** The lengths that `commands.yaml` allows. */
const listMax = { probes: 50, inspections: 100, gauges: 100, repairs: 100, unprobed: 20 };

/** Drafts commands from the profiles, and from the model if the configuration has one. It runs only accepted reads. */
export async function draftCommands(
  config: Config,
  integrations: readonly Integration[],
  options: DraftOptions = {},
): Promise<DraftedCommands> {
  const { present = noCommands, onProgress = () => {} } = options;
  const seen = await readWorkloads(config, integrations, options);
  const known = listCommands(present);
  const drafts = suggestedCommands(
    seen.workloads.map(({ service }) => service),
    known,
  );
  const [notes, unprobed] = [[...seen.notes], new Set<string>()];
  let [tokens, images, hasRead] = [0, seen.images, false];
  const { llm } = config;
  if (llm && seen.workloads.length > 0) onProgress(disclosureOf(llm));
  for (let from = 0; llm && from < seen.workloads.length; from += workloadsPerRequest) {
    const part = { ...seen, workloads: seen.workloads.slice(from, from + workloadsPerRequest) };
    const names = part.workloads.map(({ service }) => service.name).join(', ');
    onProgress(t`Asking the model for the commands of ${names}. This may take a few minutes.`);
    const reads = readsOf(known, part);
    const read = llm.writesRepairs ? await sectionsOfReads(config, integrations, reads) : [];
    const first = await ask(llm, part, [...known, ...drafts], [], {
      read,
      mayRead: llm.writesRepairs && reads.length === 0,
    });
    tokens += first.tokens;
    if ('failure' in first) {
      notes.push(t`The model drafted no further commands: ${first.failure}`);
      images = {};
      break;
    }
    hasRead ||= read.length > 0 && options.workloads === undefined;
    drafts.push(...first.kept);
    for (const work of first.unprobed) unprobed.add(work);
    if (first.refused.length === 0) continue;
    onProgress(t`Asking the model to correct ${first.refused.map(({ name }) => name).join(', ')}.`);
    const second = await ask(llm, part, [...known, ...drafts], first.refused, { read });
    tokens += second.tokens;
    const { kept, refused } = 'failure' in second ? { kept: [], refused: [] } : second;
    for (const { name, kind, why } of first.refused) {
      const corrected = kept.find((one) => one.kind === kind && one.entry.name === name);
      if (corrected && !drafts.includes(corrected)) drafts.push(corrected);
      else notes.push(t`${name} is left out: ${refused.find((one) => one.name === name)?.why ?? why}`);
    }
  }
  const fitting = commandKinds.flatMap((kind) =>
    drafts.filter((one) => one.kind === kind).slice(0, Math.max(0, listMax[kind] - present[kind].length)),
  );
  const kept = fitting.filter((one) => hasItsInspections(one, [...known, ...fitting]));
  for (const { entry } of drafts.filter((one) => !kept.includes(one)))
    notes.push(t`${entry.name} is left out: ${t`the file has no room for it, or lacks its inspection`}`);
  const earlier = hasRead ? [] : present.unprobed;
  const added = [...new Set([...earlier, ...unprobed])].slice(earlier.length, listMax.unprobed);
  return { commands: commandsOf(kept, added), notes, tokens, images, hasRead };
}

const hasItsInspections = ({ entry }: ListedCommand, all: readonly ListedCommand[]): boolean =>
  Object.values((entry as CommandOf<'repairs'>).params ?? {}).every(
    (values) => !('printedBy' in values) || all.some((other) => other.entry.name === values.printedBy),
  );

/**
 * Asks the model to correct a probe, an inspection or a gauge that failed when it was tried. The output is sent only
 * under `llm.writesRepairs`.
 * @returns an unaccepted entry of the same name; null without a model, or if it has no other command that may be shown
 */
export async function correctCommand(
  config: Config,
  integrations: readonly Integration[],
  { kind, entry }: ListedCommand,
  tried: { readonly lines: readonly string[]; readonly problem?: string | undefined },
  present: Commands = noCommands,
): Promise<ListedCommand | null> {
  const { llm } = config;
  if (llm === null) return null;
  const seen = await readWorkloads(config, integrations, { workloads: [entry.workload] });
  if (seen.workloads.length === 0) return null;
  // The entry may rest on what was read in any workload.
  const reads = listCommands(present).filter((one) => isForDrafting(one.entry));
  const read = llm.writesRepairs ? await sectionsOfReads(config, integrations, reads) : [];
  const { name, workload, purpose, exec, user, container, creates, deletes, credentials = {} } = entry;
  const given = {
    name,
    workload,
    purpose,
    exec,
    user,
    container,
    creates,
    deletes,
    credentials: Object.keys(credentials),
  };
  const why = llm.writesRepairs ? [tried.problem ?? [], tried.lines.slice(-30)].flat().join('\n') : '';
  const failed = { kind, name, given, why: `It failed in the healthy application.\n${why}` };
  const reply = await ask(llm, seen, [], [failed], { read });
  const corrected =
    'kept' in reply ? reply.kept.find((one) => one.kind === kind && one.entry.name === name) : undefined;
  const runOf = (one: ListedCommand['entry']) => JSON.stringify([one.exec, one.user, one.container, one.timeout]);
  if (corrected === undefined || runOf(corrected.entry) === runOf(entry)) return null;
  // The owner may have chosen where a credential is kept, and how often the entry runs.
  const references = Object.entries(corrected.entry.credentials ?? {}).map(([key, to]) => [
    key,
    credentials[key] ?? to,
  ]);
  const own = {
    ...(references.length > 0 && { credentials: Object.fromEntries(references) }),
    ...('every' in entry && { every: entry.every }),
    ...('once' in entry && { once: entry.once }),
  };
  return { kind, entry: { ...corrected.entry, ...own } };
}

function disclosureOf(llm: LlmConfig): string {
  const sent = [
    t`the names of services and programs`,
    maySendLogs(llm) ? t`redacted settings and log lines` : [],
    llm.writesRepairs ? t`redacted configuration files and lists of processes` : [],
  ];
  return t`To draft commands, ${llm.model} at ${new URL(llm.baseUrl).origin} is sent: ${sent.flat().join('; ')}.`;
}

async function ask(
  llm: LlmConfig,
  seen: ReadApplication,
  present: readonly ListedCommand[],
  failed: readonly RefusedEntry[],
  { read = [], mayRead = false }: { readonly read?: readonly string[]; readonly mayRead?: boolean | undefined } = {},
): Promise<(ReadReply | { readonly failure: string }) & { readonly tokens: number }> {
  const failures = failed.flatMap(({ kind, given, why }) => {
    const lines = [quoted(JSON.stringify(given), 3_000), ...why.split('\n').map((line) => quoted(line))];
    return section(`one of the ${kind}, and why it failed`, lines, 6_000);
  });
  const description = [describeWorkloads(seen.workloads, present, llm), ...read].join('\n');
  const request = {
    system: [promptText('draft-commands.md'), ...(mayRead ? [promptText('draft-reads.md')] : [])].join('\n'),
    user: failed.length > 0 ? [description, '', '## entries that failed', ...failures].join('\n') : description,
    replySchema: mayRead ? replySchemaWithReads : replySchema,
    timeoutMs: Math.max(llm.timeoutMs, timeoutMsMin),
    maxCompletionTokens,
    tokensMax,
  };
  const model = createChatLanguageModel(llm, systemTime);
  const answer = await new Promise<LanguageModelResponse>((done) => model.ask(request, done));
  const tokens = (answer.promptTokens ?? 0) + (answer.completionTokens ?? 0);
  if (!answer.ok)
    return { tokens, failure: t`the model did not answer: ${answer.code}: ${sanitizeText(answer.message)}` };
  const reply = readReply(extractJsonFromLlmReply(answer.reply), seen, present, mayRead);
  return reply ? { ...reply, tokens } : { tokens, failure: t`the model's reply does not fit the schema` };
}
