import { hash } from 'node:crypto';
import { type Connection, protocolAPIsById, Reader } from '@platformatic/kafka';
import type { listOffsetsV7 } from '@platformatic/kafka/apis';
import * as apis from '../../../engines/kafka/apis.ts';
import { earliestOffsetTime, latestOffsetTime } from '../../../engines/kafka/read-groups.ts';

/*
 * The agent asks some questions only about the partitions that it suspects. If those were recorded as asked, every change
 * of the analysis would need a new recording. So at each poll, the recorder asks them about all partitions: the survey.
 */

export interface KafkaRequest {
  readonly name: string;
  /** `poll`: sent at every poll. `setting`: sent on a timer of its own. `surveyed`: answered from the survey. */
  readonly kind: 'poll' | 'setting' | 'surveyed';
  /** Of ListOffsets. */
  readonly topics?: readonly string[];
  readonly timestamp?: number;
}

export const offsetsRequest = (timestamp: number, isolation = 0) => `ListOffsets ${timestamp} isolation ${isolation}`;
/** An empty or null list of topics, and the tagged fields. */
const noTopicsBytes = 2;

export function classifyKafkaRequest(key: number, version: number, body: Buffer): KafkaRequest {
  const api = `${protocolAPIsById[key]}`;
  if (api === 'ListOffsets' && version >= 6) return classifyListOffsets(Reader.from(body));
  const asksSizes = api === 'DescribeLogDirs' && (body.length > noTopicsBytes || body[0] === 0);
  if (asksSizes || /Producers|Transactions/.test(api)) return { name: api, kind: 'surveyed' };
  const name = `${api} v${version} ${hash('sha1', body).slice(0, 8)}`;
  return { name, kind: /Configs|Acls|Quotas/.test(api) ? 'setting' : 'poll' };
}

function classifyListOffsets(body: Reader): KafkaRequest {
  const isolation = body.skip(4).readInt8();
  const asked = body.readArray(() => ({
    topic: body.readString(),
    times: body.readArray(() => body.skip(8).readInt64()),
  }));
  const timestamp = Number(asked[0]?.times[0]);
  const name = offsetsRequest(timestamp, isolation);
  const kind = name === offsetsRequest(latestOffsetTime) ? 'poll' : 'surveyed';
  return { name, kind, timestamp, topics: asked.map(({ topic }) => topic) };
}

/** A failure is part of the recording, so none is thrown. */
export async function surveyBroker(connection: Connection, { topics }: listOffsetsV7.ListOffsetsResponse) {
  const all = topics.map(({ name, partitions }) => ({
    name,
    partitionIndexes: partitions.map(({ partitionIndex }) => partitionIndex),
  }));
  const at = (time: number) =>
    all.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        currentLeaderEpoch: -1,
        timestamp: BigInt(time),
      })),
    }));
  await Promise.allSettled([
    apis.listOffsets.send(connection, -1, 1, at(latestOffsetTime)),
    apis.listOffsets.send(connection, -1, 0, at(earliestOffsetTime)),
    apis.describeProducersApi.send(connection, all),
    apis.describeLogDirs.send(connection, null),
    apis.listTransactionsApi.send(connection, ['Ongoing'], [], -1n, null).then(({ transactionStates }) =>
      apis.describeTransactionsApi.send(
        connection,
        transactionStates.map(({ transactionalId }) => transactionalId),
      ),
    ),
  ]);
}
