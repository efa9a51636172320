import path from 'node:path';
import { type AccuracyChapter, type AccuracyMeasure, dataArgs, labelsArgs } from './chapter.ts';

const templates: AccuracyChapter = {
  task: 'loghub2k',
  title: 'loghub-2k: log templates',
  protocol:
    'The test uses 2,000 log lines from each of 8 systems in [logpai/loghub](https://github.com/logpai/loghub), with ' +
    'the corrected templates of [logpai/loghub-2.0](https://github.com/logpai/loghub-2.0) and logparser. Homeostat ' +
    'uses one configuration for all systems, whereas the published parsers are configured for each system.',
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
    'Each system is scored with two settings, the parser’s fan-out limits, that were chosen on the other seven. ' +
    'Patterns for values such as a date or a version are removed if only that system needs them. The other patterns ' +
    'and the rules that merge templates were not held out. A running agent uses the same parser, but reads only ' +
    '1,000 characters of a line, and learns at most 200 new templates an hour from each source of logs.',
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
      'The test uses the low-traffic scenario of ' +
      '[amazon-science/petshop-root-cause-analysis](https://github.com/amazon-science/petshop-root-cause-analysis) ' +
      '(Hardt et al., CLeaR 2024). It has 26 faults with only five distinct culprits, and 20 normal cases. As in a ' +
      'running agent, the algorithm starts at the metric that alerted, and follows it along the calls between ' +
      'services.',
    measures: [
      ...alerted.measures,
      { ...specificity, goal: 0.95, oneCase: 1 / 20, peers: 'authors 0.17 (latency) and 1.00 (availability)' },
    ],
    heldOut:
      'A metric counts as abnormal if it exceeds a bound by a margin. The bound is the worst value that any service ' +
      'had in the normal recording at the current traffic. Latency faults are scored with a margin (1, 2 or 4) that ' +
      'was chosen on the availability faults, and the other way round. The way in which impact is counted was not ' +
      'held out. Nor was the definition of the bound, which was picked from about eighty that were tried on all ' +
      'cases.',
    shortfall:
      'The normal recording contains unlabelled outages. Without a margin, the algorithm raises an alarm in up to 18 ' +
      '% of that recording. With the bound at the 98 % quantile, it misses up to 12 faults. The data has no daily ' +
      'cycle. If a cycle of ±70 % is added, up to 8 of the 26 faults are missed at night.',
  },
  {
    ...allMetrics,
    title: 'PetShop, all metrics: `homeostat backtest diagnose`',
    protocol:
      'This test uses the same cases with all metrics of all services, and does not tell the algorithm which metric ' +
      'alerted. It has no held-out figure.',
    predictions: 'petshop-all-metrics.json',
    measures: [...allMetrics.measures, specificity],
  },
  {
    ...rootCauses('nezha-tt', 13, ['Nezha 0.87, MicroRCA 0.20 (all 45)', 'Nezha 0.98, MicroRCA 0.31'], 0.88),
    title: 'Train Ticket: root causes from traces, logs and metrics',
    protocol:
      'The test uses 13 of the 45 faults of [IntelligentDDS/Nezha](https://github.com/IntelligentDDS/Nezha) (Yu et ' +
      'al., FSE 2023), so one case changes a score by 0.08. The spans and log lines go through the agent’s call ' +
      'graph and ranking. A running agent uses this ranking only once a service is slow or failing. If only log ' +
      'lines point to a service, as in 6 of the 13 faults, it reports that service as the place to look, and not as ' +
      'a cause.',
    heldOut:
      'The weights of four kinds of evidence are learned by a conditional logit model ' +
      '(`bench/accuracy/train/ranking.ts`), without the type of fault that is being scored. The kinds of evidence, ' +
      'their constants and the training method were not held out: all were written with these 13 cases in view.',
    shortfall:
      'The result depends on having most traces. With half of the traces, the first cause is right in 21 of 26 ' +
      'trials. With five random samples of 30 % of the traces, it is right in 42 of 65. If the agent finds no cause, ' +
      'it still lists as suspects the services whose spans began to fail, log errors or skip their usual steps. The ' +
      'fitted score includes those suspects. Such a list is not a diagnosis: 23 of the 28 normal cases have a ' +
      'suspect too.',
  },
  {
    task: 'nezha-tt',
    title: 'Train Ticket, normal cases: false diagnoses',
    protocol:
      'The data has no normal cases, so 28 are derived from it. The two fault-free minutes are compared with each ' +
      'other. Each faulty minute is compared with both of them, after the traces that pass through the culprit have ' +
      'been removed. These cases come from only 15 minutes of data, and may contain side effects of the fault.',
    scorer: 'score_rca.py',
    args: ({ predictionsDir }) => ['--labels', path.join(predictionsDir, 'nezha-tt-labels.json')],
    predictions: 'nezha-tt-normal.json',
    measures: [{ ...specificity, goal: 0.95, oneCase: 1 / 28 }],
    shortfall: 'Neither fault-free minute gets a diagnosis.',
  },
];
