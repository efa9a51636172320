import { Admin } from '@platformatic/kafka';

import { until } from '../fixture/until.ts';
import { type EngineExample, type ExampleAgent, waitTimeoutMs } from './example.ts';

export interface EngineFault {
  readonly begin: (example: EngineExample) => Promise<unknown>;
  /** Matches all expected actions, each as `ACTION TARGET`, sorted. */
  readonly acts: RegExp;
  /** Set if the remediation needs approval. */
  readonly asks?: true;
  /** Waits for what the agent must have seen before the fault. */
  readonly untilWatched?: (agent: ExampleAgent) => Promise<unknown>;
  /** A script that must succeed after the remediation. */
  readonly shows?: string;
  readonly end?: (example: EngineExample) => Promise<unknown>;
}

const run = (script: string) => (example: EngineExample) => example.sh(script);
const flag = (name: string) => ({ begin: run(`touch .run/faults/${name}`), end: run(`rm -f .run/faults/${name}`) });

const signalled = (signal: 'KILL' | 'STOP', members: string[], afterwards = ''): EngineFault => ({
  begin: (example) => example.signal(signal, ...members),
  acts: new RegExp(`^${members.map((one) => `instance.(re)?start \\w+-${one}`).join(', ')}${afterwards}$`),
});

const [flink, spark, yarn] = [
  'http://172.28.11.21:8081',
  'http://172.28.12.11:8080',
  'http://172.28.13.12:8088/ws/v1/cluster',
];
const elects = '(, replica.elect-preferred \\S+)?';

export const takeSavepointScript = `
  job=$(curl -s ${flink}/jobs | grep -oP '\\w{32}(?=","status":"RUNNING)')
  id=$(curl -s ${flink}/jobs/$job/savepoints -d '{}' | grep -oP '\\w{32}')
  timeout 60 bash -c "until curl -s ${flink}/jobs/$job/savepoints/$id | grep location; do sleep 0.5; done"`;

/** A run that was never read may be a stream, so its restart asks. On a busy machine, a driver's first answers come too late. */
const afterDriverIsRead = {
  async untilWatched(agent: ExampleAgent) {
    let described = '';
    const isRead = async () => {
      const { code, stdout, stderr } = await agent.cli('describe', 'job/sums');
      described = stdout + stderr;
      return code === 0 && /executor \S+ on /.test(stdout) && !stdout.includes('not diagnosed in full');
    };
    await until('the agent has read the driver', waitTimeoutMs, isRead, () => described, 5_000);
  },
};

async function sparkWorkers(example: EngineExample) {
  const { activedrivers } = JSON.parse(await example.sh(`curl -s ${spark}/json/`));
  const [withDriver, without] = activedrivers[0].worker.includes('.21-') ? [1, 2] : [2, 1];
  return { withDriver: `worker-${withDriver}`, without: `worker-${without}` };
}

export const submitToYarnScript = `
  id=$(curl -s -X POST '${yarn}/apps/new-application?user.name=root' | grep -oP 'application_\\d+_\\d+')
  curl -sf '${yarn}/apps?user.name=root' -H 'content-type: application/json' -d '{"application-id":"'$id'","application-name":"report",
    "queue":"default","am-container-spec":{"commands":{"command":"sleep 500"}},"resource":{"memory":512,"vCores":1}}'`;

/** Delays every log read of one broker by four seconds, like a disk that keeps retrying. */
export const slowDiskFault: EngineFault = {
  begin: (example) =>
    example.sh(`java=$(pgrep -P $(docker inspect -f '{{.State.Pid}}' ${example.name}-broker-2))
      threads=$(grep -l data-plane /proc/$java/task/*/comm | cut -d/ -f5 | paste -sd,)
      setsid strace -p $threads -e trace=sendfile -e inject=sendfile:delay_enter=4s >/dev/null 2>&1 & echo $! >.run/strace.pid`),
  acts: new RegExp(`^instance.drain \\w+-broker-2${elects}$`),
  end: run('kill $(cat .run/strace.pid)'),
};

const startConsumers = `for n in 1 2 3; do
  docker run -d --init --name kafka-shipping-$n --network kafka -v /usr:/usr:ro -v $PWD/../..:/repo:ro -v ${process.execPath}:/node:ro \\
    --label=homeostat.{cluster=kafka,workload=shipping,role=worker,consumes-from=shipping} homeostat-jvm:1 /node /repo/test/e2e/data-engines/shipping.ts
done`;

/** Faults by example name. The first of each runs in every test run; the nightly run covers all. */
export const engineFaults: Readonly<Record<string, Readonly<Record<string, EngineFault>>>> = {
  kafka: {
    'two of three brokers are killed, and the quorum is lost': signalled('KILL', ['broker-1', 'broker-2'], elects),
    'a broker hangs': signalled('STOP', ['broker-3'], elects),
    'a client floods it': {
      begin: run(
        `setsid ${process.execPath} ${import.meta.dirname}/flood.ts >/dev/null 2>&1 & echo $! >.run/flood.pid`,
      ),
      acts: /^(replica.elect-preferred \S+, )?traffic.limit-client \S+$/,
      end: run('kill $(cat .run/flood.pid)'),
    },
    'all brokers are killed': signalled('KILL', ['broker-1', 'broker-2', 'broker-3'], elects),
    'consumers cannot keep up': {
      begin: run(startConsumers),
      acts: /^(replica.elect-preferred \S+, )?workload.scale shipping$/,
      asks: true,
      // One consumer per partition.
      shows: 'test $(docker ps -qf label=homeostat.workload=shipping | wc -l) = 6',
      async end(example) {
        await example.sh('docker ps -aqf label=homeostat.workload=shipping | xargs docker rm -f');
        // Wait for the consumers' sessions to expire: a group with members that does not consume would raise another
        // incident.
        await example.runLoad(25_000);
      },
    },
    'the disk of a broker is slow': slowDiskFault,
  },
  flink: {
    'a job restarts for ever': {
      begin: run(`${takeSavepointScript}; touch .run/faults/spoil`),
      acts: /^job.restore counts$/,
      asks: true,
    },
    'a job cannot keep up': { ...flag('slow'), acts: /^job.rescale counts$/ },
    'the JobManager is killed, and forgets its job': signalled('KILL', ['jobmanager-1'], ', job.restart counts'),
    'a TaskManager hangs': signalled('STOP', ['taskmanager-1']),
    'a TaskManager dies': signalled('KILL', ['taskmanager-2']),
    'both TaskManagers are killed': signalled('KILL', ['taskmanager-1', 'taskmanager-2']),
  },
  spark: {
    'an application crashes': { ...flag('crash'), ...afterDriverIsRead, acts: /^job.restart sums$/ },
    'a worker is lost in the middle of a stage': {
      begin: async (example) => example.signal('KILL', (await sparkWorkers(example)).without),
      acts: /^instance.(re)?start spark-worker-\d$/,
    },
    'its executors run out of memory': { ...flag('hungry'), acts: /^job.enlarge sums$/ },
    'an application hangs': {
      begin: flag('hang').begin,
      acts: /^job.kill sums$/,
      asks: true,
      end: run('rm .run/faults/hang; ./up'),
    },
    'the worker with the driver is lost': {
      ...afterDriverIsRead,
      begin: async (example) => example.signal('KILL', (await sparkWorkers(example)).withDriver),
      acts: /^instance.(re)?start spark-worker-\d, job.restart sums$/,
    },
    'tasks fail on one worker': {
      begin: async (example) => example.sh(`touch .run/faults/spark-${(await sparkWorkers(example)).without}`),
      acts: /^instance.drain spark-worker-\d$/,
      asks: true,
      end: run('rm .run/faults/spark-*'),
    },
  },
  hadoop: {
    'two DataNodes are dead, and blocks are missing': signalled('KILL', ['datanode-1', 'datanode-2']),
    'an application waits in a full queue': {
      begin: run(submitToYarnScript.repeat(2)),
      acts: /^job.move application_\S+$/,
    },
    'a DataNode hangs': signalled('STOP', ['datanode-3']),
    'the NameNode is killed': signalled('KILL', ['namenode-1']),
    'the NodeManager is killed': signalled('KILL', ['nodemanager-1']),
    'a disk of a DataNode fails': {
      begin: run('mv .run/datanode-1/a .run/datanode-1/gone; touch .run/datanode-1/a'),
      acts: /^instance.drain hadoop-datanode-1$/,
    },
  },
};

export async function asKafkaAdmin(use: (admin: Admin) => Promise<unknown>): Promise<void> {
  const admin = new Admin({ bootstrapBrokers: ['172.28.10.11:9092'], clientId: 'test' });
  await use(admin).finally(() => admin.close());
}

interface UnsafeRestart extends Required<Pick<EngineFault, 'begin' | 'end'>> {
  readonly workload: string;
  readonly objection: string;
}

const single = 'http://172.28.13.11:9870/webhdfs/v1/single';

/** By example name, a state in which restarting any member of the workload is unsafe. */
export const unsafeRestarts: Readonly<Record<string, UnsafeRestart>> = {
  kafka: {
    workload: 'broker',
    objection: 'LAST_IN_SYNC',
    begin: () => asKafkaAdmin((admin) => admin.createTopics({ topics: ['single'], partitions: 3, replicas: 1 })),
    end: () => asKafkaAdmin((admin) => admin.deleteTopics({ topics: ['single'] })),
  },
  flink: {
    workload: 'taskmanager',
    objection: 'NO_SAVEPOINT',
    begin: (example) =>
      example.sh('mv .run/checkpoints .run/away; touch .run/checkpoints').then(() => example.runLoad(15_000)),
    end: run('rm .run/checkpoints; mv .run/away .run/checkpoints'),
  },
  hadoop: {
    workload: 'datanode',
    objection: 'ONLY_REPLICA',
    // HDFS avoids busy DataNodes, so write until each of the three holds a block.
    begin: run(`for round in $(seq 20); do
      curl -sfL -XPUT -d x "${single}/$round-[1-10]?op=CREATE&replication=1&user.name=root"
      holders=$(curl -sf 'http://172.28.13.11:9870/fsck?ugi=root&path=/single&files=1&blocks=1&locations=1' | grep -o 'Storage.[0-9.]*:' | sort -u | wc -l)
      [ "$holders" != 3 ] || exit 0
    done; exit 1`),
    end: run(`curl -sf -XDELETE '${single}?op=DELETE&recursive=true&user.name=root'`),
  },
};
