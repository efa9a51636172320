import { shellQuote } from '../../strings/shell-quote.ts';
import { dateTimeText, durationText, formatTimeWithZone } from '../../text.ts';
import { dayMs } from '../../time.ts';
import { t, term } from '../language.ts';
import { formatOperatorId } from './format.ts';

/** Formats `until 12:05:00 UTC (2 h)`, with the date if it is another day. */
function until({ untilMs, forMs }: { untilMs: number; forMs: number }): string {
  const isToday = Math.floor(untilMs / dayMs) === Math.floor((untilMs - forMs) / dayMs);
  return t`until ${isToday ? `${formatTimeWithZone(untilMs)}` : dateTimeText(untilMs)} (${durationText(forMs)})`;
}

/** Confirmations of control commands: what is now in effect, on what, until when, and how to end it. */
const confirmations = {
  'now-stopped': ({ cluster }: { cluster: string }) =>
    t`STOP: the agent takes no action on ${cluster} until homeostat resume`,
  'now-paused': ({ cluster }: { cluster: string }) =>
    t`paused: no new plan starts on ${cluster}, running plans finish; end it with homeostat resume`,
  'now-resumed': ({ cluster, mode }: { cluster: string; mode: string }) =>
    t`resumed: the agent acts on ${cluster} again, in mode ${term(mode)}; stop it with homeostat pause`,
  'now-held': ({ target, ...time }: { target: string; untilMs: number; forMs: number }) =>
    t`${target} is held ${until(time)}: the agent monitors it but takes no action on it; end it with homeostat resume ${shellQuote(target)}`,
  'now-restarting': ({ target }: { target: string }) =>
    t`the members of ${target} will be restarted one at a time, as far as the policy allows; homeostat status follows it. To stop it: homeostat pause ${shellQuote(target)} --for 6h --why stop`,
  'now-released': ({ target }: { target: string }) => t`${target} is no longer held: the agent may act on it again`,
  'own-hold-ended': ({ target }: { target: string }) => t`the hold on ${target} has ended`,
  'still-held': ({ target }: { target: string }) =>
    t`the hold on ${target} still covers it: end it with homeostat resume ${shellQuote(target)}`,
  'still-paused': () => t`the whole agent is still paused or stopped: end that with homeostat resume`,
  'now-silenced': ({ incident, ...time }: { incident: string; untilMs: number; forMs: number }) =>
    t`${incident} is muted ${until(time)}: no pages and no remediation; end it with homeostat resume ${incident}`,
  'now-unsilenced': ({ incident }: { incident: string }) =>
    t`${incident} is no longer muted: pages and remediation continue`,
  'now-muted': ({ incident, ...time }: { incident: string; untilMs: number; forMs: number }) =>
    t`pages for ${incident} are muted ${until(time)}; remediation continues; end it with homeostat resume ${incident}`,
  'now-muted-too': (it: { incident: string; untilMs: number; forMs: number; repairsAtMs: number }) =>
    t`pages for ${it.incident} are muted ${until(it)}; its earlier mute of pages and repairs lasts until ${dateTimeText(it.repairsAtMs)}; end both with homeostat resume ${it.incident}`,
  'now-unmuted': ({ incident }: { incident: string }) => t`pages for ${incident} are not muted`,
  'now-ends-after-step': ({ decision }: { decision: string }) => t`${decision} stops after its current step`,
  'now-breaker-closed': ({ target }: { target: string }) =>
    t`the breaker of ${target} is closed: the agent may retry the failed remediation`,
  'now-record-anew': ({ rule }: { rule: string }) => t`the track record of rule ${rule} is reset`,
  'now-overridden': ({
    incident,
    limits,
    ...time
  }: {
    incident: string;
    limits: readonly string[];
    untilMs: number;
    forMs: number;
  }) => t`${limits.join(', ')} overridden for ${incident} ${until(time)}`,
  'nothing-lifted': ({ incident }: { incident: string }) =>
    t`nothing is overridden for ${incident}: the policy does not let you override the limits that block it`,
  'brakes-seen': ({ incident }: { incident: string }) => t`these limits block the remediation of ${incident}`,
  'no-brakes': ({ incident }: { incident: string }) => t`nothing blocks the remediation of ${incident}`,
  'override-by-you': () => t`homeostat override, by you`,
  'override-by': ({ groups }: { groups: readonly string[] }) => t`homeostat override, by ${groups.join(t` or `)}`,
  'handover-offered': (it: { person: string; to: string; incident: string; text: string }) =>
    t`${formatOperatorId(it.person)} asks ${formatOperatorId(it.to)} to take over ${it.incident}` +
    (it.text && `: ${it.text}`),
  'owned-by': ({ person, incident }: { person: string; incident: string }) =>
    t`${formatOperatorId(person)} owns ${incident}`,
};

/** Responses to approving or denying a plan. */
const approvalResults = {
  'approved-so-far': ({ given, need }: { given: number; need: number }) => t`${given} of ${need} approved`,
  'decision-is': ({ decision, state }: { decision: string; state: string }) => `${decision} ${term(state)}`,
  'decision-has-begun': ({ decision }: { decision: string }) => t`${decision} has begun; use stop-after-step or pause`,
  'decision-asks-nothing': ({ decision }: { decision: string }) =>
    t`${decision} is not waiting for approval; nothing ran`,
  'decision-refused': ({ decision, rule, why }: { decision: string; rule: string; why: string }) =>
    t`${decision} is denied by rule ${rule}: ${why}`,
  'freed-by-hint': ({ freedBy }: { freedBy: string }) => t`to unblock: ${freedBy}`,
  'see-incidents': () => t`homeostat incident ls shows pending approvals`,
};

/** The words that an operator types for these types of command. */
const typedAs: Readonly<Record<string, string>> = {
  hold: 'pause',
  release: 'resume',
  silence: 'mute',
  unmute: 'resume',
  'resume-incident': 'resume',
};

/** Reasons why a command was refused. */
const refusals = {
  'may-not-command': ({ person, role, command }: { person: string; role: string; command: string }) =>
    /^[aeiou]/.test(role)
      ? t`${person} is an ${term(role)} and may not ${typedAs[command] ?? command}`
      : t`${person} is a ${term(role)} and may not ${typedAs[command] ?? command}`,
  'see-people': () => t`roles are set in the people section of the policy`,
  'not-open': ({ incident }: { incident: string }) => t`${incident} is not open`,
  'not-held': ({ target }: { target: string }) => t`${target} has no hold of its own`,
  'see-holds': () => t`homeostat status lists the holds`,
  'no-such-command': () => t`no such command`,
  'name-ambiguous': ({ kind, id, candidates }: { kind: string; id: string; candidates: readonly string[] }) =>
    t`${term(kind)} ${id} is ambiguous: it matches ${candidates.join(t` or `)}`,
  'say-instead': ({ name }: { name: string }) => t`use ${name}`,
  'name-unknown': ({ kind, id }: { kind: string; id: string }) => t`there is no ${term(kind)} ${id} in the inventory`,
  'see-map': () => t`homeostat map lists the inventory`,
};

/** Messages that respond to operator commands. */
export const commandMessages = { ...confirmations, ...approvalResults, ...refusals };
