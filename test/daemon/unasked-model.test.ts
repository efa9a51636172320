import { expect, onTestFinished, test } from 'vitest';
import { stateFiles } from '../../config/state-files.ts';
import { InvestigationStore } from '../../stores/investigations-sqlite.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { startDaemonLab } from './lab.ts';

test.each([
  [false, 0],
  [true, 1],
])(
  'with investigate: %s, an incident without a likely cause begins %i conversations with the model',
  async (investigate, count) => {
    const server = await startStreamingOpenAi();
    onTestFinished(() => server.close());
    server.setScript(scriptOfTurns({ says: { claims: [] } }));
    let path = '';
    const lab = await startDaemonLab('[{ kind: toy, workers: 2, lid: loose }]', [toyIntegration], 0, {
      keys: `llm: { baseUrl: "${server.baseUrl}", model: fake, investigate: ${investigate} }`,
      prepare: (stateDir) => {
        path = stateFiles(stateDir).investigations;
      },
    });
    onTestFinished(lab.close);
    await lab.pass(240);
    // A conversation is stored before its first request is sent.
    const store = new InvestigationStore(path, expect.fail);
    onTestFinished(() => store.close());
    expect(lab.records().some(({ type }) => type === 'incident')).toBe(true);
    expect(store.conversation('agent INC-0001')).toHaveLength(count);
  },
);
