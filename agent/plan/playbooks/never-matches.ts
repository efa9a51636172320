import { isCustomActionName } from '../../../model/actions/custom-action.ts';
import type { EntityKind, EntityRef } from '../../../model/entity.ts';
import { t } from '../../../model/messages/language.ts';
import { isSloNamed, type Slo } from '../../../model/telemetry/slo.ts';
import type { Integration } from '../../integration.ts';
import { allEntities } from '../../monitor/find-entities.ts';
import type { Topology } from '../../monitor/topology.ts';
import { nearestValueHint } from '../../policy/lint/invalid-values.ts';
import { entitiesNamed, entityHasName } from './entity-names.ts';
import type { Playbook } from './playbook.ts';
import { entityMatchesRoles } from './select.ts';
import { triggerSelectsCause } from './trigger-selector.ts';

export interface Mismatch {
  readonly message: string;
  readonly hint: string;
}

export interface PlaybookSurroundings {
  readonly topology: Topology;
  readonly integrations: readonly Pick<Integration, 'kind' | 'actions'>[];
  readonly slos: readonly Slo[];
  /** Why none of these entities can have a cause; null if one can. */
  whyNotDiagnosed(cause: string, entities: readonly EntityRef[]): Mismatch | null;
}

/** The reasons why a valid playbook can never give a plan, or a verified one, in the cluster as it is now. */
export function whyPlaybookNeverMatches(playbook: Playbook, around: PlaybookSurroundings): Mismatch[] {
  const { topology } = around;
  const { names, roles } = playbook.trigger;
  const all = allEntities(topology.inventory);
  const named = all.filter((entity) => names?.some((name) => entityHasName(entity, name, topology)) ?? true);
  if (named.length === 0) return (names ?? []).map((name) => unknownName('trigger.names', name, 'workload', topology));
  const selected = named.filter(
    (entity) =>
      entityMatchesRoles(roles, entity, topology) &&
      [1, 2, 3, 4].some((severity) => triggerSelectsCause(playbook, entity, topology, severity)),
  );
  if (selected.length === 0)
    return [
      { message: t`its trigger selects nothing in the cluster`, hint: t`correct trigger.roles or trigger.match` },
    ];
  return [
    ...missingTriggers(playbook, selected, around),
    ...missingTargets(playbook, selected, topology),
    ...missingActuators(playbook, around),
    ...missingSlos(playbook, around),
  ];
}

function unknownName(key: string, name: string, kind: EntityKind, { inventory }: Topology): Mismatch {
  const ids = allEntities(inventory).flatMap((entity) => (entity.kind === kind ? entity.id : []));
  const aliases = inventory.aliases?.flatMap((alias) => (alias.entity.kind === kind ? alias.name : [])) ?? [];
  return {
    message: t`${key}: the cluster has no ${name}`,
    hint: nearestValueHint(name, [...new Set([...ids, ...aliases])]),
  };
}

/** Causes and signals are alternatives, so one that can occur is enough. */
function missingTriggers(
  { trigger }: Playbook,
  entities: readonly EntityRef[],
  around: PlaybookSurroundings,
): Mismatch[] {
  if (trigger.fallback || trigger.anyCondition || trigger.remedy) return [];
  const reasons = trigger.causes.map((cause) => around.whyNotDiagnosed(cause, entities));
  if (trigger.signals !== undefined) {
    const lacking = trigger.signals.find(
      ({ kind, metric }) =>
        kind.startsWith('slo-') && !around.slos.some((slo) => metric === null || slo.metric === metric),
    );
    const signal = [lacking?.kind, lacking?.metric].filter(Boolean).join(':');
    reasons.push(
      lacking ? { message: t`no SLO raises ${signal}`, hint: t`add one under slos: in homeostat.yaml` } : null,
    );
  }
  return reasons.every((reason) => reason !== null) ? reasons : [];
}

function missingTargets({ params, steps }: Playbook, causes: readonly EntityRef[], topology: Topology): Mismatch[] {
  return steps.flatMap(({ id, each, when }) => {
    const param = params.get(each);
    if (param?.type !== 'entities' || param.name === undefined || when !== undefined) return [];
    const { name, kind, maxItems } = param;
    // An ambiguous name means the cause's own workload.
    const own = causes.filter((cause) => entityHasName(cause, name, topology));
    const count = [...own, ...causes].slice(0, 1).flatMap((cause) => entitiesNamed(name, kind, cause, topology)).length;
    if (count === 0) return unknownName(id, name, kind === 'instance' ? 'workload' : kind, topology);
    if (count <= maxItems) return [];
    return {
      message: t`${name} has ${count} instances, but params.${each} takes ${maxItems}`,
      hint: t`raise its maxItems`,
    };
  });
}

function missingActuators(
  { trigger: { engine }, steps }: Playbook,
  { integrations }: PlaybookSurroundings,
): Mismatch[] {
  const able = integrations.filter(({ kind }) => (engine ?? kind) === kind);
  return [...new Set(steps.flatMap(({ action, when }) => (when === undefined ? action : [])))]
    .filter((action) => action !== 'person.page' && !isCustomActionName(action))
    .filter((action) => !able.some(({ actions }) => actions.includes(action)))
    .map((action) => ({
      message: t`no configured integration can run ${action} for it`,
      hint: t`check trigger.engine, or choose another action`,
    }));
}

function missingSlos({ checks, verify }: Playbook, { slos }: PlaybookSurroundings): Mismatch[] {
  const ids = slos.map(({ id }) => id);
  return [...[...checks, ...verify.expect].join('\n').matchAll(/^slo\.recovering\(["']([^"']+)["']\)$/gm)]
    .filter(([, name = '']) => !ids.some((id) => isSloNamed(id, name)))
    .map(([, name = '']) => ({
      message: t`it needs the SLO ${name}, which is not defined`,
      hint: nearestValueHint(name, ids),
    }));
}
