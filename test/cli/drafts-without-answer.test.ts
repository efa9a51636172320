import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { LanguageModel } from '../../agent/ports.ts';
import { writeDrafts } from '../../cli/commands/profile/drafts.ts';
import type { SampledProgram } from '../../daemon/drafts/profile/sample-programs.ts';

const programs = ['kiln', 'loom', 'mill'].map(
  (name): SampledProgram => ({
    name,
    workloads: [name],
    executable: name,
    runs: [name],
    dependsOn: [],
    metrics: new Map(),
    alerts: [],
    lines: [],
    othersLines: [],
    slis: [],
    knownProfiles: [],
  }),
);

test.each([
  ['TIMEOUT', 1],
  ['NO_ANSWER', 1],
  ['HTTP_401', 1],
  ['REPLY_TRUNCATED', 3],
  ['HTTP_400', 3],
])('after the failure %s, the model is asked about %d of three programs', async (code, expected) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-drafts-'));
  let asked = 0;
  const ask: LanguageModel['ask'] = (_request, done) => {
    asked += 1;
    done({ ok: false, code, message: 'failed', model: 'm' });
  };
  const llm = { model: { ask } as LanguageModel, readsLogs: false, timeoutMs: 1 };
  const drafts = await writeDrafts(programs, folder.path, () => llm);
  expect(asked).toBe(expected);
  expect(drafts.map(({ modelFailure }) => typeof modelFailure)).toEqual(['string', 'string', 'string']);
});
