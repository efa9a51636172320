import { type ActionName, actionEntryOf } from '../../actions.ts';
import { t, translated } from '../language.ts';

/** Messages of the planner and of LLM ranking. */
export const planMessages = {
  // A plan's summary, and what the plan restores.
  'playbook-for': ({ text, targets }: { text: string; targets: readonly string[] }) =>
    `${translated(text)}: ${targets.join(', ')}`,
  'copies-back': (group: { id: string; members: number; quorum: number; inSync: number; then: number }) => {
    const { id, members, quorum, inSync, then } = group;
    const more = then > quorum ? t`, enough to survive another failure` : '';
    return t`${then} of ${members} replicas of ${id} in sync again${more}; until then ${formatFaultTolerance(inSync - quorum)}`;
  },
  'instances-back': ({ id, desired, now, then }: { id: string; desired: number; now: number; then: number }) =>
    t`brings ${id} from ${now} to ${then} of ${desired} healthy`,

  // Messages that explain why a plan step cannot be undone.
  'no-inverse': ({ action }: { action: ActionName }) => translated(actionEntryOf(action).inverseReason ?? ''),
  'unknown-before': ({ target }: { target: string }) => t`the previous state of ${target} is unknown`,

  // Why a plan was withdrawn.
  'incident-silenced': () => t`an operator muted the repairs of the incident`,
  'incident-over': ({ incident }: { incident: string }) => t`${incident} is resolved`,
  'no-playbook-fits': () => t`no playbook applies to the current state of the cluster`,
  'people-know': () => t`the on-call is already aware, or is paged through another channel`,
  'plan-replaced': ({ decision }: { decision: string }) => t`${decision} replaced it`,

  // Results of an LLM request.
  'preferred-plan-stalled': () => t`the plan that the model preferred did not start in time; falling back to the rules`,
  'adviser-failed': ({ status, detail }: { status: string; detail: string }) =>
    `${status}: ${status === 'BUDGET_DAY' ? t`the model's daily limit is reached, so the rules decide alone` : status === 'BUDGET_ANOMALIES' ? t`anomalies have used half of the model’s daily limit` : detail}`,
  'adviser-over-incident': ({ tokens, max }: { tokens: number; max: number }) =>
    t`${tokens} of ${max} tokens per incident`,
  'adviser-over-day': ({ tokens, max }: { tokens: number; max: number }) => t`${tokens} of ${max} tokens per day`,
  'adviser-prefers-none': () => t`prefers no plan; the rule-based plan is kept`,
  'adviser-agrees': ({ playbook }: { playbook: string }) => t`agrees with ${playbook}`,
  'adviser-prefers': ({ playbook }: { playbook: string }) => t`prefers ${playbook}`,
  'adviser-too-late': ({ playbook }: { playbook: string }) => t`prefers ${playbook}, but answered too late`,
  'reply-too-long': ({ characters, max }: { characters: number; max: number }) =>
    t`${characters} characters, more than ${max}`,
  'reply-not-json': () => t`not JSON`,
  'reply-names-cause-twice': () => t`names a cause twice`,
};

/** Describes how many more failures a replica group tolerates, given its spare in-sync replicas. */
function formatFaultTolerance(spare: number): string {
  if (spare < 0) return t`it rejects writes`;
  return spare === 0 ? t`one more failure stops it` : t`it tolerates only ${spare} more`;
}
