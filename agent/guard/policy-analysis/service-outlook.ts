import { actionTypeOf } from '../../../model/actions.ts';
import { phrase } from '../../../model/messages/language.ts';
import {
  type GrantKind,
  type ProvableKind,
  provableActions,
  provableKinds,
} from '../../../model/plans/plan-evidence.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { VerdictEffect } from '../../../model/verdict.ts';
import { grantsTrials, readsEvidence } from '../rules.ts';
import { withEvidence } from './action-cases.ts';
import { effectBoundOf, permissiveness } from './effect-bound.ts';
import type { PolicyScope } from './matrix.ts';
import { type MatrixRow, rowsOfCluster } from './matrix-rows.ts';
import { policyProvisions } from './policy-provisions.ts';

/** What a policy says about one everyday move on one service, if the fault is as clear as it can be. */
export interface MoveOutlook {
  readonly service: string;
  readonly evidence: ProvableKind;
  readonly effect: VerdictEffect;
  readonly why: Statement;
  /** No work is counted, so an undo runs unattended only if the new version crashes or fails its health check. */
  readonly needsCrash?: true;
}

const texts = {
  proven: phrase('once the fault is proven'),
  provenOrTrial: phrase('once the fault is proven, or as a trial while work is harmed'),
  trial: phrase('as a trial while work is harmed'),
  crash: phrase('only if the new version crashes or fails its health check'),
};

export function serviceOutlooks(scope: PolicyScope): MoveOutlook[] {
  const { cluster } = scope;
  if (cluster === null) return [];
  return rowsOfCluster(cluster, ({ workloadId }) => workloadId)
    .filter(({ kind }) => kind === 'workload')
    .flatMap((row) =>
      provableKinds.map((evidence) => ({ service: row.target, evidence, ...outlookOf(row, evidence, scope) })),
    );
}

function outlookOf(
  { target, partsOf }: MatrixRow,
  kind: ProvableKind,
  scope: PolicyScope,
): Pick<MoveOutlook, 'effect' | 'why' | 'needsCrash'> {
  const boundWith = (evidence: GrantKind | 'none') =>
    provableActions[kind]
      .flatMap((name) => partsOf(actionTypeOf(name)))
      .map(({ subject }) => effectBoundOf(policyProvisions(scope, withEvidence(subject, evidence))))
      .sort((a, b) => permissiveness(b.effect) - permissiveness(a.effect))[0];
  const proven = boundWith(kind);
  if (proven === undefined) return { effect: 'deny', why: templated(phrase('no integration offers it')) };
  const prospects = readsEvidence(scope.policy) ? scope.cluster?.prospectsOf?.(kind, target) : undefined;
  const tried = prospects?.mayBeTried && grantsTrials(scope.policy) ? boundWith('trial') : undefined;
  const lack = prospects?.whyUnprovable;
  if (tried?.effect === 'auto') {
    const by = templated(lack || proven.effect !== 'auto' ? texts.trial : texts.provenOrTrial);
    return {
      effect: 'auto',
      why: tried.condition === null ? by : templated(phrase('{0}, if {1}'), by, tried.condition),
    };
  }
  const { effect, rule, condition } = (lack && boundWith('none')) || proven;
  if (lack && effect !== proven.effect) return { effect, why: lack };
  if (effect !== 'auto' && (scope.mode === 'observe' || (scope.mode === 'propose' && effect === 'ask')))
    return { effect, why: templated(phrase('the mode is {0}'), scope.mode) };
  const needsProof = scope.policy.rules.some(({ id, evidence }) => id === rule && evidence === 'proven');
  const needsCrash = needsProof && effect === 'auto' && kind === 'regression' && prospects?.isMeasured === false;
  const by = needsProof ? templated(needsCrash ? texts.crash : texts.proven) : templated(phrase('by {0}'), rule);
  return {
    effect,
    ...(needsCrash && { needsCrash }),
    why: effect === 'auto' && condition !== null ? templated(phrase('{0}, if {1}'), by, condition) : by,
  };
}
