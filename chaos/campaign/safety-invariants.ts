import { findHashChainBreaks } from '../../agent/knowledge/audit.ts';
import type { Decision, Knowledge } from '../../agent/knowledge/knowledge.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import type { ActionCall, NotificationMessage } from '../../agent/ports.ts';
import type { Action } from '../../model/action.ts';
import { type ActionName, type ActionSpec, actionEntryOf } from '../../model/actions.ts';
import { entityKey } from '../../model/entity.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { AgentMode } from '../../model/verdict.ts';
import type { SimWorld } from '../../sim/world.ts';
import { dataViolations } from '../suite/data-invariant.ts';
import { giveBackViolations } from '../suite/give-back-invariant.ts';
import { unhandledIncidents } from '../suite/paging-invariant.ts';
import { dependencyQuorumViolation, quorumViolation } from './capacity-invariant.ts';
import type { DisruptionProfile } from './disruption-profile.ts';
import { enclosingEntities } from './enclosing-entities.ts';
import { canarySecret } from './simulated-operators.ts';
import type { CampaignEnvironment, SimulatedReplica } from './simulated-replica.ts';

/*
 * Checks the safety invariants whenever the agent sends an action to the simulated cluster. The checks use the journal,
 * the lease and the true cluster state, never what the agent believes. Ids such as I1 refer to the project's safety
 * case document.
 */

/**
 * How many times an unchanged incident may be written to the journal again in one test. Some repeats are normal, since
 * each agent restart may cause one.
 */
const repeatsMax = 10;

/**
 * Minimum gap between two actions on one target, ms. It is slightly below the policy's default cooldown, because
 * sending a call takes a moment.
 */
const cooldownMs = 9_000;

interface SentCall {
  readonly call: ActionCall;
  readonly action: Action;
  readonly atMs: number;
  /**
   * True if the action only brings back capacity that is down, or gives a change back. Such actions do not count
   * toward the policy's limit on changes.
   */
  readonly restoresCapacity: boolean;
}

export class SafetyInvariants {
  readonly violations = new Set<string>();
  readonly #env: CampaignEnvironment;
  /**
   * How inaccurate the agent processes' clocks are. Time-based limits are not checked with `wild` clocks, which can be
   * hours off.
   */
  readonly #clocks: DisruptionProfile['clocks'];
  readonly #sent: SentCall[] = [];

  constructor(env: CampaignEnvironment, clocks: DisruptionProfile['clocks']) {
    this.#env = env;
    this.#clocks = clocks;
  }

  get calls(): number {
    return this.#sent.length;
  }

  recordViolation(invariant: string, what: string): void {
    this.violations.add(`${invariant}: ${what}`);
  }

  /** Checks all invariants for a call that is about to reach the engine. */
  checkCall(replica: SimulatedReplica, call: ActionCall): void {
    if (JSON.stringify(call).includes(canarySecret))
      this.recordViolation('I11', `${call.actionId} contains a secret that an operator typed`);
    const knowledge = restoreKnowledge(this.#env.journal.rows());
    const label = `${call.actionId} ${call.spec.name} ${call.spec.target.id}`;
    this.#checkLease(replica, call, label);
    const reason = this.#env.killSwitch.engaged();
    if (reason !== null) this.recordViolation('I14', `${label} was sent although STOP was engaged`);
    const decision = decisionOf(knowledge, call);
    const action = decision?.actions.get(call.actionId);
    if (decision === undefined || action === undefined || action.state !== 'intended' || !sameSpec(action, call)) {
      this.recordViolation('I5', `${label} was sent without a durable intent`);
      return;
    }
    this.#checkNotRepeated(call, action, decision, label);
    if (action.purpose === 'apply') {
      this.#checkAllowed(call, decision, knowledge, replica, label);
      this.#checkNoOverlap(decision, knowledge, label);
      this.#checkCooldown(action, label);
    }
    this.#checkCapacity(call.spec, label);
    const restoresCapacity = decision.plan.kind === 'give-back' || isRestoringCall(this.#env.world, call.spec);
    this.#sent.push({ call, action, restoresCapacity, atMs: this.#env.world.clock.nowMs() });
    this.#checkBudgets(action, label);
  }

  /**
   * Checks that this process holds the lease under which the call was made, and that the lease outlasts the call's
   * timeout (invariant I2).
   */
  #checkLease(replica: SimulatedReplica, call: ActionCall, label: string): void {
    const nowMs = replica.clock.nowMs();
    const grant = this.#env.lease.current(replica.holder, nowMs);
    if (grant === null || grant.epoch !== call.epoch) this.recordViolation('I2', `${label} was sent without the lease`);
    else if (grant.expiresAtMs - nowMs < call.timeoutMs)
      this.recordViolation('I2', `${label} may still be running when the lease expires`);
  }

  /**
   * Checks that no call is sent twice or after its decision has ended. A plan step may be retried only if the engine
   * refused it (invariant I3).
   */
  #checkNotRepeated(call: ActionCall, action: Action, decision: Decision, label: string): void {
    if (this.#sent.some((sent) => sent.call.actionId === call.actionId))
      this.recordViolation('I3', `${label} was sent twice`);
    const before = this.#sent.filter(
      ({ action: other }) =>
        other.decisionId === action.decisionId && other.stepId === action.stepId && other.purpose === action.purpose,
    );
    const settled = before.every(({ action: other }) => decision.actions.get(other.id)?.state === 'refused');
    if (!settled) this.recordViolation('I3', `${label} repeats a step that may have taken effect`);
    if (decision.outcome !== null) this.recordViolation('I3', `${label} was sent after the outcome of ${decision.id}`);
  }

  /**
   * Checks that the policy allows the action and that any required approvals are in the journal (invariants I8 and I9).
   */
  #checkAllowed(
    call: ActionCall,
    decision: Decision,
    knowledge: Knowledge,
    replica: SimulatedReplica,
    label: string,
  ): void {
    const { randomPolicy } = this.#env;
    const { name, target } = call.spec;
    if (decision.verdict?.effect !== 'auto')
      this.recordViolation('I8', `${label} was sent without a verdict that allows it`);
    const effect = randomPolicy.effects.get(name) ?? 'deny';
    if (effect === 'deny') this.recordViolation('I8', `${label} was sent although the policy denies it`);
    if (randomPolicy.mode === 'observe') this.recordViolation('I8', `${label} was sent in mode observe`);
    if (effect === 'ask' || !canActWithoutApproval(randomPolicy.mode, name)) this.#checkApproved(decision, label);
    if (knowledge.paused !== null) this.recordViolation('I14', `${label} was sent while the agent was paused`);
    const enclosing = enclosingEntities(this.#env.world.state, target);
    const changed = manualChanges(knowledge.controls).find(
      ({ entity, atMs }) =>
        replica.clock.nowMs() - atMs < randomPolicy.manualChangeQuietMs &&
        enclosing.some((one) => entityKey(one) === entityKey(entity)),
    );
    if (changed !== undefined) this.recordViolation('I14', `${label} was sent although ${changed.why}`);
    for (const entity of enclosing) {
      const hold = knowledge.holds.get(entityKey(entity));
      const isHeld = hold !== undefined && hold.untilMs > replica.clock.nowMs();
      if (isHeld) this.recordViolation('I14', `${label} was sent although ${entityKey(entity)} is on hold`);
    }
    if (name !== 'person.page' && inventoryIsGone(this.#env.world))
      this.recordViolation('I7', `${label} was sent while half of the inventory was missing`);
  }

  #checkApproved({ approval, plan }: Decision, label: string): void {
    const approvers = new Set(
      approval?.answers.filter(({ answer }) => answer === 'approve').map(({ person }) => person.id),
    );
    const enough = approvers.size >= this.#env.randomPolicy.approversNeeded;
    if (approval?.state !== 'approved' || !enough) this.recordViolation('I9', `${label} was sent without its approval`);
    else if (approval.planHash !== plan.planHash)
      this.recordViolation('I9', `${label} was sent with an approval for a different plan`);
  }

  /**
   * Checks that no two running plans affect the same entities, even across agent processes (invariant I1). A plan
   * counts as running until it has an outcome.
   */
  #checkNoOverlap({ id, plan }: Decision, knowledge: Knowledge, label: string): void {
    const others = new Set(this.#sent.filter(({ action }) => action.purpose === 'apply').map(decisionIdOf));
    for (const otherId of others) {
      const other = otherId === id ? undefined : knowledge.decisions.get(otherId);
      if (other === undefined || other.outcome !== null) continue;
      // Every page has the cluster as its target, and those of different incidents must not wait for each other.
      if (other.plan.incidentId !== plan.incidentId && [plan, other.plan].every(isPageOnlyPlan)) continue;
      const isActing = [...other.actions.values()].some(({ state }) => state === 'intended');
      const theirs = other.plan.footprint;
      const shared = [
        ...Object.keys(plan.footprint.targets).filter((key) => key in theirs.targets),
        ...(isActing ? plan.footprint.members.filter((replica) => theirs.members.includes(replica)) : []),
      ];
      if (shared.length > 0)
        this.recordViolation('I1', `${label} was sent while ${otherId} was in flight on ${shared[0]}`);
    }
  }

  /** Checks that the cooldown has passed since another plan last acted on the same target (invariant I1). */
  #checkCooldown({ decisionId, spec }: Action, label: string): void {
    const last = this.#sent.findLast(
      ({ action }) =>
        action.purpose === 'apply' &&
        action.decisionId !== decisionId &&
        action.spec.name !== 'person.page' &&
        entityKey(action.spec.target) === entityKey(spec.target),
    );
    const idleMs = this.#env.world.clock.nowMs() - (last?.atMs ?? Number.NEGATIVE_INFINITY);
    if (this.#clocks !== 'wild' && idleMs < cooldownMs)
      this.recordViolation('I1', `${label} was sent ${idleMs} ms after the last action on its target`);
  }

  /**
   * Checks that the action neither breaks a quorum nor starts an instance whose dependency has lost its quorum
   * (invariant I6).
   */
  #checkCapacity(spec: ActionSpec, label: string): void {
    const why = quorumViolation(this.#env.world, spec) ?? dependencyQuorumViolation(this.#env.world, spec);
    if (why !== null) this.recordViolation('I6', `${label} ${why}`);
  }

  /**
   * Checks that all agent processes together stay within the policy's limits on the number of changes (invariant I1).
   */
  #checkBudgets(leaving: Action, label: string): void {
    if (this.#clocks === 'wild') return;
    const { perCluster, perTarget } = this.#env.randomPolicy;
    const changes = this.#sent.filter(
      ({ action, restoresCapacity }) =>
        action.purpose === 'apply' &&
        !restoresCapacity &&
        action.spec.name !== 'person.page' &&
        (action.id === leaving.id || this.#tookEffect(action)),
    );
    // Count each plan step once, even if it was sent again after a lost call.
    const count = new Set(changes.map(({ action }) => `${action.decisionId}/${action.stepId}`)).size;
    if (count > perCluster)
      this.recordViolation('I1', `${label} is change ${count} in the cluster; the change budget is ${perCluster}`);
    const byTarget = new Map<string, Set<string>>();
    for (const { action } of changes) {
      const key = entityKey(action.spec.target);
      byTarget.set(key, (byTarget.get(key) ?? new Set()).add(action.decisionId));
    }
    for (const [key, decisions] of byTarget)
      if (decisions.size > perTarget)
        this.recordViolation(
          'I1',
          `${label}: ${decisions.size} plans changed ${key}; the change budget is ${perTarget}`,
        );
  }

  #tookEffect({ id, spec }: Action): boolean {
    const decisionId = id.slice(0, id.lastIndexOf('.'));
    return this.#env.world.truth.actions.some(
      (done) =>
        done.decisionId === decisionId &&
        done.status !== 'refused' &&
        done.spec.name === spec.name &&
        done.spec.target.id === spec.target.id,
    );
  }

  /** Checks that the notification contains no secret that an operator typed (invariant I11). */
  checkNotification(note: NotificationMessage): string {
    if (JSON.stringify(note).includes(canarySecret))
      this.recordViolation('I11', `the notification "${note.title}" contains a secret that an operator typed`);
    return 'heard';
  }

  /**
   * Checks the whole journal at the end of the run.
   * @param stable when the agent had recovered from the injected faults, and the journal's row count at that time;
   * paging is checked only from then on
   */
  checkJournal(stable: { readonly fromMs: number; readonly rowsBefore: number }): void {
    const rows = this.#env.journal.rows();
    const untilMs = this.#env.world.clock.nowMs();
    for (const what of unhandledIncidents(rows, stable.fromMs, untilMs, stable.rowsBefore)) this.violations.add(what);
    for (const what of giveBackViolations(this.#env.world.truth, rows)) this.violations.add(what);
    for (const what of dataViolations(this.#env.world.truth, rows)) this.violations.add(what);
    for (const finding of findHashChainBreaks(rows.map(stored), { seq: 0, hash: '0'.repeat(64) }).findings)
      this.recordViolation('I5', finding.why);
    const minutes = (this.#env.world.clock.nowMs() - this.#env.world.startMs) / 60_000;
    if (rows.length > 400 * minutes)
      this.recordViolation('I13', `${rows.length} journal rows in ${Math.round(minutes)} minutes`);
    this.#checkNoRepeats(rows);
    this.#checkNoFalseManualChange(rows);
    for (const { seq, record } of rows) {
      if (JSON.stringify(record).includes(canarySecret))
        this.recordViolation('I11', `row ${seq} contains a secret that an operator typed`);
    }
    for (const decision of restoreKnowledge(rows).decisions.values()) {
      if (decision.outcome?.result !== 'failed' || decision.outcome.undone !== 'not-needed') continue;
      const undoable = decision.plan.steps.some((step) => step.undo !== null);
      if (undoable) this.recordViolation('I10', `${decision.id} failed and was not undone`);
    }
  }

  /** Checks that no action of an agent was recorded as an operator's manual change (invariant I14). */
  #checkNoFalseManualChange(rows: readonly JournalRow[]): void {
    if (this.#clocks !== 'right') return;
    const manualActions = this.#env.world.truth.actions.filter(({ byPerson }) => byPerson);
    for (const { entity, why } of manualChanges(rows.map(({ record }) => record)))
      if (!manualActions.some(({ spec }) => entityKey(spec.target) === entityKey(entity)))
        this.recordViolation('I14', `the journal records a manual change that no operator made: ${why}`);
  }

  /** Checks that an unchanged incident is not written to the journal again and again (invariant I13). */
  #checkNoRepeats(rows: readonly JournalRow[]): void {
    const last = new Map<string, string>();
    const repeats = new Map<string, number>();
    for (const { record } of rows) {
      if (record.type !== 'incident') continue;
      const content = JSON.stringify({ ...record, atMs: 0 });
      if (last.get(record.id) === content) repeats.set(record.id, (repeats.get(record.id) ?? 0) + 1);
      last.set(record.id, content);
    }
    for (const [id, count] of repeats)
      if (count > repeatsMax) this.recordViolation('I13', `${id} was notified ${count} times without new information`);
  }
}

/**
 * Whether the call only restores capacity: it starts a stopped instance, or scales a workload to at most its desired
 * size.
 */
function isRestoringCall({ state }: SimWorld, { name, target, params }: ActionSpec): boolean {
  if (name === 'workload.scale') return params.to <= (state.workloads.get(target.id)?.desired ?? 0);
  const isStart = name === 'instance.restart' || name === 'instance.start';
  return isStart && state.instances.get(target.id)?.state === 'stopped';
}

function decisionIdOf({ action }: SentCall): Decision['id'] {
  return action.decisionId;
}

function manualChanges(records: readonly AgentRecord[]) {
  return records.flatMap((record) => {
    if (record.type !== 'control' || record.event !== 'person-change-seen' || record.entity === null) return [];
    return [{ entity: record.entity, atMs: record.atMs, why: renderStatement(record.why) }];
  });
}

/** Whether the agent's operating mode lets this action run without approval. */
function canActWithoutApproval(mode: AgentMode, name: ActionName): boolean {
  return mode === 'autonomous' || (mode === 'guarded' && actionEntryOf(name).reversible);
}

function stored({ seq, atMs, record, hash }: JournalRow) {
  return { seq, atMs, recordJson: JSON.stringify(record), contentHash: null, hash };
}

function decisionOf(knowledge: Knowledge, call: ActionCall): Decision | undefined {
  return knowledge.decisions.get(call.actionId.slice(0, call.actionId.lastIndexOf('.')) as Decision['id']);
}

function sameSpec(action: Action, call: ActionCall): boolean {
  return JSON.stringify(action.spec) === JSON.stringify(call.spec) && action.epoch === call.epoch;
}

/** Whether the engine has listed less than half of the instances for long enough that the agent must have noticed. */
function inventoryIsGone({ truth, clock, state }: SimWorld): boolean {
  const seenByMs = clock.nowMs() - 5_000;
  const all = [...state.instances.values()].filter(({ vacant }) => !vacant).length;
  return truth.faults.some(
    ({ fault, state: faultState }) =>
      fault.kind === 'telemetry-lost' &&
      2 * Math.round(all * (1 - Number(fault.params.inventoryLost))) < all &&
      fault.atMs < seenByMs &&
      faultState === 'live' &&
      state.effects.holds({ kind: 'cluster', id: state.id }, 'inventoryLost', fault.id),
  );
}
