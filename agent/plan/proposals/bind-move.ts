import { EvaluationError } from '@marcbachmann/cel-js';
import { type ActionName, actionCatalogue } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { isPreparation, type PlanStep } from '../../../model/plan.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { invalidAction } from '../../guard/parameters.ts';
import { queuesWrittenBy } from '../../monitor/topology.ts';
import { bindAction, inverseOf } from '../bind-action.ts';
import { evaluateCondition } from '../conditions.ts';
import type { Playbook, PlaybookStep } from '../playbook.ts';
import { bindStep, hasHands } from '../propose.ts';
import { fitsRoles } from '../select.ts';
import { withStopTimeout } from '../stop-timeout.ts';
import { isTriggeredBy } from '../triggers.ts';
import { tightestVolume } from '../volume-functions.ts';
import type { MoveContext } from './context.ts';
import type { ValueSpace } from './values.ts';

/** One action on one target with one value, ready to be a step. */
export interface BoundMove {
  readonly step: PlanStep;
  readonly value: string | null;
  /** The playbook whose checks, timing and expectations it has; null for a bare catalogue action. */
  readonly playbook: Playbook | null;
  /** How well that playbook suits the incident; 1 where nothing speaks for it. */
  readonly fit: number;
}

/** Of a catalogue action that no playbook covers, ms. */
const plainTimeoutMs = 5 * 60_000;
const politeStopMs = 10_000;

export function takesKind(action: ActionName, { kind }: EntityRef): boolean {
  const { targetKind, otherTargetKind } = actionCatalogue[action];
  return kind === targetKind || kind === otherTargetKind;
}

/** What the playbooks would do with this action to this target if they were triggered, the best fit first. */
export function playbookMoves(
  context: MoveContext,
  action: ActionName,
  target: EntityRef,
  space: ValueSpace | null,
): BoundMove[] {
  const moves = context.agent.options.playbooks.flatMap((playbook) =>
    playbook.steps
      .filter((step) => step.action === action && !isPreparation(step))
      .flatMap((step) => unlessUndefined(() => moveOf(context, playbook, step, target, space)) ?? []),
  );
  return moves.toSorted((a, b) => b.fit - a.fit);
}

/** A playbook's expressions were written for the entities of its trigger, and may have no value for another. */
function unlessUndefined(bind: () => BoundMove | null): BoundMove | null {
  try {
    return bind();
  } catch (error) {
    if (error instanceof EvaluationError) return null;
    throw error;
  }
}

function moveOf(
  { agent, diagnosis, topology, facts }: MoveContext,
  playbook: Playbook,
  written: PlaybookStep,
  target: EntityRef,
  space: ValueSpace | null,
): BoundMove | null {
  const param = playbook.params.get(written.each);
  if (param?.type !== 'entities' || !fitsRoles(playbook.trigger.roles, target, topology)) return null;
  if (param.from === 'producer' && queuesWrittenBy(topology, target.id).length === 0) return null;
  const holds = (condition: string) => evaluateCondition(condition, target, facts).value === true;
  const bound = (written.when ?? []).every(holds) ? bindStep(playbook, written, target, false, topology, facts) : null;
  if (bound === null || !hasHands(agent.monitor, playbook, bound.action)) return null;
  if (invalidAction(bound.action) !== null) return null;
  // An earlier step need not meet what is expected of the whole, and the proposal's signals stand in for a playbook's SLO.
  const expect =
    written === playbook.steps.at(-1) ? playbook.verify.expect.filter((one) => !one.includes('"$slo"')) : [];
  const step = { ...withStopTimeout(bound, topology, facts.signals), checks: playbook.checks, expect };
  const isTriggered = diagnosis?.causes.some((cause) => isTriggeredBy(playbook, cause)) ?? false;
  const hasEvidence = playbook.diagnose.of.some(holds);
  // Of two playbooks that apply, the one with more checks was written for the narrower case.
  const fit = (isTriggered ? 1.5 : 1) * (hasEvidence ? 1.3 : 1) * (1 + 0.02 * playbook.checks.length);
  return { step, value: space?.format(step.action) ?? null, playbook, fit };
}

/** The same move with another value; null where the action does not take it. */
export function withValue(context: MoveContext, move: BoundMove, value: string, space: ValueSpace): BoundMove | null {
  const params = space.parse(value);
  if (params === null) return null;
  const { name, target, params: before } = move.step.action;
  const step = stepOf(context, name, target, { ...before, ...params });
  if (step === null) return null;
  const { action, undo, undoReason } = step;
  return { ...move, step: { ...move.step, action, undo, undoReason, predict: null }, value: space.format(action) };
}

/** An action without a playbook's checks; null where the cluster does not supply one of its parameters. */
export function plainMove(
  context: MoveContext,
  action: ActionName,
  target: EntityRef,
  params: Readonly<Record<string, unknown>>,
  space: ValueSpace | null,
): BoundMove | null {
  const step = stepOf(context, action, target, { ...defaultsOf(context, action, target), ...params });
  if (step === null) return null;
  const polite = withStopTimeout(step, context.topology, context.facts.signals);
  return { step: polite, value: space?.format(step.action) ?? null, playbook: null, fit: 1 };
}

function defaultsOf({ agent, topology, facts }: MoveContext, action: ActionName, target: EntityRef): object {
  if (action === 'storage.enlarge') return { volumeId: tightestVolume(facts, target.id)?.id };
  if ('graceMs' in actionCatalogue[action].params) {
    const isDown = target.kind === 'instance' && unhealthyInstances(topology.inventory, facts.signals).has(target.id);
    return { graceMs: isDown ? 0 : politeStopMs };
  }
  // Names, such as the path to reclaim, come from a playbook and never from the proposer.
  const written = agent.options.playbooks.flatMap(({ steps }) => steps).find((step) => step.action === action);
  const isName = ([, value]: [string, unknown]) => typeof value === 'string' && !value.startsWith('$');
  return Object.fromEntries(Object.entries(written?.params ?? {}).filter(isName));
}

function stepOf(
  { topology }: MoveContext,
  name: ActionName,
  target: EntityRef,
  params: Readonly<Record<string, unknown>>,
): PlanStep | null {
  const action = bindAction(name, target, params, topology);
  if (action === null || invalidAction(action) !== null) return null;
  const { undo, reason } = inverseOf(action, topology);
  return { id: name, action, timeoutMs: plainTimeoutMs, predict: null, undo, undoReason: reason };
}
