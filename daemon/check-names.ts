import { sep } from 'node:path';
import type { Integration, IntegrationCheckFinding } from '../agent/integration.ts';
import { teamDeclaredSlos } from '../agent/monitor/domains.ts';
import { allEntities, findEntities, formatEntityCandidates } from '../agent/monitor/find-entities.ts';
import { isInInventory } from '../agent/monitor/inventory-index.ts';
import { stageRefKey } from '../agent/monitor/pipeline/link-stages.ts';
import type { Pipeline } from '../agent/monitor/pipeline/pipeline.ts';
import { clusterNamesIn, unknownClusterNames } from '../agent/policy/lint/cluster-names.ts';
import { nearestValueHint } from '../agent/policy/lint/invalid-values.ts';
import type { Policy } from '../agent/policy/policy.ts';
import type { Config } from '../config/config.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { phrase, t } from '../model/messages/language.ts';
import { isSloNamed, type Slo } from '../model/telemetry/slo.ts';
import { escapeForDisplay } from '../model/text.ts';
import { builtInPlaybooksFolder, loadConfiguredPlaybooks } from './agent-files.ts';
import { checkPlaybooksMatch } from './check-playbooks.ts';
import { type ConfiguredIntegration, configuredIntegrations } from './open-integrations.ts';
import { inventorySources, readCluster } from './read-cluster.ts';

/** Checks that what the policy, the configuration and its playbooks name exists. Reads the cluster only if they name anything. */
export async function checkClusterNames(
  config: Config,
  policy: Policy | null,
  integrations: readonly Integration[],
): Promise<IntegrationCheckFinding[]> {
  const configured = configuredIntegrations(config, integrations);
  const named = namesInConfiguration(config, configured);
  const namedSlos = [policy?.limits.errorBudget?.slo ?? [], policy?.patching?.slos ?? []].flat();
  const hasNames = named.length + namedSlos.length > 0 || (policy !== null && clusterNamesIn(policy).length > 0);
  const loaded = loadConfiguredPlaybooks(config, integrations, false);
  const own = loaded.ok ? loaded.playbooks.filter(({ file }) => !file.startsWith(builtInPlaybooksFolder() + sep)) : [];
  if ((!hasNames && own.length === 0) || inventorySources(configured).length === 0) return [];
  const { monitor, silent } = await readCluster(config, integrations);
  const { observedInventory: inventory, pipeline } = monitor;
  const unknown = inventory && [
    ...(policy === null ? [] : unknownClusterNames(policy, inventory)),
    ...unknownEntities(named, inventory, pipeline),
    ...unknownSloIds(namedSlos, [...config.slos, ...teamDeclaredSlos(inventory)]),
  ];
  const findings = unknown && [...unknown.map(toFinding), ...checkPlaybooksMatch(own, config, monitor, integrations)];
  if (findings !== null && (findings.length === 0 || silent.length === 0)) return findings;
  const says = t`not checked: no inventory from ${silent[0] ?? configured[0]?.entry.name}`;
  return [toFinding({ message: says, hint: t`check that it is reachable, then run homeostat doctor again` })];
}

interface NameProblem {
  readonly message: string;
  readonly hint: string;
  readonly result?: 'FAIL';
}

function toFinding({ message, hint, result }: NameProblem): IntegrationCheckFinding {
  return {
    result: result ?? 'WARN',
    what: phrase('names'),
    says: escapeForDisplay(message),
    fix: escapeForDisplay(hint),
  };
}

function unknownSloIds(named: readonly string[], slos: readonly Slo[]): NameProblem[] {
  const ids = slos.map(({ id }) => id);
  return named
    .filter((name) => !ids.some((id) => isSloNamed(id, name)))
    .map((name) => ({
      message: t`the policy names the SLO ${name}, which \`slos\` does not define`,
      hint: nearestValueHint(name, ids),
    }));
}

interface WrittenName {
  readonly usedBy: string;
  readonly entity: EntityRef;
}

function namesInConfiguration(
  { slos, dependencies = {}, slis = [], applications = {}, roles = {} }: Config,
  configured: readonly ConfiguredIntegration[],
): WrittenName[] {
  const workloads = (usedBy: string, ids: readonly string[]) =>
    [...new Set(ids)].map((id): WrittenName => ({ usedBy, entity: { kind: 'workload', id } }));
  return [
    ...slos.map(({ id, entity }) => ({ usedBy: `SLO ${id}`, entity })),
    ...workloads('dependencies', Object.entries(dependencies).flat(2)),
    ...workloads(
      'slis',
      slis.map(({ workload }) => workload),
    ),
    ...workloads('roles', Object.keys(roles)),
    ...workloads('applications', Object.values(applications).flat()),
    ...configured.flatMap(({ entry, integration }) => integration.namedEntities?.(entry.settings) ?? []),
  ];
}

function unknownEntities(named: readonly WrittenName[], inventory: Inventory, pipeline: Pipeline): NameProblem[] {
  return named.flatMap(({ usedBy, entity }): NameProblem[] => {
    const key = entityKey(entity);
    const found = isInInventory(entity, inventory) ? [entity] : findEntities(inventory, key);
    if (found.length === 1 || pipeline.findForSlo(entity).length === 1) return [];
    if (found.length > 1) {
      const message = t`${`${usedBy}: ${key}`} is ambiguous: it matches ${formatEntityCandidates(found)}`;
      return [{ message, hint: t`write the full id`, result: 'FAIL' }];
    }
    const aliases = inventory.aliases?.map(({ name, entity: { kind } }) => ({ kind, id: name })) ?? [];
    const known =
      entity.kind === 'resource'
        ? pipeline.nodes.map(({ stage }) => stageRefKey(stage))
        : [...allEntities(inventory), ...aliases].flatMap(({ kind, id }) => (kind === entity.kind ? id : []));
    return [
      { message: t`${usedBy}: the cluster has no ${key}`, hint: nearestValueHint(entity.id, [...new Set(known)]) },
    ];
  });
}
