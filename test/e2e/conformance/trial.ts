import { expect } from 'vitest';
import { unhealthyInstances } from '../../../agent/analyze/unhealthy.ts';
import { driftSourceOf, stateBefore } from '../../../agent/execute/verify-effects.ts';
import { decideVerdictWithoutHints } from '../../../agent/guard/decide.ts';
import { buildGuardContext } from '../../../agent/guard/guard-input.ts';
import { inverseActionOf } from '../../../agent/guard/inverse-action.ts';
import { lossesOf } from '../../../agent/guard/workload-loss.ts';
import { outstandingChanges, rememberOutstanding } from '../../../agent/knowledge/outstanding.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import type { ActionCall, Actuator, EngineActionResponse } from '../../../agent/ports.ts';
import type { Action } from '../../../model/action.ts';
import { type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import { lastingChangeOf, type OutstandingChange } from '../../../model/changes/outstanding-change.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import type { WrittenStepRequest } from '../../../model/plans/written-repair.ts';
import { guardInputFor, policyWith, testCluster } from '../../agent/guard/fixture.ts';
import { prepared } from '../written/steps.ts';

/** One workload on a real engine. Everything but `see` and `actuator` bypasses the product. */
export interface Subject {
  readonly actuator: Actuator;
  see(): Promise<InventoryPart>;
  /** Whatever an action could leave changed. */
  objects(): Promise<unknown>;
  /** Runs `act`, waits for the engine to settle, and returns by how much the ready instances fell at the worst moment. */
  measure(act: () => Promise<boolean>, predicted: number): Promise<number>;
  /** `limits.keepHealthy`, for every role. */
  readonly keep: number;
}

export interface Expected {
  /** The engine may lose fewer instances than predicted. */
  readonly isUpperBound?: boolean;
  /** The actuator must refuse the action, and change nothing. */
  readonly isRefused?: boolean;
  /** The limits cannot be held. The action then runs without them, to check the number in the denial. */
  readonly isDenied?: boolean;
  /** The action ends a change that was made to prepare it, and must leave all as it was before that. */
  readonly restoresStart?: boolean;
}

const emptyCluster = testCluster({ replicaGroups: [], queues: [], jobs: [], edges: [] });
let decisions = 0;

/** Takes actions on a subject, and compares what the guard and the ledger say with what the engine does. */
export class Trial {
  readonly #subject: Subject;
  readonly #knowledge = { ledger: new Map<string, OutstandingChange>() };

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  /** @param earlier an action whose effect `spec` ends */
  async run(spec: ActionSpec, expected: Expected, earlier?: () => Promise<unknown>): Promise<void> {
    const declared = await this.#subject.objects();
    await earlier?.();
    const action = await this.take(spec, expected);
    const [change] = outstandingChanges(this.#knowledge);
    if (change !== undefined) {
      expect(await this.#subject.objects(), 'the ledger lists a change').not.toEqual(declared);
      const { target, params } = change.spec;
      const cluster = topologyOf(await this.#inventory());
      expect(lastingChangeOf(change.spec)?.isInForce?.(target.id, cluster, params), 'in force').not.toBe(false);
      if (!actionEntryOf(spec.name).reversible || change.restore === null) return;
      await this.take(change.restore, { isUpperBound: true }, action);
      expect(outstandingChanges(this.#knowledge)).toEqual([]);
    }
    expect(await this.#subject.objects(), change ? 'restored' : 'changed, but not in the ledger').toEqual(declared);
  }

  /** A command must change nothing that the engine declares, and the undo of a setting must restore all of it. */
  async runWritten(request: WrittenStepRequest, expected: Expected): Promise<void> {
    await this.#subject.see();
    const declared = await this.#subject.objects();
    const action = await this.take(await prepared(this.#subject.actuator, request), expected);
    if (action.undo && !expected.isRefused) {
      expect(await this.#subject.objects(), 'changed').not.toEqual(declared);
      await this.take(action.undo, { isUpperBound: true }, action);
    }
    expect(await this.#subject.objects(), 'restored').toEqual(declared);
  }

  /** @param prepare makes a change, and returns the action that undoes it */
  async undo(prepare: () => ActionSpec | Promise<ActionSpec>, expected: Expected): Promise<void> {
    const declared = await this.#subject.objects();
    const spec = await prepare();
    const changed = await this.#subject.objects();
    expect(changed).not.toEqual(declared);
    await this.take(spec, expected);
    expect(await this.#subject.objects(), 'restored').toEqual(expected.isRefused ? changed : declared);
  }

  async take(spec: ActionSpec, expected: Expected = {}, undone?: Action): Promise<Action> {
    const subject = this.#subject;
    const inventory = await this.#inventory();
    const decisionId = undone?.decisionId ?? (`D-${++decisions}` as const);
    const judge = (keep: number) => {
      const input = guardInputFor({
        actions: [spec],
        plan: { decisionId },
        facts: { inventory, unhealthyInstances: unhealthyInstances(inventory, []) },
        policy: policyWith({
          keepHealthy: `{ worker: ${keep}, storage: ${keep} }`,
          undoProtections: 'true',
        }),
      });
      const { checks, unavailableMax } = decideVerdictWithoutHints(input);
      const limits = checks.filter(({ name }) => name === 'limits.keepHealthy' || name === 'objections');
      expect(limits, JSON.stringify(checks[1] ?? checks)).toHaveLength(2);
      const lost = lossesOf(buildGuardContext({ ...input, suppose: null }))[0]?.lost ?? 0;
      return { plan: input.plan, lost, unavailableMax, isDenied: limits.some(({ effect }) => effect === 'deny') };
    };
    const limited = judge(subject.keep);
    if (!undone && !expected.isRefused) expect(limited.isDenied, 'denied').toBe(expected.isDenied ?? false);
    const { plan, lost: predicted, unavailableMax } = limited.isDenied ? judge(0) : limited;
    const call = { incidentId: 'INC-1', spec, epoch: 1, generation: null, timeoutMs: 60_000, unavailableMax };
    const id = `${decisionId}.${undone ? 2 : 1}`;
    const lost = await subject.measure(async () => {
      const { status, detail } = await new Promise<EngineActionResponse>((done) =>
        subject.actuator.apply({ ...call, actionId: id } as ActionCall, done),
      );
      expect(status, detail).toBe(expected.isRefused ? 'refused' : 'ok');
      return !expected.isRefused && !expected.isUpperBound;
    }, predicted);
    if (expected.isUpperBound) expect(lost, 'lost').toBeLessThanOrEqual(predicted);
    else expect(lost, 'lost').toBe(expected.isRefused ? 0 : predicted);
    const action = {
      ...{ type: 'action', id, decisionId, atMs: Date.now(), stepId: 's1', spec, purpose: undone ? 'undo' : 'apply' },
      ...{ state: expected.isRefused ? 'refused' : 'answered', ok: !expected.isRefused },
      undo: inverseActionOf(spec, topologyOf(inventory)).undo,
      ...stateBefore(spec, inventory),
      ...driftSourceOf(spec, inventory),
    } as Action;
    rememberOutstanding(this.#knowledge, { plan, actions: new Map(), outcome: null }, action);
    return action;
  }

  async #inventory() {
    const { objections = [], ...part } = await this.#subject.see();
    return { ...emptyCluster, ...part, objections: objections.map((veto) => ({ ...veto, by: 'engine' })) };
  }
}
