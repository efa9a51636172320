import type { Integration } from '../../../agent/integration.ts';
import type { LanguageModelResponse } from '../../../agent/ports.ts';
import { listCommands } from '../../../config/commands/acceptance.ts';
import { type CommandOf, type Commands, commandsSchema, noCommands } from '../../../config/commands/schema.ts';
import type { Config, LlmConfig } from '../../../config/config.ts';
import { createChatLanguageModel } from '../../../investigate/llm/chat-model.ts';
import { promptText } from '../../../investigate/prompts.ts';
import { type CommandStep, isCommandStep, stepText } from '../../../model/actions/repair-steps.ts';
import { isSameData } from '../../../model/collections/same-data.ts';
import { extractJsonFromLlmReply } from '../../../model/investigation/reply-json.ts';
import { t } from '../../../model/messages/language.ts';
import { minuteMs } from '../../../model/time.ts';
import { sanitizeText } from '../../../views/query/sanitize.ts';
import { systemTime } from '../../system-clock.ts';
import { describeWorkloads, quoted, section } from '../commands/describe-workloads.ts';
import { type ReadApplication, readWorkloads } from '../commands/read-workloads.ts';
import { type ReadReply, readReply, replySchema } from '../commands/reply.ts';
import { type KeptEntry, keptEntryOf, type MeasuredRepair } from './exact-entry.ts';

/* Asks the model for a form of a repair that also ends the same fault under other names. */

/** One repair with the new inspections that it comes with, or why there is none. */
export type GeneralRepair = Commands | { readonly failure: string };

const limits = { maxCompletionTokens: 6_000, tokensMax: 60_000 };
const timeoutMsMin = 4 * minuteMs;
const inspectionsMax = 2;

/** It runs nothing. A reply that is refused is corrected once. */
export async function generalizeRepair(
  config: Config & { readonly llm: LlmConfig },
  integrations: readonly Integration[],
  repair: MeasuredRepair,
  present: Commands,
): Promise<GeneralRepair> {
  const { llm } = config;
  const workloads = [...new Set(repair.steps.filter(isCommandStep).map(({ workload }) => workload))];
  const seen = await readWorkloads(config, integrations, { workloads });
  if (seen.workloads.length < workloads.length)
    return { failure: seen.notes[0] ?? t`its containers could not be read` };
  const known = listCommands(present);
  const request = [describeWorkloads(seen.workloads, known, llm), '', ...describeRepair(repair)];
  let failure = '';
  for (let asked = 0; asked < 2; asked++) {
    const answer = await ask(llm, request.join('\n'));
    if (!answer.ok) return { failure: t`the model did not answer: ${answer.code}: ${sanitizeText(answer.message)}` };
    const reply = readReply(extractJsonFromLlmReply(answer.reply), seen, known);
    const general = reply ? entriesOf(reply, repair, seen, present) : t`the model's reply does not fit the schema`;
    if (typeof general !== 'string') return general;
    failure = general;
    request.push(
      ...section('your reply, and why it was refused', [quoted(answer.reply, 8_000), quoted(failure)], 12_000),
    );
  }
  return { failure };
}

function describeRepair({ cause, steps, purposes, isByHand }: MeasuredRepair): string[] {
  return [
    '## the repair to keep',
    ...section('the cause of the incident', [quoted(cause, 600)], 3_000),
    ...section(
      isByHand ? 'what a person ran' : 'its steps',
      steps.map((step) => quoted(stepText(step), 2_000)),
      16_000,
    ),
    ...section(
      'what they were for',
      purposes.map((purpose) => quoted(purpose)),
      3_000,
    ),
  ];
}

function ask(llm: LlmConfig, user: string): Promise<LanguageModelResponse> {
  const system = [promptText('draft-commands.md'), promptText('keep-repair.md')].join('\n');
  const request = { system, user, replySchema, timeoutMs: Math.max(llm.timeoutMs, timeoutMsMin), ...limits };
  return new Promise((done) => createChatLanguageModel(llm, systemTime).ask(request, done));
}

/** @returns the entries, or why the reply is refused */
function entriesOf(
  reply: ReadReply,
  repair: MeasuredRepair,
  seen: ReadApplication,
  present: Commands,
): Commands | string {
  const [refused] = reply.refused.filter(({ kind }) => kind === 'repairs' || kind === 'inspections');
  if (refused) return `${refused.name}: ${refused.why}`;
  const ofKind = (wanted: string) => reply.kept.filter(({ kind }) => kind === wanted).map(({ entry }) => entry);
  const [parts, originals] = [ofKind('repairs') as KeptEntry[], repair.steps.filter(isCommandStep)];
  const [first] = parts;
  if (first === undefined || parts.length !== originals.length)
    return t`it needs one repair for each command, which makes ${originals.length}`;
  const idOf = (name: string) => seen.workloads.find(({ service }) => [service.name, service.id].includes(name));
  if (parts.some(({ workload }, index) => idOf(workload) !== idOf(originals[index]!.workload)))
    return t`each command must stay in its workload`;
  if (reply.kept.some(({ entry }) => entry.credentials)) return t`the original needed no credential`;
  const params = Object.fromEntries(parts.flatMap((part) => Object.entries(part.params ?? {})));
  const differs = ([name, values]: [string, unknown]) => !isSameData(values, params[name]);
  if (parts.some((part) => Object.entries(part.params ?? {}).some(differs)))
    return t`two of its parameters have the same name`;
  if (Object.values(params).some((values) => 'any' in values)) return t`each parameter needs oneOf or printedBy`;
  // The container and the user stay those of the original.
  const steps = repair.steps.map((step) =>
    isCommandStep(step) ? ({ ...step, exec: parts[originals.indexOf(step)]!.exec! } satisfies CommandStep) : step,
  );
  const joined = (key: 'creates' | 'deletes') => [...new Set(parts.flatMap((part) => part[key] ?? []))].join(' ');
  const timeout = Math.max(...parts.map((part) => part.timeout ?? 0));
  const entry = keptEntryOf(repair, steps, {
    name: first.name,
    purpose: first.purpose,
    ...(joined('creates') && { creates: joined('creates').slice(0, 400).trim() }),
    ...(joined('deletes') && { deletes: joined('deletes') }),
    ...(Object.keys(params).length > 0 && { params }),
    instances: parts.every(({ instances }) => instances === 'all') ? 'all' : 'one',
    effects: [...new Set(parts.flatMap(({ effects = [] }) => effects))],
    ...(timeout > minuteMs && { timeout }),
    ...(parts.some(({ advice }) => advice === 'ask') && { advice: 'ask' }),
    ...(!isSameData(steps, repair.steps) && { measured: repair.steps.map(stepText) }),
    draftedBy: 'model',
  });
  const inspections = (ofKind('inspections') as CommandOf<'inspections'>[]).map((one) => ({
    ...one,
    keptFrom: repair.incidentId,
  }));
  if (inspections.length > inspectionsMax) return t`it has more than ${inspectionsMax} inspections`;
  return (
    whyInvalid(entry, [...present.inspections, ...inspections]) ?? { ...noCommands, inspections, repairs: [entry] }
  );
}

/** Its parts were checked one by one. The schema reads a duration only as text, and those were checked with the parts. */
function whyInvalid({ timeout: _, ...entry }: KeptEntry, inspections: Commands['inspections']): string | null {
  const file = { inspections: inspections.map(({ timeout: __, ...rest }) => rest), repairs: [entry] };
  return commandsSchema.safeParse(file).error?.issues[0]?.message ?? null;
}
