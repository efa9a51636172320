import type { BriefReply } from '../../agent/plan/model/reply.ts';
import type { ReplyStep } from '../../agent/plan/model/step-grammar.ts';
import { objectPathIn } from '../../agent/plan/model/tool-steps.ts';
import { displayable } from '../../agent/plan/model/words.ts';
import type { InvestigationReport } from '../../model/investigation/findings.ts';
import type { InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { parsePatchText } from '../../model/patches/parse-patch.ts';
import { patchFieldsMax } from '../../model/patches/resource-patch.ts';
import type { BriefQuestion } from '../../model/plans/brief.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';

/** What the model could cite. The numbers of the facts go on from those of the brief's lines. */
export interface CitableText {
  readonly briefText: string;
  readonly facts: readonly ToolFact[];
  /** Whether any of it came from a tool that needs the right to inspect. */
  readonly inspects: boolean;
}

/** What operators are shown of the model's reply. */
export function reportOf(reply: BriefReply, question: BriefQuestion, citable: CitableText): InvestigationReport {
  const doesOf = (id: string): string => {
    const does = question.menu.find((entry) => entry.id === id)?.does;
    return does === undefined ? id : renderStatement(does);
  };
  return {
    cause: displayable(reply.cause),
    ...(reply.risk !== '' && { risk: displayable(reply.risk) }),
    evidence: citedLines(reply, citable),
    ruledOut: reply.harmful.map(({ id, why }) => displayable([doesOf(id), why].filter(Boolean).join(': '))),
    nextSteps: reply.fix === '' ? [] : [displayable(reply.fix)],
    change: changeOf(reply.steps),
    inspects: question.inspects || citable.inspects,
    ...reply.blame,
  };
}

/** The cited lines as the brief or the tool has them. A number that no line has is dropped. */
function citedLines({ lines }: BriefReply, { briefText, facts }: CitableText): string[] {
  const all = briefText.split('\n').map((line) => line.trim());
  return [...new Set(lines)].flatMap((number) => {
    const [label, suffix] = [`[${number}] `, `#${number}`];
    const fact = facts.find(({ id }) => id.endsWith(suffix));
    if (fact !== undefined) return `${fact.id.slice(0, -suffix.length)}: ${fact.text}`;
    return all.find((line) => line.startsWith(label))?.slice(label.length) ?? [];
  });
}

/** A patch or an action, to be shown if it is refused. A command or a setting is shown only once it has passed its preview. */
function changeOf(steps: readonly ReplyStep[]): InvestigationReport['change'] {
  const patch = steps.find((step) => step.kind === 'patch');
  if (patch === undefined) {
    const named = steps.flatMap((step) => (step.kind === 'action' ? `${step.action} ${step.target}` : []));
    return named.length === 0 ? null : { target: displayable(named.join(', ')), diff: [] };
  }
  const target = objectPathIn(patch.object);
  const parsed = parsePatchText(target, patch.set.slice(0, patchFieldsMax));
  if (typeof parsed === 'string') return null;
  const diff = parsed.set.map(({ field, value }) => ({
    field: sanitizeText(field),
    before: null,
    after: sanitizeText(JSON.stringify(value)),
  }));
  return { target, diff };
}

/** Notes why the planner sent a report's change back. The dry run also knew the old values. */
export function withRefusal(
  report: InvestigationReport,
  { why, diff }: NonNullable<BriefQuestion['refused']>,
): InvestigationReport {
  if (report.change === null) return report;
  return { ...report, change: { ...report.change, refusedBecause: why, ...(diff?.length ? { diff } : {}) } };
}

/** The report of a correction. If that gives the change up or repeats it, the refused change stays on show. */
export function correctedReport(report: InvestigationReport, { change }: InvestigationReport): InvestigationReport {
  const valuesOf = (one: InvestigationReport['change']) =>
    JSON.stringify([one?.target, one?.diff.map(({ after }) => after)]);
  if (report.change === null) return { ...report, change };
  const isRepeated = change !== null && valuesOf(change) === valuesOf(report.change);
  return isRepeated ? { ...report, change: { target: change.target, diff: change.diff } } : report;
}

/** A brief in the form of the transcripts, which record what the model was sent. */
export function briefAsToolResult(briefText: string): InvestigationToolCall {
  const facts = briefText.split('\n').flatMap((text) => (text === '' ? [] : { id: 'brief', text }));
  return { by: 'rules', tool: 'incidents', about: 'brief', facts, leftOut: 0, problem: null };
}
