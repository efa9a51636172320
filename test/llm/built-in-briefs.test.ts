import { expect, test } from 'vitest';
import type { LanguageModel } from '../../agent/ports.ts';
import { defaultBudgets } from '../../config/llm-budgets.ts';
import { checkPlanning } from '../../daemon/check-planning.ts';

/** Runs the check with a model that takes 2 s, and chooses the first entry that matches. Null times out. */
function check(choose: (brief: string) => { entry: RegExp; culprit?: string } | null) {
  let nowMs = 0;
  const model: LanguageModel = {
    ask({ user }, done) {
      nowMs += 2_000;
      const chosen = choose(user);
      if (chosen === null) return done({ ok: false, code: 'TIMEOUT', message: '', model: 'm' });
      const [, id] = new RegExp(`^(M\\d+) ${chosen.entry.source}`, 'm').exec(user) ?? [];
      const reply = JSON.stringify({ harmed: true, cause: '', culprit: chosen.culprit, choices: [id] });
      done({ ok: true, reply, model: 'm', promptTokens: 900, completionTokens: 100 });
    },
  };
  return checkPlanning({ ask: defaultBudgets as never }, model, { nowMs: () => nowMs });
}

test('a model that finds both cures, and leaves the trap and the healthy application alone, passes', async () => {
  const finding = await check((brief) => {
    if (brief.includes('Brief of shop')) return { entry: /undo C-42/, culprit: 'checkout' };
    return brief.includes('Brief of billing') ? { entry: /restart reports/, culprit: 'reports-1' } : { entry: /wait/ };
  });
  expect(finding).toMatchObject({
    result: 'ok',
    says: 'the model got 4 of 4 built-in briefs right (slowest reply: 2 s, tokens in all: 4000)',
  });
});

test('a model that always undoes the last change is told which briefs it got wrong', async () => {
  const finding = await check(() => ({ entry: /undo/, culprit: 'checkout' }));
  expect(finding).toMatchObject({ result: 'WARN', says: expect.stringContaining('1 of 4') });
  expect(finding.says).toContain('a release that must not be undone: it chose a wrong action');
});

test('a model that never acts does not pass', async () => {
  expect((await check(() => ({ entry: /wait/ }))).says).toContain('2 of 4');
});

test('a model that is too slow is asked only once, and the setting is named', async () => {
  expect(await check(() => null)).toMatchObject({
    says: expect.stringContaining('0 of 1'),
    fix: expect.stringContaining('llm.planTimeout'),
  });
});

test('a server that refuses the request is not taken for a weak model', async () => {
  const model: LanguageModel = { ask: (_, done) => done({ ok: false, code: 'HTTP_429', message: '', model: 'm' }) };
  const { fix } = await checkPlanning({ ask: defaultBudgets as never }, model, { nowMs: () => 0 });
  expect(fix).toContain('check its quota');
});
