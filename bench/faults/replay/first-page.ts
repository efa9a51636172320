import type { NotificationMessage } from '../../../model/alerts/paging.ts';
import { OutboundHttp } from '../../../net/http-client.ts';
import { replace } from '../../../test/recordings/harness/replace.ts';
import { type BriefJob, type ModelUsage, modelOfFiles } from '../briefs/play-case.ts';
import { readJournal } from '../journal.ts';
import { readRecording } from '../recording.ts';
import { scoreResponse } from '../trials/scores.ts';
import { replayAndRead } from './replay-case.ts';

export type PageJob = BriefJob & { readonly hasModel: boolean };

export interface SentMessage extends Pick<Required<NotificationMessage>, 'kind' | 'severity' | 'title' | 'text'> {
  /** How long after the fault it was sent. */
  readonly afterMs: number;
}

export interface PageResult extends ModelUsage {
  readonly respondedAfterHarmMs: number | null;
  /** What the webhook got after the fault. */
  readonly messages: readonly SentMessage[];
}

/** Requests to it are answered in this process, since a replay's clock does not wait for a server. */
const webhookUrl = 'http://127.0.0.1/first-page';

/** Replays a recording with a webhook. */
export async function replayPages(job: PageJob): Promise<PageResult> {
  const recording = readRecording(job.stack, job.truth.id);
  const [faultAtMs = recording.agentStartsAtMs] = recording.faultsAtMs;
  const messages: SentMessage[] = [];
  const { fetch } = OutboundHttp.prototype;
  const receive: typeof fetch = async function (this: OutboundHttp, address, request) {
    if (String(address) !== webhookUrl) return fetch.call(this, address, request);
    const { kind = 'page', severity, title, text }: NotificationMessage = JSON.parse(String(request?.body));
    const afterMs = Date.now() - faultAtMs;
    if (afterMs >= 0) messages.push({ kind, severity, title, text, afterMs });
    return new Response();
  };
  using _webhook = replace(OutboundHttp.prototype, 'fetch', receive);
  const { modelOn, usageOf } = modelOfFiles(job);
  const journal = await replayAndRead(
    job.stack,
    { ...recording, addedConfig: `notify: { webhookUrl: "${webhookUrl}" }` },
    readJournal,
    undefined,
    undefined,
    job.hasModel ? modelOn : undefined,
  );
  const { respondedAfterHarmMs } = scoreResponse(journal, recording.account, faultAtMs);
  return { messages, respondedAfterHarmMs, ...usageOf() };
}
