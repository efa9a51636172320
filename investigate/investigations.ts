import { recallSince } from '../agent/knowledge/recall.ts';
import type { LanguageModel, LanguageModelResponse } from '../agent/ports.ts';
import type { IncidentId } from '../model/entity.ts';
import type {
  DailyLlmUsage,
  InvestigationAnswer,
  InvestigationProgress,
  InvestigationToolCall,
} from '../model/investigation/investigation.ts';
import { investigatorTexts } from '../model/messages/en/answers.ts';
import { currentDisplayLanguage, inLanguage, type Language } from '../model/messages/language.ts';
import { inTimeZone, timeZone } from '../model/text.ts';
import { dayMs } from '../model/time.ts';
import { InvestigationStore } from '../stores/investigations-sqlite.ts';
import type { AgentApi } from '../views/agent-api.ts';
import type { AskRequest, InvestigationTranscript, Investigator } from '../views/answers/investigator.ts';
import type { ToolCall } from '../views/answers/tool-call.ts';
import type { InvestigationView } from '../views/investigation.ts';
import { publicReadAccess, type ReadAccess } from '../views/query/read-access.ts';
import { contextReadBy } from '../views/query/reported-values.ts';
import { sanitizeText } from '../views/query/sanitize.ts';
import {
  type IncidentAnnex,
  type IncidentChart,
  incidentReportLlmDraft,
  updateIncidentChart,
} from '../views/reporting/annex.ts';
import { Drafter } from './incidents/drafter.ts';
import { anomalyConversation, type LlmInvestigator, zeroLlmUsage } from './llm-investigator.ts';
import { mergeValidatedLlmReply } from './questions/check-reply.ts';
import { finalAnswer, interimAnswer, rulesLackAnswer } from './questions/combine-answers.ts';
import type { LiveQueries } from './questions/direct/query.ts';
import { parseQuestion } from './questions/parse-question.ts';
import { presentStateOf, withPresentState } from './questions/present-state.ts';
import { plannedToolCalls, ruleBasedAnswer } from './questions/rule-based-answer.ts';
import { offeredWrittenLines, shownIn, withWritten } from './questions/written-answer.ts';
import { simulatedDirectReply } from './simulate.ts';
import { checkedCommandLines, type PreviewCommand } from './suggested-command.ts';
import { callTool, type ToolSources } from './tools/call-tool.ts';
import { withNamedHistory } from './tools/run-tool.ts';

/** The read-only part of the agent API that the investigator may use. */
export type InvestigatorAgentApi = Pick<AgentApi, 'queryContext' | 'describe'> & { readonly live?: () => LiveQueries };

export interface InvestigationOptions extends Omit<ToolSources, 'agent'> {
  /** File that stores the transcripts; in memory if not given. */
  readonly file?: string;
  readonly consultant?: LlmInvestigator | null;
  /**
   * For benchmarks: hides the agent's own rule-based diagnosis from the LLM, so that the LLM must find the cause
   * itself.
   */
  readonly isBlind?: boolean;
  /** Only a running agent has it. Without it, no answer holds a command of the model's. */
  readonly previewCommand?: PreviewCommand;
}

const agentReader = publicReadAccess('agent');

function progressOf({ by, tool, about, facts, leftOut }: InvestigationToolCall): InvestigationProgress {
  return { type: 'look', by, tool, about, found: facts.length + leftOut };
}

/** The I/O shell around the investigator's pure logic: fetches data, calls the LLM and stores transcripts. */
export class Investigations implements Investigator {
  readonly store: InvestigationStore<InvestigationTranscript, IncidentChart>;
  readonly #agentApi: InvestigatorAgentApi;
  readonly #options: InvestigationOptions;
  readonly #listeners = new Set<(transcript: InvestigationTranscript) => void>();
  readonly #closing = new AbortController();
  readonly #running = new Set<Promise<unknown>>();
  readonly #drafter: Drafter;

  constructor(agentApi: InvestigatorAgentApi, options: InvestigationOptions = {}) {
    this.#agentApi = agentApi;
    this.#options = options;
    this.store = new InvestigationStore(options.file ?? null, (problem) => options.onProblem?.(problem));
    this.#drafter = new Drafter({
      consultant: options.consultant ?? null,
      store: this.store,
      signal: this.#closing.signal,
      context: () => agentApi.queryContext(),
      callTool: (call, reader) => this.callTool(call, reader, 'model', 'en'),
      onTranscript: (transcript) => {
        for (const listener of this.#listeners) listener(transcript);
      },
      onProblem: (problem) => options.onProblem?.(problem),
    });
  }

  ask(
    asked: AskRequest,
    onProgress: (progress: InvestigationProgress) => void = () => {},
  ): Promise<InvestigationAnswer> {
    const forAsker = (answer: InvestigationAnswer): InvestigationAnswer => ({
      ...answer,
      nextSteps: answer.nextSteps.filter(({ command }) => !command || (asked.mayUse?.(command) ?? true)),
    });
    const running = this.#investigate(asked, timeZone(), (progress) =>
      onProgress(progress.type === 'look' ? progress : { ...progress, answer: forAsker(progress.answer) }),
    ).then(forAsker);
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  /**
   * Asks the LLM to write an account of an incident, unless one exists. Uses only data that everyone may see, because
   * the text may be forwarded.
   */
  async draft(id: IncidentId, language: Language): Promise<void> {
    if (this.#closing.signal.aborted || this.store.conversation(`${agentReader.id} ${id}`).length > 0) return;
    await inLanguage(language, () =>
      this.ask({ text: investigatorTexts.timelinePrompt(id), reader: agentReader, place: id, follows: false }),
    );
  }

  /** The planner's model, extended by the budgets, the tools and the findings of a request about an incident. */
  withTools(model: LanguageModel): LanguageModel {
    return {
      ask: (request, done) => {
        const { question } = request;
        if (question) void this.#track(this.#drafter.answer(model, { ...request, question })).then(done);
        else model.ask(request, done);
      },
    };
  }

  /** Asks about something other than an incident, within the budgets of `llm.ask`. */
  askAlone(...asked: Parameters<Drafter['answerAlone']>): Promise<LanguageModelResponse> {
    return this.#track(this.#drafter.answerAlone(...asked));
  }

  modelUsage(nowMs: number): DailyLlmUsage | null {
    const { consultant } = this.#options;
    const used = consultant && this.store.usedSince(nowMs - dayMs);
    return used ? consultant.dailyUsage(used, this.store.usedIn(anomalyConversation, nowMs - dayMs)) : null;
  }

  #track(answer: Promise<LanguageModelResponse>): Promise<LanguageModelResponse> {
    const running = answer.catch(
      ({ message }: Error): LanguageModelResponse => ({
        ok: false,
        code: 'NO_ANSWER',
        message: sanitizeText(message),
        model: 'none',
      }),
    );
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  async callTool(
    call: ToolCall,
    reader: ReadAccess,
    by: InvestigationToolCall['by'] = 'person',
    outputLanguage = currentDisplayLanguage(),
    zone = timeZone(),
  ): Promise<InvestigationToolCall> {
    const { investigate = false } = this.#options.consultant?.access ?? {};
    const isDetailed = by === 'person' || (by === 'model' && investigate !== false);
    const mayInspect =
      investigate === 'always' ? reader.mayInspect !== false : by === 'person' && reader.mayInspect === true;
    const caller = { reader: { ...reader, mayInspect }, by, language: outputLanguage, zone, isDetailed };
    return callTool({ ...this.#options, agent: this.#agentApi }, call, caller);
  }

  investigationOf(id: IncidentId, reader: ReadAccess): InvestigationView | null {
    return this.#drafter.view(id, reader);
  }

  annex(id: IncidentId): IncidentAnnex {
    const [drafted = null] = this.store.conversation(`${agentReader.id} ${id}`);
    return {
      chart: updateIncidentChart(withNamedHistory(this.#agentApi.queryContext(), id), id, this.store.chart(id)),
      draft: drafted && incidentReportLlmDraft(drafted),
    };
  }

  onTranscript(listener: (transcript: InvestigationTranscript) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Aborts pending LLM calls; their callers get the rule-based answer. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled(this.#running);
    this.store.close();
  }

  /** @param zone the asker's time zone, which does not last across an `await` */
  async #investigate(
    asked: AskRequest,
    zone: string,
    onProgress: (progress: InvestigationProgress) => void,
  ): Promise<InvestigationAnswer> {
    const context = withNamedHistory(contextReadBy(asked.reader, this.#agentApi.queryContext()), asked.text);
    const conversation = `${asked.reader.id} ${asked.place}`;
    const earlier = asked.follows ? this.store.conversation(conversation).filter((turn) => turn !== null) : [];
    const question = sanitizeText(asked.text.replace(/\s+/g, ' '));
    const { slots, ...focus } = parseQuestion(question, context, earlier[0]?.focus ?? null);
    const period = { ...context, knowledge: recallSince(context.knowledge, context.nowMs - (slots.backMs ?? 0)) };
    const direct = await simulatedDirectReply(slots, period, this.#agentApi, focus.language, this.#closing.signal);
    const consultant = asked.rulesOnly ? null : (this.#options.consultant ?? null);
    const looks: InvestigationTranscript['looks'][number][] = [];
    const sendsDetails = Boolean(this.#options.consultant?.access.investigate);
    const isPlainLookup = focus.wants !== null && (sendsDetails || !this.#options.consultant);
    const look = async (call: ToolCall, by: InvestigationToolCall['by'] = 'model') => {
      const startMs = this.#agentApi.queryContext().nowMs;
      const found = {
        ...(await this.callTool(call, asked.reader, isPlainLookup ? 'person' : by, focus.language, zone)),
        by,
      };
      looks.push({ ...found, startMs, endMs: this.#agentApi.queryContext().nowMs });
      if (found.problem === null && (direct === null || consultant !== null)) onProgress(progressOf(found));
      return found;
    };
    for (const call of plannedToolCalls(context, focus)) await look(call, 'rules');
    const ruled = inTimeZone(zone, () => ruleBasedAnswer(context, focus, looks));
    const modelLeads = rulesLackAnswer(ruled, direct, focus);
    const live = this.#agentApi.live?.() ?? null;
    const present = inTimeZone(zone, () => presentStateOf({ slots, focus, ruled, direct, looks }, context, live));

    const { number, allowed } = this.#reserveBudget(consultant, conversation, context.nowMs);
    const interim = withPresentState(interimAnswer(ruled, direct, modelLeads), present);
    const offered = offeredWrittenLines(context, focus, interim);
    if (typeof allowed !== 'string') onProgress({ type: 'rules', answer: withWritten(interim, offered) });
    // An incident's own written plan has been previewed and guarded, so no second command competes with it.
    const preview = consultant?.access.writesRepairs && offered.length === 0 ? this.#options.previewCommand : undefined;
    const signal = AbortSignal.any([this.#closing.signal, ...(asked.signal ? [asked.signal] : [])]);
    const brief = { question, ruled, looks, earlier, look, isBlind: this.#options.isBlind === true };
    const { reply, steps, spent, command } =
      typeof allowed === 'string'
        ? { reply: { problem: allowed }, steps: [], spent: zeroLlmUsage, command: undefined }
        : await consultant!.consult({ ...brief, allowed, takesCommand: preview !== undefined }, signal);
    if ('reason' in reply) this.#options.onProblem?.(`the model failed with ${reply.problem}: ${reply.reason}`);
    const playbooks = context.playbooks.map(({ name, causes }) => ({ name, causes }));
    const exchange = consultant && { model: consultant.access.model, playbooks, reply };
    const checked = exchange === null ? ruled : mergeValidatedLlmReply({ ...exchange, ruled, looks });
    const suggested =
      command && preview ? await checkedCommandLines(command, { context, reader: asked.reader, preview }) : [];
    const written = [...offered, ...shownIn(checked, suggested)];
    const answer = {
      ...withWritten(withPresentState(finalAnswer(checked, direct, modelLeads), present), written),
      id: number === null ? null : `Q-${number}`,
      tokens: spent.tokens,
      cost: spent.cost,
    };

    const findings = { looks, ruled, direct, present, modelLeads };
    const transcript = { atMs: context.nowMs, question, focus, ...findings, exchange, steps, answer };
    if (number !== null) this.store.end(number, spent, transcript);
    for (const listener of this.#listeners) listener(transcript);
    onProgress({ type: 'answer', answer });
    return answer;
  }

  /**
   * Checks and reserves the LLM budget in one step, so that concurrent questions cannot overspend it. If the
   * reservation cannot be stored, the LLM is not called.
   */
  #reserveBudget(consultant: LlmInvestigator | null, conversation: string, nowMs: number) {
    const allowed = consultant?.allowance((what) => this.store.spentSince(nowMs - dayMs, what)) ?? 'NO_MODEL';
    const number = this.store.begin(conversation, nowMs, typeof allowed === 'string' ? zeroLlmUsage : allowed);
    return { number, allowed: number === null ? 'BUDGET_NOT_KEPT' : allowed };
  }
}
