import path from 'node:path';
import { type Chapter, dataOf, labelsOf, type Measure } from './chapter.ts';

const templates: Chapter = {
  task: 'loghub2k',
  title: 'loghub-2k: log templates',
  protocol: '8 systems of 2,000 lines, one configuration for all (peers are configured per system).',
  scorer: 'score_logparse.py',
  args: dataOf('loghub2k'),
  predictions: 'loghub2k',
  measures: [
    { name: 'GA, original labels', at: ['mean', 'GA_orig'], peers: 'Brain 0.985, Drain 0.875' },
    {
      name: 'GA, corrected labels',
      at: ['mean', 'GA'],
      goal: 0.96,
      stricter: '0.91',
      peers: 'Drain 0.87, UniParser 0.87',
    },
    { name: 'FGA', at: ['mean', 'FGA'], goal: 0.93, stricter: '0.93', peers: 'LogPPT 0.87, Drain 0.83' },
    { name: 'PA', at: ['mean', 'PA'], goal: 0.82, peers: 'UniParser 0.68, Drain 0.35' },
    { name: 'FTA', at: ['mean', 'FTA'], goal: 0.78, peers: 'LogPPT 0.54, Drain 0.30' },
  ],
  heldOut:
    'One system is left out in turn. The two fan-outs are chosen on the other seven, and every form of value (a date,' +
    ' a version) that only this system has a use for is taken away. The remaining forms and the rules by which ' +
    'templates merge were written with all eight in view, so expect less on a ninth. The miner and its settings are ' +
    'those of the agent, which in addition reads only 1,000 characters of a line and 200 new forms an hour of one ' +
    'writer.',
  shortfall:
    'The goal for GA rests on one such rule: a unit of time or size belongs to the value before it. It replaced forms' +
    ' that had been written for one message of Proxifier (947 lines), and was written knowing that message; without ' +
    'it GA is 0.91 and FGA 0.93, fitted or not. The rules were also read against logs of dpkg, apt, npm, PostgreSQL, ' +
    'a JVM, a kernel, configure and strace, without labels. Still wrong there: values of several plain words stay ' +
    'apart, and three statements that differ in one plain word become one. Most of what is missing here is 372 lines ' +
    'of Linux, which the labels split by the name of the user.',
};

function rootCauses(task: string, faults: number, peers: readonly [string, string], goal?: number) {
  const measures: Measure[] = [
    {
      name: 'AC@1',
      at: ['all', 'AC@1'],
      peers: peers[0],
      oneCase: 1 / faults,
      ...(goal === undefined ? {} : { goal }),
    },
    { name: 'AC@3', at: ['all', 'AC@3'], peers: peers[1] },
  ];
  return { task, scorer: 'score_rca.py', args: labelsOf(task), predictions: `${task}.json`, measures };
}

const silence: Measure = { name: 'specificity: silent when nothing is wrong', at: ['specificity'], peers: '' };
const alerted = rootCauses('petshop', 26, ['authors 0.69', 'authors 0.77'], 0.75);
const blind = rootCauses('petshop', 26, ['', '']);

export const causes: readonly Chapter[] = [
  templates,
  {
    ...alerted,
    title: 'PetShop: root causes on a call graph',
    protocol:
      '26 issues and 20 normal cases (Hardt et al., CLeaR 2024), scenario with low traffic. As in the agent, the metric that ' +
      'alerted is followed along the calls.',
    measures: [
      ...alerted.measures,
      { ...silence, goal: 0.95, oneCase: 1 / 20, peers: 'authors 0.17 (latency) and 1.00 (availability)' },
    ],
    heldOut:
      'Latency and availability are left out in turn, each with its normal cases. The bound is what the worst of all ' +
      'nodes showed in the normal recording, at the traffic of the moment; only the margin on it is chosen on the other ' +
      'fault type, among 1, 2 and 4, and of equally good ones the most sensitive. Not held out: the way harm is ' +
      'counted, and the form of the bound, which was picked from some eighty on all cases and on the normal ' +
      'recording.',
    shortfall:
      'The goal for silence is met with no case to spare, and the normal cases of availability cannot tell one margin ' +
      'from another. The normal recording holds outages that nobody labelled: the conformal bound without a margin ' +
      'speaks in up to 18 % of its stretches, depending on which half is the past, and a bound at 98 % takes those ' +
      'outages for usual and loses up to 12 faults. The set has no seasons: with one laid over it (traffic up and down ' +
      'by 70 %), up to 8 of the 26 faults go unnamed at night.',
  },
  {
    ...blind,
    title: 'PetShop: as `homeostat backtest diagnose` sees it',
    protocol: 'The same cases with all metrics of all nodes, and not told which of them alerted.',
    predictions: 'petshop-all-metrics.json',
    measures: [...blind.measures, silence],
  },
  {
    ...rootCauses('nezha-tt', 13, ['Nezha 0.87, MicroRCA 0.20 (all 45)', 'Nezha 0.98, MicroRCA 0.31'], 0.88),
    title: 'Train Ticket: root causes from traces, logs and metrics',
    protocol:
      '13 faults of the Nezha data (Yu et al., FSE 2023). Few cases: one more or less is 0.08. Spans and lines go through the ' +
      'agent’s map of calls and its ranking. The agent asks for that only once a service answers late or fails, and whom ' +
      'only log lines speak against (6 of the 13) it names as the place to look, not as a cause.',
    heldOut:
      'The weights of four kinds of evidence are learned (a conditional logit, `bench/accuracy/train/ranking.ts`) ' +
      'without the fault type that they are judged on; the bar follows from the number of services. The set has no ' +
      'normal cases, so 28 are made: each fault-free minute against the other, and against both what is left of each ' +
      'faulty minute without the traces that pass the culprit. They rest on 15 minutes and two baselines, and may hold ' +
      'side effects of the fault. The halves (every other trace) are no further evidence; they show what becomes of ' +
      'services that are seldom called. Not held out: the kinds of evidence, their constants (a drift of 3, a burst of ' +
      '15 % of the processor) and the way of training were written with all these cases in view. The weights have not ' +
      'seen the fault type, the method has.',
  },
  {
    task: 'nezha-tt',
    title: 'Train Ticket, normal cases: silence where nothing is wrong',
    protocol: 'The 28 normal cases that are made as told above, with the same weights.',
    scorer: 'score_rca.py',
    args: ({ predictionsDir }) => ['--labels', path.join(predictionsDir, 'nezha-tt-labels.json')],
    predictions: 'nezha-tt-normal.json',
    measures: [{ ...silence, goal: 0.95, oneCase: 1 / 28 }],
    shortfall:
      'Silence is 0.93 held out, one case short of 0.95; both fault-free minutes are silent. It is paid for with faint ' +
      'faults: weights by hand and a bar of 4 nats were right in 13 faults and 24 halves, but silent in only 12 normal ' +
      'cases and 39 halves. Learning gains silence and no first cause. A defect that shows in two traces of a minute, ' +
      'or leaves some requests on their usual way, may now go unnamed. With 30 % of the traces, drawn five times, it is ' +
      'right in 42 of 65 where those were in 50. Trained without the halves, an earlier form was silent in 27 and right in 34.',
  },
];
