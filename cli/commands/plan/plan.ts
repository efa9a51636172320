import type { ProposalResponse } from '../../../api/responses.ts';
import type { Config } from '../../../config/config.ts';
import type { IncidentId } from '../../../model/entity.ts';
import { phrase, t, term } from '../../../model/messages/language.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import type { CandidateAction, ProposedStep } from '../../../model/plans/proposal.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import type { DecisionView } from '../../../views/decision.ts';
import {
  candidateToStep,
  candidateVerdictText,
  parseProposalSteps,
  proposalResultLines,
  proposedStepText,
  reversibilityText,
} from '../../../views/proposal-steps.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, postToDaemonAndWait, responseBodyOrThrow } from '../../daemon-client.ts';
import { parseIncidentIdArgument, parsePlanIdArgument } from '../../ids.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

export async function listCandidateActionsCommand(io: CliIo, args: readonly string[]): Promise<number> {
  const id = parseIncidentIdArgument(args[0]!);
  const listing = await readCandidateActions(loadConfig(io), id);
  printResult(io, listing, () =>
    [listing.message ?? [], candidateActionsText(io, id, listing.moves)].flat().join('\n'),
  );
  return exitCodes.done;
}

/** `homeostat reoffer`. Exit code 6, because the repair then waits for approval. */
export async function reofferCommand(io: CliIo, args: readonly string[]): Promise<number> {
  const path = `/v1/decisions/${parsePlanIdArgument(args[0]!)}/offer-again`;
  return printProposal(io, null, (await postToDaemonAndWait(loadConfig(io), path, {})) as ProposalResponse, '');
}

/** `homeostat plan propose`. Exit code 5 if the guard denies the plan, 6 while it waits for approval. */
export async function planProposeCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const [id, config] = [args[0] ? parseIncidentIdArgument(args[0]) : null, loadConfig(io)];
  const isPatch = options.patch !== undefined || options.set !== undefined;
  const { change, flags } = isPatch ? patchOf(options) : await stepsOf(config, id, options);
  const reason = textOption(options, 'why');
  const path = `/v1${id === null ? '' : `/incidents/${id}`}/proposals${options.dryRun === true ? '/check' : ''}`;
  const result = (await postToDaemonAndWait(config, path, { ...change, reason })) as ProposalResponse;
  return printProposal(io, isPatch ? null : id, result, proposeCommand(id, flags, reason));
}

const patchExample = 'homeostat plan propose --patch Deployment/shop/web --set resources.limits.memory=512Mi --dry-run';

function patchOf(options: CliOptions) {
  const [patch, set] = [textOption(options, 'patch'), (options.set ?? []) as readonly string[]];
  if (options.step !== undefined) throw usageError('--step', t`give either steps, or patch and set`, patchExample);
  if (patch === null) throw usageError('--patch', t`--${'patch'} is missing`, patchExample);
  const parsed = parsePatchText(patch, set);
  if (typeof parsed === 'string') throw usageError('--patch', parsed, patchExample);
  return { change: { patch, set }, flags: ['--patch', patch, ...set.flatMap((one) => ['--set', one])] };
}

async function stepsOf(config: Config, id: IncidentId | null, options: CliOptions) {
  const stepArgs = (options.step ?? []) as readonly string[];
  const listing = id === null ? patchExample : t`list the moves: homeostat plan moves ${id}`;
  if (stepArgs.length === 0) throw usageError('--step', t`--${'step'} is missing`, listing);
  const parsed = parseProposalSteps(stepArgs, id === null ? [] : (await readCandidateActions(config, id)).moves);
  if (!parsed.ok) throw usageError('--step', parsed.message, listing);
  return { change: { steps: parsed.steps }, flags: parsed.steps.flatMap(stepFlags) };
}

const stepFlags = (step: ProposedStep) => ['--step', proposedStepText(step)];

/** `homeostat plan draft`, with the exit codes of `plan propose`. */
export async function planDraftCommand(io: CliIo, args: readonly string[]): Promise<number> {
  const [id, config] = [parseIncidentIdArgument(args[0]!), loadConfig(io)];
  const onPending = () => io.log(t`the model is drafting a plan for ${id}; Ctrl-C stops waiting, not the draft`);
  const result = (await postToDaemonAndWait(config, `/v1/incidents/${id}/drafts`, {}, onPending)) as ProposalResponse;
  return printProposal(io, id, result, `homeostat plan moves ${id}`);
}

async function readCandidateActions(config: Config, id: IncidentId) {
  const answer = await getFromDaemon(config, `/v1/incidents/${id}/moves`);
  if (answer === null) throw noDaemonError(config);
  return responseBodyOrThrow(answer) as { readonly moves: readonly CandidateAction[]; readonly message?: string };
}

function candidateActionsText(io: CliIo, id: IncidentId, candidates: readonly CandidateAction[]): string {
  if (candidates.length === 0) return t`no action can be proposed for ${id}\nnext: homeostat incident show ${id}`;
  const table = tableTextWithSelectedColumns(
    io,
    [
      phrase('ID'),
      phrase('ACTION'),
      phrase('TARGET'),
      phrase('VALUES'),
      phrase('RISK'),
      phrase('UNDO'),
      phrase('VERDICT'),
    ],
    candidates.map((candidate) => [
      candidate.id,
      candidate.action,
      candidate.target,
      candidate.values.join(' ') || null,
      term(candidate.risk),
      reversibilityText(candidate),
      candidateVerdictText(candidate.effect),
    ]),
  );
  if (io.columns !== undefined) return table;
  const denials = candidates.flatMap((candidate) =>
    candidate.deniedBecause === null
      ? []
      : [
          t`${candidate.id} is denied: ${candidate.deniedBecause}`,
          ...(candidate.ruleToAdd ? [`${t`  add rule`}  ${candidate.ruleToAdd}`] : []),
        ],
  );
  const first = candidates.find(({ effect }) => effect !== 'deny');
  const next = first
    ? `${proposeCommand(id, stepFlags(candidateToStep(first)), null)} --dry-run`
    : `homeostat incident show ${id}`;
  return [table, '', ...denials, t`next: ${next}`].join('\n');
}

function proposeCommand(id: IncidentId | null, flags: readonly string[], reason: string | null): string {
  return `homeostat plan propose ${shellQuote([id ?? [], flags, reason === null ? [] : ['--why', reason]].flat())}`;
}

/**
 * Prints the result of proposing a plan, and returns the exit code.
 * @param afterDryRun the command to suggest next if this was a dry run
 */
export async function printProposal(
  io: CliIo,
  id: IncidentId | null,
  result: ProposalResponse,
  afterDryRun: string,
): Promise<number> {
  const { decisionId, effect, message, approver } = result;
  const lines = [...proposalResultLines(result), ...(approver ? [approver.text] : [])].map((line) => `  ${line}`);
  const explain = decisionId === null ? 'homeostat policy matrix' : `homeostat why ${decisionId}`;
  const afterDenial = id === null ? explain : `homeostat plan moves ${id}`;
  const next = effect === 'deny' ? afterDenial : await nextCommand(io, result, afterDryRun);
  printResult(io, result, () => [message, ...lines, t`next: ${next}`].join('\n'));
  if (effect === 'deny') return exitCodes.denied;
  return effect === 'ask' && decisionId !== null ? exitCodes.waiting : exitCodes.done;
}

async function nextCommand(
  io: CliIo,
  { decisionId, approver, lacksApprover }: ProposalResponse,
  afterDryRun: string,
): Promise<string> {
  if (decisionId === null) return lacksApprover ? t`set approval.ownRequest: true in the policy` : afterDryRun;
  if (approver === null) return `homeostat why ${decisionId}`;
  // The card's command names the hash, which binds the approval to the plan that was just shown.
  const read = await getFromDaemon(loadConfig(io), `/v1/decisions/${decisionId}`);
  const card = read?.status === 200 ? (responseBodyOrThrow(read) as DecisionView).card : undefined;
  // Nothing here has shown the text that the model wrote.
  if (card?.written) return `homeostat why ${decisionId}`;
  const approve =
    card?.commands.find(({ kind }) => kind === 'approve')?.cli ??
    `homeostat approve ${decisionId}${card ? ` --plan ${card.folded.planHash.slice(0, 12)}` : ''}`;
  return approver.callerMayApprove ? approve : t`ask an approver to run ${approve}`;
}
