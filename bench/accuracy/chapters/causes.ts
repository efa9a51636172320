import path from 'node:path';
import { type AccuracyChapter, type AccuracyMeasure, dataArgs, labelsArgs } from './chapter.ts';

const templates: AccuracyChapter = {
  task: 'loghub2k',
  title: 'loghub-2k: log templates',
  protocol:
    '8 systems of 2,000 lines each from [logpai/loghub](https://github.com/logpai/loghub), with the corrected ' +
    'templates of [logpai/loghub-2.0](https://github.com/logpai/loghub-2.0) and logparser. Homeostat uses one ' +
    'configuration for all systems; the published parsers are configured per system.',
  scorer: 'score_logparse.py',
  args: dataArgs('loghub2k'),
  predictions: 'loghub2k',
  measures: [
    { name: 'GA, original labels', at: ['mean', 'GA_orig'], peers: 'Brain 0.985, Drain 0.875' },
    {
      name: 'GA, corrected labels',
      at: ['mean', 'GA'],
      goal: 0.96,
      peers: 'Drain 0.87, UniParser 0.87',
    },
    { name: 'FGA', at: ['mean', 'FGA'], goal: 0.93, peers: 'LogPPT 0.87, Drain 0.83' },
    { name: 'PA', at: ['mean', 'PA'], goal: 0.82, peers: 'UniParser 0.68, Drain 0.35' },
    { name: 'FTA', at: ['mean', 'FTA'], goal: 0.78, peers: 'LogPPT 0.54, Drain 0.30' },
  ],
  heldOut:
    'One system is left out in turn: the two fan-outs are chosen on the other seven, and value patterns (a date, ' +
    'a version) that only this system needs are removed. Not held out: the other patterns and the rules that ' +
    'merge templates. The agent uses the same parser, but reads only 1,000 characters of a line and 200 new ' +
    'templates an hour per writer.',
  shortfall:
    'One rule, that a unit of time or size belongs to the value before it, was written with a 947-line Proxifier ' +
    'message in view. Without it GA is 0.91 and FGA 0.93.',
};

function rootCauses(task: string, faults: number, peers: readonly [string, string], goal?: number) {
  const measures: AccuracyMeasure[] = [
    {
      name: 'AC@1',
      at: ['all', 'AC@1'],
      peers: peers[0],
      oneCase: 1 / faults,
      ...(goal === undefined ? {} : { goal }),
    },
    { name: 'AC@3', at: ['all', 'AC@3'], peers: peers[1] },
  ];
  return { task, scorer: 'score_rca.py', args: labelsArgs(task), predictions: `${task}.json`, measures };
}

const specificity: AccuracyMeasure = {
  name: 'specificity: silent when nothing is wrong',
  at: ['specificity'],
  peers: '',
};
const alerted = rootCauses('petshop', 26, ['authors 0.69', 'authors 0.77'], 0.75);
const allMetrics = rootCauses('petshop', 26, ['', '']);

export const rootCauseChapters: readonly AccuracyChapter[] = [
  templates,
  {
    ...alerted,
    title: 'PetShop: root causes on a call graph',
    protocol:
      'The low-traffic scenario of ' +
      '[amazon-science/petshop-root-cause-analysis](https://github.com/amazon-science/petshop-root-cause-analysis) ' +
      '(Hardt et al., CLeaR 2024): 26 issues with only five distinct culprits, and 20 normal cases. As in the ' +
      'agent, the metric that alerted is followed along the calls.',
    measures: [
      ...alerted.measures,
      { ...specificity, goal: 0.95, oneCase: 1 / 20, peers: 'authors 0.17 (latency) and 1.00 (availability)' },
    ],
    heldOut:
      'Latency and availability faults are left out in turn, each with its normal cases. The bound is the worst ' +
      'value of any node in the normal recording at the current traffic; only the margin on it (1, 2 or 4) is ' +
      'chosen on the other fault type. Not held out: how impact is counted, and the form of the bound, which was ' +
      'picked from about eighty on all cases.',
    shortfall:
      'The normal recording contains unlabelled outages: ' +
      'without a margin the bound alarms in up to 18 % of it, and a bound at the 98 % quantile misses up to 12 ' +
      'faults. The data has no daily cycle; with a simulated one of ±70 %, up to 8 of the 26 faults are missed at ' +
      'night.',
  },
  {
    ...allMetrics,
    title: 'PetShop, all metrics: `homeostat backtest diagnose`',
    protocol:
      'The same cases with all metrics of all nodes, and no hint of which metric alerted. There is no held-out ' +
      'figure.',
    predictions: 'petshop-all-metrics.json',
    measures: [...allMetrics.measures, specificity],
  },
  {
    ...rootCauses('nezha-tt', 13, ['Nezha 0.87, MicroRCA 0.20 (all 45)', 'Nezha 0.98, MicroRCA 0.31'], 0.88),
    title: 'Train Ticket: root causes from traces, logs and metrics',
    protocol:
      '13 of the 45 faults of [IntelligentDDS/Nezha](https://github.com/IntelligentDDS/Nezha) (Yu et al., FSE ' +
      '2023), so one case is worth 0.08. Spans and log lines go through the agent’s call graph and ranking. The ' +
      'agent runs this ranking only once a service is slow or failing. A service implicated only by log lines (6 of' +
      ' the 13) is reported as the place to look, not as a cause.',
    heldOut:
      'The weights of four kinds of evidence are learned by a conditional logit (`bench/accuracy/train/ranking.ts`)' +
      ' without the fault type that is being scored. Not held out: the kinds of evidence, their constants and the ' +
      'training method, which were all written with these 13 cases in view.',
    shortfall:
      'The result depends on dense traces. With every other trace the first cause is right in 21 of 26 cases, and ' +
      'with 30 % of the traces, drawn five times, in 42 of 65. An incident without a cause also lists as suspects the services whose spans began to fail, ' +
      'log errors or skip their usual steps, and the fitted ranking includes them. That list is no diagnosis: 23 ' +
      'of the 28 normal cases have an entry.',
  },
  {
    task: 'nezha-tt',
    title: 'Train Ticket, normal cases: false diagnoses',
    protocol:
      'The data has no normal cases, so 28 are derived from it: each fault-free minute compared with the other, and' +
      ' each faulty minute, without the traces that pass the culprit, compared with both. They rest on 15 minutes ' +
      'of data and may contain side effects of the fault.',
    scorer: 'score_rca.py',
    args: ({ predictionsDir }) => ['--labels', path.join(predictionsDir, 'nezha-tt-labels.json')],
    predictions: 'nezha-tt-normal.json',
    measures: [{ ...specificity, goal: 0.95, oneCase: 1 / 28 }],
    shortfall: 'Neither fault-free minute gets a diagnosis.',
  },
];
