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
      'Latency and availability are left out in turn, each with its normal cases; how unusual harm has to be is chosen on ' +
      'the other, and of equally good settings the most sensitive. The way harm is counted and the least harm worth ' +
      'naming, which is one constant for each of the two, have seen all cases.',
    shortfall:
      'Availability hardly ever moves, so its cases cannot tell how much noise to allow for, and the setting chosen on them ' +
      'speaks in two normal cases of latency. Tried on 232 windows of the normal recording, in 7 of which the shipped ' +
      'setting speaks: no factor at all, only the largest harm of a node’s own past (12 windows, and 4 faults lost); a ' +
      'lower bar for suspects once any node is unusual (12 windows). Neither was kept.',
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
      'Each of the four fault types is left out in turn, and four settings are chosen on the rest. The three kinds of ' +
      'evidence and how they are weighed were written with all 13 faults in view: the settings have not seen the fault ' +
      'type, the method has.',
    shortfall:
      'Silence in 0.95 of normal cases is not shown. The set has none, so its two fault-free minutes are held against each ' +
      'other: held out it is silent in neither, as shipped in one. Allowing for a drift in what people ask for brought them ' +
      'from 23 nats down to 3 and 10, where the weakest fault has 23. The shipped bar is 4 and not the 16 that the folds ' +
      'choose: the agent asks only after an alert, and a defect in a service that is seldom called shows less.',
  },
];
