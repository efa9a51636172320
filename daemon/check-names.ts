import type { Integration, IntegrationCheckFinding } from '../agent/integration.ts';
import { teamDeclaredSlos } from '../agent/monitor/domains.ts';
import { allEntities, findEntities } from '../agent/monitor/find-entities.ts';
import { isInInventory } from '../agent/monitor/inventory-index.ts';
import { stageRefKey } from '../agent/monitor/pipeline/link-stages.ts';
import type { Pipeline } from '../agent/monitor/pipeline/pipeline.ts';
import { clusterNamesIn, unknownClusterNames } from '../agent/policy/lint/cluster-names.ts';
import { nearestValueHint } from '../agent/policy/lint/invalid-values.ts';
import type { Policy } from '../agent/policy/policy.ts';
import type { Config } from '../config/config.ts';
import { entityKey } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { phrase, t } from '../model/messages/language.ts';
import { isSloNamed, type Slo } from '../model/slo.ts';
import { escapeForDisplay } from '../model/text.ts';
import { callBudget } from '../net/call-budget.ts';
import { readFirstInventories } from './check-members.ts';
import { configuredIntegrations, integrationContextOf } from './open-integrations.ts';
import { systemTime } from './system-clock.ts';

/** Checks that what the policy and the SLOs name exists in the cluster. Reads the cluster only if they name anything. */
export async function checkClusterNames(
  config: Config,
  policy: Policy | null,
  integrations: readonly Integration[],
): Promise<IntegrationCheckFinding[]> {
  const configured = configuredIntegrations(config, integrations);
  const sources = configured.filter(({ integration }) => integration.owns.length > 0);
  const namedSlos = [policy?.limits.errorBudget?.slo ?? [], policy?.patching?.slos ?? []].flat();
  const hasNames = config.slos.length + namedSlos.length > 0 || (policy !== null && clusterNamesIn(policy).length > 0);
  if (!hasNames || sources.length === 0) return [];
  const calls = callBudget(config.ownLimits.callsPerMinute, systemTime.clock);
  const context = integrationContextOf(config, { ...systemTime, calls });
  const { inventory, rawParts, pipeline } = await readFirstInventories(configured, sources, sources, context);
  const unknown = inventory && [
    ...(policy === null ? [] : unknownClusterNames(policy, inventory)),
    ...unknownSloEntities(config, inventory, pipeline),
    ...unknownSloIds(namedSlos, [...config.slos, ...teamDeclaredSlos(inventory)]),
  ];
  const late = sources.find(({ entry }) => !rawParts.has(entry.name));
  if (unknown?.length === 0) return [];
  if (unknown !== null && late === undefined) return unknown.map(({ message, hint }) => warning(message, hint));
  const says = t`not checked: no inventory from ${(late ?? sources[0]!).entry.name}`;
  return [warning(says, t`check that it is reachable, then run homeostat doctor again`)];
}

function warning(says: string, fix: string): IntegrationCheckFinding {
  return { result: 'WARN', what: phrase('names'), says: escapeForDisplay(says), fix: escapeForDisplay(fix) };
}

function unknownSloIds(named: readonly string[], slos: readonly Slo[]): { message: string; hint: string }[] {
  const ids = slos.map(({ id }) => id);
  return named
    .filter((name) => !ids.some((id) => isSloNamed(id, name)))
    .map((name) => ({
      message: t`the policy names the SLO ${name}, which \`slos\` does not define`,
      hint: nearestValueHint(name, ids),
    }));
}

function unknownSloEntities(
  { slos }: Config,
  inventory: Inventory,
  pipeline: Pipeline,
): { message: string; hint: string }[] {
  return slos.flatMap(({ id, entity }) => {
    if (isInInventory(entity, inventory) || findEntities(inventory, entityKey(entity)).length === 1) return [];
    if (pipeline.findForSlo(entity).length === 1) return [];
    const known =
      entity.kind === 'resource'
        ? pipeline.nodes.map(({ stage }) => stageRefKey(stage))
        : allEntities(inventory).flatMap((one) => (one.kind === entity.kind ? [one.id] : []));
    return [
      { message: t`SLO ${id}: the cluster has no ${entityKey(entity)}`, hint: nearestValueHint(entity.id, known) },
    ];
  });
}
