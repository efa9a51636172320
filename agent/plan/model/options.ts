/** System prompts. Their texts are stored in separate files next to the LLM adapter. */
export interface LlmSystemPrompts {
  /** For a full brief, under `llm.plans`. */
  readonly plan: string;
  /** Added to that if an entry of the menu would run unattended. */
  readonly objection: string;
  /** For a brief that holds only placeholders. */
  readonly placeholders: string;
}

export type LlmLanguage = 'en' | 'ko';

export const llmLanguageNames: Readonly<Record<LlmLanguage, string>> = { en: 'English', ko: 'Korean' };

/** Settings and budgets for LLM use. Token budgets cover prompts and replies together. */
export interface LlmOptions {
  readonly prompts: LlmSystemPrompts;
  readonly language: LlmLanguage;
  readonly timeoutMs: number;
  /** The LLM is not queried if the leading cause has at least this confidence. */
  readonly sureConfidence: number;
  readonly tokensPerIncident: number;
  readonly tokensPerDay: number;
  /** When the LLM drafts plans; default: `manual`. */
  readonly draft?: 'auto' | 'manual' | 'off';
  /** Whether the LLM investigates before it drafts, within the budgets of `ask`. */
  readonly investigate?: boolean | 'always';
  /** Whether weak offers wait for its investigation. */
  readonly leads?: boolean | undefined;
  /** Whether the model plans from a brief of each incident. */
  readonly plans?: boolean | undefined;
  /** How long the rules wait for that reply. */
  readonly planTimeoutMs?: number;
  readonly ask?: Readonly<Record<'perQuestion' | 'perInvestigation', { readonly timeMs: number }>>;
}

/** Default confidence of the leading cause at which the LLM is no longer queried. */
export const defaultSkipLlmConfidence = 0.85;

/** A system prompt with the configured language filled in. */
export function systemPromptOf({ prompts, language }: LlmOptions, name: keyof LlmSystemPrompts): string {
  return prompts[name].replaceAll('{{language}}', llmLanguageNames[language]);
}
