import { execFileSync } from 'node:child_process';
import type { BrokerConnections } from '../../../engines/kafka/brokers.ts';
import { certificateConditions, readCertificates } from '../../../engines/kafka/health/certificates.ts';
import { dayMs } from '../../../model/time.ts';
import { runUntilAfterExit } from '../../agent/exiting-member.ts';
import { serveResponses } from '../../engines/hadoop/fake-hadoop.ts';
import { FakeKafka } from '../../servers/kafka/fake-kafka.ts';
import { watchFakes } from '../harness/replay.ts';

/** Watches three fake brokers for some seconds. `change` is called every 10 s, from second 0 on. */
export function withBrokers(seconds: number, change: (kafka: FakeKafka, second: number) => unknown, settings = {}) {
  return async () => {
    using kafka = await FakeKafka.start();
    kafka.addTopic('orders', 1);
    const config = { integrations: [{ kind: 'kafka', brokers: kafka.brokers, ...settings }] };
    const findings = await watchFakes(config, async (time) => {
      for (let second = 0; second < seconds; second += 10) {
        change(kafka, second);
        await time.advance(10_000);
      }
    });
    return findings.signals();
  };
}

/** @param metrics by how many scrapes came before, of which there is one for each broker in a round */
export const withExporter = (seconds: number, metrics: (scrape: number) => string) => async () => {
  let scrapes = 0;
  const url = await serveResponses(() => `${metrics(scrapes++)}\n`);
  return withBrokers(seconds, () => {}, { exporterPort: Number(new URL(url).port) })();
};

interface Sink {
  readonly state?: string;
  readonly metrics?: Record<string, number>;
  /** Its task is on a second worker, which does not answer. */
  readonly isOnDeadWorker?: boolean;
}

export const withSink =
  (seconds: number, sinkAt: (second: number) => Sink, { config = {}, hasExporter = true } = {}) =>
  async () => {
    let sink = sinkAt(0);
    const dead = await serveResponses(() => undefined);
    const url = await serveResponses((path) => {
      const { state = 'RUNNING', metrics = {}, isOnDeadWorker } = sink;
      const lines = Object.entries(metrics).map(
        ([name, value]) => `kafka_connect_task_${name}{connector="c",task="0"} ${value}\n`,
      );
      const tasks = [{ id: 0, state, worker_id: isOnDeadWorker ? new URL(dead).host : 'worker' }];
      const status = { connector: { state: 'RUNNING' }, tasks };
      return path === '/metrics'
        ? lines.join('')
        : { c: { topics: ['orders'], status, info: { type: 'sink', config } } };
    });
    const connect = [{ urls: [url, dead], metricsUrls: hasExporter ? [`${url}/metrics`] : [] }];
    return withBrokers(seconds, (_, second) => (sink = sinkAt(second)), { connect })();
  };

/** A real TLS handshake with a certificate for 100 days, which is judged some days later. */
export function withCertificate(afterDays: number, host = '127.0.0.1') {
  return async () => {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 100 -subj /CN=broker -keyout - -addext subjectAltName=IP:${host}`;
    const pem = execFileSync('openssl', request.split(' '), { stdio: 'pipe' }).toString();
    using kafka = await FakeKafka.start(1, { key: pem, cert: pem });
    const connections = { tlsOptions: async () => ({ ca: pem }) } as BrokerConnections;
    const brokers = kafka.brokers.map((address) => ({
      id: 1,
      address,
      rack: null,
      isListed: true,
      tookMs: 1,
      dirs: [],
    }));
    const nowMs = Date.now() + afterDays * dayMs;
    const certificates = await readCertificates(connections, brokers, nowMs);
    return certificates.flatMap((served) => certificateConditions(served, nowMs)).map(({ type }) => type);
  };
}

export const withExit = (text: string, code: number) => async () =>
  runUntilAfterExit({ text, code }).causes.map(({ kind }) => kind);
