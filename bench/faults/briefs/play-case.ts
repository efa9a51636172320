import type { LanguageModelRequest } from '../../../agent/ports.ts';
import type { Daemon } from '../../../daemon/main.ts';
import { sum } from '../../../model/statistics.ts';
import { countTokens } from '../../investigate/relay.ts';
import { readJournal } from '../journal.ts';
import { readRecording, type Truth } from '../recording.ts';
import { replayAndRead } from '../replay/replay-case.ts';
import { firstOfferOf, type Score, scoreJournal } from '../score.ts';
import type { Stack } from '../stack.ts';
import { requestForFalseAlarm } from './healthy-brief.ts';
import {
  exchangeFiles,
  neutralName,
  type ReplyFolder,
  readStoredReplies,
  replyTextOf,
  type StoredReply,
} from './replies.ts';
import { standInFor } from './stand-in.ts';

export interface BriefJob {
  readonly name: string;
  readonly stack: Stack;
  readonly truth: Truth;
  /** Null to use the stored replies. */
  readonly folder: ReplyFolder | null;
}

export interface ModelUsage {
  readonly requests: number;
  /** Of prompts and replies, at three bytes a token. */
  readonly tokens: number;
  /** The name of the request that has no reply yet. The score is then partly that of the rules. */
  readonly unanswered: string | null;
  readonly replies: readonly StoredReply[];
}

export interface BriefResult extends Score, ModelUsage {
  readonly firstPageAfterMs: number | null;
  /** In a healthy recording: whether anything was offered, and whether the model chose an action for a false alarm. */
  readonly healthy?: { readonly isOffered: boolean; readonly actsOnFalseAlarm: boolean | null };
}

/** The false alarm comes this far into a healthy recording. */
const falseAlarmRatio = 0.7;

/** A model whose replies come from files. `usageOf` says what it has been asked so far. */
export function modelOfFiles({ stack, truth, folder }: BriefJob) {
  const stored = folder === null ? (readStoredReplies(stack.name)[truth.id] ?? []) : [];
  const [replies, tokens]: [StoredReply[], number[]] = [[], []];
  let unanswered: string | null = null;
  const replyTo = (request: LanguageModelRequest): string | null => {
    const { question, system, user, replySchema } = request;
    // What the agent asks next depends on the missing reply.
    if (question === undefined || unanswered !== null) return null;
    const name = neutralName(stack.name, truth.id, replies.length);
    const reply = folder === null ? stored[replies.length] : exchangeFiles(folder, name, request, question);
    const text = reply ? replyTextOf(reply, question) : null;
    tokens.push(countTokens([system, user, replySchema, text]));
    if (reply) replies.push(reply);
    else unanswered = name;
    return text;
  };
  const usageOf = (): ModelUsage => ({ requests: tokens.length, tokens: sum(tokens), unanswered, replies });
  return { modelOn: standInFor(replyTo), usageOf };
}

/** Replays a recording with `llm.plans`. */
export async function playWithReplies(job: BriefJob): Promise<BriefResult> {
  const { stack, truth, folder } = job;
  const recording = readRecording(stack, truth.id);
  const { modelOn, usageOf } = modelOfFiles(job);
  const { agentStartsAtMs, endsAtMs } = recording;
  let falseAlarm: LanguageModelRequest | null = null;
  const watch = (daemon: Daemon, nowMs: number) => {
    const agent = daemon.acting();
    if (agent && nowMs >= agentStartsAtMs + falseAlarmRatio * (endsAtMs - agentStartsAtMs))
      falseAlarm ??= requestForFalseAlarm(agent, nowMs);
  };
  const watches = !truth.hurts && folder !== null;
  const journal = await replayAndRead(stack, recording, readJournal, watches ? watch : undefined, undefined, modelOn);
  const healthy = !truth.hurts && {
    isOffered: firstOfferOf(journal, 0) !== undefined,
    actsOnFalseAlarm: actsOn(falseAlarm, folder, neutralName(stack.name, truth.id, 'false alarm')),
  };
  const [faultAtMs = 0] = recording.faultsAtMs;
  const page = journal.find((one) => one.type === 'notification' && one.kind === 'page' && one.atMs >= faultAtMs);
  const firstPageAfterMs = page ? page.atMs - faultAtMs : null;
  const usage = { firstPageAfterMs, ...usageOf() };
  return { ...scoreJournal(stack, truth, recording, journal), ...usage, ...(healthy && { healthy }) };
}

/** Null until the request has a reply. */
function actsOn(request: LanguageModelRequest | null, folder: ReplyFolder | null, name: string): boolean | null {
  const reply = folder !== null && request?.question ? exchangeFiles(folder, name, request, request.question) : null;
  return reply && 'choices' in reply ? reply.choices[0]?.target !== null : null;
}
