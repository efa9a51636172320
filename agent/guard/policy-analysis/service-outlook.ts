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
import { grantsTrials } from '../../policy/grants-trials.ts';
import { readsEvidence } from '../rules.ts';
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
  /** Its work or its demand is not measured, so the rules notice this fault only if a replica exits or is not ready. */
  readonly needsCrash?: true;
}

const texts = {
  proven: phrase('once the fault is proven'),
  orTrial: phrase('{0}, or as a trial while work is harmed'),
  trial: phrase('as a trial while work is harmed'),
  crash: phrase('if the new version crashes or fails its health check'),
  kill: phrase('if a replica is killed at its memory limit'),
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
  const isTried = tried?.effect === 'auto';
  const { effect, rule, condition } = isTried ? tried : (lack && boundWith('none')) || proven;
  if (!isTried && lack && effect !== proven.effect) return { effect, why: lack };
  if (effect !== 'auto' && (scope.mode === 'observe' || (scope.mode === 'propose' && effect === 'ask')))
    return { effect, why: templated(phrase('the mode is {0}'), scope.mode) };
  const needsProof = scope.policy.rules.some(({ id, evidence }) => id === rule && evidence === 'proven');
  const needsCrash = needsProof && effect === 'auto' && prospects?.needsCrash === true;
  const proof = needsCrash ? templated(kind === 'regression' ? texts.crash : texts.kill) : templated(texts.proven);
  const trial = lack || proven.effect !== 'auto' ? templated(texts.trial) : templated(texts.orTrial, proof);
  const by = isTried ? trial : needsProof ? proof : templated(phrase('by {0}'), rule);
  return {
    effect,
    ...(needsCrash && { needsCrash }),
    why: effect === 'auto' && condition !== null ? templated(phrase('{0}, if {1}'), by, condition) : by,
  };
}
