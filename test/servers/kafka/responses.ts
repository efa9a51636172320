import { Writer } from '@platformatic/kafka';
import type { KafkaApiName, KafkaExchange } from './wire.ts';

/* Responses as specified in https://kafka.apache.org/protocol. `error` is the code that the test set for the API. */

/** The first replica in `inSync` is the leader. */
export type FakePartition = { replicas: number[]; inSync: number[]; adding?: number[] };

interface Served {
  readonly configs: Readonly<Record<string, string>>;
  readonly stored: Readonly<Record<number, readonly string[]>>;
  readonly controller: number;
  readonly listed: readonly number[];
  readonly voters: readonly { id: number; port: number }[];
  readonly topics: ReadonlyMap<string, FakePartition[]>;
  readonly groups: ReadonlyMap<string, { topic: string; committed: () => number }>;
  portOf(broker: number): number;
  offsetAt(atMs: number): number;
}

type Respond = (x: KafkaExchange, kafka: Served, asked: { readonly broker: number; readonly error: number }) => unknown;

const metadata: Respond = (x, kafka) => {
  const topics = x.readStructs(() => {}) === null ? [...kafka.topics] : [];
  x.since(3, () => x.i32(0));
  x.structs(kafka.listed, (id) => x.i32(id).string('127.0.0.1').i32(kafka.portOf(id)).string('a'));
  x.since(2, () => x.string('cluster')).i32(kafka.controller);
  x.structs(topics, ([name, partitions]) => {
    x.i16(0).string(name).since(10, x.uuid).i8(0);
    x.structs([...partitions.entries()], ([index, { replicas, inSync }]) => {
      x.i16(0)
        .i32(index)
        .i32(inSync[0] ?? -1)
        .since(7, () => x.i32(0));
      x.ints(replicas)
        .ints(inSync)
        .since(5, () => x.ints([]));
    });
    x.since(8, () => x.i32(0));
  });
  if (x.version >= 8 && x.version <= 10) x.i32(0);
};

const describeQuorum: Respond = (x, { voters }, { error }) => {
  const nowMs = Date.now();
  x.i16(error).since(2, () => x.string(''));
  x.structs(error === 0 ? ['__cluster_metadata'] : [], (name) =>
    x.string(name).structs([0], () => {
      x.i32(0)
        .i16(0)
        .since(2, () => x.string(''))
        .i32(voters[0]!.id)
        .i32(1)
        .i64(9);
      x.structs(voters, ({ id }) =>
        x
          .i32(id)
          .since(2, x.uuid)
          .i64(9)
          .since(1, () => x.i64(nowMs).i64(nowMs)),
      );
      x.structs([]);
    }),
  );
  x.since(2, () =>
    x.structs(voters, ({ id, port }) => x.i32(id).structs([0], () => x.string('C').string('127.0.0.1').i16(port))),
  );
};

const describeConfigs: Respond = (x, kafka, { error }) => {
  const asked = x.readStructs(() => [x.request.readInt8(), x.readString(), x.readValues(x.readString)] as const)!;
  const values: Record<string, string> = {
    'min.insync.replicas': '2',
    'controller.quorum.voters': kafka.voters.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join(','),
    ...kafka.configs,
  };
  x.i32(0).structs(asked, ([type, name, keys]) => {
    x.i16(error).string('').i8(type).string(name);
    x.structs(error === 0 ? keys : [], (key) => {
      x.string(key)
        .string(values[key] ?? '')
        .i8(0)
        .i8(5)
        .i8(0)
        .structs([]);
      x.since(3, () => x.i8(0).string(''));
    });
  });
};

const offsetFetch: Respond = (x, kafka) => {
  const commits = (id: string) => {
    const { topic, committed } = kafka.groups.get(id)!;
    const offset = committed();
    x.structs([topic], () =>
      x.string(topic).structs([...kafka.topics.get(topic)!.keys()], (index) =>
        x
          .i32(index)
          .i64(offset)
          .since(5, () => x.i32(0))
          .string('')
          .i16(0),
      ),
    ).i16(0);
  };
  x.since(3, () => x.i32(0));
  if (x.version < 8) return commits(x.readString());
  const asked = x.readStructs(() => [x.readString(), x.readStructs(() => {})] as const)!;
  return x.structs(asked, ([id]) => [x.string(id), commits(id)]);
};

const describeGroups: Respond = (x, kafka) =>
  x
    .since(1, () => x.i32(0))
    .structs(x.readValues(x.readString), (id) => {
      const { topic } = kafka.groups.get(id)!;
      const assignment = Writer.create().appendInt16(0).appendInt32(1).appendString(topic, false);
      assignment
        .appendArray([...kafka.topics.get(topic)!.keys()], (w, i) => w.appendInt32(i), false, false)
        .appendInt32(-1);
      x.i16(0).string(id).string('Stable').string('consumer').string('range');
      x.structs([id], () => {
        x.string(id)
          .since(4, () => x.string(''))
          .string(id)
          .string('/127.0.0.1');
        x.bytes(Buffer.alloc(0)).bytes(assignment.buffer);
      }).since(3, () => x.i32(0));
    });

const listOffsets: Respond = (x, kafka) => {
  x.request.skip(x.version >= 2 ? 5 : 4);
  const partition = () => [x.request.readInt32(), Number(x.request.skip(x.version >= 4 ? 4 : 0).readInt64())] as const;
  const asked = x.readStructs(() => [x.readString(), x.readStructs(partition)!] as const)!;
  x.since(2, () => x.i32(0)).structs(asked, ([name, partitions]) =>
    x.string(name).structs(partitions, ([index, atMs]) => {
      x.i32(index)
        .i16(0)
        .i64(-1)
        .i64(kafka.offsetAt(atMs === -1 ? Date.now() : atMs));
      x.since(4, () => x.i32(0));
    }),
  );
};

export const fakeKafkaResponses: Partial<Record<KafkaApiName, Respond>> = {
  Metadata: metadata,
  DescribeQuorum: describeQuorum,
  DescribeConfigs: describeConfigs,
  OffsetFetch: offsetFetch,
  DescribeGroups: describeGroups,
  ListOffsets: listOffsets,
  DescribeLogDirs: (x, { stored }, { error, broker }) =>
    x
      .i32(0)
      .since(3, () => x.i16(error))
      .structs(error === 0 ? ['/data'] : [], (dir) =>
        x
          .i16(0)
          .string(dir)
          .structs(stored[broker] ?? [], (topic) =>
            x.string(topic).structs([0], (index) => x.i32(index).i64(1).i64(0).i8(0)),
          )
          .since(4, () => x.i64(100).i64(90)),
      ),
  ListGroups: (x, { groups, listed }, { broker }) => {
    const own = [...groups.keys()].filter((_, i) => listed[i % listed.length] === broker);
    x.since(1, () => x.i32(0)).i16(0);
    x.structs(own, (id) =>
      x
        .string(id)
        .string('consumer')
        .since(4, () => x.string('Stable')),
    );
  },
  ListPartitionReassignments: (x, { topics }, { error }) =>
    x
      .i32(0)
      .i16(error)
      .string('')
      .structs([...topics], ([name, partitions]) =>
        x.string(name).structs(
          [...partitions.entries()].filter(([, { adding }]) => adding !== undefined),
          ([index, { replicas, adding }]) => x.i32(index).ints(replicas).ints(adding!).ints([]),
        ),
      ),
};
