import path from 'node:path';
import { type AccuracyChapter, type AccuracyMeasure, dataArgs, labelsArgs } from './chapter.ts';

type Target = Pick<AccuracyMeasure, 'goal' | 'peers' | 'oneCase'>;

function anomalies(task: string, vus: Target, f1: Target): Omit<AccuracyChapter, 'title' | 'protocol'> {
  return {
    task,
    scorer: 'score_ad.py',
    args: labelsArgs(task),
    predictions: `${task}.jsonl`,
    measures: [
      { name: 'VUS-PR, mean over series', at: ['vus_pr'], ...vus },
      { name: 'event F1 at own alerts', at: ['events@alerts', 'event_f1'], ...f1 },
      { name: 'event recall at own alerts', at: ['events@alerts', 'event_recall'], peers: '' },
      { name: 'false alarms per series-day', at: ['events@alerts', 'false_alarms_per_day'], peers: '' },
    ],
  };
}

function profile(name: string, key: string, goal: number, peers: string): AccuracyMeasure {
  return { name, at: [key, 'fixed'], goal, oneCase: 100 / 54, peers };
}

const nab: AccuracyChapter = {
  task: 'nab',
  title: 'NAB: streaming detection on single series',
  protocol:
    'The test uses 24 of the real files of [numenta/NAB](https://github.com/numenta/NAB) (Lavin & Ahmad, ICMLA ' +
    '2015), which have 54 labelled anomalies. The detector gives each row an anomaly score.',
  scorer: 'score_nab.py',
  args: (dirs) => [
    ...dataArgs('nab')(dirs),
    '--thresholds-from',
    path.join(dirs.predictionsDir, 'nab-thresholds.json'),
  ],
  predictions: 'nab.jsonl',
  measures: [
    profile('standard', 'standard', 73, 'ARTime 75.5, numenta 72.0, random cut forest 54.3'),
    profile('few false positives', 'reward_low_FP_rate', 65, 'ARTime 67.2, contextOSE 67.0'),
    profile('few false negatives', 'reward_low_FN_rate', 80, 'ARTime 80.6, numenta 76.1'),
  ],
  heldOut:
    'For each file, three settings are chosen on the other files: the alarm’s margin, its memory, and how long ' +
    'repeated alarms are suppressed. The candidate values of those settings, the kinds of detector and the rule for ' +
    'extreme values were not held out.',
  shortfall:
    'The rule for extreme values is the best of about ten that were tried on all files. If two more settings are ' +
    'held out, the three NAB scores fall to 71.0, 65.1 and 75.1.',
};

const smd: AccuracyChapter = {
  title: 'SMD: server metrics',
  protocol:
    'The test uses 8 of the 28 machines of the Server Machine Dataset ' +
    '([NetManAIOps/OmniAnomaly](https://github.com/NetManAIOps/OmniAnomaly); Su et al., KDD 2019), with 38 metrics ' +
    'each and 97 labelled events. Scores count events, and do not use the point adjustment that inflates many ' +
    'published scores.',
  ...anomalies(
    'smd',
    { goal: 0.55, peers: 'LSTMAD 0.394, EIF 0.387, PCA 0.334 (6 machines, TSB-AD)' },
    { goal: 0.5, oneCase: 1 / 97, peers: '0.52 (threshold in hindsight)' },
  ),
  heldOut:
    'SMD and ASD share one configuration. The detector learns each machine’s baseline from its own history. From ' +
    'each metric’s anomaly score, it subtracts that metric’s typical score over the last 1,440 rows. For each ' +
    'machine, the decay of the score and the alert threshold are chosen on the other machines of both sets. The ' +
    'seven kinds of anomaly score, the subtraction and its window, and the smoothing were not held out. Nor was the ' +
    'method of rating a threshold together with the values next to it.',
  shortfall: 'If the window of the subtraction is also chosen on the other machines, VUS-PR is only 0.51 to 0.53.',
};

const asd: AccuracyChapter = {
  title: 'ASD: application servers',
  protocol:
    'The test uses 6 of the 12 servers of the Application Server Dataset ' +
    '([zhhlee/InterFusion](https://github.com/zhhlee/InterFusion); Li et al., KDD 2021), with 19 metrics each and 39 ' +
    'labelled events.',
  ...anomalies(
    'asd',
    { goal: 0.6, peers: 'PCA 0.289' },
    { goal: 0.6, oneCase: 1 / 39, peers: '0.56 (threshold in hindsight)' },
  ),
  heldOut: 'The settings are chosen together with those of SMD, and the same parts are not held out.',
};

const cloud: AccuracyChapter = {
  title: 'Cloud monitoring: production telemetry',
  protocol:
    'The test uses 30 of the 60 series of ' +
    '[microsoft/cloud-monitoring-dataset](https://github.com/microsoft/cloud-monitoring-dataset), with 140 events ' +
    'that its experts labelled.',
  ...anomalies(
    'cloudmon',
    { goal: 0.69, peers: 'seasonal naive 0.451, EWMA 0.307' },
    { goal: 0.6, oneCase: 1 / 140, peers: '0.44 (threshold in hindsight)' },
  ),
  heldOut:
    'For each series, three settings are chosen on the other series, which include those of the same service: the ' +
    'alert threshold, the quantile that counts as rare, and the decay of the score. The four kinds of score and the ' +
    'alert rule were not held out. Nor was the method of rating a threshold together with the values next to it.',
  shortfall:
    'The alert rule was one of about 150 tried on all series; close variants give an event F1 of 0.58 to 0.62.',
};

export const detectionChapters: readonly AccuracyChapter[] = [nab, smd, asd, cloud];
