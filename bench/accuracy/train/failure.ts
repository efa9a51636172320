/**
 * `node bench/accuracy/train/failure.ts --data ROOT [--out FILE]`: trains the disk failure model on ROOT/backblaze
 * (input and labels) and writes agent/analyze/predict/failure/disk-failure.json. Every drive is first scored by a model that
 * was trained without it (drive-level folds). Those scores give the alarm threshold, the calibration and the report on
 * stderr. Takes a minute on one core. Deterministic: the same input gives a byte-identical model.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { FailureModel } from '../../../agent/analyze/predict/failure/failure-model.ts';
import { diskModelFile } from '../../../daemon/agent-files.ts';
import { fitFailureCalibration } from './reliability.ts';
import { alarmScoreAt, shareDetected } from './threshold.ts';
import { readLabelledDrives } from './training-rows.ts';
import { alarmedHealthyShare, driveFoldsBy, failureHorizonHours, scoreDrives, trainFailureEnsemble } from './voters.ts';

const modelFile = diskModelFile();

function main(dataDir: string, outFile: string): void {
  const { attributes, lives } = readLabelledDrives(dataDir);
  const folds = driveFoldsBy(lives, 'drive');
  const unseen = folds.flatMap((own, i) =>
    scoreDrives(trainFailureEnsemble(folds.toSpliced(i, 1).flat(), attributes), own),
  );
  const alarmScore = alarmScoreAt(unseen, alarmedHealthyShare);
  const unseenDetected = Number(shareDetected(unseen, alarmScore).toFixed(4));
  console.error(`failures detected a day or more ahead, drives unseen: ${unseenDetected}`);
  const model: FailureModel = {
    attributes,
    horizonHours: failureHorizonHours,
    trees: trainFailureEnsemble(lives, attributes),
    calibration: fitFailureCalibration(unseen),
    alarmScore,
    unseen: { alarmedHealthy: alarmedHealthyShare, detectedFailures: unseenDetected },
  };
  writeFileSync(outFile, `${JSON.stringify(model)}\n`);
}

const { values } = parseArgs({ options: { data: { type: 'string' }, out: { type: 'string', default: modelFile } } });
if (values.data === undefined) {
  console.error('usage: node bench/accuracy/train/failure.ts --data ROOT [--out FILE]');
  process.exitCode = 2;
} else {
  main(values.data, values.out);
}
