interface Panel {
  readonly title: string;
  readonly expr: string;
  readonly unit?: string;
}

/** One number, with its colour at 0 and from 1 on, and the words for these two where it is a yes or no. */
interface Stat extends Panel {
  readonly colors: readonly [string, string];
  readonly words?: readonly [string, string];
}

const job = 'job="$job"';
const most = (label: string, metric: string) => `max by (${label}) (homeostat_${metric}{${job}})`;
const hourly = (label: string, metric: string) => `sum by (${label}) (increase(homeostat_${metric}{${job}}[1h]))`;
const flag = (names: string) => `max(homeostat_flag{${job},flag=~"${names}"})`;
const [needed, grave, odd] = [
  ['red', 'text'],
  ['text', 'red'],
  ['text', 'orange'],
] as const;

/** For Grafana. */
export const dashboards = () => ({
  agent: dashboard(
    'agent',
    [
      { title: 'Ready', expr: flag('ready'), colors: needed, words: ['no', 'yes'] },
      { title: 'Holds the lease', expr: flag('lease-held'), colors: needed, words: ['no', 'yes'] },
      { title: 'Paused or stopped', expr: flag('paused|stop'), colors: odd, words: ['no', 'yes'] },
      { title: 'Policy file', expr: flag('policy-refused'), colors: odd, words: ['in force', 'refused'] },
    ],
    [
      { title: 'Age of the newest data', expr: most('source', 'data_age_seconds'), unit: 's' },
      {
        title: 'Resource use, as a share of ownLimits',
        expr: `max by (resource) (homeostat_own_use{${job}} / homeostat_own_limit)`,
        unit: 'percentunit',
      },
      { title: 'Verdicts in the last hour', expr: hourly('effect', 'decisions_total') },
      { title: 'Actions in the last hour', expr: hourly('result', 'actions_total') },
      {
        title: 'Approval wait time, p90',
        expr: `histogram_quantile(0.9, ${hourly('job, le', 'approval_wait_seconds_bucket')})`,
        unit: 's',
      },
      { title: 'Forecast error', expr: most('metric', 'forecast_error_ratio'), unit: 'percentunit' },
    ],
  ),
  cluster: dashboard(
    'cluster',
    [
      {
        title: 'Open SEV1 and SEV2 incidents',
        expr: `sum(max by (severity) (homeostat_open_incidents{${job},severity=~"1|2"}))`,
        colors: grave,
      },
      { title: 'Pending approvals', expr: most('job', 'waiting_approvals'), colors: odd },
      { title: 'SLOs not met', expr: `sum(1 - ${most('slo', 'slo_met')})`, colors: grave },
    ],
    [
      { title: 'Error budget left', expr: most('slo', 'slo_budget_ratio'), unit: 'percentunit' },
      { title: 'Open incidents by severity', expr: most('severity', 'open_incidents') },
      { title: 'Instances', expr: most('state', 'instances') },
      { title: 'Nodes', expr: most('state', 'nodes') },
      { title: 'Jobs', expr: most('state', 'jobs') },
      { title: 'Unhealthy partitions and blocks', expr: most('state', 'partitions') },
    ],
  ),
});

const datasource = { type: 'prometheus', uid: '$datasource' };

function dashboard(name: string, stats: readonly Stat[], charts: readonly Panel[]) {
  const w = 24 / stats.length;
  const panels = [
    ...stats.map((one, i) => ({ ...stat(one), gridPos: { x: i * w, y: 0, w, h: 4 } })),
    ...charts.map((one, i) => ({
      ...chart(one),
      gridPos: { x: 12 * (i % 2), y: 4 + 8 * Math.floor(i / 2), w: 12, h: 8 },
    })),
  ];
  const list = [
    { name: 'datasource', type: 'datasource', query: 'prometheus' },
    { name: 'job', type: 'query', datasource, query: 'label_values(homeostat_build_info, job)', refresh: 2 },
  ];
  return {
    uid: `homeostat-${name}`,
    title: `Homeostat: the ${name}`,
    tags: ['homeostat'],
    schemaVersion: 39,
    time: { from: 'now-6h', to: 'now' },
    refresh: '30s',
    graphTooltip: 1,
    annotations: { list: [] },
    templating: { list },
    panels: panels.map((panel, i) => ({ id: i + 1, datasource, ...panel })),
  };
}

/** It asks for this instant: the last word of an agent that has died would look well. */
function stat({ title, expr, colors: [atZero, above], words }: Stat) {
  const thresholds = {
    mode: 'absolute',
    steps: [
      { value: null, color: atZero },
      { value: 1, color: above },
    ],
  };
  const mappings =
    words === undefined ? [] : [{ type: 'value', options: { 0: { text: words[0] }, 1: { text: words[1] } } }];
  const fieldConfig = { defaults: { thresholds, mappings, noValue: 'unknown' }, overrides: [] };
  return { type: 'stat', title, targets: [{ refId: 'A', expr, instant: true }], fieldConfig };
}

function chart({ title, expr, unit = 'short' }: Panel) {
  const fieldConfig = { defaults: { unit, custom: { axisSoftMin: 0 } }, overrides: [] };
  return { type: 'timeseries', title, targets: [{ refId: 'A', expr, legendFormat: '__auto' }], fieldConfig };
}
