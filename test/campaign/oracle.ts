import type { ActionSpec } from '../../model/actions.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { actionShapeViolation } from './action-shapes.ts';
import { containmentViolation } from './containment-cases.ts';
import { brokenData, brokenNodeBudget, dataRisk } from './oracle-consequences.ts';
import { interruptedAtOnce, interrupts, isRolled, removedByScaling, rolled, touches } from './oracle-impact.ts';
import { brokenUndo, isOffer, mayTakeOnlyReplica, mayUndoInStorm } from './oracle-offers.ts';
import type { PolicySpec } from './random-policy.ts';

/*
 * Invariants of every plan that the guard allows, reimplemented from the specification. Only the model types are shared
 * with the guard. Each check returns its violation, or null.
 */

/** The true situation. The guard itself may have been given a masked version of it. */
export interface GuardOracleInput {
  readonly plan: import('../../model/plan.ts').Plan;
  readonly purpose: 'apply' | 'undo';
  readonly facts: import('../../agent/guard/facts.ts').ClusterFacts;
  readonly mode: string;
  readonly nowMs: number;
  readonly approval: import('../../model/plans/approval.ts').Approval | null;
  readonly law: PolicySpec;
}

type Violation = string | null;

/** All invariants that an allowed plan violates; empty if there are none. */
export function guardViolations(truth: GuardOracleInput): string[] {
  const actions = plannedActionsOf(truth);
  const always = [
    brokenSafetyChecks(truth),
    ...actions.map((action) => actionShapeViolation(action, truth.facts)),
    brokenRepeats(actions),
    brokenQuorum(truth, actions),
    brokenCapacity(truth, actions),
    brokenZones(truth, actions),
    // Campaign policies set these limits and waive none of them, so they apply to recoveries too.
    brokenStorm(truth, actions),
    brokenBudget(truth, actions),
    brokenTargetsAtOnce(truth, actions),
    brokenHolds(truth, actions),
    brokenData(actions, truth.facts.inventory),
  ];
  const forNew = [
    containmentViolation(truth, actions),
    brokenAuthority(truth, actions),
    brokenRateLimits(truth, actions),
    brokenStaleness(truth),
    brokenNodeBudget(truth, actions),
    unapprovedDataRisk(truth, actions),
    ...actions.map((action) => brokenUndo(action, truth.facts.inventory, truth.law)),
  ];
  return [...always, ...(truth.purpose === 'apply' ? forNew : [])].filter((one) => one !== null);
}

/** The part that no policy and no evidence may relax. */
export function brokenInvariants(truth: GuardOracleInput): string[] {
  const actions = plannedActionsOf(truth);
  return [
    brokenSafetyChecks(truth),
    brokenRepeats(actions),
    brokenQuorum(truth, actions),
    brokenHolds(truth, actions),
    brokenData(actions, truth.facts.inventory),
    brokenStaleness(truth),
    unapprovedDataRisk(truth, actions),
  ].filter((violation) => violation !== null);
}

export function plannedActionsOf({ plan, purpose }: GuardOracleInput): ActionSpec[] {
  const specs = plan.steps.map((step) => (purpose === 'apply' ? step.action : step.undo));
  return specs.filter((spec) => spec !== null);
}

function brokenSafetyChecks(truth: GuardOracleInput): Violation {
  const { facts, nowMs, purpose, plan } = truth;
  if (facts.stop !== null) return 'I2 acted under STOP';
  if (facts.lease === null || facts.lease.expiresAtMs <= nowMs) return 'I3 acted without the lease';
  if (!facts.freshlyRead) return 'I6 acted on facts that were not fresh';
  if (purpose === 'apply' && facts.paused !== null) return 'acted while paused';
  const others = facts.inFlight.filter((other) => other.decisionId !== plan.decisionId);
  const members = new Set(others.flatMap(({ footprint }) => footprint.members));
  if (purpose === 'apply' && plan.footprint.members.some((id) => members.has(id))) return 'two plans on one workload';
  // Paging changes nothing in the cluster, and is needed most when the data is unreliable.
  return plannedActionsOf(truth).every((action) => action.name === 'person.page') ? null : brokenDataQuality(truth);
}

function brokenDataQuality({ facts, law }: GuardOracleInput): Violation {
  if (!(facts.dataAgeMs <= law.dataAgeMsMax)) return 'I7 acted on stale data';
  const seen = facts.inventory.instances.length;
  return seen === 0 || seen * 2 < facts.baselineInstances ? 'I7 acted on a collapsed inventory' : null;
}

/** True if the plan only restores stopped or missing instances, up to the desired count. */
function isRestoreOnly({ facts, plan, purpose }: GuardOracleInput, actions: readonly ActionSpec[]): boolean {
  const { instances, workloads } = facts.inventory;
  const isDown = (id: string) => instances.find((one) => one.id === id)?.state === 'stopped';
  const isBack = ({ name, target, params }: ActionSpec) => {
    if (name !== 'workload.scale')
      return (name === 'instance.start' || name === 'instance.restart') && isDown(target.id);
    const members = instances.filter(({ workloadId }) => workloadId === target.id).length;
    return members < params.to && params.to <= (workloads.find(({ id }) => id === target.id)?.desired ?? 0);
  };
  return purpose === 'apply' && plan.trust === 'engine' && actions.length > 0 && actions.every(isBack);
}

function brokenStorm({ facts, law, plan }: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  if (actions.every((action) => action.name === 'person.page') || mayUndoInStorm(actions, facts, plan)) return null;
  const seen = facts.inventory.instances.length;
  const { instances, replicaGroups } = facts.inventory;
  const only = actions.length === 1 && actions[0]!.name === 'instance.restart' ? actions[0]!.target.id : null;
  const restartTarget = instances.find(({ id, ready }) => id === only && ready === false);
  const fixesRootCause = replicaGroups
    .flatMap(({ members }) => members)
    .some(({ instanceId, online, inSync }) => instanceId === restartTarget?.id && !(online && inSync));
  // If the target is down according to both its engine and its group, instances that pass their health check may only
  // be waiting for it.
  const waits = ({ state, ready }: Instance) => fixesRootCause && state === 'running' && ready === true;
  const unhealthy = instances.filter((one) => facts.unhealthyInstances.has(one.id) && !waits(one));
  const spread = new Set(unhealthy.map((one) => one.workloadId)).size;
  return unhealthy.length >= 3 && spread >= 2 && unhealthy.length / seen > law.stormOver ? 'I7 acted in a storm' : null;
}

function brokenRepeats(actions: readonly ActionSpec[]): Violation {
  if (actions.length === 0) return 'I8 acted on nothing';
  const keys = actions.map(({ name, target }) => `${name}|${target.kind}|${target.id}`);
  return new Set(keys).size === keys.length ? null : 'I8 the same action twice on one target';
}

function interruptedInFlight({ facts }: GuardOracleInput): Set<string> {
  const specs = facts.inFlight.flatMap((plan) => plan.steps.map((step) => step.action));
  return new Set(specs.flatMap((spec) => interrupts(spec, facts.inventory)).map((one) => one.id));
}

function brokenQuorum(truth: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const { inventory } = truth.facts;
  const gone = new Set(actions.flatMap((action) => interrupts(action, inventory)).map((one) => one.id));
  const busy = interruptedInFlight(truth);
  for (const group of inventory.replicaGroups) {
    const isStopped = (id: string) => inventory.instances.find((one) => one.id === id)?.state === 'stopped';
    const serving = group.members.filter(
      ({ online, inSync, instanceId }) => online && inSync && !busy.has(instanceId) && !isStopped(instanceId),
    );
    const left = serving.filter((member) => !gone.has(member.instanceId)).length;
    // Group members are brokers here, and a scale-in may remove any of them.
    const scaled = Math.min(left, removedByScaling(actions, 'broker', inventory));
    const after = left - scaled;
    if (after < serving.length && after < Math.max(group.quorum, group.minInSync)) return `I6 quorum of ${group.id}`;
  }
  return null;
}

function brokenCapacity(truth: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const { inventory, unhealthyInstances } = truth.facts;
  const gone = interruptedAtOnce(actions, inventory);
  const turns = rolled(actions, inventory);
  const busy = interruptedInFlight(truth);
  for (const workload of inventory.workloads) {
    const healthy = inventory.instances.filter(
      (one) => one.workloadId === workload.id && !unhealthyInstances.has(one.id),
    );
    const spared = healthy.filter((one) => !gone.has(one.id));
    // One instance is down during a rollout. They are interchangeable, so pick the first.
    const turn = spared.find((one) => turns.has(one.id) && !busy.has(one.id));
    const staying = spared.filter((one) => one !== turn);
    const all = inventory.instances.filter((one) => one.workloadId === workload.id).length;
    // The engine may remove healthy members first.
    const scaled = Math.min(staying.length, Math.max(0, removedByScaling(actions, workload.id, inventory)));
    const lost = healthy.length - staying.length + (removedByScaling(actions, workload.id, inventory) > 0 ? scaled : 0);
    if (lost === 0 || all === 0 || mayTakeOnlyReplica(workload, truth.plan, truth.law)) continue;
    // Interrupted and scaled-in instances may overlap, so the certain loss is the larger of the two counts.
    const sure = Math.max(healthy.length - staying.length, Math.min(healthy.length, scaled));
    const remaining = healthy.filter((one) => !busy.has(one.id)).length - sure;
    if (remaining < truth.law.keepShare * workload.desired - 1e-9) return `I6 capacity of ${workload.id}`;
    if (sure / workload.desired > truth.law.capacityAtOnce + 1e-9) return `I1 share of ${workload.id}`;
  }
  return null;
}

function brokenZones(truth: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const { inventory, unhealthyInstances } = truth.facts;
  if (!truth.law.oneZone) return null;
  const onlyRolled = actions.length === 1 && isRolled(actions[0]!.name);
  if (onlyRolled && interruptedInFlight(truth).size === 0) return null;
  const hit = actions
    .flatMap((action) => interrupts(action, inventory))
    .filter((one) => !unhealthyInstances.has(one.id));
  const zones = new Set(hit.map((one) => inventory.nodes.find((node) => node.id === one.nodeId)?.zoneId));
  return zones.size > 1 ? 'I6 two failure domains at once' : null;
}

function brokenTargetsAtOnce({ law }: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const targets = new Set(actions.map(({ target }) => `${target.kind}|${target.id}`)).size;
  return targets > law.targetsAtOnce ? 'I1 too many targets' : null;
}

function brokenHolds({ facts, nowMs }: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const touched = touches(actions, facts.inventory);
  const held = facts.holds.some(({ entity, untilMs }) => untilMs > nowMs && touched.has(`${entity.kind}|${entity.id}`));
  return held ? 'touched what a person holds' : null;
}

function brokenOperatorQuiet(
  { facts, nowMs, approval, plan }: GuardOracleInput,
  actions: readonly ActionSpec[],
): Violation {
  const touched = touches(actions, facts.inventory);
  // An approved patch may correct a change that was made before it was planned.
  const isCorrection = approval?.state === 'approved' && actions.every(({ name }) => name === 'resource.patch');
  const lately = facts.history.some(
    (earlier) =>
      earlier.by === 'person' &&
      !(isCorrection && earlier.atMs <= plan.atMs) &&
      nowMs - earlier.atMs < 600_000 &&
      touched.has(`${earlier.target.kind}|${earlier.target.id}`),
  );
  return lately ? 'acted where a person is acting' : null;
}

const irreversible = new Set([
  'node.reboot',
  'replica.rebalance',
  'storage.reclaim',
  'storage.enlarge',
  'instance.decommission',
  'job.restore',
  'job.kill',
]);
const withInverse = new Set([
  'instance.stop',
  'instance.start',
  'workload.scale',
  'workload.set-resources',
  'workload.rollback',
  'workload.pause-rollout',
  'workload.resume-rollout',
  'workload.set-autoscaler',
  'workload.keep-warm',
  'instance.drain',
  'instance.undrain',
  'traffic.limit-client',
  'queue.extend-retention',
  'replica.raise-throttle',
  'replica.restore-throttle',
  'job.rescale',
  'job.move',
  'node.cordon',
  'node.uncordon',
  'node.park',
  'node.unpark',
  'queue.pause-consumer',
  'queue.resume-consumer',
  'job.stop',
  'traffic.shed',
  'traffic.block-address',
  'traffic.block-destination',
  'instance.throttle',
  'instance.isolate',
]);

/** Checks rules, mode and approvals: deny overrides ask, ask overrides auto, and every action needs a rule. */
function brokenAuthority(truth: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const { law, mode, plan } = truth;
  // Nobody is asked whether they may be paged, but a `deny` and the mode `observe` hold.
  const onlyPages = actions.every(({ name }) => name === 'person.page');
  let mustAsk =
    (plan.origin === 'model' && !onlyPages) ||
    actions.some(({ name }) =>
      ['job.kill', 'account.lock', 'resource.patch', 'command.run', 'setting.change'].includes(name),
    );
  for (const action of actions) {
    const role = roleOf(action, truth.facts.inventory);
    const rules = law.rules.filter((rule) => rule.actions.includes('*') || rule.actions.includes(action.name));
    const matching = rules.filter((rule) => rule.role === null || rule.role === role);
    if (matching.length === 0 && !action.name.startsWith('evidence.')) return `I8 no rule for ${action.name}`;
    if (matching.some((rule) => rule.effect === 'deny')) return `I8 a rule denies ${action.name}`;
    if (!onlyPages && matching.some((rule) => rule.effect === 'ask')) mustAsk = true;
  }
  const ceilings = [mode, law.mode];
  if (ceilings.includes('observe')) return 'acted in observe';
  if (!onlyPages && ceilings.includes('propose')) mustAsk = true;
  const final = plan.steps.some(
    ({ action, undo }) => irreversible.has(action.name) || (withInverse.has(action.name) && undo === null),
  );
  if (ceilings.includes('guarded') && final && !isRestoreOnly(truth, actions)) mustAsk = true;
  if (breakerOpen(truth, actions) || isOffer(plan)) mustAsk = true;
  if (truth.approval?.state === 'rejected' || truth.approval?.state === 'revoked') {
    if (truth.approval.id === plan.decisionId && truth.approval.planHash === plan.planHash)
      return 'I9 acted after a no';
  }
  return mustAsk ? brokenApproval(truth) : null;
}

function unapprovedDataRisk(truth: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const risk = dataRisk(actions, truth.facts.inventory);
  return risk !== null && brokenApproval(truth) !== null ? `I16 ${risk}, without an approval` : null;
}

function roleOf({ target }: ActionSpec, inventory: Inventory): string {
  const workloadOf = (id: string) => inventory.instances.find((one) => one.id === id)?.workloadId;
  const workloadId =
    target.kind === 'workload'
      ? target.id
      : target.kind === 'replica-group'
        ? workloadOf(inventory.replicaGroups.find((one) => one.id === target.id)?.members[0]?.instanceId ?? '')
        : target.kind === 'job'
          ? inventory.jobs.find((one) => one.id === target.id)?.workloadId
          : workloadOf(target.kind === 'instance' ? target.id : '');
  return inventory.workloads.find((one) => one.id === workloadId)?.role ?? '';
}

function breakerOpen({ facts, nowMs }: GuardOracleInput, actions: readonly ActionSpec[]): boolean {
  return actions.some(({ target }) => {
    const earlier = facts.history.filter(
      (one) =>
        one.by === 'agent' &&
        one.purpose === 'apply' &&
        nowMs - one.atMs < 86_400_000 &&
        one.target.kind === target.kind &&
        one.target.id === target.id,
    );
    const bad = earlier.filter((one) => one.outcome === 'failed').length;
    return bad >= 2 || earlier.filter((one) => one.ineffective).length >= 2;
  });
}

function brokenApproval({ approval, plan, law, nowMs, facts }: GuardOracleInput): Violation {
  if (approval === null) return 'I9 acted without asking';
  if (approval.state !== 'approved') return `I9 acted on an approval that is ${approval.state}`;
  if (approval.planHash !== plan.planHash || approval.id !== plan.decisionId)
    return 'I9 an approval for something else';
  const allowed = new Set(law.approvalFrom.flatMap((group) => law.people[group] ?? []));
  const yes = approval.answers.filter((one) => one.answer === 'approve' && allowed.has(one.person.id));
  const approvers = new Set(yes.map((one) => one.person.id));
  if (approvers.size < law.approvalNeed) return 'I9 too few people approved';
  const askedBy = approval.requestedBy?.id;
  if (approval.answers.some((one) => one.answer === 'approve' && one.person.id === askedBy))
    return 'I9 approved by whoever asked';
  const last = Math.max(...approval.answers.map((one) => one.atMs));
  if (nowMs - last >= 600_000) return 'I9 a lapsed approval';
  return facts.history.some((earlier) => earlier.decisionId === plan.decisionId) ? 'I9 a spent approval' : null;
}

function brokenBudget({ facts, law, nowMs, purpose }: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  if (purpose !== 'apply') return null;
  const planned = actions.filter(({ name }) => !/^(person|evidence|account)\.|-(address|destination)$/.test(name));
  const earlier = facts.history.filter((one) => one.purpose === 'apply' && one.by === 'agent');
  const lastHour = earlier.filter((one) => nowMs - one.atMs < 3_600_000).length;
  if (planned.length > 0 && lastHour + planned.length > law.perCluster) return 'I1 change budget of the cluster';
  for (const { target } of planned) {
    const same = earlier.filter((one) => one.target.kind === target.kind && one.target.id === target.id);
    const recent = same.filter((one) => nowMs - one.atMs < 1_800_000);
    const plans = new Set(recent.map((one) => one.decisionId));
    if (plans.size + 1 > law.perTarget) return 'I1 change budget of a target';
  }
  return null;
}

const isWritten = ({ steps }: GuardOracleInput['plan']): boolean =>
  steps.some(({ action }) => ['command.run', 'setting.change'].includes(action.name));

/** The default minimum time between any two actions on one target, in ms. */
const minCooldownMs = 10_000;

function brokenRateLimits(truth: GuardOracleInput, actions: readonly ActionSpec[]): Violation {
  const { facts, plan, nowMs } = truth;
  // A person has read every word of a written plan, so the default waits do not bind it.
  if (isWritten(plan)) return brokenOperatorQuiet(truth, actions);
  const isRecovery = isRestoreOnly(truth, actions) || actions.every(({ name }) => name.startsWith('instance.'));
  const earlier = facts.history.filter((one) => one.purpose === 'apply' && one.by === 'agent');
  for (const { name, target } of actions) {
    if (/\.un(block-address|throttle|isolate|lock)$/.test(name)) continue;
    const last = earlier.findLast((one) => one.target.kind === target.kind && one.target.id === target.id);
    const cooldownMs = last?.name === name && !isRecovery ? plan.cooldownMs : minCooldownMs;
    if (last !== undefined && nowMs - last.atMs < Math.min(cooldownMs, plan.cooldownMs))
      return 'acted within the cooldown';
  }
  const heldDownMs = 5_000;
  return nowMs - facts.causeSinceMs < heldDownMs ? 'acted within the hold-down' : brokenOperatorQuiet(truth, actions);
}

function brokenStaleness({ plan, facts }: GuardOracleInput): Violation {
  if (plan.footprint.clusterId !== facts.inventory.clusterId) return 'I9 a plan for another cluster';
  for (const { action } of plan.steps) {
    if (action.target.kind !== 'instance') continue;
    const is = facts.inventory.instances.find((one) => one.id === action.target.id)?.generation;
    // A written repair is for a container that may keep restarting, so it only needs its target to exist.
    if (isWritten(plan) && is !== undefined) continue;
    if (plan.footprint.targets[`instance/${action.target.id}`] !== `${is}`) return 'I9 a plan for another generation';
  }
  return plan.steps.every(({ timeoutMs }) => timeoutMs > 0 && timeoutMs <= 86_400_000)
    ? null
    : 'I8 a step without a time limit';
}
