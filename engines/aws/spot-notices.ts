import { DeleteMessageBatchCommand, type Message, ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import { z } from 'zod';
import type { Clock } from '../../agent/ports.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import type { AwsClients } from './clients.ts';

const interruption = 'EC2 Spot Instance Interruption Warning';
const event = z.object({
  source: z.literal('aws.ec2'),
  'detail-type': z.enum([interruption, 'EC2 Instance Rebalance Recommendation']),
  time: z.iso.datetime({ offset: true }).transform(Date.parse),
  detail: z.object({ 'instance-id': z.string().max(64) }),
});

/**
 * Expected time from a Spot notice to the interruption. AWS sends the warning two minutes ahead; a rebalance
 * recommendation comes at least as early.
 */
const leadMs = 120_000;
/**
 * How long a Spot notice stays in the SQS queue before it is deleted, so that a restarted or standby agent can still
 * read it.
 */
const retentionMs = 900_000;
const batchesMax = 20;

interface Notice {
  readonly isInterruption: boolean;
  readonly atMs: number;
}

/** Spot notices from an SQS queue that EventBridge feeds. */
export class SpotNotices {
  readonly #clients: AwsClients;
  readonly #queueUrl: string;
  readonly #clock: Clock;
  readonly #notices = new Map<string, Notice>();

  constructor(clients: AwsClients, queueUrl: string, clock: Clock) {
    this.#clients = clients;
    this.#queueUrl = queueUrl;
    this.#clock = clock;
  }

  async receive(signal: AbortSignal): Promise<void> {
    const seen = new Set<string | undefined>();
    for (let batch = 0; batch < batchesMax; batch += 1) {
      // Hide received messages for 2 s, so that the next batch returns different messages.
      const messages = (await this.peek(2, signal)).filter(({ MessageId }) => !seen.has(MessageId));
      if (messages.length === 0) return;
      for (const message of messages) {
        seen.add(message.MessageId);
        this.#note(message);
      }
      await this.#deleteOld(messages, signal);
    }
  }

  /** A 1 s long poll makes SQS query all of its servers; a short poll of a nearly empty queue often returns nothing. */
  async peek(hiddenSeconds: number, signal: AbortSignal): Promise<Message[]> {
    const command = new ReceiveMessageCommand({
      QueueUrl: this.#queueUrl,
      MaxNumberOfMessages: 10,
      VisibilityTimeout: hiddenSeconds,
      WaitTimeSeconds: 1,
      MessageSystemAttributeNames: ['SentTimestamp'],
    });
    const { sqs } = this.#clients;
    return (
      (await this.#clients.read('sqs:ReceiveMessage', signal, (options) => sqs.send(command, options))).Messages ?? []
    );
  }

  #note({ Body = '' }: Message): void {
    const { data } = event.safeParse(tryParseJson(Body));
    if (data === undefined) return;
    const [id, isInterruption] = [data.detail['instance-id'], data['detail-type'] === interruption];
    const known = this.#notices.get(id);
    if (!known || (isInterruption && !known.isInterruption))
      this.#notices.set(id, { isInterruption, atMs: data.time + leadMs });
  }

  async #deleteOld(messages: readonly Message[], signal: AbortSignal): Promise<void> {
    const old = messages.filter(
      ({ Attributes }) => this.#clock.nowMs() - Number(Attributes?.SentTimestamp) > retentionMs,
    );
    if (old.length === 0) return;
    const Entries = old.map(({ ReceiptHandle }, index) => ({ Id: String(index), ReceiptHandle }));
    const command = new DeleteMessageBatchCommand({ QueueUrl: this.#queueUrl, Entries });
    await this.#clients.read('sqs:DeleteMessage', signal, (options) => this.#clients.sqs.send(command, options));
  }

  /** Drops notices for instances outside the groups; the queue receives notices for the whole region. */
  forgetOthers(members: readonly string[]): void {
    const memberIds = new Set(members);
    for (const id of this.#notices.keys()) if (!memberIds.has(id)) this.#notices.delete(id);
  }

  interruptionAtMs(id: string, countsRebalance: boolean): number | undefined {
    const notice = this.#notices.get(id);
    return notice?.isInterruption || countsRebalance ? notice?.atMs : undefined;
  }
}
