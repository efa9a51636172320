import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type {
  DailyLlmUsage,
  DirectReply,
  InvestigationAnswer,
  InvestigationProgress,
  InvestigationToolCall,
  LlmRequestStep,
} from '../../model/investigation/investigation.ts';
import type { ToolName } from '../../model/investigation/investigation-tools.ts';
import type { DisplayLanguage } from '../../model/messages/language.ts';
import type { InvestigationView } from '../investigation.ts';
import type { QueryContext } from '../query/query-context.ts';
import type { ReadAccess } from '../query/read-access.ts';
import type { IncidentAnnex } from '../reporting/annex.ts';
import type { ToolCall } from './tool-call.ts';

export interface AskRequest {
  readonly text: string;
  readonly reader: ReadAccess;
  /** Where the question is asked, such as a chat thread or a terminal. Each user has a separate conversation there. */
  readonly place: string;
  /** Whether this is a follow-up to the previous question in the conversation. */
  readonly follows: boolean;
  /** Leaves out the next steps whose command the user may not run. */
  readonly mayUse?: ((cli: string) => boolean) | undefined;
  readonly rulesOnly?: boolean;
  /** Cancels the request to the model when the caller disconnects. */
  readonly signal?: AbortSignal;
}

/** The stored record of one investigation, with secrets redacted. */
export interface InvestigationTranscript extends Pick<LlmExchange, 'ruled'> {
  readonly atMs: number;
  readonly question: string;
  readonly focus: QuestionFocus;
  readonly looks: readonly (InvestigationToolCall & Pick<LlmRequestStep, 'startMs' | 'endMs'>)[];
  /** Null if no LLM was called. */
  readonly exchange: Omit<LlmExchange, 'ruled' | 'looks'> | null;
  readonly direct?: DirectReply | null;
  readonly steps: readonly LlmRequestStep[];
  /** The rules had no answer, so that of the model came first. */
  readonly modelLeads?: boolean;
  readonly present?: PresentState;
  readonly answer: InvestigationAnswer;
}

/** What is added to an answer about the present state of the cluster. */
export interface PresentState extends Partial<Pick<InvestigationAnswer, 'summary' | 'nextSteps'>> {
  /** Sentences around the answer. */
  readonly before?: string;
  readonly after?: string;
  /** The answer rests on an incident that is over, or on work that is not measured. */
  readonly isUnsure?: true;
}

/** Answers questions for the front ends. Read-only: it cannot submit commands to the agent. */
export interface Investigator {
  ask(request: AskRequest, onProgress?: (progress: InvestigationProgress) => void): Promise<InvestigationAnswer>;
  callTool(call: ToolCall, reader: ReadAccess): Promise<InvestigationToolCall>;
  /** What the model found about an incident, as far as the reader may see it; null if it was not investigated. */
  investigationOf(id: IncidentId, reader: ReadAccess): InvestigationView | null;
  /** The extra material for an incident's report that the journal does not hold: a chart and an LLM draft. */
  annex(id: IncidentId): IncidentAnnex;
  /** Null if no model is configured, or its usage cannot be read. */
  modelUsage(nowMs: number): DailyLlmUsage | null;
  /** Calls the listener after each investigation; returns a function that unsubscribes it. */
  onTranscript(listener: (transcript: InvestigationTranscript) => void): () => void;
}

/** The subject and intent of a user's question, as parsed by rules. */
export interface QuestionFocus {
  readonly language: DisplayLanguage;
  readonly entity: EntityRef | null;
  /** Set if the question is about a whole namespace rather than an entity in it. */
  readonly namespace?: string;
  readonly incidentId: IncidentId | null;
  /** A component in the question that is no entity, so the incident found may have nothing to do with it. */
  readonly unmatched?: string;
  /** The subject is a guess, or a word was passed over, so the answer may be to another question. */
  readonly isLoose?: true;
  /** The one investigation tool that answers the question, such as `logs`. Null if a full investigation is needed. */
  readonly wants: ToolName | null;
  /** Set if a name in the question is unknown or ambiguous. */
  readonly unclear: { readonly name: string; readonly candidates: readonly string[] } | null;
}

/** All inputs needed to check an LLM reply. Stored in the transcript. */
export interface LlmExchange {
  readonly ruled: InvestigationAnswer;
  readonly looks: readonly InvestigationToolCall[];
  readonly playbooks: readonly Pick<QueryContext['playbooks'][number], 'name' | 'causes'>[];
  readonly model: string;
  /** The model's final reply, or an error code if there is none. */
  readonly reply: { readonly text: string } | { readonly problem: string; readonly reason?: string };
}
