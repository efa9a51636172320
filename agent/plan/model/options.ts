import { defaultPlanTimeoutMs } from './reply.ts';

/** System prompts. Their texts are stored in separate files next to the LLM adapter. */
export interface LlmSystemPrompts {
  /** For a brief. */
  readonly plan: string;
  /** Added to that if an entry of the menu would run unattended. */
  readonly objection: string;
  /** Added if an entry has parameters. */
  readonly parameters: string;
  /** Added if the reply may hold steps, and then one for each further kind of step. */
  readonly steps: string;
  readonly action: string;
  readonly patch: string;
  readonly writing: string;
}

export type LlmLanguage = 'en' | 'ko';

export const llmLanguageNames: Readonly<Record<LlmLanguage, string>> = { en: 'English', ko: 'Korean' };

/** The settings of the language model that the planner needs. The investigator keeps the budgets. */
export interface LlmOptions {
  readonly prompts: LlmSystemPrompts;
  readonly language: LlmLanguage;
  readonly timeoutMs: number;
  /** When the model may propose steps of its own; default: `manual`. */
  readonly draft?: 'auto' | 'manual' | 'off';
  /** Whether the model may read with tools, within the budgets of `ask`. */
  readonly investigate?: boolean | 'always';
  /** Whether the model plans from a brief of each incident. */
  readonly plans?: boolean | undefined;
  /** Whether it may write commands and settings, and be sent what commands print. */
  readonly writesRepairs?: boolean | undefined;
  /** How long the rules wait for that reply. */
  readonly planTimeoutMs?: number;
  readonly ask?: Readonly<Record<'perQuestion' | 'perInvestigation', { readonly timeMs: number }>>;
}

/** A system prompt with the configured language filled in. */
export function systemPromptOf(
  { prompts, language }: Pick<LlmOptions, 'prompts' | 'language'>,
  name: keyof LlmSystemPrompts,
): string {
  return prompts[name].replaceAll('{{language}}', llmLanguageNames[language]);
}

/** How long the rules wait for a reply. */
export const planTimeoutMsOf = (options: LlmOptions | null): number => options?.planTimeoutMs ?? defaultPlanTimeoutMs;
