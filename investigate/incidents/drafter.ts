import { incidentEntities } from '../../agent/knowledge/incident-entities.ts';
import { symptomAlertsOf } from '../../agent/knowledge/incident-queries.ts';
import { recall } from '../../agent/knowledge/recall.ts';
import { readerOfTeams, teamsOfIncident } from '../../agent/plan/model/team-reader.ts';
import type { DraftChecker, LanguageModel, LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { DraftBrief } from '../../model/investigation/investigated-draft.ts';
import type { InvestigationToolCall, LlmUsage, ToolFact } from '../../model/investigation/investigation.ts';
import { inLanguage } from '../../model/messages/language.ts';
import type { BriefQuestion } from '../../model/plans/brief.ts';
import { sum } from '../../model/statistics.ts';
import { dayMs } from '../../model/time.ts';
import type { InvestigationStore } from '../../stores/investigations-sqlite.ts';
import type { InvestigationTranscript } from '../../views/answers/investigator.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { type InvestigationView, investigatedIncidentOf, investigationView } from '../../views/investigation.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { totalLlmUsage } from '../llm/budget.ts';
import type { LlmInvestigator } from '../llm-investigator.ts';
import { parseQuestion } from '../questions/parse-question.ts';
import { ruleBasedAnswer } from '../questions/rule-based-answer.ts';
import { briefAsToolResult, reportOfBriefReply } from './answer-brief.ts';
import { DraftSession } from './draft-session.ts';
import { earlierFindings } from './earlier-findings.ts';
import { failingInstances } from './opening.ts';
import { subjectsOf, withRecordedChanges } from './subjects.ts';

interface DrafterParts {
  readonly consultant: LlmInvestigator | null;
  readonly store: InvestigationStore<InvestigationTranscript, unknown>;
  readonly signal: AbortSignal;
  context(): QueryContext;
  callTool(call: ToolCall, reader: ReadAccess): Promise<InvestigationToolCall>;
  onTranscript(transcript: InvestigationTranscript): void;
  onProblem(problem: string): void;
}

interface OpenInvestigation {
  readonly session: DraftSession;
  /** An entity of each team whose text the model may read. */
  readonly teams: ReadonlyMap<string, EntityRef>;
}

/** Investigates incidents for the planner, and keeps what the model found. */
export class Drafter {
  readonly #parts: DrafterParts;
  readonly #open = new Map<IncidentId, OpenInvestigation>();
  readonly #running = new Set<IncidentId>();

  constructor(parts: DrafterParts) {
    this.#parts = parts;
  }

  async draft(brief: DraftBrief, checker?: DraftChecker): Promise<LanguageModelResponse> {
    const { consultant, context } = this.#parts;
    const incident = context().knowledge.incidents.get(brief.incidentId);
    if (consultant === null || incident === undefined)
      return { ok: false, code: consultant ? 'INCIDENT_NOT_OPEN' : 'NO_MODEL', message: '', model: 'none' };
    this.#running.add(incident.id);
    try {
      return await this.#investigate(consultant, incident, brief, checker);
    } finally {
      this.#running.delete(incident.id);
    }
  }

  /** Sends a brief in one request without tools, within the budgets of `llm.ask`, and keeps what the model found. */
  async answerBrief(
    model: LanguageModel,
    request: LanguageModelRequest,
    question: BriefQuestion,
  ): Promise<LanguageModelResponse> {
    const { consultant, store, signal, onProblem } = this.#parts;
    const context = this.#parts.context();
    const incident = context.knowledge.incidents.get(question.incidentId);
    if (consultant === null || incident === undefined)
      return { ok: false, code: consultant ? 'INCIDENT_NOT_OPEN' : 'NO_MODEL', message: '', model: 'none' };
    const failure = (code: string) => ({ ok: false, code, message: '', model: consultant.access.model }) as const;
    const startMs = context.nowMs;
    const allowed = consultant.allowance((what) => store.spentSince(startMs - dayMs, what));
    if (typeof allowed === 'string') return failure(allowed);
    if (consultant.whyUnaffordable(request, allowed) !== null)
      return failure(consultant.whyUnaffordable(request, consultant.access.ask.perQuestion) ?? 'BUDGET_DAY');
    const number = store.begin(`draft ${incident.id}`, startMs, allowed);
    if (number === null) return failure('BUDGET_NOT_KEPT');
    const replied = Promise.withResolvers<LanguageModelResponse>();
    const cancel = () => replied.resolve(failure('CANCELLED'));
    signal.addEventListener('abort', cancel, { once: true });
    this.#running.add(incident.id);
    model.ask({ ...request, tokensMax: allowed.tokens }, replied.resolve);
    const answer = await replied.promise;
    this.#running.delete(incident.id);
    signal.removeEventListener('abort', cancel);
    const report = inLanguage(consultant.access.language ?? 'en', () =>
      reportOfBriefReply(answer, question, request.user),
    );
    if (report)
      store.saveReport(incident, startMs, {
        ...report,
        readFrom: [...teamsOfIncident(context.knowledge, context.inventory, incident).values()],
      });
    const endMs = consultant.nowMs();
    const tokens = { inputTokens: answer.promptTokens ?? 0, outputTokens: answer.completionTokens ?? 0 };
    const steps = [{ startMs, endMs, ...tokens, problem: answer.ok ? null : answer.code }];
    const spent = { ...totalLlmUsage(steps, consultant.access.ask.price), timeMs: endMs - startMs };
    const looks = [{ ...briefAsToolResult(request.user), startMs, endMs: startMs }];
    const transcriptId = this.#keepTranscript(context, incident, number, { looks, steps, spent });
    if (answer.ok) return { ...answer, transcriptId };
    // The server's message may repeat the brief, so it stays out of the journal.
    if (answer.message) onProblem(`the model failed with ${answer.code}: ${answer.message}`);
    return { ...answer, message: transcriptId, transcriptId };
  }

  view(id: IncidentId, reader: ReadAccess): InvestigationView | null {
    const { context, store, consultant } = this.#parts;
    const recent = context().knowledge;
    const subject = this.#running.has(id) ? id : investigatedIncidentOf(recall(recent, id), id);
    const knowledge = recall(recent, subject);
    const incident = knowledge.incidents.get(subject);
    // The journal has no record until the planner has checked the first reply.
    const isRunning = this.#running.has(subject) || (this.#open.has(subject) && !knowledge.drafts.has(subject));
    const runningModel = (isRunning && consultant?.access.model) || null;
    if (incident === undefined || (runningModel === null && !knowledge.drafts.has(subject))) return null;
    const view = investigationView({ knowledge, incident, runningModel, report: store.report(incident) }, reader);
    return view && subject !== id ? { ...view, sharedWith: subject } : view;
  }

  async #investigate(
    consultant: LlmInvestigator,
    incident: Incident,
    brief: DraftBrief,
    checker: DraftChecker | undefined,
  ): Promise<LanguageModelResponse> {
    const { store, signal, onProblem } = this.#parts;
    const context = this.#parts.context();
    const { nowMs: atMs } = context;
    const { model } = consultant.access;
    const question = incident.id;
    const { session, teams } =
      (brief.refused && this.#open.get(question)) ?? (await this.#begin(consultant, incident, brief));
    const save = () =>
      session.report && store.saveReport(incident, atMs, { ...session.report, readFrom: [...teams.values()] });
    if (brief.refused) session.refuse(brief.refused);
    save();
    // The budget is checked and reserved in one step, so that concurrent investigations cannot overspend it.
    const allowed = consultant.allowance(
      (what) => store.spentSince(atMs - dayMs, what),
      consultant.investigationBudget,
    );
    if (typeof allowed === 'string') return { ok: false, code: allowed, message: '', model };
    const number = store.begin(`draft ${question}`, atMs, allowed);
    if (number === null) return { ok: false, code: 'BUDGET_NOT_KEPT', message: '', model };
    const { reply, steps, spent, shown, subjects } = await session.run(brief, allowed, signal, checker);
    save();
    const transcriptId = this.#keepTranscript(context, incident, number, { looks: [...session.looks], steps, spent });
    const promptTokens = sum(steps.map(({ inputTokens }) => inputTokens));
    const usage = { model, promptTokens, completionTokens: spent.tokens - promptTokens, transcriptId };
    if ('text' in reply) return { ok: true, reply: reply.text, shown, ...(subjects && { subjects }), ...usage };
    // The server's message may repeat the prompt, so it stays out of the journal.
    if (reply.reason) onProblem(`the model failed with ${reply.problem}: ${reply.reason}`);
    const { tokens, cost } = consultant.investigationBudget;
    const isDaySpent = /^BUDGET_(TOKENS|COST)$/.test(reply.problem) && (allowed.tokens < tokens || allowed.cost < cost);
    return { ok: false, code: isDaySpent ? 'BUDGET_DAY' : reply.problem, message: transcriptId, ...usage };
  }

  /** Settles the reserved budget and stores the transcript, whose id it returns. */
  #keepTranscript(
    context: QueryContext,
    { id: question }: Incident,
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

  async #begin(consultant: LlmInvestigator, incident: Incident, { actions }: DraftBrief): Promise<OpenInvestigation> {
    const { context, callTool, store } = this.#parts;
    const { knowledge, inventory } = context();
    for (const id of this.#open.keys()) if (knowledge.incidents.get(id)?.resolvedAtMs !== null) this.#open.delete(id);
    const teams = teamsOfIncident(knowledge, inventory, incident);
    const reader = (): ReadAccess => ({
      ...readerOfTeams(context().inventory, teams),
      mayInspect: consultant.isAlways,
    });
    const naming = actions && {
      earlier: earlierFindings(context(), incident, (other) => store.report(other), reader()),
      subjectsOf: (shown: readonly ToolFact[]) => subjectsOf(shown, context().inventory, reader()),
    };
    const look = async (call: ToolCall) => {
      const found = await callTool(call, reader());
      if (!naming || call.tool !== 'changes') return found;
      const changed =
        context()
          .knowledge.contexts.get(incident.id)
          ?.suspects?.map(({ entity }) => entity) ?? [];
      const suspects = [...changed, ...incidentEntities(knowledge, incident)];
      return withRecordedChanges(found, context().inventory, reader(), { search: call.search, suspects });
    };
    const session = new DraftSession(consultant, look, naming);
    this.#open.set(incident.id, { session, teams });
    const [cause] = knowledge.diagnoses.get(incident.id)?.causes ?? [];
    const { entity } = cause ?? incident;
    const alertRules = symptomAlertsOf(knowledge, incident.id).map(({ rule }) => rule);
    const namespace = cause?.condition?.object.namespace;
    const failing = naming ? failingInstances([entity, ...incidentEntities(knowledge, incident)], inventory) : [];
    await session.open({ entity, incident: incident.id, namespace, alertRules, failing }, inventory);
    return { session, teams };
  }
}
