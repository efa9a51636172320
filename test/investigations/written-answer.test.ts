import { afterAll, expect, test } from 'vitest';
import { askSettings } from '../../bench/investigate/settings.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import type { PreviewCommand } from '../../investigate/suggested-command.ts';
import type { WrittenActionSpec } from '../../model/plans/written-repair.ts';
import { writtenRefusal } from '../../model/refusals/written-text.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { commandStep } from '../views/written-records.ts';
import { adminQuestion, recordedCaseAgent } from './fixture.ts';

const server = await startStreamingOpenAi();
afterAll(() => server.close());

const time = new SimulationKernel(0);
const accepts: PreviewCommand = async ({ script }) => ({ ok: true, action: commandStep(script) as WrittenActionSpec });
const refuses: PreviewCommand = async () => writtenRefusal('WRITTEN_NOT_CONFINED', 'it controls the host');

function ask(says: object, previewCommand = accepts, writesRepairs = true) {
  server.setScript(scriptOfTurns({ says: { claims: [], ...says } }));
  const access = { baseUrl: server.baseUrl, model: 'fake', apiKey: 'key', ask: askSettings('{}'), writesRepairs };
  const consultant = new LlmInvestigator(access, { clock: time, timer: time });
  const investigations = new Investigations(recordedCaseAgent('sim-memory-leak'), { consultant, previewCommand });
  return investigations.ask(adminQuestion('why is worker-3 ill?'));
}

const script = `psql -c "DELETE FROM locks WHERE owner = 'gone'"`;
const command = { target: 'worker-3', script };

test('a command of the model is shown as it was written, with its warnings', async () => {
  const { written = [] } = await ask({ command });
  expect(written).toContainEqual({ kind: 'command', text: script });
  expect(written[0]!.text).toContain('unverified');
  expect(written.filter(({ kind }) => kind === 'warning')).toHaveLength(2);
});

test.each([
  ['the engine refuses it', () => ask({ command }, refuses)],
  ['it hides a part', () => ask({ command: { ...command, script: `${script}\u001b[2K` } })],
  ['its container does not exist', () => ask({ command: { ...command, target: 'nowhere' } })],
  ['the model may write none', () => ask({ command }, accepts, false)],
])('no command is shown if %s', async (_, asked) => {
  expect(JSON.stringify(await asked())).not.toContain('DELETE');
});

test('a statement that refers to a dropped one is dropped too, and any other stays', async () => {
  const [{ evidence }] = (await ask({})).claims as unknown as [{ evidence: string[] }];
  const stated = (text: string) => ({ text, evidence });
  const claims = ['A file was edited 987654 times.', 'That edit lowered a limit.', 'Memory is short.', 'That hurts.'];
  const answer = await ask({ claims: claims.map(stated) });
  expect(answer.claims.filter(({ from }) => from === 'model').map(({ text }) => text)).toEqual(claims.slice(2));
  expect(answer.dropped).toEqual(['value-not-in-record', 'refers-to-dropped']);
});
