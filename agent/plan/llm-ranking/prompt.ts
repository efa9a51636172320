import type { PreparedRankingQuery } from './ranking-query.ts';

/** System prompts. Their texts are stored in separate files next to the LLM adapter. */
export interface LlmSystemPrompts {
  readonly system: string;
  /** The system prompt for drafting plans. */
  readonly draft?: string;
  /** The system prompt for planning from a brief. */
  readonly plan?: string;
}

export type LlmLanguage = 'en' | 'ko';

export const llmLanguageNames: Readonly<Record<LlmLanguage, string>> = { en: 'English', ko: 'Korean' };

/** Fills in the language placeholder of the system prompt. */
export function rankingSystemPrompt({ system }: LlmSystemPrompts, language: LlmLanguage): string {
  return system.replaceAll('{{language}}', llmLanguageNames[language]);
}

/** The query as the only user message, in plain JSON. */
export function rankingUserPrompt(asked: PreparedRankingQuery): string {
  return JSON.stringify(asked.query);
}
