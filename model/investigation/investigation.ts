import type { CauseKind } from '../incident.ts';
import type { DisplayLanguage } from '../messages/language.ts';
import type { ShownWrittenLine } from '../plans/written-line.ts';
import type { ToolName } from './investigation-tools.ts';

/** One result of an investigation tool. */
export interface ToolFact {
  /** The id of its source record: `INC-0003`, `D-5`, `series:queue/orders:queue.depth`. */
  readonly id: string;
  readonly text: string;
}

export interface InvestigationToolCall {
  readonly by: 'rules' | 'model' | 'person';
  readonly tool: ToolName;
  /** The call's arguments, formatted for display. */
  readonly about: string;
  readonly facts: readonly ToolFact[];
  /** Number of facts omitted because of the per-call limit. */
  readonly leftOut: number;
  /** Why the call failed, and what to do about it. */
  readonly problem: string | null;
  /** Why the result is empty or incomplete. */
  readonly note?: string;
}

/** A sentence of an answer, with the ids of the records that support it. */
export interface CitedSentence {
  readonly text: string;
  readonly evidence: readonly string[];
  /** The tool that produced the sentence, or `model` for the LLM. */
  readonly from: ToolName | 'model';
  /** The evidence is unverified text that anyone could have written. */
  readonly hearsay: boolean;
}

export interface InvestigationCause {
  readonly kind: CauseKind;
  readonly entity: string;
  readonly confidence: number;
  readonly by: 'rules' | 'model';
}

export interface SuggestedNextStep {
  readonly text: string;
  readonly command: string;
}

/** Why a sentence written by the LLM was dropped. */
export type SentenceRejection =
  'no-record' | 'value-not-in-record' | 'link-or-order' | 'not-a-valid-choice' | 'refers-to-dropped';

/** LLM usage, or a budget for it. A step is one request; cost is in the currency of the configured prices. */
export interface LlmUsage {
  readonly steps: number;
  readonly tokens: number;
  readonly cost: number;
  readonly timeMs: number;
}

/** What a model has used in the last 24 h. */
export interface DailyLlmUsage {
  readonly model: string;
  readonly used: LlmUsage;
  readonly limit: LlmUsage;
  /** False if no price is configured, so that the cost is limited in tokens. */
  readonly isPriced: boolean;
  /** The limit that leaves no room for another brief, so that the rules decide alone; null if there is room. */
  readonly reached: keyof LlmUsage | null;
  /** The tokens of the questions about anomalies, and whether their half of the limit leaves no room for another brief. */
  readonly anomalies?: { readonly tokens: number; readonly isReached: boolean };
}

/** The timing and token usage of one LLM request. */
export interface LlmRequestStep {
  readonly startMs: number;
  readonly endMs: number;
  readonly inputTokens: number;
  readonly outputTokens: number;
  /** The parts of `inputTokens` that the provider read from its prompt cache, and wrote to it. */
  readonly cacheReadTokens?: number;
  readonly cacheWriteTokens?: number;
  readonly problem: string | null;
}

export interface InvestigationAnswer {
  /** The id of the stored transcript, such as `Q-7`; null if it is not stored. */
  readonly id: string | null;
  readonly language: DisplayLanguage;
  /** False if the rules did not understand the question, or a name in it. */
  readonly understood: boolean;
  /** A one-sentence answer. It is the model's, and says so, only if the rules have none. */
  readonly answer: string;
  /** The open incident that the question is, or may be, about. It is never sent to a model. */
  readonly summary?: AnswerSummary;
  readonly claims: readonly CitedSentence[];
  /** Tools whose empty result is itself informative, such as no preceding change or no similar incident. */
  readonly foundNothing: readonly ToolName[];
  /** Candidate causes, the rule-based ones first. */
  readonly causes: readonly InvestigationCause[];
  readonly sure: 'sure' | 'likely' | 'unsure' | 'disputed';
  readonly wouldSettle: readonly string[];
  /** The commands and settings that the model wrote, with their warnings. Show all of the lines or none. */
  readonly written?: readonly ShownWrittenLine[];
  readonly nextSteps: readonly SuggestedNextStep[];
  /** The answer draws on text that needs extra permission to read, such as logs. */
  readonly isRestricted: boolean;
  readonly dropped: readonly SentenceRejection[];
  /** Null if no LLM was used. `problem` is an error code, and `reason` the server's redacted message. */
  readonly model: { readonly name: string; readonly problem: string | null; readonly reason?: string } | null;
  readonly tokens: number;
  readonly cost: number;
}

/** A progress event of an investigation. The rule-based answer is sent early only if an LLM is asked afterwards. */
export type InvestigationProgress =
  | {
      readonly type: 'look';
      readonly by: InvestigationToolCall['by'];
      readonly tool: ToolName;
      readonly about: string;
      readonly found: number;
    }
  | { readonly type: 'rules' | 'answer'; readonly answer: InvestigationAnswer };

/** Replaces the investigator's findings. It may name people and quote the policy, so it never goes to a model. */
/** An incident's summary, as `status` shows it. */
export interface AnswerSummary {
  readonly incidentId: string;
  readonly rows: readonly { readonly label: string; readonly text: string }[];
  /** The question named nothing that the agent knows, so front ends show the summary without the rules' findings. */
  readonly standsAlone?: true;
}

export type DirectReply = Pick<InvestigationAnswer, 'understood' | 'answer' | 'claims' | 'nextSteps' | 'sure'>;
