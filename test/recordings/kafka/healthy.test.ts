import { expect, test } from 'vitest';
import { readRecording, recordingPath } from '../harness/recording.ts';
import { replayRecording } from '../harness/replay.ts';

/** Until their next run, the brokers show these two exactly as they show a dead consumer. Nothing else is declared. */
const groups = { commitsEvery: { 'batch-resting': '5m', 'batch-assigned': '7m' } };

test('30 min of healthy pipelines open no incident', async () => {
  const recording = readRecording(recordingPath('kafka/healthy'));
  const [main, ...others] = (recording.config as { integrations: object[] }).integrations;
  const config = { integrations: [{ ...main, groups }, ...others] };
  const { findings, unrecorded } = await replayRecording({ ...recording, config });
  expect(unrecorded).toEqual([]);
  expect(findings.causes()).toEqual([]);
  // The agent was not blind: it saw the lag come and go on both clusters.
  expect(findings.signals().map((signal) => signal.split(' ')[1])).toEqual(
    expect.arrayContaining(['after-180s', 'east/audited']),
  );
});
