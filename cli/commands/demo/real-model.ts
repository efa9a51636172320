import { join } from 'node:path';
import { type LlmConfig, parseConfig } from '../../../config/config.ts';
import { keyVariableOf, missingKeyVariable } from '../../../config/llm-providers.ts';
import type { PlannerFailure } from '../../../daemon/demo-planner.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, usageError } from '../../io.ts';
import { llmFromFlags } from '../../llm-providers.ts';

/** The model that `--llm` and `--model` choose, with the defaults of `llm:`; null without `--llm`. */
export function demoLlmOf(io: Pick<CliIo, 'env' | 'workDir' | 'integrations'>, options: CliOptions): LlmConfig | null {
  const chosen = llmFromFlags(io, options);
  if (chosen === null) {
    if (textOption(options, 'model') === null) return null;
    throw usageError('--llm', t`--${'llm'} is missing`, t`add --${'llm'}`);
  }
  const [name, variable] = [textOption(options, 'llm'), keyVariableOf(chosen, io.env)];
  const apiKey = variable && io.env[variable]?.trim();
  // A server that is given by its URL may need no key.
  if (chosen.baseUrl !== name && missingKeyVariable(chosen, io.env) !== null)
    throw usageError('--llm', t`${name} needs an API key, and ${variable} is not set`, orStandIn(t`set ${variable}`));
  const file = { version: 1, cluster: { id: 'demo' }, integrations: [{ kind: 'sim' }], llm: chosen };
  const parsed = parseConfig(JSON.stringify(file), join(io.workDir, '--llm'), { kinds: io.integrations });
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  const { llm } = parsed.config;
  return llm && { ...llm, ...(variable && { apiKeyEnv: variable }), ...(apiKey && { apiKey }) };
}

const orStandIn = (step: string): string => t`${step}; without --llm, the demo needs no model`;

/** Ends the demo, so that the work of the rules is never taken for the model's. */
export function modelFailureError(llm: LlmConfig, { code, message }: PlannerFailure): CliError {
  const where = t`${llm.model} at ${new URL(llm.baseUrl).origin}`;
  const reason = escapeForDisplay([code, message].filter(Boolean).join(': '), 300);
  return new CliError(exitCodes.failed, {
    code: 'DRAFT_FAILED',
    where: '--llm',
    message: t`the night was stopped, because ${where} gave no usable reply (${reason})`,
    hint: orStandIn(nextStepAfter(code, llm)),
  });
}

function nextStepAfter(code: string, { apiKeyEnv }: LlmConfig): string {
  if (/^HTTP_40[13]$/.test(code) && apiKeyEnv) return t`check the key in ${apiKeyEnv}`;
  if (/^HTTP_(402|429)$/.test(code)) return t`check the quota and the rate limit of the key`;
  if (code.startsWith('HTTP_5')) return t`check the server's log`;
  if (code.startsWith('HTTP_')) return t`check the values of --llm and --model`;
  if (code === 'NO_ANSWER') return t`start the server, or correct the value of --llm`;
  if (code === 'CERTIFICATE_UNTRUSTED') return t`set NODE_EXTRA_CA_CERTS to the CA certificate of the server`;
  return t`run the demo again, or choose another model with --model`;
}
