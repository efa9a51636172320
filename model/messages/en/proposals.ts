import { durationText, formatDateTimeWithZone } from '../../text.ts';
import { t, term } from '../language.ts';

const listed = (items: readonly string[]) => items.join(', ');

/** Older journals have only the id. */
type NamedSignal = { id: string; kind?: string; entity?: string };

const signalName = ({ id, kind, entity }: NamedSignal) =>
  kind && entity ? t`the signal "${term(kind).replaceAll('-', ' ')}" of ${entity}` : id;

const invalidInput = {
  'proposal-step': ({ number, step, why }: { number: number; step: string; why: string }) =>
    t`step ${number} (${step}): ${why}`,
  'proposal-step-count': ({ count, max }: { count: number; max: number }) =>
    t`a proposal has 1 to ${max} steps; this one has ${count}`,
  'proposal-reason-long': ({ length, max }: { length: number; max: number }) =>
    t`the reason has ${length} characters; the limit is ${max}`,
  'proposal-action-unknown': () => t`this is not an action that can be proposed`,
  'proposal-unbound': ({ action }: { action: string }) =>
    t`the cluster does not report what ${action} needs for this target, such as a previous version or a stuck message`,
  'proposal-signal-unknown': ({ id, incident }: { id: string | null; incident: string }) =>
    id === null
      ? t`clears must name at least one signal of ${incident}`
      : t`${id} is not a raised signal of ${incident}`,
  'takes-no-value': ({ action }: { action: string }) => t`${action} takes no value`,
  'needs-value': ({ action }: { action: string }) => t`${action} needs a value`,
  'value-invalid': ({ action }: { action: string }) => t`the value is malformed or out of range for ${action}`,
  'valid-values': ({ ranges, examples }: { ranges: readonly string[]; examples: readonly string[] }) =>
    examples.length === 0
      ? t`valid values: ${listed(ranges)}`
      : t`valid values: ${listed(ranges)}; for example ${listed(examples)}`,
  'nearest-names': ({ names, next }: { names: readonly string[]; next: string }) =>
    t`nearest: ${listed(names)}; ${next}`,
  'see-moves': ({ incident }: { incident: string }) => t`homeostat plan moves ${incident} lists what can be proposed`,
};

const admission = {
  'no-moves': ({ entity }: { entity: string }) =>
    t`no playbook has an action whose checks hold for ${entity} or its neighbours; a wrong field can still be patched`,
  'patch-is-no-step': () => t`a patch is not a step; give patch KIND/NAMESPACE/NAME and set FIELD=VALUE instead`,
  'change-proposed': ({ entity }: { entity: string }) => t`Proposed change of ${entity}`,
  'moves-listed': ({ count, incident }: { count: number; incident: string }) => t`moves for ${incident}: ${count}`,
  'proposal-rate': ({ max }: { max: number }) => t`the limit of ${max} such requests per minute is reached`,
  'try-again-in': ({ waitMs }: { waitMs: number }) => t`try again in ${durationText(waitMs)}`,
  'try-again-shortly': () => t`try again in a few seconds`,
  'twin-busy': () => t`the twin is busy with other plans`,
  'shadow-takes-no-proposal': () => t`this process only monitors; send the proposal to the active agent`,
  'agent-stopped-first': () => t`the agent stopped before the proposal was judged`,
  'silenced-takes-no-proposal': ({ incident, untilMs }: { incident: string; untilMs: number }) =>
    t`the repairs of ${incident} are muted until ${formatDateTimeWithZone(untilMs)}, which also stops proposals`,
  'too-many-proposals': ({ decisions, max }: { decisions: readonly string[]; max: number }) =>
    t`${listed(decisions)} are still open; the limit is ${max} per proposer, for one incident or without any`,
  'await-approver': () => t`wait until one of them is denied or has finished`,
  'rejected-before': ({ decision }: { decision: string }) => t`an approver has rejected the same steps as ${decision}`,
  'proposal-verdict'(it: { decision: string | null; effect: 'auto' | 'ask' | 'deny'; rule: string; why: string }) {
    if (it.effect === 'deny')
      return it.decision === null
        ? t`the proposal would be denied by ${it.rule}: ${it.why}`
        : t`${it.decision} is denied by ${it.rule}: ${it.why}`;
    if (it.decision === null) return t`the proposal would wait for approval`;
    return it.effect === 'ask' ? t`${it.decision} is waiting for approval` : t`${it.decision} is already approved`;
  },
};

const plans = {
  'remembered-repair': ({ decision, does }: { decision: string; does: readonly string[] }) =>
    t`Helped before, as ${decision}: ${does.join(t`, then `)}`,
  'proposed-by'(it: { source: 'person' | 'mcp' | 'model'; person: string | null; does: readonly string[] }) {
    const does = it.does.join(t`, then `);
    if (it.source === 'model') return t`Drafted by the model: ${does}`;
    return it.source === 'mcp'
      ? t`Proposed by the MCP client ${it.person ?? ''}: ${does}`
      : t`Proposed by ${it.person ?? ''}: ${does}`;
  },
  'no-playbook-covers': ({ does }: { does: readonly string[] }) => t`no playbook's checks cover ${listed(does)}`,
  'cannot-be-undone': ({ does }: { does: readonly string[] }) => t`no undo for ${listed(does)}`,
  unrehearsed: () => t`not rehearsed`,
  'proposal-asks': () => t`every proposal needs an approval`,
  'machine-severe': ({ action }: { action: string }) => t`${action} has risk severe; only an operator may propose it`,
  'machine-unrehearsed': ({ action, why }: { action: string; why: string }) =>
    t`${action} is high-risk or irreversible and was not rehearsed (${why}); only an operator may propose it`,
  'approval-unused': ({ why }: { why: string }) => t`the plan could not start with this approval: ${why}`,
  'signal-cleared': (signal: NamedSignal) => t`${signalName(signal)} has cleared`,
  'signal-still-raised': (signal: NamedSignal) => t`${signalName(signal)} is still raised`,
  'more-unhealthy': ({ instances, before, now }: { instances: readonly string[]; before: number; now: number }) =>
    t`${listed(instances)} became unhealthy; unhealthy instances went from ${before} to ${now}`,
  'slo-regressed': ({ slo, level, expected }: { slo: string; level: number; expected: number }) =>
    t`SLO ${slo} is at ${level.toFixed(1)} times its threshold; its earlier trend predicted ${expected.toFixed(1)}`,
};

const drafts = {
  'draft-no-model': () => t`no language model is configured; add llm: to homeostat.yaml`,
  'draft-off': () => t`llm.draft is off`,
  'draft-in-progress': ({ incident }: { incident: string }) => t`the model is already drafting a plan for ${incident}`,
  'draft-no-moves': ({ incident }: { incident: string }) =>
    t`${incident} has no raised signal, or the policy allows the model no action for it`,
  'draft-raise-ask-budget': () => t`raise llm.ask.perQuestion or llm.ask.perDay, or propose the change yourself`,
  'draft-reply-invalid': ({ error }: { error: string }) => t`the model's reply is invalid (${error})`,
  'draft-gave-up': ({ attempts, why }: { attempts: number; why: string }) =>
    t`no valid draft after ${attempts} attempts: ${why}`,
  'draft-empty': ({ reason }: { reason: string }) => t`the model found no move that would help; it wrote: "${reason}"`,
  'draft-submitted': ({ steps }: { steps: readonly string[] }) => t`the model drafted ${listed(steps)}`,
};

export const proposalMessages = { ...invalidInput, ...admission, ...plans, ...drafts };
