import type { LanguageModelRequest } from '../../../agent/ports.ts';
import type { ModelFactory } from '../replay/replay-case.ts';

/** A real model takes time, in which the fault goes on. */
const replyTakesMs = 10_000;

/** A model for a replay. `replyTo` returns null for a request that it cannot answer. */
export const standInFor =
  (replyTo: (request: LanguageModelRequest) => string | null): ModelFactory =>
  ({ clock, timer }) => ({
    ask(request, done) {
      const reply = replyTo(request);
      const usage = { model: 'files', promptTokens: 0, completionTokens: 0 };
      if (reply === null) done({ ok: false, code: 'NO_REPLY', message: '', ...usage });
      else timer.setAt(clock.nowMs() + replyTakesMs, () => done({ ok: true, reply, ...usage }));
    },
  });
