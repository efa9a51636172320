import { shellQuote } from '../../strings/shell-quote.ts';
import { durationText } from '../../text.ts';
import { t } from '../language.ts';

/** Messages about the journal, and about journalled pauses, holds and other state that still restricts the agent. */
export const journalMessages = {
  'snapshot-taken': ({ seq }: { seq: number }) =>
    t`a snapshot of the state up to row ${seq} was written beside the journal`,
  'clock-stepped': ({ stepMs }: { stepMs: number }) =>
    stepMs < 0
      ? t`the clock was set back by ${durationText(-stepMs)}`
      : t`the clock jumped ahead by ${durationText(stepMs)}, or the agent did not run in that time`,
  'older-than-kept': ({ days }: { days: number }) => t`older than ${days} days (audit.keep)`,
  'platform-limits': ({ version }: { version: string }) => t`platform limits, version ${version}`,
  'platform-withdrew': () => t`no platform limits are set`,
  'platform-unheard': () => t`the platform limits have not been loaded yet`,
  'fails-in-fleet': ({ playbook, succeeded, failed }: { playbook: string; succeeded: number; failed: number }) =>
    t`ranked before ${playbook}, which helped ${succeeded} of ${succeeded + failed} times elsewhere in the fleet`,
  'policy-in-force': ({ policy, version }: { policy: string; version: string }) => `${policy} ${version}`,

  'binds-last-ids': ({ decision, incident }: { decision: string; incident: string }) =>
    t`the latest ids: ${decision}, ${incident}`,
  'binds-lowered-mode': () => t`the mode that a rejected policy file lowered`,
  'binds-pause': ({ why }: { why: string }) => t`the pause: ${why}`,
  'binds-hold': ({ target, why }: { target: string; why: string }) => t`the hold on ${target}: ${why}`,
  'binds-breaker': ({ target, why }: { target: string; why: string }) => t`the breaker on ${target}: ${why}`,
  'binds-silence': ({ incident, why }: { incident: string; why: string }) =>
    t`the muted repairs of ${incident}: ${why}`,
  'binds-open-decision': ({ decision }: { decision: string }) => t`${decision}, which has no outcome yet`,
  'binds-past-action': (it: {
    by: string;
    action: string | null;
    target: string;
    atMs: number;
    outcome: string | null;
    /** If the action failed, the policy rule in whose track record the failure counts. Otherwise null. */
    against: string | null;
  }) => {
    const lifted = it.against === null ? '' : t`; homeostat record reset ${shellQuote(it.against)} lifts it`;
    return t`${it.by}: ${it.action ?? t`a change`} on ${it.target} at ${it.atMs}, ${it.outcome}${lifted}`;
  },
};
