/**
 * `node bench/accuracy/train/failure.ts --data ROOT [--out FILE]`: learns the disk failure model from ROOT/backblaze (input and
 * labels) and writes agent/analyze/failure/disk-failure.json. Every drive is first judged by a model that never saw
 * it (drive-level folds): from those judgements come the alarm threshold and the calibration, and the report on stderr.
 * Takes a minute on one core. Deterministic: the same input gives the same model, byte by byte.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { FailureModel } from '../../../agent/analyze/failure/failure-model.ts';
import { diskModelFile } from '../../../daemon/files.ts';
import { calibrationOf } from './reliability.ts';
import { alarmScoreAt, shareDetected } from './threshold.ts';
import { readLives } from './training-rows.ts';
import { alarmedHealthyShare, foldsBy, horizonHours, judge, trainVoters } from './voters.ts';

const modelFile = diskModelFile();

function main(dataDir: string, outFile: string): void {
  const { attributes, lives } = readLives(dataDir);
  const folds = foldsBy(lives, 'drive');
  const unseen = folds.flatMap((own, i) => judge(trainVoters(folds.toSpliced(i, 1).flat(), attributes), own));
  const alarmScore = alarmScoreAt(unseen, alarmedHealthyShare);
  const unseenDetected = Number(shareDetected(unseen, alarmScore).toFixed(4));
  console.error(`failures detected a day or more ahead, drives unseen: ${unseenDetected}`);
  const model: FailureModel = {
    attributes,
    horizonHours,
    trees: trainVoters(lives, attributes),
    calibration: calibrationOf(unseen),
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
