import { expect, test } from 'vitest';
import { brokerMetricConditions, brokerMetricRuleOf } from '../../../collectors/shared/broker-metrics/rules.ts';
import { laggingControllerConditions } from '../../../engines/kafka/health/listeners.ts';
import { consumerFaultCauses } from '../../e2e/data-engines/consumer-faults.ts';
import type { FakeKafka } from '../../servers/kafka/fake-kafka.ts';
import {
  type ConditionCases,
  faked,
  recorded,
  reported,
  type Situation,
  testConditions,
} from '../harness/condition-cases.ts';
import { leadingCauses } from '../harness/leading-causes.ts';
import { replay } from '../harness/replay.ts';
import { withBrokers, withCertificate, withExit, withExporter, withSink } from './faked.ts';

/** By condition, the group that has it, and one that looks alike. */
const groups = {
  'consumer-stalled': ['dead', 'ok-180s'],
  'transaction-hanging': ['uncommitted', 'ok-transactional'],
  'consumer-denied': ['denied', 'unknown'],
  'consumer-throttled': ['throttled', 'ok-steady'],
  'consumer-evicted': ['evicted', 'ok-redeployed'],
  'consumer-never-committed': ['never', 'ok-look'],
  'rebalance-storm': ['storm', 'ok-redeployed'],
  'rebalance-stuck': ['rebalancing', 'storm'],
  'partitions-unassigned': ['added', 'ok-moved'],
  'subscriptions-differ': ['differing', 'uneven'],
  'static-member-absent': ['static', 'hung'],
  'consumer-member-hung': ['hung-848', 'poisoned'],
  'partition-stuck': ['poisoned', 'hung'],
  'consumer-member-slow': ['slow-member', 'hot'],
  'assignment-uneven': ['uneven', 'slow-member'],
  'partition-hot': ['hot', 'surge'],
  'partitions-too-few': ['crowded', 'slowed'],
  'consumer-input-rose': ['surge', 'ok-burst'],
  'consumer-members-left': ['shrunk', 'slowed'],
  'consumer-too-slow': ['slowed', 'ok-burst'],
  'offsets-rewound': ['rewound', 'replaced'],
  'offset-beyond-end': ['beyond', 'skipped'],
  'topic-missing': ['misspelt', 'ok-moved'],
  'topic-recreated': ['replaced', 'unknown'],
  'produce-rejected': ['topic/rejected', 'topic/capped'],
  'producer-throttled': ['topic/capped', 'topic/throttled'],
  'consumer-stopped-early': ['early', 'ok-standalone'],
  'records-expiring': ['by-size', 'compacted'],
  'records-lost': ['expired', 'ok-60s'],
} as const;

const connectors = {
  'connector-failed': ['unstartable', 'poisoned'],
  'connector-task-failed': ['poisoned', 'drops'],
  'connector-no-tasks': ['taskless', 'unstartable'],
  'connector-no-input': ['misspelt', 'starved'],
  'connector-dead-letters': ['diverts', 'drops'],
  'connector-cannot-write': ['blocked', 'rotated'],
  'connector-paused': ['paused', 'starved'],
} as const;

const tolerant = { 'errors.tolerance': 'all' };

const named = (recording: string, name: string) =>
  recorded(`kafka/${recording}`, name, { entity: new RegExp(`(^|/)${name}$`) });
const casesIn = (recording: string, names: Record<string, readonly [string, string]>): ConditionCases =>
  Object.fromEntries(
    Object.entries(names).map(([id, [fault, alike]]) => [id, [named(recording, fault), named(recording, alike)]]),
  );

const brokers = (title: string, phase: string, entity = /./) => recorded('kafka/brokers', title, { phase, entity });
const whole = brokers('three healthy brokers', 'start');
const restart = brokers('a broker that restarts', 'replication');
const outage = brokers('a full disk and a killed broker', 'outage');
const alone = (title: string, phase = 'faults') => recorded('kafka/single-broker', title, { phase });

const recordedCases: ConditionCases = {
  ...casesIn('consumers', groups),
  ...casesIn('connect', connectors),
  'connector-drops-records': [named('connect-without-metrics', 'discards'), named('connect-without-metrics', 'steady')],
  'connect-unreachable': [
    recorded('kafka/connect', 'a killed worker', { phase: 'killed' }),
    recorded('kafka/connect', 'a worker that rebalances', { phase: 'start' }),
  ],
  unheard: [
    reported('kafka/brokers', 'a killed broker', 'replication'),
    reported('kafka/brokers-listener', 'one that only the agent cannot reach', 'start'),
  ],
  'member-down': [restart, whole],
  unbalanced: [restart, whole],
  'log-cleaner-failed': [
    brokers('a corrupt segment', 'replication', /node-1/),
    brokers('its follower', 'replication', /node-2/),
  ],
  'replica-out-of-sync': [
    brokers('a corrupt leader', 'replication', /node-2/),
    brokers('a throttled move', 'replication', /node-3/),
  ],
  'replication-throttled': [brokers('a throttled move', 'replication'), brokers('a throttle without a move', 'start')],
  'reassignment-stuck': [brokers('a move to a dead broker', 'outage'), brokers('a throttled move', 'replication')],
  'storage-filling': [outage, restart],
  'broker-disk-full': [outage, restart],
  'partitions-offline': [outage, restart],
  'partitions-under-min-isr': [outage, restart],
  'coordinator-unavailable': [outage, restart],
  'unclean-election': [brokers('a stale replica that returns first', 'election'), restart],
  'broker-unreachable': [recorded('kafka/brokers-listener', 'a wrong advertised port'), outage],
  'client-floods': [alone('ten times the allowed rate'), alone('1.5 times that rate', 'start')],
  'file-descriptors-low': [alone('a low limit'), alone('the usual limit', 'start')],
  'disk-offline': [alone('a log directory that is gone'), outage],
  'offsets-topic-missing': [alone('one broker for three replicas'), outage],
};

type Fake = readonly [title: string, observe: Situation['observe']];
const fakes = (reason: string, fault: Fake, alike: Fake) => [faked(reason, ...fault), faked(reason, ...alike)] as const;
const exits = (line: string) =>
  fakes(
    'its runtime reads the log',
    ['an exit after the line', withExit(line, 1)],
    ['a kill after it', withExit(line, 137)],
  );
const [belowFrames, notStaged] = ['TLS is not recorded', 'the lab cannot stage it yet'];

const setInSync = (kafka: FakeKafka, inSync: number[]) => kafka.topics.set('orders', [{ replicas: [1, 2, 3], inSync }]);
const flaps = (times: number) =>
  withBrokers(80, (kafka, s) => setInSync(kafka, s % 20 > 0 && s < 20 * times ? [1, 2] : [1, 2, 3]));
const configured = (seconds: number, configs: FakeKafka['configs']) =>
  withBrokers(seconds, (kafka) => Object.assign(kafka, { configs, isBeforeKafka37: true }));
const throttled = (replicas: string) =>
  configured(620, { 'leader.replication.throttled.rate': '1024', 'leader.replication.throttled.replicas': replicas });
const fenced = (seconds: number) =>
  withBrokers(70, (kafka, s) => (kafka.listed = s > 0 && s <= seconds ? [1, 2] : [1, 2, 3]));
const idle = (ratio: number) =>
  withExporter(140, () => `kafka_network_socketserver_networkprocessoravgidlepercent ${ratio}`);
const metadataErrors = (count: number) =>
  withExporter(20, () => `kafka_server_broker_metadata_metrics_metadata_apply_error_count ${count}`);
const flushes = (...timesMs: number[]) =>
  withExporter(40, (scrape) => `kafka_log_logflushstats_75thpercentile ${timesMs[scrape % 3]}`);
const retries = (deliveredPerS: number) =>
  withSink(140, (s) => ({ metrics: { total_retries: s, sink_record_send_total: deliveredPerS * s } }));
const failedCommits = (seconds: number) =>
  withSink(180, (s) => ({ metrics: { offset_commit_failure_percentage: Number(s < seconds) } }));
const unassigned = (seconds: number) => withSink(seconds, () => ({ state: 'UNASSIGNED' }));

/** A group that stops committing, and until then stayed this far short of the log end. */
const stopsShort = (offsets: number) =>
  withBrokers(130, (kafka, s) => {
    if (s > 40) return;
    const lastMs = s < 40 ? Number.POSITIVE_INFINITY : Date.now();
    kafka.groups.set('billing', {
      topic: 'orders',
      committed: () => kafka.offsetAt(Math.min(Date.now(), lastMs)) - offsets,
    });
  });

const offlineDirectories = (count: number) => async () => {
  const rule = brokerMetricRuleOf('kafka_log_logmanager_offlinelogdirectorycount_value');
  return rule ? brokerMetricConditions('broker', rule, count).map(({ type }) => type) : [];
};
const laggingController = (answering: number[]) => async () => {
  const quorum = { leader: 1, voters: [1, 2, 3].map((id) => ({ id, host: '', isCaughtUp: id < 3 })) };
  return laggingControllerConditions({ through: '', brokers: [], partitions: [], quorum }, new Set(answering)).map(
    ({ type }) => type,
  );
};

testConditions('kafka', {
  ...recordedCases,
  'log-dir-unusable': exits('java.nio.file.AccessDeniedException: /data/.lock'),
  'broker-identity-mismatch': exits('java.lang.RuntimeException: Invalid cluster.id in: /data/meta.properties'),
  'broker-config-invalid': exits('ConfigException: Invalid value x for configuration node.id'),
  'broker-certificate-expiring': fakes(
    belowFrames,
    ['27 days left', withCertificate(73)],
    ['29 days left', withCertificate(71)],
  ),
  'broker-certificate-expired': fakes(
    belowFrames,
    ['a day over', withCertificate(101)],
    ['a day left', withCertificate(99)],
  ),
  'broker-certificate-invalid': fakes(
    belowFrames,
    ['another host’s', withCertificate(0, '127.0.0.2')],
    ['its own', withCertificate(0)],
  ),
  'log-dir-offline': fakes(
    'only Prometheus raises it',
    ['one', offlineDirectories(1)],
    ['none', offlineDirectories(0)],
  ),
  'controller-lagging': fakes(
    'its probe is not recorded',
    ['one that answers', laggingController([3])],
    ['a dead one', laggingController([])],
  ),
  'min-isr-unreachable': fakes(
    'Kafka 3.7 and later cap it',
    ['4 of 3', configured(20, { 'min.insync.replicas': '4' })],
    ['3 of 3', configured(20, { 'min.insync.replicas': '3' })],
  ),
  'transactions-possibly-aborted': fakes(
    notStaged,
    ['commits that stop before a marker', stopsShort(1)],
    ['commits at the log end', stopsShort(0)],
  ),
  'isr-flapping': fakes(notStaged, ['three returns', flaps(3)], ['two returns', flaps(2)]),
  'throttle-left-over': fakes(notStaged, ['a list of replicas', throttled('0:1')], ['a wildcard', throttled('*')]),
  'broker-fenced': fakes(notStaged, ['a minute outside', fenced(60)], ['a start', fenced(20)]),
  'broker-saturated': fakes(notStaged, ['5 % idle', idle(0.05)], ['15 % idle', idle(0.15)]),
  'metadata-errors': fakes(notStaged, ['an error', metadataErrors(1)], ['none', metadataErrors(0)]),
  'answers-late': fakes(
    notStaged,
    ['one slow disk', flushes(5, 5, 900)],
    ['equally slow disks', flushes(800, 850, 900)],
  ),
  'connector-retrying': fakes(notStaged, ['retries alone', retries(0)], ['retries that succeed', retries(1)]),
  'connector-commits-fail': fakes(
    notStaged,
    ['lasting failures', failedCommits(180)],
    ['one failure', failedCommits(90)],
  ),
  'connector-may-drop-records': fakes(
    notStaged,
    ['a tolerant sink without metrics', withSink(150, () => ({}), { config: tolerant, hasExporter: false })],
    ['one with metrics', withSink(150, () => ({}), { config: tolerant })],
  ),
  'connector-unassigned': fakes(
    notStaged,
    ['11 min without a worker', unassigned(660)],
    ['a delayed rebalance', unassigned(310)],
  ),
  'connect-worker-unhealthy': fakes(
    notStaged,
    ['a dead worker with a task', withSink(150, () => ({ state: 'UNASSIGNED', isOnDeadWorker: true }))],
    ['a retired worker', withSink(150, () => ({}))],
  ),
});

test('each recorded group keeps its cause, and no healthy one has an incident', async () => {
  const found = await leadingCauses('kafka/consumers');
  expect(found).toMatchObject(
    Object.fromEntries(Object.entries(consumerFaultCauses).map(([id, [cause]]) => [id, cause])),
  );
  expect(Object.keys(await leadingCauses('kafka/consumers', 'later')).filter((id) => id.includes('ok-'))).toEqual([]);
});

test('each recorded connector has one incident, with its cause', async () => {
  const { findings, period } = await replay('kafka/connect');
  const own = Object.entries(connectors).map(([cause, [name]]) => `${cause} connect/${name}`);
  const shared = ['records-lost connect/discards', 'records-lost connect/drops', 'stage-stalled connect/rotated'];
  expect(findings.before(period('killed')[0] + 20_000).causes()).toEqual([...own, ...shared].sort());
});

test('each recorded fault of a broker leads a diagnosis', async () => {
  const { findings } = await replay('kafka/brokers');
  const leading = findings.records.flatMap((record) => (record.type === 'diagnosis' ? record.causes[0]?.kind : []));
  const staged = [
    'member-down',
    'log-cleaner-failed',
    'replication-throttled',
    'replica-out-of-sync',
    'storage-filling',
    'broker-disk-full',
    'reassignment-stuck',
    'unclean-election',
  ];
  expect(staged.filter((cause) => !leading.some((kind) => kind === cause))).toEqual([]);
});

test.each([
  ['an observer', 2, [1, 2], false],
  ['a synchronous replica', 2, [1, 3], true],
  ['a replica under a placement that is not yet applied', 3, [1, 2], true],
])('whether %s outside the ISR is a fault', async (_, count, inSync, isFault) => {
  const placement = JSON.stringify({ version: 1, replicas: [{ count }], observers: [{ count: 1 }] });
  const signals = await withBrokers(120, (kafka) => {
    kafka.configs = { 'confluent.placement.constraints': placement };
    setInSync(kafka, inSync);
  })();
  expect(signals.length > 0, `${signals}`).toBe(isFault);
});
