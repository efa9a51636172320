import { copyFileSync, existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import {
  DeviceFailureRiskTracker,
  type FailureModel,
  latestFailureRisk,
} from '../../agent/analyze/predict/failure/failure-model.ts';
import { parseFailureModel } from '../../agent/analyze/predict/failure/parse-model.ts';
import { diskModelFile } from '../../daemon/agent-files.ts';
import { readDrives } from './drives.ts';
import { readInputText } from './input.ts';
import { type AccuracyTask, UnusableInputError } from './task.ts';
import { nestedPredictions } from './train/nested.ts';
import { readLabelledDrives } from './train/training-rows.ts';
import { driveFoldsBy } from './train/voters.ts';

/** Uses the shipped model, because no labels are available when accuracy is measured. */
const modelFile = diskModelFile();

/** Disk failure prediction. Writes a score per reading, the alarm threshold, and the reason for each alarm. */
export const task: AccuracyTask = {
  name: 'backblaze',
  async run(rootDir, outDir) {
    const model = readModel();
    const { attributes, histories } = readDrives(path.join(rootDir, 'backblaze', 'input'));
    if (attributes.join() !== model.attributes.join()) {
      throw new UnusableInputError(
        `backblaze: the model knows ${model.attributes.join(', ')}, the input has ${attributes.join(', ')}`,
      );
    }
    const lines = ['drive,hour,score'];
    const alarms: string[] = [];
    for (const [drive, history] of histories) {
      const tracker = new DeviceFailureRiskTracker(model, history.sizeTb);
      for (const reading of history.readings) {
        lines.push(`${drive},${reading.hour},${tracker.score(reading).toFixed(6)}`);
      }
      const hazard = latestFailureRisk(model, history);
      if (hazard !== undefined && hazard.score >= model.alarmScore) alarms.push(JSON.stringify({ drive, ...hazard }));
    }
    const out = path.join(outDir, 'backblaze.csv');
    const threshold = path.join(outDir, 'backblaze-threshold.txt');
    writeFileSync(out, `${lines.join('\n')}\n`);
    writeFileSync(threshold, `${model.alarmScore}\n`);
    const why = path.join(outDir, 'backblaze-alarms.jsonl');
    writeFileSync(why, alarms.map((line) => `${line}\n`).join(''));
    return [out, threshold, why];
  },
  async heldOut({ dataDir, predictionsDir }) {
    const { attributes, lives: labelledDrives } = readLabelledDrives(dataDir);
    const write = (name: string, text: string) => writeFileSync(path.join(predictionsDir, name), text);
    const byDrive = nestedPredictions(driveFoldsBy(labelledDrives, 'drive'), attributes);
    const byType = nestedPredictions(driveFoldsBy(labelledDrives, 'kind'), attributes);
    write('backblaze.csv', byDrive.csv);
    write('backblaze-types.csv', byType.csv);
    write('backblaze-threshold.txt', '1\n');
    // The shipped model was trained on all drive types, so its predictions are the fitted column of both splits.
    const fitted = path.join(predictionsDir, 'fitted');
    copyFileSync(path.join(fitted, 'backblaze.csv'), path.join(fitted, 'backblaze-types.csv'));
    return [
      `Probability of failing within 30 days on each day of an alarm, stated / came (drives): ${byDrive.reliability}.`,
      `With the type unseen: ${byType.reliability}.`,
    ];
  },
};

function readModel(): FailureModel {
  if (!existsSync(modelFile))
    throw new UnusableInputError(`${modelFile}: there is no model; bench/accuracy/train/failure.ts makes it`);
  const parsed = parseFailureModel(readInputText(modelFile));
  if (!parsed.ok) throw new UnusableInputError(`${modelFile}: ${parsed.mistake}`);
  return parsed.model;
}
