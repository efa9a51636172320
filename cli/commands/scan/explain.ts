import { join } from 'node:path';
import { type Config, type LlmConfig, parseConfig } from '../../../config/config.ts';
import { type Condition, formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { loadConfigIfPresent } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, usageError } from '../../io.ts';
import { llmDisclosure, llmFromEnvironment, llmFromFlags } from '../../llm-providers.ts';
import type { Scan } from './select-scans.ts';

type ExplainConfig = Config & { readonly llm: LlmConfig };

/**
 * The scanned sources, with the model of the flags, else of the configuration, else of the environment.
 * Null without `--explain`.
 */
export function explainConfigOf(
  io: CliIo,
  options: CliOptions,
  scans: readonly Scan[],
  scanned?: Config,
): ExplainConfig | null {
  if (options.explain !== true) {
    if (options.llm || options.model)
      throw usageError('--explain', t`--${'explain'} is missing`, t`add --${'explain'}`);
    return null;
  }
  const model = textOption(options, 'model');
  const flagged = llmFromFlags(io, options);
  const configured = flagged ? null : (scanned ?? loadConfigIfPresent(io))?.llm;
  const chosen = configured ? null : (flagged ?? llmFromEnvironment(io, model));
  // The schema supplies the defaults. It needs one integration, which the scanned ones then replace.
  const integrations = scans.slice(0, 1).map(({ kind, integration }) => ({ kind, ...integration.example }));
  const text = JSON.stringify({
    version: 1,
    cluster: { id: 'scan' },
    integrations,
    ...(chosen && { llm: { ...chosen, investigate: 'always' } }),
  });
  const parsed = parseConfig(text, join(io.workDir, '--explain'), { kinds: io.integrations });
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  const llm = configured ? { ...configured, model: model ?? configured.model } : parsed.config.llm;
  if (llm === null)
    throw usageError(
      '--explain',
      t`there is no language model to ask`,
      t`set ANTHROPIC_API_KEY or OPENAI_API_KEY, or add --llm and --model`,
    );
  return { ...(scanned ?? { ...parsed.config, integrations: scans }), llm };
}

/** Has the model investigate the hard findings, with progress on stderr. */
export async function explain(io: CliIo, config: ExplainConfig, findings: readonly Condition[]) {
  if (findings.length === 0) return { investigations: [], tokens: 0 };
  io.log(llmDisclosure(config.llm));
  const { explainFindings } = await import('../../../daemon/explain-findings.ts');
  let shown = '';
  return explainFindings({
    config,
    integrations: io.integrations,
    findings,
    onProgress({ finding, done, total, reading, tokens }) {
      const step = `[${done}/${total}] ${[formatEngineObjectRef(finding.object), reading].filter(Boolean).join(': ')}`;
      if (step !== shown) io.log(escapeForDisplay(t`${step} (${tokens} tokens so far)`, 200));
      shown = step;
    },
  });
}
