import { isDeepStrictEqual } from 'node:util';
import { readAskStream } from '../../../api/read-progress.ts';
import type {
  InvestigationAnswer,
  InvestigationProgress,
  InvestigationToolCall,
} from '../../../model/investigation/investigation.ts';
import { investigationToolNames } from '../../../model/investigation/investigation-tools.ts';
import { t } from '../../../model/messages/language.ts';
import {
  type AnswerPart,
  answerLanguage,
  answerRowText,
  newAnswerParts,
  toolCallProgressText,
} from '../../../views/answers/answer-parts.ts';
import { writtenTerminalLines } from '../../../views/written-text.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow, streamFromDaemon } from '../../daemon-client.ts';
import { withLocalInvestigator } from '../../investigations.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  textLayoutOf,
  textOption,
  usageError,
} from '../../io.ts';

export async function askCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  if (args.length === 0 && io.ask !== null) return (await import('../chat/chat.ts')).chatCommand(io);
  if (args.length === 0)
    throw usageError(
      'command line',
      t`missing required argument '${'question'}'`,
      `homeostat ask '${t`what should I do?`}'`,
    );
  const config = loadConfig(io);
  const [text, model, follows] = [args.join(' '), textOption(options, 'model') ?? undefined, options.follow === true];
  let shown: InvestigationAnswer | null = null;
  const onProgress = (progress: InvestigationProgress) => {
    if (progress.type === 'look') return io.log(toolCallProgressText(progress, answerLanguage(text)));
    if (!io.json) io.out(answerText(progress.answer, shown, textLayoutOf(io).width));
    if (progress.type === 'rules') io.log(t`waiting for the model; Ctrl-C cancels it`);
    shown = progress.answer;
  };
  const body = { text, follows, model, conversation: 'cli' };
  let answer = await streamFromDaemon(config, '/v1/ask', body, (response) => readAskStream(response, onProgress));
  if (answer === null) {
    if (![undefined, 'none', config.llm?.model].includes(model))
      throw usageError('--model', t`"${model}" is not configured`, t`use none, or the model in llm.model`);
    io.log(t`the daemon is not reachable; this was read from the journal file`);
    // Allow every read: a user who can open the state directory already has access to all its data.
    const asked = {
      text,
      follows,
      place: 'cli',
      reader: { id: 'owner', mayRead: () => true },
      rulesOnly: model === 'none',
    };
    answer = await withLocalInvestigator(io, config, (investigations) => investigations.ask(asked, onProgress));
  }
  if (io.json) io.out(JSON.stringify(answer, null, 2));
  return exitCodes.done;
}

function answerText(answer: InvestigationAnswer, earlier: InvestigationAnswer | null, width: number): string {
  const partText = ({ heading, rows, written = [] }: AnswerPart) =>
    [
      heading.toUpperCase(),
      ...writtenTerminalLines(written, '  ', width),
      ...rows.map(({ command, ...row }) => `  ${answerRowText(row)}${command ? `\n    ${command}` : ''}`),
    ].join('\n');
  const { id, model, tokens, cost } = answer;
  const usage = model && t`${id}: ${model.name}, ${tokens} tokens${cost > 0 ? t`, cost ${cost.toFixed(4)}` : ''}`;
  return `\n${[earlier?.answer !== answer.answer && answer.answer, ...newAnswerParts(earlier, answer).map(partText), usage].filter(Boolean).join('\n\n')}`;
}

/** `homeostat look`: runs one investigator tool on an entity or an incident, and prints the facts that it finds. */
export async function investigatorToolCommand(
  io: CliIo,
  [tool = '', about]: readonly string[],
  options: CliOptions,
): Promise<number> {
  if (!investigationToolNames.some((name) => name === tool))
    throw usageError('tool', t`"${tool}" is not a tool`, t`one of ${investigationToolNames.join(', ')}`);
  const config = loadConfig(io);
  const subject =
    { object: 'object', objects: 'kind', file: 'object', promql: 'query', log_store: 'query', metrics: 'search' }[
      tool
    ] ?? 'entity';
  const params = {
    tool,
    [/^(INC|D)-\d+$/i.test(about ?? '') ? 'incident' : subject]: about,
    ...(options.search !== undefined && { search: options.search }),
    namespace: options.namespace,
    minutes: options.minutes,
  };
  const query = new URLSearchParams(
    Object.entries(params).filter((pair): pair is [string, string] => typeof pair[1] === 'string'),
  );
  const answer = await getFromDaemon(config, `/v1/look?${query}`);
  if (answer === null) throw noDaemonError(config);
  const found = responseBodyOrThrow(answer) as InvestigationToolCall;
  if (found.problem !== null) throw notFoundError(tool, found.problem);
  printResult(io, found, () => factLines(found).join('\n'));
  return exitCodes.done;
}

function factLines({ facts, leftOut, problem, note }: InvestigationToolCall): string[] {
  const lines = facts.map(({ id, text }) => answerRowText({ text, evidence: [id] }));
  if (lines.length === 0) return [problem ?? note ?? t`nothing`];
  return [...lines, ...(leftOut === 0 ? [] : [t`and ${leftOut} more`]), ...(note ? [note] : [])];
}

/**
 * `homeostat transcript replay`: rebuilds a past investigation's answer from the saved LLM reply, without calling the
 * LLM. Exit code 8 if the answer now differs.
 */
export async function replayLlmTranscriptCommand(io: CliIo, [id = '']: readonly string[]): Promise<number> {
  const number = Number(id.replace(/^Q-/i, ''));
  const transcript = await withLocalInvestigator(io, { ...loadConfig(io), llm: null }, ({ store }) =>
    store.transcript(number),
  );
  if (transcript === null)
    throw notFoundError(
      'transcripts',
      t`there is no ${id}`,
      t`each answer shows its id, such as Q-7; transcripts are kept for 30 days`,
    );
  const { mergeValidatedLlmReply } = await import('../../../investigate/questions/check-reply.ts');
  const { finalAnswer } = await import('../../../investigate/questions/combine-answers.ts');
  const { withPresentState } = await import('../../../investigate/questions/present-state.ts');
  const { question, looks, ruled, direct, exchange, answer } = transcript;
  const checked = exchange === null ? ruled : mergeValidatedLlmReply({ ...exchange, ruled, looks });
  const today = {
    ...withPresentState(finalAnswer(checked, direct, transcript.modelLeads), transcript.present),
    // The engine checked it, and cannot be asked about the past.
    ...(answer.written && { written: answer.written }),
    id: answer.id,
    tokens: answer.tokens,
    cost: answer.cost,
  };
  const same = isDeepStrictEqual(today, answer);
  printResult(io, { transcript, today, same }, () =>
    [
      `> ${question}`,
      ...looks.flatMap((one) => [`${one.by}: ${one.tool} ${one.about}`, ...factLines(one).map((line) => `  ${line}`)]),
      answerText(today, null, textLayoutOf(io).width),
      same ? t`\nchecked again: the same answer` : t`\nchecked again: not the answer that was given; -o json has both`,
    ].join('\n'),
  );
  return same ? exitCodes.done : exitCodes.findings;
}
