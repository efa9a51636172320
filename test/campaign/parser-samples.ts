import { readFileSync } from 'node:fs';
import { PbfWriter } from 'pbf';
import type { BriefQuestion } from '../../model/plans/brief.ts';
import { templated } from '../../model/statement.ts';

/** Valid inputs for every parser, as seeds for mutation. */

export const exposition = [
  `# HELP work_completed_total Items finished
# TYPE work_completed_total counter
work_completed_total{queue="orders",worker="w-1"} 1027 1395066363000
work_completed_total{queue="a\\"b\\\\c\\n"} 3
work_errors_total 0
# TYPE work_duration_ms histogram
work_duration_ms_bucket{le="0.5"} 24054
work_duration_ms_bucket{le="+Inf"} 144320
work_duration_ms_sum 53423
work_duration_ms 12.5e-1
`,
];

export const prometheus = {
  resultType: 'matrix',
  result: [
    { metric: { __name__: 'up', job: 'api', instance: '10.0.0.5:9090' }, value: [1_772_532_000.781, '1'] },
    {
      metric: { __name__: 'up', job: 'api' },
      values: [
        [1_772_532_000, '1'],
        [1_772_532_015, 'NaN'],
      ],
    },
  ],
};

const timeUnixNano = '1772532000500000000';
const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });
const resource = { attributes: [attribute('service.name', 'worker'), attribute('service.instance.id', 'worker-1')] };
const point = { timeUnixNano, attributes: [attribute('state', 'used')] };

export const otlpMetrics = {
  resourceMetrics: [
    {
      resource,
      scopeMetrics: [
        {
          scope: { name: 'app', version: '1' },
          metrics: [
            { name: 'container.memory.usage', unit: 'By', gauge: { dataPoints: [{ ...point, asInt: '123' }] } },
            {
              name: 'app.orders',
              unit: '{order}',
              sum: { isMonotonic: true, aggregationTemporality: 2, dataPoints: [{ ...point, asDouble: 4.5 }] },
            },
            {
              name: 'app.duration',
              histogram: {
                aggregationTemporality: 2,
                dataPoints: [{ ...point, count: '3', sum: 7, bucketCounts: ['1', '2'], explicitBounds: [5] }],
              },
            },
          ],
        },
      ],
    },
  ],
};

export const otlpLogs = {
  resourceLogs: [
    {
      resource,
      scopeLogs: [{ logRecords: [{ timeUnixNano, severityNumber: 17, body: { stringValue: 'boom' } }] }],
    },
  ],
};

export const otlpTraces = {
  resourceSpans: [
    {
      resource,
      scopeSpans: [
        {
          spans: [
            {
              traceId: '5b8efff798038103d269b633813fc60c',
              spanId: 'eee19b7ec3c1b174',
              name: 'GET /',
              startTimeUnixNano: '1772532000250000000',
              endTimeUnixNano: timeUnixNano,
              status: { code: 2 },
              attributes: [attribute('peer.service', 'orders')],
            },
          ],
        },
      ],
    },
  ],
};

export const webhook = {
  version: '4',
  groupKey: '{}:{alertname="QueueStuck"}',
  status: 'firing',
  alerts: [
    {
      status: 'firing',
      labels: { alertname: 'QueueStuck', queue: 'orders', severity: 'critical' },
      annotations: { summary: 'nothing moves' },
      startsAt: '2026-03-03T10:00:00.5Z',
      endsAt: '0001-01-01T00:00:00Z',
      fingerprint: 'f1',
    },
  ],
};

export const lines = [
  '2026-03-03T10:00:01.123Z INFO [main] order 4711 done in 12 ms for user=maria@shop.example id=0xdeadbeef\n',
  '{"level":50,"time":1772532000500,"pid":7,"msg":"connect ECONNREFUSED 10.0.0.5:5432"}\n',
  `ERROR order 17 failed
java.lang.IllegalStateException: closed
\tat com.shop.Orders.take(Orders.java:31)
Caused by: java.io.IOException: gone
\t... 12 more
`,
  `Traceback (most recent call last):
  File "/app/worker.py", line 7, in <module>
ValueError: no such order
`,
  'panic: runtime error\n\ngoroutine 1 [running]:\nmain.take(...)\n\t/app/worker.go:9\n',
];

export const journalEntry = {
  __CURSOR: 's=a8798ffa;i=1;b=0f642a17;m=25d35cc8;t=6631cfd6;x=bcac0c6e',
  __REALTIME_TIMESTAMP: '1797826021864495',
  _SYSTEMD_UNIT: 'nginx.service',
  SYSLOG_IDENTIFIER: 'nginx',
  MESSAGE: [104, 105, 255],
  PRIORITY: '6',
  _PID: '42',
};

export const reply = {
  harmed: true,
  lines: [1, 4],
  cause: 'The worker hangs; see https://example.org for more.',
  culprit: 'worker',
  choices: ['M1', 'M2'],
  harmful: [{ entry: 'M3', why: 'It adds load.' }],
  fix: 'Set a timeout.',
};
const worker = { kind: 'workload', id: 'worker' } as const;
export const question: BriefQuestion = {
  incidentId: 'INC-0001',
  menu: [
    { id: 'M1', action: 'restart', target: worker, value: null, does: templated('restart worker') },
    { id: 'M2', action: 'hand-over', target: null, value: null, does: templated('hand over to a person') },
    { id: 'M3', action: 'scale', target: worker, value: '4', does: templated('scale worker to 4 replicas') },
  ],
  subjects: [worker],
  isPredicted: false,
  inspects: true,
};

export const chatMessages = [
  '<@U0BOT> approve 0042 looks right',
  'override INC-0042 30m we know',
  'why D-7',
  'pause worker-1 2h a test',
];

const examples = new URL('../../examples/policies/', import.meta.url);
export const policy = [readFileSync(new URL('orders-prod.yaml', examples), 'utf8')];

/** One gauge of one service, written field by field: https://github.com/open-telemetry/opentelemetry-proto */
export const otlpBytes = ((): Uint8Array => {
  const within = (number: number, write: (inner: PbfWriter) => void) => (outer: PbfWriter) =>
    outer.writeMessage(number, (_: null, inner: PbfWriter) => write(inner), null);
  const pbf = new PbfWriter();
  const point = within(1, (to) => {
    to.writeFixed64Field(3, 1_772_532_000_000_000_000);
    to.writeDoubleField(4, 1.5);
  });
  const metric = within(2, (to) => {
    to.writeStringField(1, 'container.memory.usage');
    to.writeStringField(3, 'By');
    within(5, point)(to);
  });
  within(1, within(2, metric))(pbf);
  return pbf.finish();
})();

export const change = {
  what: 'checkout 1.8.2',
  kind: 'deploy',
  target: 'workload/checkout',
  from: '1.8.1',
  to: '1.8.2',
  by: 'maria',
  commit: '9f2c1ab',
  at: '2026-03-03T10:00:00Z',
};
