import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { redactText } from '../agent/knowledge/redact.ts';
import { withoutPromptInjection } from '../agent/monitor/logs/prompt-injection.ts';
import { type LlmSystemPrompts, llmLanguageNames } from '../agent/plan/model/options.ts';
import { packageRoot } from '../config/package-root.ts';
import { causeKinds } from '../model/incident.ts';
import type { InvestigationToolCall, LlmUsage } from '../model/investigation/investigation.ts';
import { currentLocale, inLanguage } from '../model/messages/language.ts';
import type { InvestigationTranscript } from '../views/answers/investigator.ts';
import { callsPerStepMax } from './llm/budget.ts';
import type { PromptOptions } from './llm/turns.ts';

/* Input for the investigator's LLM prompts, which is truncated to fit the context window. */

export interface InvestigationPromptInput extends Pick<InvestigationTranscript, 'question' | 'ruled'> {
  /**
   * Results of the tool calls so far, in order: first the calls that the agent made before asking the LLM, then the
   * LLM's own.
   */
  readonly looks: readonly InvestigationToolCall[];
  /** Earlier turns of the conversation, the newest first. */
  readonly earlier: readonly InvestigationTranscript[];
  readonly allowed: LlmUsage;
  /** Withholds the rule-based answer from the LLM, for the benchmark. */
  readonly isBlind: boolean;
  /** Whether the reply may hold a command. */
  readonly takesCommand?: boolean;
}

/**
 * Maximum number of facts that the prompt includes from each prefetched tool result. Applies only while the LLM can
 * call tools to get the rest.
 */
const previewFactsMax = 6;
const rejectedCharsMax = 400;

export function investigationSystemPrompt(
  { ruled, allowed, takesCommand }: InvestigationPromptInput,
  { offersTools, rejected }: PromptOptions,
): string {
  const turn = offersTools
    ? `Use the tool look where that leaves the question open or looks wrong. You have ${allowed.steps} turns at most, each with up to ${callsPerStepMax} calls.`
    : 'This is your last turn, and you have no tools: answer now from the facts that you are given.';
  const repair = rejected === null ? '' : ' Your previous reply was not the JSON object described below.';
  return promptText('investigate.md')
    .replace('{{turn}}', turn + repair)
    .replace('{{language}}', llmLanguageNames[inLanguage(ruled.language, currentLocale)])
    .replace('{{command}}', () => (takesCommand ? `\n${promptText('answer-command.md')}` : ''))
    .replace('{{causes}}', causeKinds.join(', '));
}

export function investigationUserPrompt(
  input: InvestigationPromptInput,
  { offersTools, rejected }: PromptOptions,
  bytesMax: number,
): string {
  const { question, ruled, isBlind } = input;
  const earlier = earlierTurns(input.earlier, bytesMax / 4);
  const diagnosis = isBlind ? {} : { answer: ruled.answer, causes: ruled.causes.slice(0, 3) };
  const previousReply = rejected ? redactText(rejected.slice(0, 4_096)).slice(0, rejectedCharsMax) : undefined;
  const write = (found: readonly object[], looked?: readonly object[]) =>
    serializeForLlm({ question, earlier, rules: { ...diagnosis, found }, looked, previousReply });
  const previews = input.looks.map((result) =>
    offersTools && result.by === 'rules' ? truncateFacts(result, previewFactsMax) : result,
  );
  const { rules = [], model } = Object.groupBy(
    fitToBudget(previews, bytesMax - bytesOf(write([], []))),
    ({ by }) => by,
  );
  return write(rules.map(toPromptData), model?.map(toPromptData));
}

/** As many of the facts as fit in `bytesMax`. */
export function promptWithFacts(looks: readonly InvestigationToolCall[], bytesMax: number): string {
  const fitting = fitToBudget(looks, bytesMax - bytesOf(serializeForLlm({ found: [] })));
  return serializeForLlm({ found: fitting.map(toPromptData) });
}

/** Serializes a tool call's result within `bytesMax`, always keeping at least one fact. */
export function formatToolResult(result: InvestigationToolCall, bytesMax: number): string {
  let truncated = result;
  while (truncated.facts.length > 1 && sizeOf(truncated) > bytesMax)
    truncated = truncateFacts(truncated, truncated.facts.length - 1);
  return serializeForLlm(toPromptData(truncated));
}

function earlierTurns(transcripts: readonly InvestigationTranscript[], bytesMax: number): object[] {
  const turns = transcripts.toReversed().map(({ question, answer, ruled }) => {
    // Leave out what the LLM said in an earlier answer that used access-restricted data, because the next answer may be
    // shown to more people.
    const modelStatements = answer.isRestricted ? [] : answer.claims.filter(({ from }) => from === 'model');
    return { question, answer: [ruled.answer, ...modelStatements.map(({ text }) => text)] };
  });
  while (turns.length > 1 && bytesOf(serializeForLlm(turns)) > bytesMax) turns.shift();
  while (turns[0] && turns[0].answer.length > 0 && bytesOf(serializeForLlm(turns)) > bytesMax) turns[0].answer.pop();
  return turns;
}

/**
 * Shrinks tool results to fit `bytesMax` by repeatedly dropping the last, least relevant fact of the largest result.
 * The LLM's latest tool call may keep more than the others.
 */
function fitToBudget(results: readonly InvestigationToolCall[], bytesMax: number): InvestigationToolCall[] {
  const newest = results.findLast(({ by }) => by === 'model');
  const items = results.map((result) => ({ result, bytes: sizeOf(result), weight: result === newest ? 0.25 : 1 }));
  while (items.length > 0 && items.reduce((sum, { bytes }) => sum + bytes + 1, 0) > bytesMax) {
    const [largest] = items
      .filter(({ result }) => result.facts.length > 0)
      .toSorted((a, b) => b.bytes * b.weight - a.bytes * a.weight);
    if (largest === undefined || largest.result.facts.length === 1)
      items.splice(largest ? items.indexOf(largest) : 0, 1);
    else {
      largest.result = truncateFacts(largest.result, largest.result.facts.length - 1);
      largest.bytes = sizeOf(largest.result);
    }
  }
  return items.map(({ result }) => result);
}

export function truncateFacts(result: InvestigationToolCall, factsMax: number): InvestigationToolCall {
  const facts = result.facts.slice(0, factsMax);
  return { ...result, facts, leftOut: result.leftOut + result.facts.length - facts.length };
}

function toPromptData({ tool, about, facts, leftOut, problem, note }: InvestigationToolCall): object {
  return problem === null ? { tool, about, facts, note, ...(leftOut > 0 && { leftOut }) } : { tool, problem };
}

const bytesOf = (text: string) => Buffer.byteLength(text);
const sizeOf = (result: InvestigationToolCall) => bytesOf(JSON.stringify(toPromptData(result)));

/**
 * Serializes data as JSON for the LLM, replacing the parts that look like prompt injections. Subtle injections get
 * through, but the LLM has only read-only tools.
 */
function serializeForLlm(data: object): string {
  return JSON.stringify(data, (_key, value) =>
    typeof value === 'string' ? withoutPromptInjection(value, true) : value,
  );
}

export const promptText = (name: string) =>
  readFileSync(join(packageRoot(), 'investigate', 'llm', 'prompts', name), 'utf8');

/** Loads the prompts of the request about an incident. */
export const loadPrompts = (): LlmSystemPrompts => ({
  plan: promptText('plan.md'),
  objection: promptText('objection.md'),
  parameters: promptText('parameters.md'),
  steps: promptText('steps.md'),
  action: promptText('action.md'),
  patch: promptText('patch.md'),
  writing: promptText('write-steps.md'),
});
