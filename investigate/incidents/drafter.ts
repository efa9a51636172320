import { symptomAlertsOf } from '../../agent/knowledge/incident-queries.ts';
import { recall } from '../../agent/knowledge/recall.ts';
import { owningTeamOf } from '../../agent/monitor/domains.ts';
import { isInInventory } from '../../agent/monitor/inventory-index.ts';
import { workloadOrSelf } from '../../agent/plan/proposals/hard-incidents.ts';
import type { DraftChecker, LanguageModelResponse } from '../../agent/ports.ts';
import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { DraftBrief } from '../../model/investigation/investigated-draft.ts';
import type { InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import { sum } from '../../model/statistics.ts';
import { dayMs } from '../../model/time.ts';
import type { InvestigationStore } from '../../stores/investigations-sqlite.ts';
import type { InvestigationTranscript } from '../../views/answers/investigator.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { type InvestigationView, investigatedIncidentOf, investigationView } from '../../views/investigation.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { incidentEntities } from '../../views/query/related-incidents.ts';
import type { LlmInvestigator } from '../llm-investigator.ts';
import { parseQuestion } from '../questions/parse-question.ts';
import { ruleBasedAnswer } from '../questions/rule-based-answer.ts';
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
    const { store, signal, onProblem, onTranscript } = this.#parts;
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
    const focus = parseQuestion(question, context, null);
    const ruled = ruleBasedAnswer(context, focus, []);
    const answer = { ...ruled, id: `Q-${number}`, tokens: spent.tokens, cost: spent.cost };
    const transcript = { atMs, question, focus, looks: [...session.looks], ruled, exchange: null, steps, answer };
    store.end(number, spent, transcript);
    onTranscript(transcript);
    const promptTokens = sum(steps.map(({ inputTokens }) => inputTokens));
    const usage = { model, promptTokens, completionTokens: spent.tokens - promptTokens, transcriptId: answer.id };
    if ('text' in reply) return { ok: true, reply: reply.text, shown, ...(subjects && { subjects }), ...usage };
    // The server's message may repeat the prompt, so it stays out of the journal.
    if (reply.reason) onProblem(`the model failed with ${reply.problem}: ${reply.reason}`);
    const { tokens, cost } = consultant.investigationBudget;
    const isDaySpent = /^BUDGET_(TOKENS|COST)$/.test(reply.problem) && (allowed.tokens < tokens || allowed.cost < cost);
    return { ok: false, code: isDaySpent ? 'BUDGET_DAY' : reply.problem, message: answer.id, ...usage };
  }

  async #begin(consultant: LlmInvestigator, incident: Incident, { actions }: DraftBrief): Promise<OpenInvestigation> {
    const { context, callTool, store } = this.#parts;
    const { knowledge, inventory } = context();
    for (const id of this.#open.keys()) if (knowledge.incidents.get(id)?.resolvedAtMs !== null) this.#open.delete(id);
    const teams = teamsOf(context(), incident);
    const reader = (): ReadAccess => ({ ...teamReadAccess(context(), teams), mayInspect: consultant.isAlways });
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

function teamsOf({ knowledge, inventory }: QueryContext, incident: Incident): Map<string, EntityRef> {
  const teams = new Map<string, EntityRef>();
  for (const entity of incidentEntities(knowledge, incident)) {
    const team = owningTeamOf(entity, inventory)?.team;
    // A workload outlives its instances, and only the owner of an entity that exists is known.
    if (team !== undefined && teams.get(team)?.kind !== 'workload') teams.set(team, workloadOrSelf(entity, inventory));
  }
  return teams;
}

/** The model reads what an operator of the incident's teams may read, so no log line can send it into another team's data. */
function teamReadAccess({ inventory }: QueryContext, teams: OpenInvestigation['teams']): ReadAccess {
  return {
    id: 'agent',
    mayRead(entity) {
      if (entity === null || inventory === null || !inventory.domains?.length) return inventory !== null;
      const owner = owningTeamOf(entity, inventory);
      return owner === null ? entity.kind !== 'resource' && isInInventory(entity, inventory) : teams.has(owner.team);
    },
  };
}
