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
    '24 of the real files of [numenta/NAB](https://github.com/numenta/NAB) (Lavin & Ahmad, ICMLA 2015), with 54 ' +
    'anomaly windows; one score per row.',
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
    'The alarm’s margin, memory and suppression are chosen without the ' +
    'file. Not held out: the grid of those settings, the detector families, and the rule for extreme values.',
  shortfall:
    'The rule for extreme values is the best of about ten on all files; holding out two more settings gives 71.0 / 65.1 / 75.1.',
};

const smd: AccuracyChapter = {
  title: 'SMD: server metrics',
  protocol:
    '8 of the 28 machines of the Server Machine Dataset ' +
    '([NetManAIOps/OmniAnomaly](https://github.com/NetManAIOps/OmniAnomaly); Su et al., KDD 2019), with 38 ' +
    'metrics each and 97 events. Scores are by event, without point adjustment.',
  ...anomalies(
    'smd',
    { goal: 0.55, peers: 'LSTMAD 0.394, EIF 0.387, PCA 0.334 (6 machines, TSB-AD)' },
    { goal: 0.5, oneCase: 1 / 97, peers: '0.52 (threshold in hindsight)' },
  ),
  heldOut:
    'SMD and ASD share one configuration. Baselines come from each machine’s own history, and each metric’s ' +
    'typical evidence over the last 1,440 rows is subtracted. The score decay and the alert level are chosen on ' +
    'the other machines of both sets. Not held out: the seven evidence channels, the subtraction and its span, ' +
    'the smoothing, and judging an alert level together with its neighbours.',
  shortfall: 'A span chosen on the other machines gives a VUS-PR of only 0.51 to 0.53.',
};

const asd: AccuracyChapter = {
  title: 'ASD: application servers',
  protocol:
    '6 of the 12 entities of the Application Server Dataset ' +
    '([zhhlee/InterFusion](https://github.com/zhhlee/InterFusion); Li et al., KDD 2021), with 19 metrics each and' +
    ' 39 events.',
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
    '30 of the 60 series of ' +
    '[microsoft/cloud-monitoring-dataset](https://github.com/microsoft/cloud-monitoring-dataset), with 140 events' +
    ' labelled by its experts.',
  ...anomalies(
    'cloudmon',
    { goal: 0.69, peers: 'seasonal naive 0.451, EWMA 0.307' },
    { goal: 0.6, oneCase: 1 / 140, peers: '0.44 (threshold in hindsight)' },
  ),
  heldOut:
    'The alert level, the quantile that counts as rare and the score decay are chosen without the ' +
    'series; other series of the same service stay in. Not held out: the four score families, the alert rule, and' +
    ' judging an alert level together with its neighbours.',
  shortfall:
    'The alert rule was one of about 150 tried on all series; close variants give an event F1 of 0.58 to 0.62.',
};

export const detectionChapters: readonly AccuracyChapter[] = [nab, smd, asd, cloud];
