import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { feedbackButtonTexts, feedbackLabels, feedbackPrompt } from '../../model/incidents/feedback-labels.ts';
import { phrase, t, term, translated } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { diffTooLong } from '../../model/patches/patch-lines.ts';
import type { ProposalResult } from '../../model/plans/proposal.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { AgentCommand } from '../../views/agent-api.ts';
import { approvalSubjectId, confirmsSubject } from '../../views/approval-confirmation.ts';
import { approvalsView } from '../../views/approvals.ts';
import { isMuted } from '../../views/commands/hold-back.ts';
import { briefConsequences } from '../../views/consequences.ts';
import { incidentView } from '../../views/incident.ts';
import { canOverrideIncident } from '../../views/needs-you.ts';
import { proposalApprovalWarnings } from '../../views/proposal.ts';
import { proposalResultLines } from '../../views/proposal-steps.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { rolloutApprovalLines } from './rollout-panel.ts';
import {
  applyEditKey,
  displayWidth,
  lineWidth,
  type ScreenLine,
  screenLine,
  styledSpan,
  suffixThatFits,
  wrapText,
} from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { ConfirmDialog, UiState } from './ui-state.ts';
import { dialogWidth, writtenPageOf } from './written-dialog.ts';

/*
 * Confirmation dialogs. Each opens on "Not now"; approving then needs the incident's id and rejecting needs a
 * reason, so that a reflexive key press changes nothing.
 *
 * closed --key--> choose --"Not now", Esc--> closed
 * choose --other button--> typing --Enter--> sending --response--> closed
 * typing --wrong number--> typing
 */

const notNow = phrase('Not now');
const reasonMax = 500;

const idToType = ({ incidentId, question }: ConfirmDialog) =>
  incidentId === null ? '' : approvalSubjectId(incidentId, question?.decisionId ?? '');

/** The dialog for a decision's pending approval request; null if it has none. */
export function approvalDialog(
  snapshot: UiSnapshot,
  decisionId: string | undefined,
  answer: 'approve' | 'reject' = 'approve',
): ConfirmDialog | null {
  const request = approvalsView(snapshot.knowledge, snapshot.nowMs).find(({ id }) => id === decisionId);
  if (request === undefined) return null;
  return {
    ...blank('answer', [...(answer === 'approve' ? [phrase('Approve')] : []), phrase('Reject')]),
    question: { decisionId: request.id, planHash: request.planHash },
    incidentId: request.incidentId,
  };
}

export function pauseDialog({ status }: UiSnapshot): ConfirmDialog {
  const isPaused = status !== null && (status.paused !== null || status.stop !== null);
  return isPaused ? blank('resume', [phrase('Resume the agent')]) : blank('pause', [phrase('Pause the agent')]);
}

export function takeOwnershipDialog(incidentId: string): ConfirmDialog {
  return { ...blank('own', [phrase('Take ownership')]), incidentId: incidentId as IncidentId };
}

/** Duration of an override made in the terminal UI, ms. `homeostat override` accepts any duration. */
const overrideDurationMs = 30 * 60_000;

export function overrideDialog(incidentId: string, { knowledge }: UiSnapshot): ConfirmDialog {
  const buttons = canOverrideIncident(knowledge, incidentId as IncidentId) ? [phrase('Override for 30 min')] : [];
  return { ...blank('override', buttons), incidentId: incidentId as IncidentId };
}

export function feedbackDialog(id: string, { knowledge }: UiSnapshot): ConfirmDialog {
  const incidentId = id as IncidentId;
  const offered = feedbackLabels.filter((says) => (says === 'undo') === knowledge.feedback.has(incidentId));
  const buttons = offered.map((says) => feedbackButtonTexts[says]);
  return { ...blank('feedback', buttons), incidentId };
}

/** Duration of a mute made in the terminal UI, ms. The CLI accepts any duration. */
const muteDurationMs = 3_600_000;
const muteButtons = {
  mute: phrase('Mute for 1 h'),
  silence: phrase('Mute repairs too'),
  resume: phrase('Resume'),
};

export function muteDialog(id: string, { knowledge, nowMs }: UiSnapshot): ConfirmDialog {
  const incidentId = id as IncidentId;
  const first = isMuted(knowledge, incidentId, nowMs) ? muteButtons.resume : muteButtons.mute;
  return { ...blank('mute', [first, muteButtons.silence]), incidentId };
}

export function requestLlmDraftDialog(incidentId: string): ConfirmDialog {
  return { ...blank('draft', [phrase('Ask the model for a draft')]), incidentId: incidentId as IncidentId };
}

/**
 * The dialog that shows a plan's dry run and offers to propose the plan. If the guard denies the plan, there is no
 * Propose button.
 */
export function proposeDialog(incidentId: IncidentId, rehearsed: ProposalResult): ConfirmDialog {
  return {
    ...blank('propose', rehearsed.effect === 'deny' || rehearsed.lacksApprover ? [] : [phrase('Propose')]),
    incidentId,
    rehearsed,
  };
}

export function choiceDialog(prompt: string, commands: Readonly<Record<string, AgentCommand>>): ConfirmDialog {
  return { ...blank('choice', Object.keys(commands)), choice: { prompt, commands } };
}

function blank(kind: ConfirmDialog['kind'], buttons: readonly string[]): ConfirmDialog {
  const about = { question: null, incidentId: null };
  return { kind, ...about, buttons: [notNow, ...buttons], focus: 0, typing: null, isSending: false, error: null };
}

export interface DialogKeyResult {
  /** Null once the dialog is closed. */
  readonly dialog: ConfirmDialog | null;
  /** The command to submit, if any. */
  readonly command: AgentCommand | null;
}

/** Handles one key in a dialog. Global keys, such as `q`, are treated as text or ignored. */
export function reduceDialogKey(dialog: ConfirmDialog, key: string): DialogKeyResult {
  if (dialog.isSending) return { dialog, command: null };
  if (key === 'esc') return { dialog: null, command: null };
  return dialog.typing === null ? chooseKey(dialog, key) : typeKey(dialog, dialog.typing, key);
}

function chooseKey(dialog: ConfirmDialog, key: string): DialogKeyResult {
  const count = dialog.buttons.length;
  const turn = ['tab', 'right', 'down'].includes(key) ? 1 : ['shift-tab', 'left', 'up'].includes(key) ? count - 1 : 0;
  if (turn !== 0) return { dialog: { ...dialog, focus: (dialog.focus + turn) % count }, command: null };
  if (key !== 'enter') return { dialog, command: null };
  if (dialog.focus === 0) return { dialog: null, command: null };
  if (dialog.kind === 'own' || dialog.kind === 'draft') return send(dialog, '');
  const chosen = dialog.choice?.commands[dialog.buttons[dialog.focus]!];
  if (chosen && !('why' in chosen && chosen.why === '')) return send(dialog, '');
  const wants = dialog.buttons[dialog.focus] === 'Approve' ? 'number' : 'reason';
  return {
    dialog: { ...dialog, typing: { wants, text: (wants === 'reason' && dialog.reason) || '' }, error: null },
    command: null,
  };
}

function typeKey(dialog: ConfirmDialog, typing: NonNullable<ConfirmDialog['typing']>, key: string): DialogKeyResult {
  if (key === 'enter') return finishTyping(dialog, typing);
  const text = applyEditKey(typing.text, key);
  return { dialog: { ...dialog, typing: { ...typing, text: text.slice(0, reasonMax) }, error: null }, command: null };
}

function finishTyping(dialog: ConfirmDialog, { wants, text }: NonNullable<ConfirmDialog['typing']>): DialogKeyResult {
  const id = idToType(dialog);
  if (wants === 'number' && !confirmsSubject(text, id)) {
    return { dialog: { ...dialog, error: t`that is not ${id}; nothing was sent` }, command: null };
  }
  if (wants === 'reason' && text.trim() === '') {
    return { dialog: { ...dialog, error: t`a reason is needed; nothing was sent` }, command: null };
  }
  return send(dialog, text.trim());
}

function send(dialog: ConfirmDialog, text: string): DialogKeyResult {
  // Proposals and LLM drafts can be slow, so close these dialogs without waiting for the response. A waiting dialog
  // would block all keys.
  const closes = dialog.kind === 'propose' || dialog.kind === 'draft';
  return { dialog: closes ? null : { ...dialog, isSending: true, error: null }, command: commandOf(dialog, text) };
}

function commandOf(
  { kind, question, incidentId, buttons, focus, rehearsed, choice, reason }: ConfirmDialog,
  text: string,
): AgentCommand | null {
  switch (kind) {
    case 'answer': {
      if (question === null) return null;
      const approves = buttons[focus] === 'Approve';
      return {
        type: 'answer',
        ...question,
        answer: approves ? 'approve' : 'deny',
        reason: approves ? reason || null : text,
      };
    }
    case 'choice':
      return { ...choice!.commands[buttons[focus]!]!, ...(text && { why: text }) };
    case 'pause':
      return { type: 'pause', why: text, now: false };
    case 'resume':
      return { type: 'resume', why: text };
    case 'own':
      return incidentId === null ? null : { type: 'own', incidentId };
    case 'feedback': {
      const says = feedbackLabels.find((one) => feedbackButtonTexts[one] === buttons[focus])!;
      return incidentId === null ? null : { type: 'feedback', incidentId, says, cause: null, why: text };
    }
    case 'override':
      return incidentId === null
        ? null
        : { type: 'override', incidentId, lift: { forMs: overrideDurationMs, why: text } };
    case 'mute': {
      const about = { incidentId: incidentId!, why: text };
      if (buttons[focus] === muteButtons.resume) return { type: 'resume-incident', ...about };
      return { type: buttons[focus] === muteButtons.mute ? 'mute' : 'silence', ...about, forMs: muteDurationMs };
    }
    case 'propose': {
      const proposal = { steps: rehearsed!.steps, clears: null, reason: text };
      return { type: 'propose', incidentId: incidentId!, proposal, origin: 'person', dryRun: false };
    }
    case 'draft':
      return { type: 'draft-plan', incidentId: incidentId! };
    default:
      return kind satisfies never;
  }
}

/** Closes the dialog if its approval request was answered elsewhere or has ended, and shows who answered. */
export function closeAnsweredDialog(ui: UiState, knowledge: Knowledge): UiState {
  const question = ui.dialog?.question;
  if (ui.dialog === null || question === null || question === undefined || ui.dialog.isSending) return ui;
  const ending = endingOf(knowledge, question);
  return ending === null ? ui : { ...ui, dialog: null, notice: ending };
}

function endingOf(
  knowledge: Knowledge,
  { decisionId, planHash }: { decisionId: DecisionId; planHash: string },
): string | null {
  const approval = knowledge.decisions.get(decisionId)?.approval ?? null;
  if (approval === null) return t`${decisionId} no longer needs approval`;
  if (approval.planHash !== planHash) return t`the plan of ${decisionId} has changed; review it again`;
  if (approval.state === 'requested') return null;
  const last = approval.answers.at(-1);
  const state = term(approval.state);
  if (last === undefined) return t`${decisionId} was ${state}`;
  return t`${decisionId} was ${state} by ${escapeForDisplay(last.person.id)} in ${last.person.via}`;
}

/** The screen's header, and the dialog's frame, warning and controls. */
const rowsAroundPrompt = 9;

/** Renders the dialog as lines for the bottom of the screen. */
export function dialogLines(dialog: ConfirmDialog, snapshot: UiSnapshot, view: TuiDisplayOptions): ScreenLine[] {
  const width = dialogWidth(view);
  const inner = width - 4;
  const warning = view.isProduction ? t`This is PRODUCTION: ${escapeForDisplay(snapshot.status?.clusterId ?? '')}` : '';
  const prompt = (showsDiff: boolean) =>
    promptLines(dialog, snapshot, showsDiff).flatMap((text) => wrapText(text, inner));
  const whole = prompt(true);
  const written = writtenPageOf(dialog, snapshot, view);
  const asked = written
    ? [screenLine(styledSpan(whole[0]!, 'title')), ...written]
    : [...(whole.length + rowsAroundPrompt <= view.rows ? whole : prompt(false)), ''].map((text) => screenLine(text));
  const body = [
    ...wrapText(warning, inner).map((text) => screenLine(styledSpan(text, 'production'))),
    ...asked,
    ...controlLines(dialog, view.isPlain ? Number.POSITIVE_INFINITY : inner),
    ...wrapText(dialog.error ?? '', inner).map((text) => screenLine(styledSpan(text, 'bad'))),
  ];
  if (view.isPlain) return [screenLine(styledSpan(t`Confirmation.`, 'title')), ...body];
  const { rule, verticalRule } = view.glyphs;
  const edge = screenLine(styledSpan(`+${rule.repeat(width - 2)}+`, 'accent'));
  const boxed = body.map((row) => [
    styledSpan(`${verticalRule} `, 'accent'),
    ...row,
    styledSpan(' '.repeat(Math.max(0, inner - lineWidth(row)))),
    styledSpan(` ${verticalRule}`, 'accent'),
  ]);
  return [edge, ...boxed, edge];
}

function promptLines(
  { kind, question, incidentId, rehearsed, choice }: ConfirmDialog,
  { knowledge, nowMs, status }: UiSnapshot,
  showsDiff: boolean,
): string[] {
  switch (kind) {
    case 'answer': {
      const request = approvalsView(knowledge, nowMs).find(({ id }) => id === question?.decisionId);
      if (request === undefined) return [t`The approval request is closed.`];
      return [
        t`${approvalSubjectId(request.incidentId, request.id)}: may the agent do this? Risk ${term(request.risk)}.`,
        ...(request.rollout
          ? [...rolloutApprovalLines(request.rollout), request.why ?? '']
          : request.does.map((does, index) => `  ${index + 1}. ${does}`)),
        ...(showsDiff || !request.patchLines
          ? (request.patchLines ?? [])
          : [renderForDisplay(diffTooLong(request.id))]),
        ...briefConsequences(request.id, request.consequences),
        ...proposalApprovalWarnings(request.proposal),
      ];
    }
    case 'choice':
      return [choice!.prompt];
    case 'pause':
      return [t`Pause the agent? No new plan starts; running plans finish. Closing this screen does not stop it.`];
    case 'resume':
      return [t`The agent is paused: ${escapeForDisplay(status?.paused ?? status?.stop ?? '')}. Resume it?`];
    case 'own':
      return [t`Take ownership of ${incidentId}? Others see the owner; the agent continues as before.`];
    case 'mute':
      return [t`${incidentId}: a mute stops its pages for 1 h, and can stop its repairs too. Resume ends both.`];
    case 'propose': {
      const prompt =
        rehearsed!.effect === 'deny' ? t`The guard would deny this plan` : t`${incidentId}: propose this plan?`;
      return [prompt, ...proposalResultLines(rehearsed!)];
    }
    case 'draft':
      return [
        t`Ask the model to draft a plan for ${incidentId}?`,
        t`That can take minutes. A draft always needs an approval.`,
      ];
    case 'feedback':
      return feedbackPrompt(incidentId!);
    case 'override': {
      const { blockedBy = [] } = incidentView(knowledge, incidentId!, nowMs) ?? {};
      if (blockedBy.length === 0) return [t`Nothing blocks the remediation of ${incidentId}.`];
      const limits = blockedBy.map(({ rule, why }) => `  ${rule}: ${why}`);
      if (!canOverrideIncident(knowledge, incidentId!))
        return [t`No override would unblock ${incidentId}.`, ...limits, t`To unblock: ${blockedBy[0]!.freedBy}`];
      return [t`These limits block ${incidentId}. Override those that the policy allows?`, ...limits];
    }
    default:
      return kind satisfies never;
  }
}

function controlLines(dialog: ConfirmDialog, width: number): ScreenLine[] {
  const { buttons, focus, typing, isSending } = dialog;
  if (isSending) return [screenLine(styledSpan(t`sending ...`, 'acting'))];
  if (typing === null) {
    const shown = buttons
      .map(translated)
      .flatMap((button, index) => [
        styledSpan(index === focus ? `[> ${button} <]` : `[  ${button}  ]`, index === focus ? 'selected' : 'plain'),
        styledSpan('  '),
      ]);
    return [screenLine(...shown), screenLine(styledSpan(t`Tab moves, Enter chooses, Esc closes`, 'dim'))];
  }
  const prompt = typing.wants === 'number' ? t`Type ${idToType(dialog)} to approve: ` : t`Why? `;
  const shown = suffixThatFits(typing.text, width - displayWidth(prompt) - 1);
  return [
    screenLine(styledSpan(prompt, 'strong'), styledSpan(`${shown}_`, 'accent')),
    screenLine(styledSpan(t`Enter sends, Esc closes`, 'dim')),
  ];
}
