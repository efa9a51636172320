import path from 'node:path';
import { type Chapter, dataOf, labelsOf, type Measure } from './chapter.ts';

type Target = Pick<Measure, 'goal' | 'stricter' | 'peers' | 'oneCase'>;

function anomalies(task: string, vus: Target, f1: Target): Omit<Chapter, 'title' | 'protocol'> {
  return {
    task,
    scorer: 'score_ad.py',
    args: labelsOf(task),
    predictions: `${task}.jsonl`,
    measures: [
      { name: 'VUS-PR, mean over series', at: ['vus_pr'], ...vus },
      { name: 'event F1 at own alerts', at: ['events@alerts', 'event_f1'], ...f1 },
      { name: 'event recall at own alerts', at: ['events@alerts', 'event_recall'], peers: '' },
      { name: 'false alarms per series-day', at: ['events@alerts', 'false_alarms_per_day'], peers: '' },
    ],
  };
}

function profile(name: string, key: string, goal: number, stricter: string, peers: string): Measure {
  return { name, at: [key, 'fixed'], goal, stricter, oneCase: 100 / 54, peers };
}

const nab: Chapter = {
  task: 'nab',
  title: 'NAB: streaming detection on single series',
  protocol:
    '24 real files, 54 windows; one score per row (Lavin & Ahmad, ICMLA 2015). The agent runs the detectors of this ' +
    'and the next three chapters, with the same settings, on means of a minute, and shows what they find as the ' +
    'signal `unusual`. Where that is an SLO’s indicator on its way to the bound, it opens an incident ' +
    '(`slo-at-risk`). The detectors that work within seconds are measured by the [chaos suite](chaos.md) and not here ' +
    '([why](adr/0042-figures-are-held-out.md)).',
  scorer: 'score_nab.py',
  args: (places) => [
    ...dataOf('nab')(places),
    '--thresholds-from',
    path.join(places.predictionsDir, 'nab-thresholds.json'),
  ],
  predictions: 'nab.jsonl',
  measures: [
    profile('standard', 'standard', 73, '71.0', 'ARTime 75.5, numenta 72.0, random cut forest 54.3'),
    profile('few false positives', 'reward_low_FP_rate', 65, '65.1', 'ARTime 67.2, contextOSE 67.0'),
    profile('few false negatives', 'reward_low_FN_rate', 80, '75.1', 'ARTime 80.6, numenta 76.1'),
  ],
  heldOut:
    'An alarm is a new record, or evidence that exceeds the recent past of its own series by a margin; then it holds ' +
    'its tongue for some rows. Evidence begins at the 99 % quantile of the own past and has no weights. Margin, ' +
    'memory and the rows of silence are chosen without the file. Not held out: where that grid lies, which families ' +
    'speak, and that records need no margin.',
  shortfall:
    'The goal for few false negatives is reached by less than one window. The rule for records is one of about ten ' +
    'that were tried on all files; its nearest rivals gave 74.1 / 67.5 / 78.4. With a floor and a weight as two more ' +
    'settings to choose, the held-out scores were 71.0 / 65.1 / 75.1: that is why they are gone.',
};

const smd: Chapter = {
  title: 'SMD: server metrics',
  protocol: '8 machines of 38 metrics, 97 events (Su et al., KDD 2019); event-wise, no point adjustment.',
  ...anomalies(
    'smd',
    { goal: 0.55, stricter: '0.51', peers: 'LSTMAD 0.394, EIF 0.387, PCA 0.334 (6 machines, TSB-AD)' },
    { goal: 0.5, oneCase: 1 / 97, peers: '0.52 (threshold in hindsight)' },
  ),
  heldOut:
    'SMD and ASD share one configuration. Usual steps and ranges come from the past of the machine, and the evidence ' +
    'that each metric has shown over the last 1,440 rows, its habit, is taken off. How fast scores fade and the alert ' +
    'level are chosen on the other machines of both sets. Not held out: the seven channels, the habit and its span, a ' +
    'median of three rows for the level, and judging a level together with its neighbours.',
  shortfall:
    'The span of the habit is a day of minutes, and was fixed after seeing that it cannot be chosen: every span from ' +
    '360 to 1,440 rows gives a VUS-PR of 0.556 to 0.568 (0.518 without a habit), but two machines pull in opposite ' +
    'directions, and a span chosen on the other machines gives 0.51 to 0.53. Tried and not kept: fewer channels (0.40 ' +
    'on ASD), fitting anew every day, taking off what comes daily, half-space trees, and an alert level as a multiple ' +
    'of a high quantile of the own past, which loses about 0.1 of event F1.',
};

const asd: Chapter = {
  title: 'ASD: application servers',
  protocol: '6 entities of 19 metrics, 39 events (Li et al., KDD 2021).',
  ...anomalies(
    'asd',
    { goal: 0.6, peers: 'PCA 0.289' },
    { goal: 0.6, oneCase: 1 / 39, peers: '0.56 (threshold in hindsight)' },
  ),
  heldOut: 'Chosen together with SMD, and with the same leaks.',
};

const cloud: Chapter = {
  title: 'Cloud monitoring: production telemetry',
  protocol: '30 series with 140 events labelled by experts.',
  ...anomalies(
    'cloudmon',
    { goal: 0.69, peers: 'seasonal naive 0.451, EWMA 0.307' },
    { goal: 0.6, stricter: '0.577', oneCase: 1 / 140, peers: '0.44 (threshold in hindsight)' },
  ),
  heldOut:
    'Alerts go by how rare a miss is among the earlier misses of its own series, and how large beside its usual ' +
    'range. The alert level, the quantile that counts as rare and how fast scores fade are chosen without the series; ' +
    'others of the same service stay in. Not held out: the four families of the score, that rule for alerts, and ' +
    'judging a level with its neighbours.',
  shortfall:
    'The goal for event F1 is reached by less than two events. The rule is one of about 150 that were tried on all ' +
    'series; its close variants gave 0.58 to 0.62, and this one gives 0.577 where a level is judged with fewer ' +
    'neighbours.',
};

export const detection: readonly Chapter[] = [nab, smd, asd, cloud];
