import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import type { PlanKind } from '../../../model/plans/plan-kind.ts';
import type { Topology } from '../../monitor/topology.ts';
import { type Effect, hasEffect } from '../effects.ts';
import { hasCrashed, isUntouched } from './crash.ts';
import { type ConditionTest, dangerous, ofEachWorkload } from './evidence-case.ts';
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
  isAtMostDouble,
  isFull,
  nodesHaveRoom,
  returnsProvenAddition,
  sizeSetBy,
  wasNotScaledDown,
} from './saturation.ts';
import { dependenciesAreWell, hasNotFailed, isDraftedFromFacts } from './shared-conditions.ts';
import { holdsNoData } from './stateless.ts';

interface Grant {
  readonly kind: ProvableKind;
  readonly of: PlanKind;
  /** Every action of the plan must be such a move. */
  readonly isMove: (target: Effect, topology: Topology) => boolean;
  /** All must hold. Journals keep their names. */
  readonly conditions: Readonly<Record<string, ConditionTest>>;
}

const isStateless = ofEachWorkload(holdsNoData);
const restartsNoStore = ofEachWorkload((id, given) => {
  const result = holdsNoData(id, given);
  return isDataStore(given.topology.workloads.get(id))
    ? dangerous(result, phrase('{0}; a restart loses what it keeps only in memory'))
    : result;
});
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
    isMove: ({ sets }) => sets.version !== undefined || sets.revert?.restore === 'before',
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
      'at-most-double': isAtMostDouble,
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
