import { actionEntryOf, isBuiltInActionName } from '../model/actions.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { patchLines } from '../model/patches/patch-lines.ts';
import {
  type CandidateAction,
  type ProposalResult,
  type ProposedStep,
  proposalStepsMax,
} from '../model/plans/proposal.ts';
import { canonicalIpAddress } from '../model/security/address.ts';
import { escapeForDisplay } from '../model/text.ts';
import { rehearsalText } from './record-line.ts';

/** Formats a step as users type it: `ACTION:TARGET[:VALUE]`. */
export function proposedStepText({ action, target, value }: ProposedStep): string {
  return `${action}:${target}${value === null ? '' : `:${value}`}`;
}

/** Converts a candidate action to a step, by default with its first value. */
export function candidateToStep({ action, target, values }: CandidateAction, value = values[0] ?? null): ProposedStep {
  return { action, target, value };
}

export function reversibilityText({ reversible }: CandidateAction): string {
  return reversible ? t`can be undone` : t`cannot be undone`;
}

/** The guard's expected verdict as text. A proposal never runs without approval. */
export function candidateVerdictText(effect: CandidateAction['effect']): string {
  return effect === 'deny' ? t`denied` : t`needs approval`;
}

const candidateId = /^(A\d{1,3})(?::(.+))?$/is;

/** Whether an argument looks like a step: a candidate action's id, or a dotted action name and a colon. */
export function looksLikeProposalStep(arg: string): boolean {
  return candidateId.test(arg) || /^[a-z-]+\.[a-z-]+:/.test(arg);
}

export type ParsedSteps =
  { readonly ok: true; readonly steps: readonly ProposedStep[] } | { readonly ok: false; readonly message: string };

/**
 * Parses typed steps: `ACTION:TARGET[:VALUE]`, or a candidate action's id with an optional value. The agent validates
 * actions and targets.
 * @param candidates the incident's current candidate actions
 */
export function parseProposalSteps(args: readonly string[], candidates: readonly CandidateAction[]): ParsedSteps {
  if (args.length === 0 || args.length > proposalStepsMax)
    return { ok: false, message: t`a proposal has 1 to ${proposalStepsMax} steps, not ${args.length}` };
  const steps: ProposedStep[] = [];
  for (const arg of args) {
    const step = parseStep(arg, candidates);
    if (typeof step === 'string') return { ok: false, message: step };
    steps.push(step);
  }
  return { ok: true, steps };
}

/** Returns the step, or an error message. */
function parseStep(arg: string, candidates: readonly CandidateAction[]): ProposedStep | string {
  const [, id, value] = candidateId.exec(arg) ?? [];
  if (id !== undefined) {
    const candidate = candidates.find((one) => one.id === id.toUpperCase());
    return candidate === undefined
      ? t`there is no move ${id} among the ${candidates.length} listed`
      : candidateToStep(candidate, value);
  }
  const [, action, rest] = /^([^:]+):(.*[^:])$/s.exec(arg) ?? [];
  if (action === undefined || rest === undefined)
    return t`"${escapeForDisplay(arg, 200)}" is neither ACTION:TARGET[:VALUE] nor the id of a move`;
  const end = targetEnd(
    rest,
    candidates.filter((candidate) => candidate.action === action),
  );
  return { action, target: rest.slice(0, end), value: rest.slice(end + 1) || null };
}

/**
 * Finds where the target ends in `TARGET[:VALUE]`. Both parts may contain colons, so the text is matched against the
 * action's known targets.
 */
function targetEnd(text: string, candidates: readonly CandidateAction[]): number {
  const names = candidates.flatMap(({ target }) => [target, target.slice(target.indexOf('/') + 1)]);
  const lengths = names.filter((name) => `${text}:`.startsWith(`${name}:`)).map(({ length }) => length);
  if (lengths.length > 0) return Math.max(...lengths);
  const first = text.indexOf(':');
  if (first > 0 && canonicalIpAddress(text.slice(first + 1)) !== null) return first;
  const takesNoValue = candidates.length > 0 && candidates.every(({ values }) => values.length === 0);
  return takesNoValue || !text.includes(':') ? text.length : text.lastIndexOf(':');
}

/** The steps, verdict and rehearsal of a proposal, a line each. */
export function proposalResultLines(result: ProposalResult): string[] {
  const {
    steps,
    effect,
    reasons,
    deniedBecause = [],
    asksBecause = reasons,
    rehearsal,
    summary,
    diff = [],
    patch,
  } = result;
  const isFinal = ({ action }: ProposedStep) => isBuiltInActionName(action) && !actionEntryOf(action).reversible;
  return [
    ...(result.leftOut ?? []),
    ...steps.map(
      (step, index) => `${index + 1}. ${proposedStepText(step)}${isFinal(step) ? ` (${t`cannot be undone`})` : ''}`,
    ),
    ...(patch ? renderForDisplay(patchLines({ ...patch, diff })) : summary ? [summary] : []),
    ...(rehearsal.status === 'rehearsed'
      ? [rehearsalText(rehearsal)]
      : patch
        ? []
        : [t`not rehearsed: ${rehearsal.why}`]),
    t`verdict: ${term(effect).toUpperCase()}`,
    ...deniedBecause.map((reason) => `- ${reason}`),
    ...(deniedBecause.length > 0 && asksBecause.length > 0 ? [t`it would also need approval:`] : []),
    ...new Set(asksBecause.map((reason) => `- ${reason}`)),
    ...(result.lacksApprover
      ? [t`nobody could approve it: you are the only approver, and approval.ownRequest is false in the policy`]
      : []),
  ];
}
