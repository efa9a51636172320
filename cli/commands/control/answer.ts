import type { Config } from '../../../config/config.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import { t, term } from '../../../model/messages/language.ts';
import { confirmedApprovalCommand, needsConfirmation } from '../../../model/plans/confirmation.ts';
import { shortPlanHash } from '../../../model/plans/written-line.ts';
import { approvalCardLines, cardCommandLines, foldedLines } from '../../../views/approval-card/text.ts';
import { approvalSubjectId, confirmsSubject } from '../../../views/approval-confirmation.ts';
import type { ApprovalView } from '../../../views/approvals.ts';
import type { DecisionView } from '../../../views/decision.ts';
import { hanging } from '../../../views/plain-text.ts';
import { incidentLinkLines } from '../../../views/web-link.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow, sendDaemonCommand } from '../../daemon-client.ts';
import { isIncidentId, parsePlanIdArgument } from '../../ids.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  textLayoutOf,
  textOption,
  usageError,
} from '../../io.ts';

type ServedApproval = ApprovalView & Required<Pick<ApprovalView, 'card'>>;

/** Minimum number of characters of the plan's hash that `--plan` must give. */
const planPrefixMin = 6;

/** `homeostat approve`. Exit code 6 if more approvals are needed. */
export async function approveCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const request = await namedApproval(io, config, args[0], options, 'approve');
  const willPrompt = io.ask !== null && textOption(options, 'confirm') === null;
  if (!willPrompt) requireSeenOffer(io, args[0], request, options, 'approve');
  await confirm(io, request, options);
  return sendAnswer(io, config, request, { answer: 'approve', reason: textOption(options, 'reason') });
}

export async function rejectCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const request = await namedApproval(io, config, args[0], options, 'reject');
  requireSeenOffer(io, args[0], request, options, 'reject');
  return sendAnswer(io, config, request, { answer: 'deny', reason: textOption(options, 'reason') });
}

type Verb = 'approve' | 'reject';

/** The waiting request that the id and `--plan` name. */
async function namedApproval(io: CliIo, config: Config, typed: string | undefined, options: CliOptions, verb: Verb) {
  const plan = textOption(options, 'plan');
  if (typed === undefined) return approvalWithHash(io, config, plan, verb);
  const id = parsePlanIdArgument(typed);
  const request = isIncidentId(id)
    ? await approvalOfIncident(config, id, plan, verb)
    : await pendingApproval(config, id);
  checkPlan(io, request, plan);
  return request;
}

/** The hash of a replaced offer names nothing, so it shows what waits now. */
async function approvalWithHash(io: CliIo, config: Config, plan: string | null, verb: Verb): Promise<ServedApproval> {
  if (plan === null || plan.length < planPrefixMin)
    throw usageError(
      plan === null ? '<id>' : '--plan',
      t`give an id, or at least ${planPrefixMin} characters of a plan's hash with --plan`,
      t`next: ${'homeostat approvals'}`,
    );
  const waiting = await readApprovals(config);
  const named = waiting.filter(({ planHash }) => planHash.startsWith(plan));
  if (named.length === 1) return named[0]!;
  if (named.length > 1)
    throw usageError(
      '<id>',
      t`several waiting plans have this hash`,
      named.map(({ id }) => `homeostat ${verb} ${id} --plan ${plan}`).join('\n'),
    );
  for (const one of waiting) io.log(answerableText(io, one));
  throw new CliError(exitCodes.failed, {
    code: 'APPROVAL_HASH_MISMATCH',
    message: t`no waiting plan has the hash ${plan}; nothing was sent`,
    where: '--plan',
    hint:
      waiting.length === 0
        ? t`no plan is waiting for approval`
        : t`read what waits now, above, and answer with its own hash`,
  });
}

/** If several plans of the incident wait and `--plan` names none of them, the error lists them. */
async function approvalOfIncident(config: Config, id: IncidentId, plan: string | null, verb: Verb) {
  const read = await getFromDaemon(config, `/v1/decisions/${id}`);
  if (read === null) throw noDaemonError(config);
  if (read.status === 404)
    throw notFoundError('<id>', t`no plan of ${id} is waiting for approval`, `homeostat incident show ${id}`);
  const present = responseBodyOrThrow(read) as DecisionView;
  // After a merge, the plan belongs to the incident that continues the named one.
  const waiting = (await readApprovals(config)).filter(({ incidentId }) => incidentId === present.plan.incidentId);
  const reviewed = waiting.find(({ planHash }) => plan !== null && planHash.startsWith(plan));
  if (reviewed !== undefined || waiting.length < 2)
    return reviewed ?? waiting[0] ?? pendingApproval(config, present.id);
  const choices = waiting.map(
    (one) =>
      `  homeostat ${verb} ${one.id}  # ${one.does.join(t`, then `)}; ${one.proposal?.label ?? t`from a playbook`}`,
  );
  throw usageError('<id>', t`several plans of ${id} are waiting`, [t`name the decision:`, ...choices].join('\n'));
}

/**
 * An incident's offer can be replaced between a page and its answer. Unless the incident has had only one offer, an
 * answer without a prompt must therefore name the plan. What the model wrote is never approved by an id alone.
 */
function requireSeenOffer(
  io: CliIo,
  typed: string | undefined,
  request: ServedApproval,
  options: CliOptions,
  verb: Verb,
): void {
  if (typed === undefined || textOption(options, 'plan') !== null) return;
  if (request.card.written && verb === 'approve') {
    io.log(approvalRequestText(io, request));
    throw usageError(
      '--plan',
      t`the model wrote this plan, so only its hash approves it; nothing was sent`,
      t`if you agree with all of the text: ${`homeostat approve --plan ${shortPlanHash(request.planHash)}`}`,
    );
  }
  const id = parsePlanIdArgument(typed);
  if (!isIncidentId(id) || request.isOnlyOffer) return;
  if (!io.json) io.log(approvalRequestText(io, request));
  throw usageError(
    '--plan',
    t`${request.id} may not be the plan that you saw for ${id}; nothing was sent`,
    t`if you mean this plan: ${`homeostat ${verb} ${id} --plan ${request.planHash.slice(0, 12)}`}`,
  );
}

async function readApprovals(config: Config): Promise<readonly ServedApproval[]> {
  const listed = await getFromDaemon(config, '/v1/approvals');
  if (listed === null) throw noDaemonError(config);
  return (responseBodyOrThrow(listed) as { readonly approvals: readonly ServedApproval[] }).approvals;
}

async function pendingApproval(config: Config, id: DecisionId): Promise<ServedApproval> {
  const approvals = await readApprovals(config);
  const request = approvals.find((approval) => approval.id === id);
  if (request !== undefined) return request;
  const open = approvals.map((approval) => approval.id).join(', ');
  const refused = await refusalOf(config, id, open);
  throw (
    refused ??
    notFoundError('<id>', t`${id} is not waiting for approval`, t`waiting: ${open || t`none`}; see homeostat why ${id}`)
  );
}

/** Builds an error that lists what blocks a decision and how to unblock it. Returns null if nothing blocks it. */
async function refusalOf(config: Config, id: DecisionId, open: string): Promise<CliError | null> {
  const read = await getFromDaemon(config, `/v1/decisions/${id}`);
  if (read === null || read.status === 404) return null;
  const { approval, blockedBy, card } = responseBodyOrThrow(read) as DecisionView;
  // Report no error for a decision that is already approved. It only waits for the guard's checks to pass.
  if (approval?.state === 'approved') return null;
  const offered = (wanted: string) => card?.commands.find(({ kind }) => kind === wanted)?.cli;
  const again = offered('offer-again');
  if (approval?.state === 'rejected' || (approval?.state === 'expired' && again))
    return new CliError(exitCodes.denied, {
      code: 'APPROVAL_REFUSED',
      message:
        approval.state === 'expired'
          ? t`the repair no longer waits for an answer, because its request has expired`
          : t`the repair no longer waits for an answer, because it was ${approval.why}`,
      where: id,
      hint: again ? t`to offer it again: ${again}` : t`next: ${offered('propose') ?? `homeostat why ${id}`}`,
    });
  const problems = blockedBy.map(({ rule, why, freedBy }) => ({
    code: 'APPROVAL_REFUSED',
    message: t`denied by rule ${rule}: ${why}`,
    where: id,
    hint: t`to unblock: ${freedBy}${open === '' ? '' : t`; waiting: ${open}`}`,
  }));
  return problems.length === 0 ? null : new CliError(exitCodes.denied, problems);
}

function checkPlan(io: CliIo, request: ServedApproval, plan: string | null): void {
  if (plan === null) return;
  if (plan.length >= planPrefixMin && request.planHash.startsWith(plan)) return;
  if (request.card.written) io.log(answerableText(io, request));
  throw new CliError(exitCodes.failed, {
    code: 'APPROVAL_HASH_MISMATCH',
    message: t`the plan of ${request.id} is ${request.planHash.slice(0, 12)}, not ${plan}`,
    where: '--plan',
    hint: t`review it again: homeostat why ${request.id}`,
  });
}

/**
 * Interactive users confirm by typing the incident's id; the decision's is accepted too. For a high-risk or severe-risk
 * plan, scripts must pass `--confirm` and `--plan`. For a written plan, its hash is the confirmation.
 */
async function confirm(io: CliIo, request: ServedApproval, options: CliOptions): Promise<void> {
  const confirmed = textOption(options, 'confirm');
  const subjectId = approvalSubjectId(request.incidentId, request.id);
  if (confirmed !== null && !confirmsSubject(confirmed, subjectId) && parsePlanIdArgument(confirmed) !== request.id) {
    throw usageError('--confirm', t`--confirm ${confirmed} is not ${subjectId}`);
  }
  if (
    needsConfirmation(request.risk) &&
    !request.card.written &&
    io.ask === null &&
    (confirmed === null || textOption(options, 'plan') === null)
  ) {
    // The hint hands out the plan's hash, so show the change that it stands for.
    if (confirmed === null && (request.patchLines || !io.json))
      io.log(approvalRequestText(io, request, options.all === true));
    throw usageError(
      confirmed === null ? '--confirm' : '--plan',
      t`this repair has ${term(request.risk)} risk, so you must confirm it; nothing was sent`,
      t`to confirm it, run: ${confirmedApprovalCommand(subjectId, request.planHash)}`,
    );
  }
  if (confirmed !== null || io.ask === null) return;
  io.log(approvalRequestText(io, request, options.all === true));
  const typed = await io.ask(t`Type ${subjectId} to approve, or anything else to cancel: `);
  if (typed !== request.id && !confirmsSubject(typed ?? '', subjectId))
    throw usageError('answer', t`not approved`, t`nothing was sent`);
}

function approvalRequestText(io: CliIo, request: ServedApproval, showsAll = false): string {
  const { id, card, expiresAtMs, leftMs } = request;
  return [
    // Apart from the card, so that nobody takes the proposer's words for the agent's.
    ...(request.proposal?.source === 'model' && !card.written
      ? card.unverified.slice(0, 1).flatMap((line) => [...hanging('', line, textLayoutOf(io).width), ''])
      : []),
    ...approvalCardLines(card, textLayoutOf(io, expiresAtMs - leftMs)),
    ...incidentLinkLines(loadConfig(io).chatPageUrl, request.incidentId).map((line) => `  ${line}`),
    ...(showsAll
      ? foldedLines(card, textLayoutOf(io))
      : [`  ${t`The other reasons and all checks: ${`homeostat why ${id} --all`}`}`]),
  ].join('\n');
}

const answerableText = (io: CliIo, one: ServedApproval): string =>
  [approvalRequestText(io, one), ...cardCommandLines(one.card)].join('\n');

export async function listApprovals(io: CliIo): Promise<number> {
  const approvals = await readApprovals(loadConfig(io));
  const textOf = (one: ServedApproval) => answerableText(io, one);
  printResult(io, { approvals }, () => approvals.map(textOf).join('\n\n') || t`no plan is waiting for approval`);
  return exitCodes.done;
}

interface Answer {
  readonly answer: 'approve' | 'deny';
  readonly reason: string | null;
}

async function sendAnswer(io: CliIo, config: Config, request: ServedApproval, body: Answer): Promise<number> {
  const { message } = await sendDaemonCommand(config, `/v1/approvals/${request.id}/answer`, {
    ...body,
    planHash: request.planHash,
  });
  const read = await getFromDaemon(config, `/v1/decisions/${request.id}`);
  const view = read === null ? null : (responseBodyOrThrow(read) as DecisionView);
  printResult(io, { message, decision: view }, () => t`${message}\nnext: homeostat why ${request.id}`);
  return isWaiting(view) ? exitCodes.waiting : exitCodes.done;
}

function isWaiting(view: DecisionView | null): boolean {
  return view?.state === 'waiting-approval';
}
