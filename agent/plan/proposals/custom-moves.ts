import {
  type CustomActionDefinition,
  type CustomParameter,
  type CustomValues,
  defaultCustomValues,
  wordKindOf,
} from '../../../model/actions/custom-action.ts';
import { declaredWorkloadId, isInDeclaredScope } from '../../../model/actions/custom-action-scope.ts';
import { actionDoes, actionEntryOf } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import { statement, templated } from '../../../model/statement.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { inverseActionOf } from '../../guard/inverse-action.ts';
import { actionValidationError } from '../../guard/parameters.ts';
import { findEntities } from '../../monitor/find-entities.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { buildActionForTarget } from '../playbooks/bind-action.ts';
import type { CandidatePlanStep } from './bind-candidate.ts';
import type { ProposalContext } from './context.ts';
import { echoedInputLengthMax, type ProposalRefusal, proposalRefusal } from './refusal.ts';

/* The owner's actions as moves. Their value is `NAME=VALUE,...`, or the value alone if there is one parameter. */

const variantsMax = 5;
/** The owner wrote the action for this workload, so it ranks like a triggered playbook's. */
const fit = 1.5;
/** Lets a result that comes at the declared timeout still count. */
const answerMs = 5_000;

/**
 * The owner's actions on these workloads, each with its suggested values.
 * @param suspects the entities that the incident names, the likeliest cause first
 */
export function customMovesFor(
  context: ProposalContext,
  workloadIds: readonly string[],
  suspects: readonly EntityRef[],
): CandidatePlanStep[][] {
  const { agent, topology } = context;
  const queues = workloadIds
    .flatMap((id) => queuesReadBy(topology, id))
    .map(({ id }): EntityRef => ({ kind: 'queue', id }));
  const relevant = [...suspects, ...workloadIds.map(workloadRef), ...queues];
  return (agent.guard.policy.customActions ?? []).flatMap((definition) => {
    const id = declaredWorkloadId(definition, topology.inventory);
    if (id === undefined || !workloadIds.includes(id)) return [];
    const target = suggestedTarget(context, definition, id, relevant);
    const variants = suggestedValues(definition, relevant).flatMap(
      (values) => customCandidateOf(context, definition, target, values) ?? [],
    );
    return variants.length > 0 ? [variants] : [];
  });
}

/** An action that interrupts is offered for one of several instances, the one closest to the fault. */
function suggestedTarget(
  { topology }: ProposalContext,
  definition: CustomActionDefinition,
  id: string,
  relevant: readonly EntityRef[],
): EntityRef {
  const members = (topology.instancesOfWorkload.get(id) ?? [])
    .filter(({ state }) => state === 'running')
    .map((member) => member.id);
  const [first, second] = members;
  const interrupts = actionDoes({ name: definition.name, definition }, 'instance', 'interrupts', 'stops');
  if (!first || !second || !interrupts || definition.kind === 'http') return { kind: 'workload', id };
  return (
    relevant.find((entity) => entity.kind === 'instance' && members.includes(entity.id)) ?? {
      kind: 'instance',
      id: first,
    }
  );
}

function suggestedValues({ params }: CustomActionDefinition, relevant: readonly EntityRef[]): CustomValues[] {
  const choicesOf = (parameter: CustomParameter) => {
    if ('idOf' in parameter)
      return [...new Set(relevant.flatMap(({ kind, id }) => (kind === parameter.idOf ? id : [])))];
    const listed = 'oneOf' in parameter ? parameter.oneOf : 'min' in parameter ? [parameter.min, parameter.max] : [];
    return [...new Set([parameter.default ?? [], listed].flat())];
  };
  return Object.entries(params).reduce<CustomValues[]>(
    (partial, [name, parameter]) =>
      partial
        .flatMap((values) => choicesOf(parameter).map((value) => ({ ...values, [name]: value })))
        .slice(0, variantsMax),
    [{}],
  );
}

/** Null if the values are not valid. */
export function customCandidateOf(
  { topology }: ProposalContext,
  definition: CustomActionDefinition,
  target: EntityRef,
  given: CustomValues,
): CandidatePlanStep | null {
  const action = buildActionForTarget({ name: definition.name, definition }, target, given, topology);
  if (action === null || actionValidationError(action) !== null) return null;
  const { undo, reason: undoReason } = inverseActionOf(action, topology);
  const timeoutMs = Math.max(definition.timeoutMs, definition.undo?.timeoutMs ?? 0) + answerMs;
  // Without conditions of its own, it must at least leave its workload as ready as it was.
  const members = topology.instancesOfWorkload.get(declaredWorkloadId(definition, topology.inventory) ?? '') ?? [];
  const hasDefault = definition.verify.length === 0 && members.length > 0 && !definition.effects?.includes('stops');
  const expect = hasDefault ? [`workload.ready(target.workload) >= ${members.filter(isInstanceReady).length}.0`] : [];
  const pairs = Object.entries({ ...defaultCustomValues(definition), ...given }).map((pair) => pair.join('='));
  return {
    step: { id: action.name, action, timeoutMs, predict: null, undo, undoReason, expect },
    value: pairs.join(',') || null,
    playbook: null,
    fit,
  };
}

/** Resolves an untrusted step that names one of the owner's actions. */
export function resolveCustomStep(
  context: ProposalContext,
  definition: CustomActionDefinition,
  step: ProposedStep,
): CandidatePlanStep | ProposalRefusal {
  const { inventory } = context.topology;
  const { name: action, workload } = definition;
  const { otherTargetKind } = actionEntryOf({ name: action, definition });
  const found = [step.target, `workload/${step.target}`]
    .flatMap((name) => findEntities(inventory, name))
    .filter((entity) => isInDeclaredScope(definition, entity, inventory));
  const target = found.find(({ kind }) => kind === 'workload') ?? found.find(({ kind }) => kind === otherTargetKind);
  const plain = statement('say-instead', { name: `${action}:${workload}` });
  if (declaredWorkloadId(definition, inventory) === undefined)
    return proposalRefusal(
      'PROPOSAL_TARGET_UNKNOWN',
      statement('name-unknown', { kind: 'workload', id: workload }),
      statement('command', { command: 'homeostat doctor' }),
    );
  if (target === undefined) {
    const why = templated(
      phrase('{0} is declared for {1}, not for {2}'),
      action,
      workload,
      step.target.slice(0, echoedInputLengthMax),
    );
    return proposalRefusal('PROPOSAL_NOT_APPLICABLE', why, plain);
  }
  const values = step.value === null ? {} : parseValues(definition, step.value);
  const candidate = values && customCandidateOf(context, definition, target, values);
  if (candidate !== null) return candidate;
  const ranges = parameterRanges(definition);
  if (ranges.length === 0)
    return proposalRefusal('PROPOSAL_VALUE_INVALID', statement('takes-no-value', { action }), plain);
  const why = statement(step.value === null ? 'needs-value' : 'value-invalid', { action });
  return proposalRefusal(
    'PROPOSAL_VALUE_INVALID',
    why,
    statement('valid-values', { ranges: [ranges.join(',')], examples: [] }),
  );
}

export const parameterRanges = ({ params }: CustomActionDefinition): string[] =>
  Object.entries(params).map(([name, parameter]) => `${name}=${rangeOf(parameter)}`);

export function rangeOf(parameter: CustomParameter): string {
  if ('idOf' in parameter) return parameter.idOf.toUpperCase();
  if ('oneOf' in parameter) return parameter.oneOf.join('|');
  return 'min' in parameter ? `${parameter.min}..${parameter.max}` : wordKindOf(parameter).toUpperCase();
}

/** Null if a name is unknown or given twice. */
function parseValues({ params }: CustomActionDefinition, text: string): CustomValues | null {
  const [only, other] = Object.keys(params);
  const values: Record<string, string | number> = {};
  for (const part of text.split(',')) {
    const [, name = other === undefined ? only : undefined, value = ''] = /^(?:(\w+)=)?(.*)$/s.exec(part) ?? [];
    if (name === undefined || !Object.hasOwn(params, name) || Object.hasOwn(values, name)) return null;
    values[name] = 'min' in (params[name] ?? {}) && /^\d+(\.\d+)?$/.test(value) ? Number(value) : value;
  }
  return values;
}
