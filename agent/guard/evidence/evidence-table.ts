import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import type { PlanKind } from '../../../model/plans/plan-kind.ts';
import type { Topology } from '../../monitor/topology.ts';
import { type Effect, hasEffect, isUndoEffect } from '../effects.ts';
import { hasCrashed, isUntouched } from './crash.ts';
import type { Conditions } from './evidence-case.ts';
import {
  failsOrLeavesWork,
  finishesNoWork,
  hasServed,
  hostIsWell,
  logsNoProgress,
  movesNoData,
  usesNoCpu,
} from './hang.ts';
import {
  canReturn,
  dependenciesWereWell,
  isNotRedeployed,
  showsNoMigration,
  undoesAnEdit,
  wasGoodBefore,
  wentBadRightAfter,
} from './regression.ts';
import {
  growsAtMost,
  isFull,
  nodesHaveRoom,
  returnsProvenAddition,
  sizeSetBy,
  wasNotScaledDown,
} from './saturation.ts';
import { dependenciesAreWell, hasNotFailed, isDraftedFromFacts } from './shared-conditions.ts';
import { isStateless, restartsNoStore } from './stateless.ts';

interface Grant {
  readonly kind: ProvableKind;
  readonly of: PlanKind;
  /** Every action of the plan must be such a move. */
  readonly isMove: (target: Effect, topology: Topology) => boolean;
  readonly conditions: Conditions;
}

const resizes = ({ action }: Effect): boolean => sizeSetBy(action) !== undefined;

/** What the guard must measure before a move may run unattended. The first row that fits a plan is its only one. */
export const evidenceTable: readonly Grant[] = [
  {
    kind: 'crash',
    of: 'remediation',
    isMove: (target, { instances }) =>
      target.entity.kind === 'instance' &&
      hasEffect(target, 'starts', 'interrupts') &&
      instances.get(target.entity.id)?.state === 'stopped',
    conditions: {
      source: isDraftedFromFacts,
      crashed: hasCrashed,
      untouched: isUntouched,
      record: hasNotFailed('crash'),
    },
  },
  {
    kind: 'hang',
    of: 'remediation',
    isMove: (target) => ['instance', 'workload'].includes(target.entity.kind) && hasEffect(target, 'interrupts'),
    conditions: {
      source: isDraftedFromFacts,
      stateless: restartsNoStore,
      served: hasServed,
      stuck: failsOrLeavesWork,
      'no-work': finishesNoWork,
      'no-cpu': usesNoCpu,
      'no-io': movesNoData,
      'no-log': logsNoProgress,
      host: hostIsWell,
      dependencies: dependenciesAreWell,
      record: hasNotFailed('hang'),
    },
  },
  {
    kind: 'regression',
    of: 'remediation',
    isMove: isUndoEffect,
    conditions: {
      source: isDraftedFromFacts,
      stateless: isStateless,
      change: undoesAnEdit,
      'good-before': wasGoodBefore,
      'bad-after': wentBadRightAfter,
      'no-migration': showsNoMigration,
      dependencies: dependenciesWereWell,
      'first-undo': isNotRedeployed,
      experiment: canReturn,
      record: hasNotFailed('regression'),
    },
  },
  {
    kind: 'saturation',
    of: 'remediation',
    isMove: resizes,
    conditions: {
      source: isDraftedFromFacts,
      stateless: isStateless,
      full: isFull,
      'at-most-double': growsAtMost(2),
      room: nodesHaveRoom,
      'no-scale-down': wasNotScaledDown,
      record: hasNotFailed('saturation'),
    },
  },
  {
    kind: 'saturation',
    of: 'give-back',
    isMove: resizes,
    conditions: { stateless: isStateless, added: returnsProvenAddition },
  },
];
