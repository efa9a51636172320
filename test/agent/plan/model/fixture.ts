import type { LanguageModel, LanguageModelRequest } from '../../../../agent/ports.ts';
import { loadPrompts } from '../../../../investigate/prompts.ts';
import type { StackSetup } from '../../../fixtures/task-stack/watch.ts';
import { start } from '../moves-fixture.ts';

/** A reply that names entries as `ACTION TARGET [VALUE]`. Text is sent as it is, and null is never answered. */
export type Reply =
  | string
  | null
  | {
      choices: string[];
      harmful?: string[];
      culprit?: string;
      harmed?: boolean;
      risk?: string;
      steps?: readonly { readonly entry?: string; readonly [field: string]: unknown }[];
      mayLose?: string;
      values?: { entry: string; name: string; value: string }[];
    };

export const entriesOf = ({ question }: LanguageModelRequest) =>
  question!.menu.map(({ action, target, value }) => [action, target?.id, value].filter(Boolean).join(' '));

/** The stack with `llm.plans`. The model takes 5 s by default, and repeats its last reply. */
export function startWithModel(
  replies: (Reply | ((request: LanguageModelRequest) => Reply))[],
  setup: StackSetup = {},
  { replyMs = 5_000, ...options }: { replyMs?: number; [option: string]: unknown } = {},
  startStack = start,
) {
  const requests: (LanguageModelRequest & { atMs: number })[] = [];
  const textOf = (reply: Exclude<Reply, string | null>, request: LanguageModelRequest) => {
    const idOf = (entry: string) => request.question!.menu[entriesOf(request).indexOf(entry)]?.id ?? entry;
    const { choices, harmful = [], values, steps, ...rest } = reply;
    const named = {
      choices: choices.map(idOf),
      steps: steps?.map((step) => ({ ...step, ...(step.entry && { entry: idOf(step.entry) }) })),
      harmful: harmful.map(idOf),
      values: values?.map((one) => ({ ...one, entry: idOf(one.entry) })),
    };
    return JSON.stringify({ harmed: true, cause: 'The model’s own words.', ...named, ...rest });
  };
  const model: LanguageModel = {
    ask(request, done) {
      const next = request.question ? (replies[Math.min(requests.length, replies.length - 1)] ?? null) : null;
      const reply = typeof next === 'function' ? next(request) : next;
      requests.push({ ...request, atMs: watched.kernel.nowMs() });
      if (reply === null) return;
      const text = typeof reply === 'string' ? reply : textOf(reply, request);
      watched.kernel.after(replyMs, () =>
        done({ ok: true, reply: text, model: 'm', promptTokens: 1, completionTokens: 1 }),
      );
    },
  };
  const advice = {
    timeoutMs: 9_000,
    plans: true,
    draft: 'auto',
    language: 'en',
    prompts: loadPrompts(),
    ...options,
  } as const;
  const watched = startStack({ countsWork: true, llm: { advice, model }, ...setup });
  const openedAtMs = () => watched.records.find(({ type }) => type === 'incident')!.atMs;
  return { watched, requests, secondsAfterOpening: (atMs: number) => (atMs - openedAtMs()) / 1_000 };
}
