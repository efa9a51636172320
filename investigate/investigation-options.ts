import { dirname } from 'node:path';
import type { Integration } from '../agent/integration.ts';
import type { Config } from '../config/config.ts';
import { allowedLooks } from '../config/looks.ts';
import { pathResolverFor } from '../config/resolve-path.ts';
import { stateFiles } from '../config/state-files.ts';
import { isLookName } from '../model/investigation/look.ts';
import type { InvestigationOptions } from './investigations.ts';
import type { ClockAndTimer } from './llm/llm-client.ts';
import { LlmInvestigator } from './llm-investigator.ts';

/** Builds the investigator's options from the configuration. */
export function investigationOptions(
  config: Config,
  kinds: readonly Integration[],
  time: ClockAndTimer,
): InvestigationOptions {
  const { llm, runbooks, stateDir, integrations, logStore } = config;
  const engineQuestions = kinds
    .filter(({ kind }) => integrations.some((entry) => entry.kind === kind))
    .flatMap(({ questions = {} }) => Object.entries(questions).filter(([name]) => name !== 'logs'))
    .map(([, { about, means }]) => `of ${about.join(' or ')}: ${means}`);
  const optedIn = [
    ...integrations.flatMap(allowedLooks).filter(isLookName),
    ...(logStore ? (['log_store'] as const) : []),
  ];
  const consultant = llm && new LlmInvestigator({ ...llm, engineQuestions, optedIn }, time);
  const pathOf = pathResolverFor(dirname(config.file));
  const inspectors = integrations.map(({ name, kind, settings, isNamed, scope }) => {
    const { metrics, ...ofInstances } =
      kinds.find((known) => known.kind === kind)?.inspector?.(settings, { pathOf }) ?? {};
    const refuse = () => Promise.reject(new Error('a query cannot be confined to the scope of this integration'));
    const confined = metrics && { metrics: scope?.entities || scope?.metrics ? refuse : metrics };
    return [name, { ...ofInstances, ...confined, prefix: isNamed ? `${name}/` : '' }] as const;
  });
  return { file: stateFiles(stateDir).investigations, runbooks, logStore, consultant, inspectors: new Map(inspectors) };
}
