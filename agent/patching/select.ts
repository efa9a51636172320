import { hash } from 'node:crypto';
import {
  type HostPackages,
  type PendingUpdate,
  packageChangesMax,
  patchUrgencies,
} from '../../model/patching/patch.ts';
import { type PlannedUpdate, packageVersionKey, type Rollout, type RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { lastRollout } from '../knowledge/rollouts.ts';
import { findHostPackages, replicaGroupsOnHost, whyNotInstallable } from '../monitor/hosts.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { isSelectedForPatching } from '../policy/patching-schema.ts';
import type { PatchingContext } from './state.ts';
import { type RetryableRolledBackUpdate, retryableRolledBackUpdates } from './suspects.ts';
import { scheduleRollout } from './timing.ts';
import { expectedUndone, whyNoReboot } from './undone.ts';

/** Which package versions to try again although they were rolled back before: all, none, or those in the set. */
type Retry = boolean | ReadonlySet<string>;

/** Why an update is not due; null if it is. */
function exclusionReason(
  { settings, agent, nowMs }: PatchingContext,
  update: PendingUpdate,
  retry: Retry,
): Statement | null {
  const { updates, urgency, packages, minAge, minAgeExploited = minAge } = settings;
  if (update.held) return statement('package-held');
  if (!isSelectedForPatching(update.package, packages))
    return statement('excluded-from-patching', { name: update.package });
  const harmedIn = agent.knowledge.badVersions.get(packageVersionKey(update));
  const isRetried = typeof retry === 'boolean' ? retry : retry.has(packageVersionKey(update));
  if (harmedIn !== undefined && !isRetried) return statement('version-did-harm', { rollout: harmedIn });
  if (updates === 'security' && !update.security) return statement('not-a-security-update');
  if (patchUrgencies.indexOf(update.urgency) < patchUrgencies.indexOf(urgency))
    return statement('below-urgency', { urgency });
  const dueAtMs = update.firstSeenAtMs + (update.urgency === 'critical' ? Math.min(minAge, minAgeExploited) : minAge);
  return nowMs < dueAtMs ? statement('update-too-new', { dueAtMs }) : null;
}

/**
 * Each pending update of a host, with the reason if it is excluded. Updates from one source package are installed
 * together or not at all.
 */
export function evaluatePendingUpdates(step: PatchingContext, packages: HostPackages, retry: Retry) {
  const { nodeId, updates } = packages;
  const isHostSelected = isSelectedForPatching(nodeId, step.settings.hosts);
  return [...Map.groupBy(updates, ({ sourcePackage }) => sourcePackage).values()].flatMap((siblings) => {
    const reasons = siblings.flatMap(
      (update) => exclusionReason(step, update, retry) ?? whyNotInstallable(packages, update.isKernel) ?? [],
    );
    const isWanted = ({ code }: Statement) => code !== 'not-a-security-update' && code !== 'below-urgency';
    const ofSiblings = reasons.length === siblings.length ? reasons[0]! : (reasons.find(isWanted) ?? null);
    const why = isHostSelected ? ofSiblings : statement('excluded-from-patching', { name: nodeId });
    return siblings.map((update) => ({ update, why }));
  });
}

/** The due updates, most urgent first, up to the limit for one action. */
function dueUpdates(step: PatchingContext, packages: HostPackages, retry: Retry): PendingUpdate[] {
  if (!indexInventory(step.inventory).nodes.has(packages.nodeId)) return [];
  return evaluatePendingUpdates(step, packages, retry)
    .flatMap(({ update, why }) => (why === null ? update : []))
    .sort((a, b) => b.priority - a.priority || compare(a.package, b.package))
    .slice(0, packageChangesMax);
}

/**
 * The package updates that are due on each host. If none are, picks one package from an earlier rolled-back rollout to
 * retry on its own.
 */
export function dueUpdatesByHost(
  step: PatchingContext,
  retry: boolean,
): { due: Map<string, PendingUpdate[]>; suspect?: RetryableRolledBackUpdate } {
  const dueWith = (retried: Retry) =>
    new Map(step.inventory.hostPackages?.map((one) => [one.nodeId, dueUpdates(step, one, retried)]));
  const due = dueWith(retry);
  if (due.values().some(({ length }) => length > 0)) return { due };
  for (const suspect of retryableRolledBackUpdates(step)) {
    const alone = dueWith(suspect.versions);
    if (alone.get(suspect.canary)?.length) return { due: alone, suspect };
  }
  return { due };
}

const compare = (a: string, b: string) => Number(a > b) - Number(a < b);

/** Drafts a rollout of all due updates without journaling it; null if none are due. */
export function draftPatchRollout(step: PatchingContext, earliestMs: number, retry = false): Rollout | null {
  const { agent, nowMs, settings } = step;
  const { due, suspect } = dueUpdatesByHost(step, retry);
  const all = [...due].flatMap(([nodeId, updates]) => draftRolloutHost(step, nodeId, updates) ?? []);
  const hosts = inWaves(inOrder(all, suspect?.canary));
  if (hosts.length === 0) return null;
  return {
    type: 'rollout',
    id: `R-${Number(lastRollout(agent.knowledge)?.id.slice('R-'.length) ?? 0) + 1}`,
    atMs: nowMs,
    state: 'planned',
    why: rolloutSummary(hosts),
    planHash: rolloutPlanHash(hosts),
    plannedAtMs: nowMs,
    ...scheduleRollout(step, hosts, earliestMs),
    startedBy: null,
    ignoresWindow: false,
    soakMs: settings.soak,
    approvalId: null,
    badVersions: [],
    ...(suspect && { suspectOf: suspect.harmedIn }),
    endedAtMs: null,
    hosts,
  };
}

function rebootOf(
  step: PatchingContext,
  packages: HostPackages,
  updates: readonly PlannedUpdate[],
): RolloutHost['reboot'] {
  if (updates.some(({ needsReboot }) => needsReboot)) return packages.allows?.reboot === false ? 'never' : undefined;
  if ((updates.length === 0 && !packages.isRebootDue) || whyNoReboot(step, packages) !== null) return undefined;
  return packages.isRebootDue ? 'due' : 'if-due';
}

/** The host's part in a new rollout; null if it has none. */
export function draftRolloutHost(
  step: PatchingContext,
  nodeId: string,
  due: readonly PendingUpdate[],
): RolloutHost | null {
  const { nodes, instances } = indexInventory(step.inventory);
  const node = nodes.get(nodeId);
  const updates = due.map(plannedOf);
  const packages = findHostPackages(step.inventory, nodeId)!;
  const reboot = rebootOf(step, packages, updates);
  if (node === undefined || (updates.length === 0 && reboot === undefined)) return null;
  const host: RolloutHost = {
    nodeId,
    zoneId: node.zoneId,
    wave: 0,
    isLeader: replicaGroupsOnHost(step.inventory, nodeId).some(
      ({ leaderId }) => instances.get(leaderId ?? '')?.nodeId === nodeId,
    ),
    updates,
    ...(reboot && { reboot }),
    ...(step.settings.restartServices && { restartsServices: true }),
    ...knownRollbackOf(step, nodeId, updates),
    state: 'pending',
    sinceMs: step.nowMs,
    why: null,
    decisionIds: [],
    attempts: 0,
    beganAtMs: null,
    patchedAtMs: null,
    watched: {},
  };
  return { ...host, undone: expectedUndone(step, host, packages) };
}

/** A fetch may find more updates without a rollback. */
function knownRollbackOf({ inventory }: PatchingContext, nodeId: string, updates: readonly PlannedUpdate[]) {
  const known = findHostPackages(inventory, nodeId)?.irreversible ?? [];
  const irreversible = updates
    .map((one) => one.package)
    .filter((name) => known.includes(name))
    .sort();
  return irreversible.length === 0 ? { canRollBack: true } : { canRollBack: false, irreversible };
}

function plannedOf({ sourcePackage, held, priority, cves, epss, ...planned }: PendingUpdate): PlannedUpdate {
  return planned;
}

/**
 * Orders hosts for patching: the canary first, then followers before leaders, zone by zone. Within a zone, hosts with
 * more updates come first, so that a bad version shows early.
 */
function inOrder(hosts: readonly RolloutHost[], canary: string | undefined): RolloutHost[] {
  return hosts.toSorted(
    (a, b) =>
      Number(b.nodeId === canary) - Number(a.nodeId === canary) ||
      Number(a.isLeader) - Number(b.isLeader) ||
      compare(a.zoneId, b.zoneId) ||
      b.updates.length - a.updates.length ||
      compare(a.nodeId, b.nodeId),
  );
}

/**
 * Splits the hosts into batches (waves) of 1, 2, 4 and so on. A batch never spans two zones, or mixes followers and
 * leaders.
 */
function inWaves(hosts: readonly RolloutHost[]): RolloutHost[] {
  let [wave, size] = [0, 0];
  return hosts.map((host, i) => {
    const before = hosts[i - 1] ?? host;
    if (size >= 2 ** wave || before.zoneId !== host.zoneId || before.isLeader !== host.isLeader)
      [wave, size] = [wave + 1, 0];
    size += 1;
    return { ...host, wave };
  });
}

/** What is planned for a host, as texts to compare. */
export const plannedWorkOf = ({
  updates,
  reboot,
  restartsServices,
}: Pick<RolloutHost, 'updates' | 'reboot' | 'restartsServices'>): string[] => [
  ...updates.map((one) => `${packageVersionKey(one)} ${one.installed} ${one.needsReboot}`).sort(),
  ...(reboot ? [`reboot ${reboot}`] : []),
  ...(restartsServices ? ['restart services'] : []),
];

/** Hash of everything that an approver agrees to. */
export function rolloutPlanHash(hosts: readonly RolloutHost[]): string {
  const agreed = hosts.map(({ nodeId, wave, canRollBack, irreversible, ...work }) => [
    nodeId,
    wave,
    plannedWorkOf(work),
    irreversible ?? canRollBack,
  ]);
  return hash('sha256', JSON.stringify(agreed), 'hex');
}

/** The rollout's first three package versions and the number of further ones, for display. */
export function rolloutVersionsPreview(hosts: readonly RolloutHost[]) {
  const versions = [...new Set(hosts.flatMap(({ updates }) => updates.map(packageVersionKey)))];
  return { versions: versions.slice(0, 3), more: Math.max(0, versions.length - 3) };
}

export function rolloutSummary(hosts: readonly RolloutHost[]): Statement {
  const waves = new Set(hosts.map(({ wave }) => wave)).size;
  if (hosts.every(({ updates }) => updates.length === 0))
    return statement('reboots-summary', { hosts: hosts.length, waves });
  return statement('rollout-summary', { ...rolloutVersionsPreview(hosts), hosts: hosts.length, waves });
}
