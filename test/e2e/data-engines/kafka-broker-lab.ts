import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Connection, Producer } from '@platformatic/kafka';
import { offsetCommitV9 } from '@platformatic/kafka/apis';
import { describeConfigs } from '../../../engines/kafka/apis.ts';
import { configResourceOf, writeConfigs } from '../../../engines/kafka/requests.ts';
import { dayMs } from '../../../model/time.ts';
import { programPath } from '../fixture/program.ts';
import { until } from '../fixture/until.ts';
import { freePorts, LocalServers, waitTimeoutMs } from './kafka-processes.ts';

const root = join(import.meta.dirname, '../../..');
const hostOf = (id: number) => `127.0.45.${id}`;

async function issueCertificate(servers: LocalServers, id: number, lastsMs: number): Promise<void> {
  const time = (ms: number) => new Date(Date.now() + ms).toISOString().replace(/[-:T]|\.\d+/g, '');
  servers.file(
    'ca.cnf',
    '[ca]\ndefault_ca=c\n[c]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\nserial=serial\ndefault_md=sha256\ncopy_extensions=copy\npolicy=p\n[p]\ncommonName=supplied',
  );
  const request = 'openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';
  await servers.sh(`touch index; [ -f ca.pem ] || ${request} -x509 -days 999 -subj /CN=ca -keyout ca.key -out ca.pem
    ${request} -subj /CN=broker-${id} -addext subjectAltName=IP:${hostOf(id)} -keyout ${id}.pem -out ${id}.csr
    openssl ca -batch -notext -config ca.cnf -cert ca.pem -keyfile ca.key -in ${id}.csr -startdate ${time(-300 * dayMs)} -enddate ${time(lastsMs)} >>${id}.pem`);
}

/** Three brokers with JMX exporters, each on its own 400 MiB volume. Broker 3 advertises a closed port on `WRONG`. */
async function startBrokers(servers: LocalServers, certificatesLastMs: readonly number[]) {
  const [plain, tls, wrong, closed, controller, exporter] = await freePorts(6);
  const agentJar = await servers.sh(`. ${root}/examples/jvm/common.sh
    jars jmx-exporter io.prometheus.jmx:jmx_prometheus_javaagent:1.0.1
    echo $cache/jmx-exporter/jars/jmx_prometheus_javaagent-1.0.1.jar`);
  for (const id of [1, 2, 3]) {
    const host = hostOf(id);
    await issueCertificate(servers, id, certificatesLastMs[id - 1] ?? 300 * dayMs);
    await servers.sh(`mkdir broker-${id}; mount -t tmpfs -o size=400m tmpfs broker-${id}`);
    const open = `PLAINTEXT://${host}:${plain},SSL://${host}:${tls},WRONG://${host}:`;
    const properties = `node.id=${id}
process.roles=broker${id === 1 ? ',controller' : ''}
broker.rack=${id === 3 ? 'b' : 'a'}
listeners=${open}${wrong}${id === 1 ? `,CONTROLLER://${host}:${controller}` : ''}
advertised.listeners=${open}${id === 3 ? closed : wrong}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,WRONG:PLAINTEXT,CONTROLLER:PLAINTEXT
controller.listener.names=CONTROLLER
controller.quorum.voters=1@${hostOf(1)}:${controller}
ssl.keystore.type=PEM
ssl.keystore.location=${servers.folder}/${id}.pem
default.replication.factor=3
log.cleaner.enable=true
log.cleaner.backoff.ms=2000
log.cleaner.dedupe.buffer.size=8000000
offsets.topic.num.partitions=1
log.retention.check.interval.ms=2000`;
    await servers.startKafka(`broker-${id}`, '4.4.0', properties, [
      `-javaagent:${agentJar}=${host}:${exporter}:${root}/examples/jvm/kafka-exporter.yaml`,
    ]);
  }
  return { plain: plain!, tls: tls!, wrong: wrong!, exporter: exporter! };
}

/** The findings of `homeostat scan`, as `TYPE OBJECT`. */
async function scan(servers: LocalServers, kafka: object): Promise<string[]> {
  const config = servers.file(
    'scan.yaml',
    JSON.stringify({ version: 1, cluster: { id: 'kafka' }, integrations: [{ kind: 'kafka', ...kafka }] }),
  );
  const output = await new Promise<string>((resolve) =>
    execFile(programPath(), ['scan', '--config', config, '-o', 'json'], (_, out) => resolve(out)),
  );
  return (JSON.parse(output).findings ?? []).map(({ type, object }: Record<string, string>) => `${type} ${object}`);
}

/** A real cluster in which brokers can be broken. It needs root, to mount their volumes. */
export async function startBrokerLab(certificatesLastMs: readonly number[] = []) {
  await using stack = new AsyncDisposableStack();
  const servers = stack.use(new LocalServers());
  stack.defer(async () => void (await servers.sh('umount -l broker-? || true')));
  const ports = await startBrokers(servers, certificatesLastMs);
  const at = (listener: keyof typeof ports) => [1, 2, 3].map((id) => `${hostOf(id)}:${ports[listener]}`);
  const admin = await servers.admin(at('plain')[0]!, 3);
  const producer = stack.adopt(new Producer({ bootstrapBrokers: at('plain'), clientId: 'test', retries: 20 }), (one) =>
    one.close(),
  );
  const connection = stack.adopt(new Connection('test'), (one) => one.close());
  await connection.connect(hostOf(1), ports.plain);
  const owned = stack.move();
  return {
    servers,
    admin,
    connection,
    ports,
    at,
    create: (topic: string, brokers: number[], configs: Record<string, string> = {}) =>
      admin.createTopics({
        topics: [topic],
        partitions: -1,
        replicas: -1,
        assignments: [{ partition: 0, brokers }],
        configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
      }),
    write: (topic: string, bytes = 100, ageMs = 0) =>
      producer.send({
        acks: -1,
        messages: [
          {
            topic,
            partition: 0,
            key: randomBytes(4),
            value: randomBytes(bytes),
            timestamp: BigInt(Date.now() - ageMs),
          },
        ],
      }),
    /** Broker 1 must lead `__consumer_offsets`. */
    async commit(group: string, name: string, offset: number) {
      const topics = [
        {
          name,
          partitions: [
            { partitionIndex: 0, committedOffset: BigInt(offset), committedLeaderEpoch: -1, committedMetadata: null },
          ],
        },
      ];
      await until('the commit', waitTimeoutMs, () =>
        offsetCommitV9.api.async(connection, group, -1, '', null, topics).catch(() => null),
      );
    },
    set: (resource: string | number, values: Record<string, string | null>) =>
      writeConfigs(resource, values)(connection),
    /** The value that is set on the topic or on broker 1; null if it is inherited. */
    async own(resource: string | number, key: string) {
      const { results } = await describeConfigs.send(
        connection,
        [{ ...configResourceOf(resource), configurationKeys: [key] }],
        false,
        false,
      );
      return results[0]!.configs.find(({ configSource }) => configSource <= 2)?.value ?? null;
    },
    scan: (kafka: object) => scan(servers, kafka),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
