import { assert, expect, test } from 'vitest';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { evidenceLines } from '../../views/situation/causes.ts';
import { startAgent } from '../agent/fixture.ts';

test.each(['en', 'ko'] as const)('an exit code is stated once in %s', (language) => {
  const agent = startAgent({ restart: 'ask', faults: '[{ at: 2m, kind: instance-crash, target: worker-3 }]' });
  agent.runForMs(130_000);
  const { causes: [cause] = [], atMs: nowMs = 0 } = agent.ofType('diagnosis').at(-1) ?? {};
  assert(cause);
  expect(cause.evidenceFor.map(({ text }) => text.code)).toContain('exit-code');
  const lines = inLanguage(language, () => evidenceLines({ knowledge: createKnowledge(), nowMs }, cause, 'INC-0001'));
  expect(lines.join().match(/exit code|종료 코드/g)).toHaveLength(1);
});
