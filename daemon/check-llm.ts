import type { IntegrationCheckFinding } from '../agent/integration.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { LlmConfig } from '../config/config.ts';
import { keyVariableOf } from '../config/llm-providers.ts';
import type { LlmProbeResult } from '../investigate/llm/probe.ts';
import type { LlmRequestAdaptation } from '../investigate/llm/server-compatibility.ts';
import { phrase, t } from '../model/messages/language.ts';
import { systemTime } from './system-clock.ts';

const finding = (
  result: IntegrationCheckFinding['result'],
  says: string,
  fix: string | null = null,
): IntegrationCheckFinding => ({
  result,
  what: phrase('llm'),
  says,
  fix,
});

/** For `homeostat doctor`: sends test requests to the LLM, and names the setting to change for each problem found. */
export async function checkLlm(llm: LlmConfig | null): Promise<IntegrationCheckFinding[]> {
  if (llm === null) return [finding('ok', t`not configured; the agent uses its rules only`)];
  const { probeLlm } = await import('../investigate/llm/probe.ts');
  const probed = await probeLlm(llm, systemTime);
  const { failure, dialect, truncatedTo } = probed;
  const { origin, pathname } = new URL(llm.baseUrl);
  const where = t`${llm.model} at ${origin + pathname}`;
  if (failure !== null)
    return [finding('FAIL', `${where}: ${failure.code}: ${redactText(failure.reason)}`, fixFor(failure, probed, llm))];
  const abilities = [
    probed.followsSchema ? t`replies in JSON` : t`did not reply in JSON`,
    probed.calledTool ? t`calls tools` : t`did not call a tool, so it can answer only from the findings of the rules`,
    t`prompts fit ${dialect.contextTokens} tokens (llm.contextTokens)`,
    ...(llm.plans ? [] : [notPlanning()]),
  ];
  const truncated = finding(
    'WARN',
    t`the server read only ${truncatedTo} tokens of a longer prompt, without an error`,
    contextFix(truncatedTo ?? 0),
  );
  return [
    finding('ok', `${where}: ${abilities.join('; ')}`),
    ...[...dialect.adaptations].flatMap(([name, reason]) => adapted(name, redactText(reason), probed) ?? []),
    ...(truncatedTo === null ? [] : [truncated]),
    ...(llm.plans && dialect.briefContextTokens < wholeBriefTokens ? [shortBriefs(dialect.briefContextTokens)] : []),
    ...(llm.plans ? [await checkBriefs(llm)] : []),
    ...(llm.investigate ? await checkInvestigation(llm) : []),
    ...(expectsDrafts(llm) ? [finding('WARN', notPlanning(), howToPlan())] : []),
  ];
}

/** A whole brief, its instructions and the reply. */
const wholeBriefTokens = 10_000;

const shortBriefs = (tokens: number) =>
  finding(
    'WARN',
    t`a long brief is shortened to fit a context of ${tokens} tokens, so the model may miss the cause`,
    t`give the server a context of 16384 tokens or more (OLLAMA_CONTEXT_LENGTH, --ctx-size, --max-model-len), and set llm.contextTokens to it`,
  );

const notPlanning = () => t`the model plans no repair by itself, because llm.plans is not true`;
const howToPlan = () => t`read in docs/guides/language-model.md what a brief contains, and then set llm.plans: true`;

/** Whether the owner allows the model to draft repairs by itself, but has not decided on `llm.plans`, which that needs. */
const expectsDrafts = ({ investigate, draft, plans }: LlmConfig): boolean =>
  Boolean(investigate) && draft === 'auto' && plans === undefined;

async function checkBriefs(llm: LlmConfig): Promise<IntegrationCheckFinding> {
  const { checkPlanning } = await import('./check-planning.ts');
  const { createChatLanguageModel } = await import('../investigate/llm/chat-model.ts');
  return checkPlanning(llm, createChatLanguageModel(llm, systemTime), systemTime.clock);
}

async function checkInvestigation(llm: LlmConfig): Promise<IntegrationCheckFinding[]> {
  const { investigateBuiltInCase } = await import('../investigate/incidents/built-in-case.ts');
  const { LlmInvestigator } = await import('../investigate/llm-investigator.ts');
  const { reply, spent, hasLooked, isSolved, loweredLimit } = await investigateBuiltInCase(
    new LlmInvestigator(llm, systemTime),
  );
  const fix = t`raise llm.ask.perQuestion or llm.contextTokens, or choose a more capable model`;
  if ('problem' in reply)
    return [
      finding(
        'FAIL',
        t`the built-in investigation failed: ${[reply.problem, reply.reason].filter(Boolean).join(': ')}`,
        fix,
      ),
    ];
  const usage = t`requests: ${spent.steps}, tokens: ${spent.tokens}, ${Math.ceil(spent.timeMs / 1_000)} s`;
  const missed = hasLooked
    ? t`the built-in investigation missed the cause (${usage})`
    : t`the built-in investigation ended without a tool call (${usage})`;
  const lowered = t`replies were limited to ${loweredLimit} tokens to fit the budget`;
  return [
    isSolved ? finding('ok', t`the built-in investigation found the cause (${usage})`) : finding('WARN', missed, fix),
    ...(loweredLimit ? [finding('WARN', lowered, t`lower llm.maxOutputTokens, or raise llm.ask.perQuestion`)] : []),
  ];
}

function contextFix(tokens: number): string {
  return t`set llm.contextTokens: ${tokens}, or enlarge the server's context (OLLAMA_CONTEXT_LENGTH, --ctx-size, --max-model-len)`;
}

function fixFor(
  { code, step }: NonNullable<LlmProbeResult['failure']>,
  { dialect }: LlmProbeResult,
  llm: LlmConfig,
): string {
  if (code === 'FILE_UNUSABLE')
    return t`correct the file, or its path in ${'llm.apiKeyFile, llm.caFile, llm.certFile, llm.keyFile, llm.headers'}`;
  if (code === 'CERTIFICATE_UNTRUSTED') return t`set llm.caFile to the CA certificate that signed the server's`;
  if (/^HTTP_40[13]$/.test(code))
    return t`check the key in ${(llm.apiKeyFile === null && keyVariableOf(llm, process.env)) || 'llm.apiKeyFile'}; a gateway may need llm.apiKeyHeader or llm.headers`;
  if (/^HTTP_(402|429)$/.test(code)) return t`check the quota and the rate limit of the key`;
  if (code === 'REPLY_TRUNCATED') return t`raise llm.maxOutputTokens, or lower llm.reasoningEffort`;
  if (code === 'TIMEOUT')
    return step === 'reply' ? t`raise llm.timeout, or lower llm.reasoningEffort` : t`raise llm.ask.perQuestion.time`;
  if (code === 'NO_ANSWER' || code === 'HTTP_407')
    return t`start the server, or correct llm.baseUrl, llm.proxy or llm.certFile`;
  if (step === 'context') return contextFix(dialect.contextTokens);
  if (step === 'tools') return t`try another llm.api, or set llm.tools: false`;
  if (code.startsWith('HTTP_5')) return t`check the server's log`;
  return t`check llm.baseUrl, llm.model, llm.api and llm.extraBody`;
}

/**
 * Returns a warning if a request had to be changed to work with this LLM server, such as by removing its tools. Null if
 * the change is harmless.
 */
function adapted(
  adaptation: LlmRequestAdaptation,
  reason: string,
  { dialect }: LlmProbeResult,
): IntegrationCheckFinding | null {
  const refused = (fix: string) => finding('WARN', t`a request was refused and then adapted: ${reason}`, fix);
  switch (adaptation) {
    case 'context':
      return refused(contextFix(dialect.contextTokens));
    case 'no-tools':
      return refused(t`enable tool calling on the server, or set llm.tools: false`);
    case 'no-reasoning':
      return refused(t`set llm.api: responses to use tools with reasoning, or llm.reasoningEffort: none`);
    case 'responses-api':
      return refused(t`set llm.api: responses`);
    case 'no-temperature':
      return refused(t`remove llm.temperature`);
    case 'no-cache':
      return refused(t`remove llm.promptCache`);
    case 'no-effort':
      return refused(t`change or remove llm.reasoningEffort`);
    case 'limit-raised':
      return finding(
        'WARN',
        t`reasoning used up the output token limit, so the request was repeated with a higher limit`,
        t`set llm.maxOutputTokens: ${reason}, or lower llm.reasoningEffort`,
      );
    case 'limit-renamed':
    case 'limit-lowered':
    case 'no-bounds':
    case 'no-schema':
    case 'no-stream':
    case 'no-stream-usage':
    case 'no-include':
    case 'no-reasoning-returned':
      return null;
  }
}
