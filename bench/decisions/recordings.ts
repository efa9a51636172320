import { join } from 'node:path';
import { lossesOf, readPassed } from '../faults/passed.ts';
import { hasRecording, readRecording, readTruths, type Truth } from '../faults/recording.ts';
import { replayCase } from '../faults/replay/replay-case.ts';
import { scoreJournal, stages } from '../faults/score.ts';
import { loadStack, type Stack, stackNames, stacksFolderOf } from '../faults/stack.ts';
import { type DecisionCase, decisionRows } from './rows.ts';

async function replay(stack: Stack, truth: Truth): Promise<string[]> {
  const recording = readRecording(stack, truth.id);
  const journal = await replayCase(stack, recording);
  const score = scoreJournal(stack, truth, recording, journal);
  const passed = truth.hurts ? stages.map((stage) => (score[stage] ? stage : `not ${stage}`)) : [];
  return [
    [...passed, `${score.falseIncidents} false incidents`].join(', '),
    ...lossesOf(readPassed(stack), score).map((loss) => `LOST: ${loss}`),
    ...decisionRows(journal, recording.faultsAtMs[0] ?? recording.agentStartsAtMs),
  ];
}

/** Real stacks, on what `init` writes. Nobody approves. */
export const recordingCases = (): DecisionCase[] =>
  [stacksFolderOf(), stacksFolderOf(true)]
    .flatMap((folder) => stackNames(folder).map((name) => loadStack(name, join(folder, name))))
    .flatMap((stack) =>
      readTruths(stack)
        .filter(hasRecording)
        .map((truth) => ({ name: `recording/${stack.name}/${truth.id}`, play: () => replay(stack, truth) })),
    );
