/** `node test/investigations/record-simulated.ts FOLDER SEED SCENARIO...` records a case of each built-in scenario named. */
import { join } from 'node:path';
import { startSteppedSimulation } from '../../chaos/run.ts';
import { writeInvestigationCase } from '../../investigate/case-file.ts';
import { entitiesToRecord, recordQueryContext } from '../../views/query/recording.ts';
import { builtInScenario, simAgentFiles } from './simulated.ts';

/** Delay from the fault to the recording. It is fixed, whatever the agent has diagnosed by then. */
const afterFaultMs = 8 * 60_000;
const questions = ['Why is orders late?', 'What is wrong?', '지금 무엇이 문제인가요?'];

const [folder = '', seed, ...names] = process.argv.slice(2);
for (const [index, name] of names.entries()) {
  const scenario = builtInScenario(name);
  const run = startSteppedSimulation(scenario, Number(seed), {
    ...simAgentFiles,
    policy: { ...simAgentFiles.policy, mode: 'observe' },
  });
  run.advanceTo(run.startMs + scenario.faults[0]!.atMs + afterFaultMs);
  const queryContext = run.api.queryContext();
  const { kind, entity } = scenario.expect.causes[0]!;
  writeInvestigationCase(join(folder, `sim-${name}.json.gz`), {
    question: questions[index % questions.length]!,
    truth: { kind, entity: entity.id },
    recording: recordQueryContext(
      queryContext,
      entitiesToRecord(queryContext).map((one) => [one, []]),
    ),
  });
}
