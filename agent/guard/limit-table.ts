import { capacityPlanKinds, type PlanKind, planKinds } from '../../model/plans/plan-kind.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import type { OverridableLimit } from '../policy/policy-schema.ts';
import type { GuardContext } from './guard-input.ts';
import { checkDataSourcesAgree } from './limits/agreement.ts';
import { checkBadVersion } from './limits/bad-version.ts';
import { checkPlannedCapacity } from './limits/capacity-policy.ts';
import { checkContainment, checkEvidencePreserved } from './limits/containment.ts';
import { checkCustomProposal, checkDeclarations, checkUnknownResults } from './limits/custom-actions.ts';
import { checkCapacityAtOnce, checkFailureDomain, checkKeepHealthy, checkTargetsAtOnce } from './limits/disruption.ts';
import { checkExperiment } from './limits/experiment.ts';
import { checkFutileRestart } from './limits/futile-restart.ts';
import { checkGiveBack } from './limits/give-back.ts';
import { checkCauseLastedLongEnough } from './limits/hold-down.ts';
import { checkInterruptions, checkTerminating } from './limits/interruptions.ts';
import { checkNodeBudget } from './limits/node-budget.ts';
import { checkNodeClaims } from './limits/node-claims.ts';
import { checkNodeGroups } from './limits/nodes.ts';
import { checkManualChange, checkOperatorHolds } from './limits/operator-activity.ts';
import { checkPatching } from './limits/patching.ts';
import { checkPreflights } from './limits/preflight.ts';
import { checkCliff, checkDue, checkSecondReplica, checkVolumeMax } from './limits/prevention.ts';
import { checkAutomatedProposal, checkGraphRehearsal } from './limits/proposals.ts';
import { checkQuorum } from './limits/quorum.ts';
import { checkChangeBudgetPerCluster, checkChangeBudgetPerTarget, checkCooldown } from './limits/rate-limits.ts';
import { checkDeliberateShutdown, checkDependenciesUp, checkRecoveryPace } from './limits/recovery.ts';
import { checkResourcePatch } from './limits/resource-patch.ts';
import { checkReverts } from './limits/reverts.ts';
import { checkRunOnce } from './limits/run-once.ts';
import {
  checkAgentPaused,
  checkDataAge,
  checkEmergencyStop,
  checkFailureStorm,
  checkFreshFacts,
  checkInventoryCollapse,
  checkLease,
  checkNoOverlappingPlan,
  checkWorkloadFixable,
} from './limits/safety-checks.ts';
import { checkSharedCause } from './limits/shared-cause.ts';
import { checkStateAfter } from './limits/state-after.ts';
import {
  checkActionParameters,
  checkActionsSupported,
  checkFootprint,
  checkTargetsKnown,
  checkTargetsPresentAndDistinct,
} from './limits/targets.ts';
import {
  checkCircuitBreaker,
  checkErrorBudget,
  checkEvidenceTrust,
  checkOfferedAgain,
  checkPlanOrigin,
  checkPolicyWindows,
  checkRehearsal,
} from './limits/trust.ts';
import { checkVetoes } from './limits/vetoes.ts';
import { checkWaves } from './limits/waves.ts';
import { checkModelRisk } from './model-reply.ts';
import type { WaiverName } from './waivers.ts';

export interface Limit {
  /** The name of its check in a verdict, or of the main one if it has several. */
  readonly name: string;
  readonly check: (context: GuardContext) => GuardCheck | readonly GuardCheck[];
  /** The kinds of plan that it binds. `undo` stands for the undo of a plan of any kind. */
  readonly binds: readonly (PlanKind | 'undo')[];
  /** It is not checked again under team and platform policies, because they have no settings for it. */
  readonly ownPolicyOnly?: true;
  /** The name under which a policy may let operators override it. */
  readonly override?: OverridableLimit;
  /** It bounds what happens at once, so steps that run in turn are also judged one by one. */
  readonly inTurn?: true;
  /** It describes the moment rather than the plan, though it cannot say when that ends. */
  readonly momentary?: true;
  /**
   * What it does to a repair that the model wrote, unless the policy sets the limit itself. With any value, it spares a request
   * to read. Without one, it binds both.
   */
  readonly ifWritten?: 'binds' | 'asks' | 'passes';
  readonly waivers?: readonly WaiverName[];
}

const everything = [...planKinds, 'undo'] as const;
/** Going back is not paced. If an operator has changed an undo's target meanwhile, the executor skips that undo. */
const newChanges = planKinds.filter((kind) => kind !== 'patch-rollback');

/** Which limits bind which kind of plan. The order determines which one a verdict names as its reason. */
export const limitTable: readonly Limit[] = [
  { name: 'terminating', check: checkTerminating, binds: everything },
  { name: 'stop', check: checkEmergencyStop, binds: everything },
  { name: 'lease', check: checkLease, binds: everything },
  { name: 'targets', check: checkTargetsPresentAndDistinct, binds: everything },
  { name: 'parameters', check: checkActionParameters, binds: everything },
  { name: 'inventory', check: checkInventoryCollapse, ifWritten: 'asks', binds: everything, waivers: ['takingBack'] },
  { name: 'knownTargets', check: checkTargetsKnown, binds: everything },
  { name: 'declaration', check: checkDeclarations, binds: everything, ownPolicyOnly: true },
  { name: 'unknownResult', check: checkUnknownResults, binds: newChanges, ownPolicyOnly: true },
  { name: 'supportedActions', check: checkActionsSupported, binds: everything },
  { name: 'preflight', check: checkPreflights, binds: newChanges, ownPolicyOnly: true },
  { name: 'freshFacts', check: checkFreshFacts, binds: everything },
  { name: 'limits.dataAge', check: checkDataAge, binds: everything, momentary: true, waivers: ['takingBack'] },
  { name: 'agreement', check: checkDataSourcesAgree, binds: everything, waivers: ['takingBack'] },
  {
    name: 'limits.storm',
    check: checkFailureStorm,
    ifWritten: 'asks',
    binds: everything,
    momentary: true,
    override: 'storm',
    waivers: ['startingStopped', 'returningNode', 'undoOfFailing', 'takingBack'],
  },
  { name: 'badVersion', check: checkBadVersion, binds: ['remediation', 'proposal'], ownPolicyOnly: true },
  { name: 'limits.keepQuorum', check: checkQuorum, binds: everything },
  { name: 'objections', check: checkVetoes, binds: everything },
  {
    name: 'limits.keepHealthy',
    check: checkKeepHealthy,
    ifWritten: 'asks',
    inTurn: true,
    binds: everything,
    override: 'keepHealthy',
    waivers: ['scalingToZero', 'recovery', 'takingBack', 'proven'],
  },
  {
    name: 'limits.capacityAtOnce',
    check: checkCapacityAtOnce,
    ifWritten: 'asks',
    inTurn: true,
    binds: everything,
    override: 'capacityAtOnce',
    waivers: ['scalingToZero', 'recovery', 'takingBack', 'proven'],
  },
  {
    name: 'limits.oneFailureDomainAtATime',
    check: checkFailureDomain,
    ifWritten: 'asks',
    inTurn: true,
    binds: everything,
    override: 'oneFailureDomainAtATime',
    waivers: ['recovery', 'undoOfFailing', 'takingBack', 'proven'],
  },
  {
    name: 'limits.targetsAtOnce',
    check: checkTargetsAtOnce,
    ifWritten: 'passes',
    inTurn: true,
    binds: everything,
    override: 'targetsAtOnce',
    waivers: ['recovery', 'undoOfFailing', 'takingBack', 'proven'],
  },
  { name: 'holds', check: checkOperatorHolds, binds: everything },
  { name: 'patching', check: checkPatching, binds: everything, ownPolicyOnly: true },
  { name: 'capacity.nodes', check: checkNodeGroups, binds: everything, ownPolicyOnly: true },
  { name: 'restartRisk', check: checkInterruptions, binds: newChanges },
  { name: 'limits.sharedCause', check: checkSharedCause, ifWritten: 'passes', binds: newChanges, ownPolicyOnly: true },
  {
    name: 'futileRestart',
    check: checkFutileRestart,
    ifWritten: 'passes',
    binds: ['remediation', 'proposal'],
    ownPolicyOnly: true,
  },
  { name: 'revertible', check: checkReverts, binds: newChanges, waivers: ['proven'] },
  { name: 'modelRisk', check: checkModelRisk, binds: ['remediation'], ownPolicyOnly: true },
  { name: 'experiment', check: checkExperiment, binds: ['remediation', 'proposal'], ownPolicyOnly: true },
  { name: 'limits.resourcePatch', check: checkResourcePatch, binds: newChanges },
  { name: 'limits.volumeMax', check: checkVolumeMax, binds: newChanges },
  {
    name: 'limits.allowSurge',
    check: checkSecondReplica,
    binds: ['remediation'],
    ownPolicyOnly: true,
    waivers: ['proven'],
  },
  { name: 'runOnce', check: checkRunOnce, binds: newChanges, ownPolicyOnly: true },
  {
    name: 'stateAfter',
    check: checkStateAfter,
    binds: [...newChanges, 'undo'],
    ownPolicyOnly: true,
    waivers: ['proven'],
  },
  { name: 'containment', check: checkContainment, binds: newChanges, ownPolicyOnly: true },
  { name: 'containment.keepEvidence', check: checkEvidencePreserved, binds: newChanges, ownPolicyOnly: true },
  { name: 'graphRehearsal', check: checkGraphRehearsal, binds: ['remediation', 'proposal'], ownPolicyOnly: true },
  {
    name: 'proposal.customActions',
    check: checkCustomProposal,
    binds: ['remediation', 'proposal'],
    ownPolicyOnly: true,
  },
  { name: 'proposal', check: checkAutomatedProposal, binds: ['remediation', 'proposal'], ownPolicyOnly: true },
  { name: 'giveBack', check: checkGiveBack, binds: ['give-back'], ownPolicyOnly: true, waivers: ['proven'] },
  {
    name: 'personChange',
    check: checkManualChange,
    ifWritten: 'asks',
    binds: newChanges,
    override: 'personQuiet',
    waivers: ['proven'],
  },
  { name: 'paused', check: checkAgentPaused, binds: planKinds, momentary: true },
  { name: 'footprint', check: checkFootprint, binds: newChanges },
  { name: 'inFlight', check: checkNoOverlappingPlan, ifWritten: 'binds', binds: planKinds },
  {
    name: 'limits.changeBudget.perTarget',
    check: checkChangeBudgetPerTarget,
    ifWritten: 'passes',
    binds: newChanges,
    override: 'changeBudget',
    waivers: ['pacedByCapacity', 'pacedByRollout', 'startingStopped', 'returningNode'],
  },
  {
    name: 'limits.changeBudget.perCluster',
    check: checkChangeBudgetPerCluster,
    ifWritten: 'passes',
    binds: newChanges,
    override: 'changeBudget',
    waivers: ['pacedByCapacity', 'pacedByRollout', 'startingStopped', 'returningNode'],
  },
  { name: 'nodeClaim', check: checkNodeClaims, binds: newChanges, ownPolicyOnly: true },
  { name: 'limits.nodeDisruption', check: checkNodeBudget, binds: newChanges, override: 'nodeDisruption' },
  { name: 'cooldown', check: checkCooldown, ifWritten: 'passes', binds: newChanges, override: 'backOff' },
  {
    name: 'limits.holdDown',
    check: checkCauseLastedLongEnough,
    ifWritten: 'passes',
    binds: newChanges.filter((kind) => kind !== 'give-back'),
    override: 'holdDown',
    waivers: ['anyPatch', 'proven'],
  },
  { name: 'limits.needs', check: checkDependenciesUp, ifWritten: 'passes', binds: newChanges },
  { name: 'limits.recovery', check: checkRecoveryPace, binds: newChanges, override: 'recovery' },
  { name: 'waves', check: checkWaves, binds: ['remediation'], ownPolicyOnly: true },
  { name: 'limits.orderlyStop', check: checkDeliberateShutdown, binds: newChanges },
  {
    name: 'limits.errorBudget',
    check: checkErrorBudget,
    ifWritten: 'binds',
    binds: newChanges,
    override: 'errorBudget',
    waivers: ['recovery'],
  },
  {
    name: 'limits.fixable',
    check: checkWorkloadFixable,
    ifWritten: 'binds',
    binds: newChanges,
    override: 'fixable',
    waivers: ['startingStopped'],
  },
  {
    name: 'limits.breaker',
    check: checkCircuitBreaker,
    ifWritten: 'passes',
    binds: newChanges,
    override: 'breaker',
    waivers: ['patchUnlessOpen'],
  },
  { name: 'origin', check: checkPlanOrigin, binds: newChanges, waivers: ['proven'] },
  { name: 'offeredAgain', check: checkOfferedAgain, binds: newChanges },
  { name: 'evidence', check: checkEvidenceTrust, binds: newChanges, ownPolicyOnly: true, waivers: ['proven'] },
  { name: 'rehearsal', check: checkRehearsal, binds: newChanges, waivers: ['proven'] },
  {
    name: 'windows',
    check: checkPolicyWindows,
    binds: newChanges,
    override: 'windows',
    waivers: ['patchUnderWay', 'recovery'],
  },
  { name: 'capacity', check: checkPlannedCapacity, binds: capacityPlanKinds, ownPolicyOnly: true },
  { name: 'cliff', check: checkCliff, binds: ['remediation'], ownPolicyOnly: true },
  { name: 'due', check: checkDue, binds: ['remediation'], ownPolicyOnly: true },
];
