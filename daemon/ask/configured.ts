import type { Integration } from '../../agent/integration.ts';
import type { Config } from '../../config/config.ts';
import { stateFiles } from '../../config/state-files.ts';
import type { Time } from '../system-clock.ts';
import { Consultant } from './consultant.ts';
import type { InvestigationOptions } from './investigations.ts';

/** The investigator that a configuration describes. */
export function investigationOptions(config: Config, kinds: readonly Integration[], time: Time): InvestigationOptions {
  const { llm, runbooks, stateDir, integrations } = config;
  const engineQuestions = kinds
    .filter(({ kind }) => integrations.some((entry) => entry.kind === kind))
    .flatMap(({ questions = {} }) => Object.entries(questions).filter(([name]) => name !== 'logs'))
    .map(([, { about, means }]) => `of ${about.join(' or ')}: ${means}`);
  const consultant = llm && new Consultant({ ...llm, engineQuestions }, time);
  return { file: stateFiles(stateDir).investigations, runbooks, consultant };
}
