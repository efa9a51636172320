import { incidentEntities } from '../../agent/knowledge/incident-entities.ts';
import { symptomAlertsOf } from '../../agent/knowledge/incident-queries.ts';
import { investigatedIncidentOf } from '../../agent/knowledge/model-answer.ts';
import { recall } from '../../agent/knowledge/recall.ts';
import { readBriefReply } from '../../agent/plan/model/reply.ts';
import type { ModelRequest } from '../../agent/plan/model/request.ts';
import { readerOfTeams, teamsOfIncident } from '../../agent/plan/model/team-reader.ts';
import type { LanguageModel, LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { InvestigationReport } from '../../model/investigation/findings.ts';
import type { InvestigationToolCall, LlmUsage } from '../../model/investigation/investigation.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { findsNothingToDo } from '../../model/plans/brief.ts';
import { sum } from '../../model/statistics.ts';
import { dayMs } from '../../model/time.ts';
import type { InvestigationStore } from '../../stores/investigations-sqlite.ts';
import type { InvestigationTranscript } from '../../views/answers/investigator.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { type InvestigationView, investigationView } from '../../views/investigation.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { totalLlmUsage } from '../llm/budget.ts';
import type { LlmConversationFailure } from '../llm/turns.ts';
import { anomalyConversation, type LlmInvestigator } from '../llm-investigator.ts';
import { parseQuestion } from '../questions/parse-question.ts';
import { ruleBasedAnswer } from '../questions/rule-based-answer.ts';
import { failingInstances } from './opening.ts';
import { briefAsToolResult, correctedReport, reportOf, withRefusal } from './report.ts';
import { subjectsOf, withRecordedChanges } from './subjects.ts';
import { ToolReading } from './tool-reading.ts';

interface DrafterParts {
  readonly consultant: LlmInvestigator | null;
  readonly store: InvestigationStore<InvestigationTranscript, unknown>;
  readonly signal: AbortSignal;
  context(): QueryContext;
  callTool(call: ToolCall, reader: ReadAccess): Promise<InvestigationToolCall>;
  onTranscript(transcript: InvestigationTranscript): void;
  onProblem(problem: string): void;
}

/** The tokens and the time of one request, and its reply. */
interface Exchange extends Pick<InvestigationTranscript, 'steps'> {
  readonly reply: { readonly text: string } | LlmConversationFailure;
  readonly spent: LlmUsage;
}

/** Asks the model for the planner, and keeps what the model found. */
export class Drafter {
  readonly #parts: DrafterParts;
  /** The last one of each incident, which a correction goes on with. */
  readonly #readings = new Map<IncidentId, ToolReading>();
  readonly #running = new Set<IncidentId>();

  constructor(parts: DrafterParts) {
    this.#parts = parts;
  }

  /** Sends the request about an incident within the budgets of `llm.ask`, with the tools if it allows them. */
  async answer(model: LanguageModel, request: LanguageModelRequest & ModelRequest): Promise<LanguageModelResponse> {
    const { consultant, context } = this.#parts;
    const incident = context().knowledge.incidents.get(request.question.incidentId);
    if (consultant === null || incident === undefined)
      return { ok: false, code: consultant ? 'INCIDENT_NOT_OPEN' : 'NO_MODEL', message: '', model: 'none' };
    this.#running.add(incident.id);
    try {
      return await this.#answer(consultant, incident, model, request);
    } finally {
      this.#running.delete(incident.id);
    }
  }

  /** Sends one request that concerns no incident, within the same budgets. */
  async answerAlone(
    model: LanguageModel,
    topic: string,
    request: LanguageModelRequest,
  ): Promise<LanguageModelResponse> {
    const { consultant, store } = this.#parts;
    const failure = (code: string) =>
      ({ ok: false, code, message: '', model: consultant?.access.model ?? 'none' }) as const;
    if (consultant === null) return failure('NO_MODEL');
    const context = this.#parts.context();
    const { nowMs: atMs } = context;
    const allowed = consultant.allowance(
      (what) => store.spentSince(atMs - dayMs, what),
      consultant.access.ask.perQuestion,
    );
    if (typeof allowed === 'string') return failure(allowed);
    if (consultant.whyUnaffordable(request, allowed) !== null) return failure('BUDGET_DAY');
    const number = store.begin(topic, atMs, allowed);
    if (number === null) return failure('BUDGET_NOT_KEPT');
    const { reply, steps, spent } = await this.#askOnce(consultant, model, { ...request, tokensMax: allowed.tokens });
    const looks = [{ ...briefAsToolResult(request.user), startMs: atMs, endMs: atMs }];
    this.#keepTranscript(context, { id: topic }, number, { looks, steps, spent });
    const promptTokens = sum(steps.map(({ inputTokens }) => inputTokens));
    const usage = { model: consultant.access.model, promptTokens, completionTokens: spent.tokens - promptTokens };
    return 'text' in reply ? { ok: true, reply: reply.text, ...usage } : failure(reply.problem);
  }

  view(id: IncidentId, reader: ReadAccess): InvestigationView | null {
    const { context, store, consultant } = this.#parts;
    const recent = context().knowledge;
    const subject = this.#running.has(id) ? id : investigatedIncidentOf(recall(recent, id), id);
    const knowledge = recall(recent, subject);
    const incident = knowledge.incidents.get(subject);
    // The journal has no record until the planner has checked the first reply.
    const isRunning = this.#running.has(subject) || (this.#readings.has(subject) && !knowledge.drafts.has(subject));
    const runningModel = (isRunning && consultant?.access.model) || null;
    if (incident === undefined || (runningModel === null && !knowledge.drafts.has(subject))) return null;
    const view = investigationView({ knowledge, incident, runningModel, report: store.report(incident) }, reader);
    return view && subject !== id ? { ...view, sharedWith: subject } : view;
  }

  async #answer(
    consultant: LlmInvestigator,
    incident: Incident,
    model: LanguageModel,
    request: LanguageModelRequest & ModelRequest,
  ): Promise<LanguageModelResponse> {
    const { store, signal, onProblem } = this.#parts;
    const { question } = request;
    const context = this.#parts.context();
    const { nowMs: atMs } = context;
    const teams = teamsOfIncident(context.knowledge, context.inventory, incident);
    const save = (report: InvestigationReport) =>
      store.saveReport(incident, atMs, { ...report, readFrom: [...teams.values()] });
    const earlier = question.refused && store.report(incident);
    const refused = question.refused && earlier && withRefusal(earlier, question.refused);
    if (refused) save(refused);
    const reader = (): ReadAccess => ({
      ...readerOfTeams(this.#parts.context().inventory, teams),
      mayInspect: consultant.isAlways,
    });
    const tools =
      question.tools &&
      ((question.refused && this.#readings.get(incident.id)) ??
        (await this.#begin(consultant, incident, request, reader)));
    const failure = (code: string) => ({ ok: false, code, message: '', model: consultant.access.model }) as const;
    const budget = tools ? consultant.investigationBudget : consultant.access.ask.perQuestion;
    // The budget is checked and reserved in one step, so that concurrent requests cannot overspend it.
    const allowed = this.#allowance(consultant, request, budget, atMs);
    if (typeof allowed === 'string') return failure(allowed);
    const number = store.begin(question.isAboutAnomaly ? anomalyConversation : `draft ${incident.id}`, atMs, allowed);
    if (number === null) return failure('BUDGET_NOT_KEPT');

    const { reply, steps, spent } = await (tools
      ? tools.ask(request, allowed, signal)
      : this.#askOnce(consultant, model, { ...request, tokensMax: allowed.tokens }));
    const citable = tools?.citable(request.user) ?? { briefText: request.user, facts: [], inspects: false };
    const subjects = subjectsOf(citable.facts, this.#parts.context().inventory, reader());
    const read = 'text' in reply ? readBriefReply(reply.text, question, subjects) : null;
    if (read !== null && !('error' in read)) {
      const report = inLanguage(consultant.access.language ?? 'en', () => reportOf(read, question, citable));
      // A reply that only sees the recovery must not replace the cause.
      if (refused) save(correctedReport(report, refused));
      else if (!findsNothingToDo(read.advice) || store.report(incident) === null) save(report);
    }
    const looks = [{ ...briefAsToolResult(request.user), startMs: atMs, endMs: atMs }, ...(tools?.looks ?? [])];
    const transcriptId = this.#keepTranscript(context, incident, number, { looks, steps, spent });
    const promptTokens = sum(steps.map(({ inputTokens }) => inputTokens));
    const usage = {
      model: consultant.access.model,
      promptTokens,
      completionTokens: spent.tokens - promptTokens,
      transcriptId,
    };
    if ('text' in reply) return { ok: true, reply: reply.text, ...(tools && { subjects }), ...usage };
    // The server's message may repeat the prompt, so it stays out of the journal.
    if (reply.reason) onProblem(`the model failed with ${reply.problem}: ${reply.reason}`);
    const isDaySpent =
      /^BUDGET_(TOKENS|COST)$/.test(reply.problem) && (allowed.tokens < budget.tokens || allowed.cost < budget.cost);
    return { ok: false, code: isDaySpent ? 'BUDGET_DAY' : reply.problem, message: transcriptId, ...usage };
  }

  /** What a request may use of its budget today, or the code of the limit that leaves no room for it. */
  #allowance(
    consultant: LlmInvestigator,
    request: LanguageModelRequest & ModelRequest,
    budget: LlmUsage,
    atMs: number,
  ): LlmUsage | string {
    const { store } = this.#parts;
    const { tools, isAboutAnomaly } = request.question;
    const allowed = consultant.allowance((what) => store.spentSince(atMs - dayMs, what), budget);
    if (typeof allowed === 'string') return allowed;
    if (!tools && consultant.whyUnaffordable(request, allowed) !== null)
      return consultant.whyUnaffordable(request, budget) ?? 'BUDGET_DAY';
    if (!isAboutAnomaly) return allowed;
    const left = consultant.allowanceForAnomaly(
      store.usedIn(anomalyConversation, atMs - dayMs, 'with-reserved'),
      allowed,
    );
    const isSpent = Object.values(left).includes(0) || consultant.whyUnaffordable(request, left) !== null;
    return isSpent ? 'BUDGET_ANOMALIES' : left;
  }

  async #askOnce(consultant: LlmInvestigator, model: LanguageModel, request: LanguageModelRequest): Promise<Exchange> {
    const { signal } = this.#parts;
    const startMs = consultant.nowMs();
    const replied = Promise.withResolvers<LanguageModelResponse>();
    const cancel = () => replied.resolve({ ok: false, code: 'CANCELLED', message: '', model: consultant.access.model });
    signal.addEventListener('abort', cancel, { once: true });
    model.ask(request, replied.resolve);
    const answer = await replied.promise;
    signal.removeEventListener('abort', cancel);
    const endMs = consultant.nowMs();
    const tokens = { inputTokens: answer.promptTokens ?? 0, outputTokens: answer.completionTokens ?? 0 };
    const steps = [{ startMs, endMs, ...tokens, problem: answer.ok ? null : answer.code }];
    const spent = { ...totalLlmUsage(steps, consultant.access.ask.price), timeMs: endMs - startMs };
    return {
      reply: answer.ok ? { text: answer.reply } : { problem: answer.code, reason: answer.message },
      steps,
      spent,
    };
  }

  /** Settles the reserved budget and stores the transcript, whose id it returns. */
  #keepTranscript(
    context: QueryContext,
    { id: question }: { readonly id: string },
    number: number,
    { looks, steps, spent }: Pick<InvestigationTranscript, 'looks' | 'steps'> & { readonly spent: LlmUsage },
  ): string {
    const focus = parseQuestion(question, context, null);
    const ruled = ruleBasedAnswer(context, focus, []);
    const answer = { ...ruled, id: `Q-${number}`, tokens: spent.tokens, cost: spent.cost };
    const transcript = { atMs: context.nowMs, question, focus, looks, ruled, exchange: null, steps, answer };
    this.#parts.store.end(number, spent, transcript);
    this.#parts.onTranscript(transcript);
    return answer.id;
  }

  async #begin(
    consultant: LlmInvestigator,
    incident: Incident,
    { question, user }: ModelRequest,
    reader: () => ReadAccess,
  ): Promise<ToolReading> {
    const { context, callTool } = this.#parts;
    const { knowledge, inventory } = context();
    for (const id of this.#readings.keys())
      if (knowledge.incidents.get(id)?.resolvedAtMs !== null) this.#readings.delete(id);
    const look = async (call: ToolCall) => {
      const found = await callTool(call, reader());
      if (call.tool !== 'changes') return found;
      const changed = context().knowledge.contexts.get(incident.id)?.suspects ?? [];
      const suspects = [...changed.map(({ entity }) => entity), ...incidentEntities(knowledge, incident)];
      return withRecordedChanges(found, context().inventory, reader(), { search: call.search, suspects });
    };
    const tools = new ToolReading(consultant, look, user);
    this.#readings.set(incident.id, tools);
    if (question.tools === 'beside-brief') return tools;
    const [cause] = knowledge.diagnoses.get(incident.id)?.causes ?? [];
    const { entity } = cause ?? incident;
    const alertRules = symptomAlertsOf(knowledge, incident.id).map(({ rule }) => rule);
    const namespace = cause?.condition?.object.namespace;
    const failing = failingInstances([entity, ...incidentEntities(knowledge, incident)], inventory);
    await tools.open({ entity, incident: incident.id, namespace, alertRules, failing }, inventory);
    return tools;
  }
}
