import { quotedWords } from '../agent/knowledge/briefing/model-lines.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { ModelWords } from '../agent/knowledge/model-answer.ts';
import { lastModelDecision } from '../agent/knowledge/model-decisions.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import type {
  DraftBlame,
  DraftDiff,
  InvestigationReport,
  StoredInvestigationReport,
} from '../model/investigation/findings.ts';
import { t, term } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { diffLines } from '../model/patches/patch-lines.ts';
import type { LlmRanking } from '../model/record.ts';
import { sum } from '../model/statistics.ts';
import { escapeForDisplay, formatAction, formatTimeOfDay } from '../model/text.ts';
import { hanging } from './plain-text.ts';
import type { ReadAccess } from './query/read-access.ts';

/** What a language model found. Only `evidence` is checked: it quotes what the tools returned. */
export interface InvestigationView extends DraftBlame {
  /** `withheld`: it quotes text that this reader may not see. */
  readonly state: 'running' | 'done' | 'failed' | 'withheld';
  readonly model: string;
  readonly cause: string | null;
  readonly risk?: string;
  readonly evidence: readonly string[];
  readonly ruledOut: readonly string[];
  readonly nextSteps: readonly string[];
  readonly proposal: { readonly decisionId: DecisionId; readonly does: string; readonly state: string } | null;
  /** A drafted change that was not proposed. If it `waits`, it will be once `reason` has passed. */
  readonly refused: {
    readonly target: string;
    readonly diff: DraftDiff;
    readonly reason: string;
    readonly waits: boolean;
  } | null;
  readonly problem: string | null;
  readonly retryAtMs: number | null;
  readonly tokens: number;
  /** The incident that was investigated for the same cause. */
  readonly sharedWith?: IncidentId;
}

/** The access of whoever can read the agent's files. */
export const ownerReadAccess: ReadAccess = { id: 'owner', mayRead: () => true, mayInspect: true };

const charsMax = 1_000;

/** The view of a report by itself, as in a scan. */
export function reportView(report: InvestigationReport | null, model: string, tokens: number): InvestigationView {
  const { cause = null, evidence = [], ruledOut = [], nextSteps = [], culprit, changeId, risk } = report ?? {};
  const rest = {
    proposal: null,
    refused: null,
    problem: null,
    retryAtMs: null,
    tokens,
    ...(risk && { risk }),
    ...(culprit && { culprit }),
    ...(changeId && { changeId }),
  };
  return { state: report ? 'done' : 'failed', model, cause, evidence, ruledOut, nextSteps, ...rest };
}

interface InvestigationSources {
  readonly knowledge: Knowledge;
  readonly incident: Incident;
  readonly report: StoredInvestigationReport | null;
  /** The name of the model, while it works. */
  readonly runningModel: string | null;
}

export function investigationView(
  { knowledge, incident, report, runningModel }: InvestigationSources,
  reader: ReadAccess,
): InvestigationView | null {
  const records = knowledge.drafts.get(incident.id)?.filter(({ draft }) => draft?.investigation !== undefined) ?? [];
  const last = records.at(-1);
  const model = runningModel ?? last?.model;
  if (model === undefined) return null;
  const tokens = sum(records.map(({ promptTokens, completionTokens }) => promptTokens + completionTokens));
  const proposal = proposalOf(knowledge, incident.id);
  if (report !== null && !mayReadReport(report, reader))
    return { ...reportView(null, model, tokens), state: 'withheld', proposal };
  const view = { ...reportView(report, model, tokens), proposal };
  if (runningModel !== null || last === undefined) return { ...view, state: 'running' };
  const hasFailed = last.result === 'failed' || last.result === 'over-budget';
  if (report === null && !hasFailed && last.result !== 'invalid')
    return { ...view, state: 'done', problem: t`its findings are not stored on this agent` };
  return {
    ...view,
    refused: refusedOf(report?.change ?? null, last),
    problem: hasFailed || report === null ? renderStatement(last.why) : null,
    retryAtMs: (hasFailed && incident.resolvedAtMs === null && last.draft?.retryAtMs) || null,
  };
}

function mayReadReport({ readFrom, inspects }: StoredInvestigationReport, reader: ReadAccess): boolean {
  return [null, ...readFrom].every((entity) => reader.mayRead(entity)) && (!inspects || reader.mayInspect !== false);
}

function proposalOf(knowledge: Knowledge, incidentId: IncidentId): InvestigationView['proposal'] {
  const decision = lastModelDecision(knowledge, incidentId);
  if (decision === undefined) return null;
  const { id: decisionId, plan, outcome, approval } = decision;
  const state = outcome?.result ?? approval?.state ?? 'denied';
  const does = plan.steps.map(({ action }) => formatAction(action)).join(', ');
  return { decisionId, does, state: state === 'requested' ? 'waiting-approval' : state };
}

function refusedOf(
  change: InvestigationReport['change'],
  { result, why, draft }: LlmRanking,
): InvestigationView['refused'] {
  const reason = change?.refusedBecause ?? (result === 'invalid' || result === 'late' ? why : null);
  if (change === null || reason === null || result === 'used') return null;
  return {
    target: change.target,
    diff: change.diff,
    reason: renderStatement(reason),
    waits: draft?.refusedBy === 'DRAFT_WAITING',
  };
}

export function investigationHeading({ model }: InvestigationView): string {
  return t`Investigation by the language model ${escapeForDisplay(model)} (unverified)`;
}

/** An object is cited as compact JSON, in which a line has nowhere to break. */
const wrappable = (fact: string) => (fact.startsWith('object:') ? fact.replace(/,(?="\w)|":(?=[{[])/g, '$& ') : fact);

/** The text below the heading, the same in every front end. */
export function investigationRows(view: InvestigationView): string[] {
  const { state, cause, proposal, refused, problem, retryAtMs, sharedWith } = view;
  const rows = [
    sharedWith && t`investigated with ${sharedWith}`,
    state === 'running' && t`The model is investigating.`,
    state === 'withheld' && t`The findings quote logs or settings that you may not read.`,
    cause && t`Cause: ${quotedWords(cause)}`,
    view.risk && t`Risk: ${quotedWords(view.risk)}`,
    view.culprit && t`Blames: ${view.culprit.id}`,
    view.changeId && t`Blames the change ${view.changeId}`,
    ...view.evidence.map((fact) => t`Cited: ${wrappable(fact)}`),
    cause && view.evidence.length === 0 && t`The model cited no fact that it was shown.`,
    ...view.ruledOut.map((text) => t`Ruled out: ${quotedWords(text)}`),
    ...view.nextSteps.map((text) => t`Suggested: ${quotedWords(text)}`),
    proposal && t`Proposed as ${proposal.decisionId} (${term(proposal.state)}): ${proposal.does}`,
    refused &&
      (refused.waits
        ? t`Will be proposed when possible: ${refused.target}`
        : t`Drafted, but not proposed: ${refused.target}`),
    ...diffLines(refused?.diff ?? []),
    refused && t`Reason: ${refused.reason}`,
    problem && t`Incomplete: ${problem}`,
    retryAtMs !== null && t`It is tried again at ${formatTimeOfDay(retryAtMs)}.`,
    state === 'failed' && retryAtMs === null && t`homeostat doctor checks the model and its budgets.`,
  ];
  return rows.flatMap((row) => (row ? escapeForDisplay(row, charsMax) : []));
}

export function investigationLines(view: InvestigationView, width = Number.POSITIVE_INFINITY): string[] {
  const wrapped = (row: string) =>
    hanging('    ', row, width).map((line, index) => (index === 0 ? line.slice(2) : line));
  return [investigationHeading(view), ...investigationRows(view).flatMap(wrapped)];
}

/** The sentences that every screen and message quotes; null if the reader has none. */
export function modelWordsIn(view: InvestigationView | null | undefined): ModelWords | null {
  if (!view?.cause) return null;
  return { cause: view.cause, fix: view.nextSteps[0] ?? null, risk: view.risk ?? null, evidence: view.evidence };
}

/** Looks up an incident's investigation for one reader. */
export type InvestigationLookup = (id: IncidentId) => InvestigationView | null;

export function withInvestigation<View extends { readonly id: IncidentId }>(view: View, lookup: InvestigationLookup) {
  const investigation = lookup(view.id);
  return { ...view, ...(investigation && { investigation }) };
}
