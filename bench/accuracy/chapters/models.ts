import { type AccuracyChapter, dataArgs, labelsArgs } from './chapter.ts';

const m4: AccuracyChapter = {
  task: 'm4hourly',
  title: 'M4 hourly: forecasts',
  protocol:
    'The test uses 207 of the 414 hourly series of the M4 competition ' +
    '([Mcompetitions/M4-methods](https://github.com/Mcompetitions/M4-methods); Makridakis et al., 2020), and ' +
    'forecasts 48 steps ahead. The published figures are for all 414.',
  scorer: 'score_forecast.py',
  args: (dirs) => ['m4', ...dataArgs('m4hourly')(dirs)],
  predictions: 'm4hourly.csv',
  measures: [
    {
      name: 'OWA',
      at: ['OWA'],
      goal: 0.4,
      lowerIsBetter: true,
      peers: 'Doornik 0.410, ES-RNN 0.440, FFORMA 0.484, seasonal naive 0.627',
    },
    { name: 'sMAPE', at: ['sMAPE'], peers: 'Doornik 8.913, ES-RNN 9.328' },
    { name: 'MASE', at: ['MASE'], peers: 'Doornik 0.801, ES-RNN 0.893' },
  ],
  heldOut:
    'The forecaster is the ensemble of models with which the agent forecasts a day ahead for capacity planning. Its ' +
    'coefficients and weights come from each series’ own history. The weighting rule and the kinds of model were not ' +
    'held out: they were selected on these series and on the request rates. Other selections gave an OWA of 0.38 to ' +
    '0.42.',
  shortfall:
    'The margin over the published methods is within chance: another draw of 207 series moves OWA by' +
    ' 0.03. The weighting rule was one of about twenty tried; choosing it by five-fold cross-validation gives ' +
    '0.402.',
};

const requests: AccuracyChapter = {
  task: 'reqrate',
  title: 'Request rates: forecasts for scaling',
  protocol:
    'The test uses 14 series from the NASA HTTP logs of 1995 (Internet Traffic Archive), the cloud monitoring data ' +
    'and NAB. Each is forecast one day ahead from several starting points. The mean absolute error (MAE) is relative ' +
    'to that of the seasonal naive forecast. There are no published results, so the table shows a baseline.',
  scorer: 'score_forecast.py',
  args: (dirs) => ['reqrate', ...dataArgs('reqrate')(dirs)],
  predictions: 'reqrate.jsonl',
  measures: [
    {
      name: 'relative MAE, first hour',
      at: ['short', 'rel_MAE_vs_seasonal_naive'],
      goal: 0.6,
      lowerIsBetter: true,
      peers: 'seasonal mean and level 0.69',
    },
    { name: 'relative MAE, day', at: ['day', 'rel_MAE_vs_seasonal_naive'], peers: 'seasonal mean and level 0.86' },
    { name: 'weighted quantile loss, day', at: ['day', 'wQL'], peers: 'seasonal mean and level 0.293' },
    { name: 'coverage of the 80 % interval, day', at: ['day', 'coverage80'], peers: 'seasonal mean and level 0.68' },
  ],
  heldOut:
    'The forecaster is the same ensemble. The kinds of model, the weighting rule, the constants of the daily ' +
    'patterns and the width of the interval were not held out. The minute-by-minute forecasts in `homeostat models ' +
    'ls` use other models, for which this data is too coarse. The agent scores those while it runs.',
};

const disks: AccuracyChapter = {
  task: 'backblaze',
  title: 'Backblaze: disk failure prediction',
  protocol:
    'The test uses 21,802 drives, of which 1,308 failed, from Backblaze’s drive statistics of 2013 to 2016, as ' +
    'processed in [boennecd/dynamichazard](https://github.com/boennecd/dynamichazard). A failure counts as detected ' +
    'if an alarm is active 1 to 30 days before it. Alarms never clear, so an earlier alarm counts too; the table ' +
    'also lists those separately. A running agent applies the same model and threshold to [SMART values from ' +
    'Prometheus](../integrations/prometheus.md#disks). Its separate model of failing nodes is not measured here.',
  scorer: 'score_failure.py',
  args: labelsArgs('backblaze', 'labels.csv.gz'),
  predictions: 'backblaze.csv',
  threshold: 'backblaze-threshold.txt',
  measures: [
    {
      name: 'failures detected, frozen threshold',
      at: ['fixed', 'FDR'],
      goal: 0.48,
      peers: 'random forest 0.404 and sum of logs 0.405 at 1 % false',
    },
    { name: 'healthy drives alarmed', at: ['fixed', 'FAR'], peers: '' },
    { name: 'median lead, hours', at: ['fixed', 'median_lead_h'], peers: '' },
    { name: 'failed drives alarmed more than 30 days ahead', at: ['fixed', 'early'], peers: '' },
  ],
  heldOut:
    'The drives are split into four groups. Each group is scored by decision trees that were trained on the other ' +
    'three, with a threshold and calibration from cross-validation on those three. The features, the size of the ' +
    'trees and the weight given to the sum of the SMART warning attributes were not held out.',
  shortfall:
    'The sampling error is 0.014. 407 of the ' +
    '1,308 failures show none of the five warning attributes (SMART 5, 187, 188, 197, 198) a day before.',
};

const unknownTypes: AccuracyChapter = {
  ...disks,
  title: 'Backblaze, unseen drive models',
  protocol: 'This test uses the same drives, but holds out one whole drive model at a time, such as ST3000DM001.',
  predictions: 'backblaze-types.csv',
  measures: [
    { name: 'failures detected, frozen threshold', at: ['fixed', 'FDR'], peers: '' },
    { name: 'healthy drives alarmed', at: ['fixed', 'FAR'], peers: '' },
    { name: 'failures detected at 1 %, in hindsight', at: ['FAR<=1%_ORACLE', 'FDR'], peers: 'sum of logs 0.405' },
  ],
  heldOut:
    'The decision trees and the threshold are fitted without the drive model that is scored. As above, the features ' +
    'were chosen with all models in view.',
  shortfall: 'On an unseen drive model the result is little better than a plain sum of the warning attributes.',
};

export const predictionChapters: readonly AccuracyChapter[] = [m4, requests, disks, unknownTypes];
