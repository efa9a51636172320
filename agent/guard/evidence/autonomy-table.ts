import { type ActionSpec, isCustomAction, settingsOf } from '../../../model/actions.ts';
import type { Plan } from '../../../model/plan.ts';
import type { GrantKind } from '../../../model/plans/plan-evidence.ts';
import type { PlanKind } from '../../../model/plans/plan-kind.ts';
import type { Topology } from '../../monitor/topology.ts';
import { type Effect, hasEffect, isUndoEffect } from '../effects.ts';
import { surgedWorkloadOf } from '../limits/prevention.ts';
import { hasKnownValues, hasWayBackOrIsFirstRun, interruptsNoLongTask, isAcceptedRepair } from './accepted-repair.ts';
import { hasCrashed, isUntouched } from './crash.ts';
import type { Conditions, EvidenceCase } from './evidence-case.ts';
import {
  failsOrLeavesWork,
  finishesNoWork,
  hasServed,
  hostIsWell,
  logsNoProgress,
  movesNoData,
  usesNoCpu,
} from './hang.ts';
import { replacesNoLongTask } from './long-task.ts';
import { isNotMigrating, showsNoMigration } from './migration.ts';
import {
  ignoringPredictions,
  losesNoWaitingWork,
  mayBeCopied,
  nearsStatedCliff,
  ofSecondReplica,
  othersAreReady,
  preventionHasNotFailed,
  raisesLimitThatRunsOut,
  ranAtMostOnceToday,
  repairsConsumer,
  restartsConsumer,
} from './prevention.ts';
import {
  cameBeforeHarm,
  dependenciesWereWell,
  fitsItsPeers,
  isNotRedeployed,
  isNotStillPreparing,
  undoesAnEdit,
  wasGoodBefore,
  wentBadRightAfter,
} from './regression.ts';
import {
  coresSetBy,
  growsAtMost,
  isFull,
  nodesHaveRoom,
  raisesCoresAtMost,
  returnsProvenAddition,
  sizeSetBy,
  wasNotScaledDown,
} from './saturation.ts';
import {
  dependenciesAreUp,
  dependenciesAreWell,
  harmIsConfirmed,
  hasNotFailed,
  hasTrialsLeft,
  hasWatchedLongEnough,
  isHarmMeasured,
  measuresAreConfirmed,
  otherDependenciesAreUp,
  restartsOneReplica,
} from './shared-conditions.ts';
import { isStateless, losesNoDataOnScaleIn, restartsNoStore } from './stateless.ts';
import { finishesLittleWork, outsideServicesAreWell, runsNoLongTask } from './trial-costs.ts';
import { hasWayBack, noReturnHasFailed } from './way-back.ts';

/*
 * The one answer to "may this run without a person?". A plan may if its row's `always` holds, and its `proof`, its `trial`
 * or its `prevention` does too. Each condition answers yes, no or not observed, and only yes permits. The conditions read an
 * `EvidenceCase`, which holds nothing that the language model has said. Its reply is applied afterwards, in
 * `../model-reply.ts`.
 */

export interface Row {
  /** The value of `plan.evidence` if the proof holds; `trial` for a row without one. */
  readonly kind: GrantKind;
  readonly of: PlanKind;
  /** Every action of the plan must be such a move. */
  readonly isMove: (target: Effect, topology: Topology) => boolean;
  readonly always: Conditions;
  /** What proves the fault; absent if nothing does. */
  readonly proof?: Conditions;
  /** What permits a bounded trial, where the policy grants trials; absent if the action is never tried. */
  readonly trial?: Conditions;
  /** What permits it just before a predicted failure, where the policy grants trials; absent if it prevents none. */
  readonly prevention?: Conditions;
  /** The guard's checks that would ask an approver what this row has shown. All other checks bind as they do without it. */
  readonly answers: readonly string[];
  readonly answersIfProven?: readonly string[];
}

const everyTrial: Conditions = {
  confirmed: harmIsConfirmed,
  harm: isHarmMeasured,
  outside: outsideServicesAreWell,
  bounded: hasTrialsLeft,
};
const everyPrevention: Conditions = {
  cliff: nearsStatedCliff,
  'no-waiting-work': losesNoWaitingWork,
  'twice-a-day': ranAtMostOnceToday,
  helped: preventionHasNotFailed,
  outside: outsideServicesAreWell,
};
const wayBack: Conditions = { 'way-back': hasWayBack, 'no-failed-return': noReturnHasFailed };

const checksOfTrust = ['origin', 'evidence', 'rehearsal'];
const checksOfChange = [
  ...checksOfTrust,
  'personChange',
  'stateAfter.downtime',
  'limits.keepHealthy',
  'limits.capacityAtOnce',
  'limits.targetsAtOnce',
  'limits.oneFailureDomainAtATime',
];

/** It is never tried, since only a crash shows that nobody meant the stop. */
const start: Row = {
  kind: 'crash',
  of: 'remediation',
  isMove: (target, { instances }) =>
    target.entity.kind === 'instance' &&
    hasEffect(target, 'starts', 'interrupts') &&
    instances.get(target.entity.id)?.state === 'stopped',
  always: { untouched: isUntouched, record: hasNotFailed('crash') },
  proof: { crashed: hasCrashed },
  answers: checksOfTrust,
};

const restart: Row = {
  kind: 'hang',
  of: 'remediation',
  isMove: (target) =>
    !isCustomAction(target.action) &&
    ['instance', 'workload'].includes(target.entity.kind) &&
    hasEffect(target, 'interrupts'),
  always: {
    stateless: restartsNoStore,
    watched: hasWatchedLongEnough,
    host: hostIsWell,
    record: hasNotFailed('hang'),
  },
  proof: {
    confirmed: measuresAreConfirmed,
    served: hasServed,
    stuck: failsOrLeavesWork,
    'no-work': finishesNoWork,
    'no-cpu': usesNoCpu,
    'no-io': movesNoData,
    'no-log': logsNoProgress,
    dependencies: dependenciesAreWell,
    outside: outsideServicesAreWell,
  },
  trial: {
    ...everyTrial,
    cheap: finishesLittleWork,
    'no-migration': isNotMigrating,
    'no-long-task': runsNoLongTask,
    dependencies: dependenciesAreUp,
    'one-replica': restartsOneReplica,
    'no-failed-return': noReturnHasFailed,
  },
  prevention: {
    ...everyPrevention,
    consumer: restartsConsumer,
    'no-migration': isNotMigrating,
    'no-long-task': replacesNoLongTask,
    dependencies: ignoringPredictions(dependenciesAreUp),
    'one-replica': restartsOneReplica,
    'others-ready': othersAreReady,
    'no-failed-return': noReturnHasFailed,
  },
  answers: checksOfChange,
  // The measured time without progress replaces the wait.
  answersIfProven: ['limits.holdDown'],
};

/** The restart of an only replica behind a temporary second one, which `rowOf` finds by the shape of the plan. */
const renewal: Row = {
  kind: 'trial',
  of: 'remediation',
  isMove: () => false,
  always: {
    ...restart.always,
    copy: mayBeCopied,
    room: ofSecondReplica(nodesHaveRoom),
    'no-scale-down': ofSecondReplica(wasNotScaledDown),
  },
  prevention: { ...restart.prevention },
  answers: [...checksOfChange, 'limits.allowSurge'],
};

const undo: Row = {
  kind: 'regression',
  of: 'remediation',
  isMove: isUndoEffect,
  always: {
    stateless: isStateless,
    watched: hasWatchedLongEnough,
    change: undoesAnEdit,
    'before-harm': cameBeforeHarm,
    'no-migration': showsNoMigration,
    'not-preparing': isNotStillPreparing,
    'no-long-task': replacesNoLongTask,
    peers: fitsItsPeers,
    dependencies: dependenciesWereWell,
    'first-undo': isNotRedeployed,
    ...wayBack,
    record: hasNotFailed('regression'),
  },
  proof: { confirmed: measuresAreConfirmed, 'good-before': wasGoodBefore, 'bad-after': wentBadRightAfter },
  trial: everyTrial,
  answers: [...checksOfChange, 'recentChange'],
};

const everyIncrease: Conditions = {
  stateless: isStateless,
  'no-scale-down': wasNotScaledDown,
  ...wayBack,
  record: hasNotFailed('saturation'),
};

const setsReplicas = (action: ActionSpec): boolean => settingsOf(action).replicas !== undefined;

const addReplicas: Row = {
  kind: 'saturation',
  of: 'remediation',
  isMove: ({ action }) => sizeSetBy(action) !== undefined && setsReplicas(action),
  always: { ...everyIncrease, room: nodesHaveRoom },
  proof: { confirmed: measuresAreConfirmed, full: isFull, 'at-most-double': growsAtMost(2) },
  trial: { ...everyTrial, cheap: growsAtMost(4), dependencies: dependenciesAreWell },
  answers: checksOfChange,
};

const raiseMemoryLimit: Row = {
  kind: 'saturation',
  of: 'remediation',
  isMove: ({ action }) => sizeSetBy(action) !== undefined && !setsReplicas(action),
  always: { ...everyIncrease, room: nodesHaveRoom, 'no-long-task': replacesNoLongTask },
  proof: { confirmed: measuresAreConfirmed, full: isFull, 'at-most-double': growsAtMost(2) },
  trial: { ...everyTrial, cheap: growsAtMost(4), dependencies: dependenciesAreWell },
  prevention: { ...everyPrevention, consumer: raisesLimitThatRunsOut, cheap: growsAtMost(4) },
  answers: checksOfChange,
};

const raiseCpuLimit: Row = {
  kind: 'saturation',
  of: 'remediation',
  isMove: ({ action }) => coresSetBy(action) !== undefined,
  always: { ...everyIncrease, 'no-long-task': replacesNoLongTask },
  trial: { ...everyTrial, cheap: raisesCoresAtMost(4), dependencies: dependenciesAreWell },
  answers: checksOfChange,
};

/** Only a rule that names the repair lets it run, and `homeostat review` writes that rule at the owner's word. */
const acceptedRepair: Row = {
  kind: 'trial',
  of: 'remediation',
  isMove: isAcceptedRepair,
  always: { watched: hasWatchedLongEnough, values: hasKnownValues },
  trial: {
    ...everyTrial,
    'way-back': hasWayBackOrIsFirstRun,
    'no-failed-return': noReturnHasFailed,
    'no-migration': isNotMigrating,
    'no-long-task': interruptsNoLongTask,
    dependencies: otherDependenciesAreUp,
  },
  prevention: {
    ...everyPrevention,
    consumer: repairsConsumer,
    'way-back': hasWayBackOrIsFirstRun,
    'no-failed-return': noReturnHasFailed,
    'no-migration': isNotMigrating,
    'no-long-task': replacesNoLongTask,
    dependencies: ignoringPredictions(otherDependenciesAreUp),
  },
  answers: checksOfChange,
};

const giveBack: Row = {
  kind: 'saturation',
  of: 'give-back',
  isMove: ({ action }) => sizeSetBy(action) !== undefined,
  always: { stateless: losesNoDataOnScaleIn },
  proof: { added: returnsProvenAddition },
  answers: [...checksOfChange, 'giveBack'],
};

const rows: readonly Row[] = [
  acceptedRepair,
  start,
  restart,
  undo,
  addReplicas,
  raiseMemoryLimit,
  raiseCpuLimit,
  giveBack,
];

const isRenewal = (plan: Plan, { inventory }: Topology): boolean =>
  plan.kind === renewal.of && plan.prevents !== undefined && surgedWorkloadOf(plan, inventory) !== undefined;

/** The first row that fits a plan is its only one. A plan without a row never runs alone on evidence. */
export function rowOf(plan: Plan, { targets, topology }: Pick<EvidenceCase, 'targets' | 'topology'>) {
  if (targets.length === 0) return undefined;
  if (isRenewal(plan, topology)) return renewal;
  return rows.find(({ of, isMove }) => of === plan.kind && targets.every((target) => isMove(target, topology)));
}

/** The checks that a permitted plan need not pass. */
export function checksAnsweredFor(
  plan: Plan,
  granted: GrantKind,
  { targets, topology }: Pick<EvidenceCase, 'targets' | 'topology'>,
): readonly string[] {
  if (isRenewal(plan, topology)) return renewal.answers;
  // A plan's first action changes the state of its target, so the kind that was granted tells a start from a restart.
  const row = rows.find(
    ({ kind, of, isMove, trial }) =>
      of === plan.kind &&
      (granted === 'trial' ? trial && targets.every((target) => isMove(target, topology)) : kind === granted),
  );
  return [...(row?.answers ?? []), ...(granted === 'trial' ? [] : (row?.answersIfProven ?? []))];
}
