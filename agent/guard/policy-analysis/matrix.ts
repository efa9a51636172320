import type { ActionName, ActionSpec } from '../../../model/actions.ts';
import { type EntityKind, entityKey } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { executingIntegrationOf } from '../../monitor/owners.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { actionTypesOf } from '../../policy/custom-actions.ts';
import { policyOfTeam } from '../../policy/domain-policy.ts';
import { equalsAnyOf, negationOf } from '../../policy/lint/formula.ts';
import { policyOfPlatform } from '../../policy/platform-policy.ts';
import { prospectsOf } from '../evidence/prospects.ts';
import { measuresOf } from '../evidence/stateless.ts';
import type { AgentStateForGuard } from '../guard.ts';
import { type EffectBound, effectBoundOf, type PolicyProvision } from './effect-bound.ts';
import { conjunction, formulaText, oneOfAtom } from './formula.ts';
import { type CellPart, type MatrixCluster, rowsOfAnyCluster, rowsOfCluster } from './matrix-rows.ts';
import { variablesReadBy } from './partial-condition.ts';
import { type PoliciesInForce, policyProvisions } from './policy-provisions.ts';

export interface PolicyScope extends PoliciesInForce {
  readonly cluster: MatrixCluster | null;
}

export interface PolicyCell extends EffectBound {
  /** The id of a workload, which includes its instances, or a key such as `node/node-1`. */
  readonly target: string;
  readonly action: ActionName;
  readonly kind: EntityKind;
}

/** Null before the first inventory. */
export function livePolicyScope({ guard, monitor }: Pick<AgentStateForGuard, 'guard' | 'monitor'>): PolicyScope | null {
  const { inventory, integrations, parts } = monitor;
  if (inventory === null) return null;
  const scope = { monitor, topology: topologyOf(inventory), nowMs: Math.max(...Object.values(inventory.observedAtMs)) };
  // Whether an integration sees a target takes a linear search, and is the same for all of its actions.
  const seen = integrations.map(() => new Map<string, boolean>());
  const canBeDone: MatrixCluster['canBeDone'] = (name, target) =>
    integrations.some((one, index) => {
      if (!one.actions.includes(name)) return false;
      const sees = () =>
        executingIntegrationOf({ integrations: [one], parts }, { name, target } as ActionSpec) !== null;
      return target === null || cached(seen[index]!, entityKey(target), sees);
    });
  return {
    policy: guard.policy,
    mode: guard.mode,
    platformLimits: guard.platformLimits,
    cluster: {
      inventory,
      canBeDone,
      prospectsOf: (kind, id) => prospectsOf(kind, id, scope, measuresOf(id, scope)),
    },
  };
}

function cached<Value>(cache: Map<string, Value>, key: string, compute: () => Value): Value {
  if (!cache.has(key)) cache.set(key, compute());
  return cache.get(key)!;
}

/** The most that the policies permit (ADR 52). Which cells exist, and their order, depends on the cluster alone. */
export function policyCells(scope: PolicyScope): PolicyCell[] {
  const bounds = new Map<string, EffectBound>();
  const rows = scope.cluster === null ? rowsOfAnyCluster() : rowsOfCluster(scope.cluster, instanceKeyUnder(scope));
  const actions = actionTypesOf(scope.policy);
  return rows.flatMap(({ target, kind, partsOf }) =>
    actions.flatMap((action) => {
      const parts = partsOf(action);
      if (parts.length === 0) return [];
      const provisions = provisionsOfParts(scope, parts);
      return {
        target,
        action: action.name,
        ...cached(bounds, provisions.map(signatureOf).join('\n'), () => effectBoundOf(provisions)),
        kind,
      };
    }),
  );
}

const signatureOf = ({ rule, effect, grants, restricts }: PolicyProvision) =>
  `${rule} ${effect} ${formulaText(grants)} ${formulaText(restricts)}`;

/** A provision that holds for only some parts gets their ids as a further condition. */
function provisionsOfParts(scope: PolicyScope, parts: readonly CellPart[]): PolicyProvision[] {
  if (parts.length === 1) return policyProvisions(scope, parts[0]!.subject);
  const unknown = parts[0]!.subject.action.target.kind === 'instance' ? 'target.id' : 'id';
  const found = parts.flatMap(({ ids, subject }) => {
    const provisions = policyProvisions(scope, subject);
    // Parts with equal provisions are one case for the solver, however many instances they have.
    const kind = provisions.map(signatureOf).join('\n');
    return provisions.map((provision) => ({ ids, kind, provision }));
  });
  const kinds = new Set(found.map(({ kind }) => kind));
  if (new Set(found.map(({ ids }) => ids)).size < parts.length) kinds.add('');
  return [...Map.groupBy(found, ({ provision }) => signatureOf(provision)).values()].map((same) => {
    const { grants, restricts, ...rest } = same[0]!.provision;
    const ids = same.flatMap((part) => part.ids);
    const own = new Set(same.map(({ kind }) => kind));
    // The solver also tries a value that is not listed. That one stands for the first kind.
    const logic = own.has(found[0]?.kind ?? '')
      ? negationOf(equalsAnyOf('part', [...kinds.difference(own)]))
      : equalsAnyOf('part', [...own]);
    const only = same.length === parts.length || oneOfAtom(unknown, ids, logic);
    return { ...rest, grants: conjunction([only, grants]), restricts: conjunction([only, restricts]) };
  });
}

/** Most policies cannot tell the instances of a workload apart, and then one stands for all. */
function instanceKeyUnder({ policy, platformLimits, cluster }: PolicyScope): (instance: Instance) => string {
  const ofTeams = (cluster?.inventory.domains ?? []).map((team) => policyOfTeam(policy, team));
  const rules = [policy, policyOfPlatform(policy, platformLimits), ...ofTeams].flatMap((one) =>
    one && 'rules' in one ? one.rules : [],
  );
  const read = new Set(rules.flatMap(({ clauses }) => clauses.flatMap(({ ast }) => variablesReadBy(ast))));
  if (read.has('target.id')) return ({ id }) => id;
  const selected = rules.flatMap(({ match }) => Object.keys(match?.labels ?? {}));
  return ({ labels }) => JSON.stringify(read.has('target.labels') ? labels : selected.map((key) => labels[key]));
}
