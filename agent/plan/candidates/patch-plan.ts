import { type ActionSpec, actionEntryOf, settingsOf } from '../../../model/actions.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { type Inventory, isInstanceReady } from '../../../model/inventory.ts';
import { type GraphRehearsal, graphRehearsalFor } from '../../../model/patches/graph-rehearsal.ts';
import { type AcceptedPatchPreview, patchActionOf } from '../../../model/patches/resource-patch.ts';
import type { Plan, RepairExpectation } from '../../../model/plan.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { changesRevertedBy } from '../../guard/limits/reverts.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';

/** A container without a readiness probe is ready until it crashes, so recovery must last. */
const steadyMs = 30 * secondMs;
/** If no instance is replaced and no finding must end, only the errors of callers can show that a patch is wrong. */
const steadyForCallersMs = 2 * minuteMs;
/** For faults that take time to show in new instances, such as logged errors or a growing heap. */
const steadyForSlowMs = 4 * minuteMs;
/** A caller in a crash loop is retried up to 5 min later, and instances are replaced one by one. */
const waitMs = { base: 7 * minuteMs, perInstance: minuteMs, max: 30 * minuteMs, deferred: 2 * minuteMs } as const;

/**
 * What every plan for a previewed patch has, whoever asked for it.
 * @param findings what the patch is meant to end; empty if there is no incident
 */
export function patchPlanParts(preview: AcceptedPatchPreview, inventory: Inventory, findings: readonly Condition[]) {
  const { workloads, instancesOfWorkload } = indexInventory(inventory);
  const { workloadIds, rolledIds, pace } = preview.patch;
  // An autoscaler may lower the count for its own reasons.
  const readyBefore = rolledIds.flatMap((id) => {
    const { desired = 0, autoscaler, serverless } = workloads.get(id) ?? {};
    const ready = Math.min(
      autoscaler?.floor ?? desired,
      instancesOfWorkload.get(id)?.filter(isInstanceReady).length ?? 0,
    );
    return serverless || desired === 0 ? [] : [[id, Math.max(0, ready - (pace?.after.dropped ?? 0))] as const];
  });
  const { isDeferred } = preview.rehearsal;
  const findingKeys = [...new Set(findings.map(({ key }) => key))].sort();
  const rehearsal = graphRehearsalFor(preview.rehearsal, findingKeys);
  const known =
    inventory.conditions?.filter(({ entity }) => [preview.target.id, ...workloadIds].includes(entity.id)) ?? [];
  const usualMs = findingKeys.length + rolledIds.length > 0 ? steadyMs : steadyForCallersMs;
  const repairs: RepairExpectation = {
    findingKeys,
    targetId: preview.target.id,
    knownKeys: [...new Set([...findingKeys, ...known.map(({ key }) => key)])].sort(),
    workloadIds,
    replacedVersions: Object.fromEntries(rolledIds.map((id) => [id, workloads.get(id)?.version ?? null])),
    readyBefore: Object.fromEntries(readyBefore),
    steadyMs: rehearsal.findings.some(({ isSlowToReturn }) => isSlowToReturn) ? steadyForSlowMs : usualMs,
    ...(isDeferred && { isDeferred }),
  };
  const instances = Math.max(0, ...rolledIds.map((id) => workloads.get(id)?.desired ?? 0));
  const recoveryMs = isDeferred ? waitMs.deferred : Math.min(waitMs.max, waitMs.base + instances * waitMs.perInstance);
  const named = withDataHolders(preview, inventory);
  const [action, undo] = [patchActionOf(named), patchActionOf(named, 'before')];
  return {
    steps: [{ id: 'patch', action, timeoutMs: minuteMs, predict: null, undo, undoReason: null }],
    checks: [],
    // A recovery that begins in time extends the deadline by `steadyMs`.
    verification: {
      afterMs: 5 * secondMs,
      withinMs: recoveryMs + (isDeferred ? repairs.steadyMs : 0),
      expect: [],
      repairs,
    },
    cooldownMs: 10 * minuteMs,
    backOffMs: minuteMs,
    risk: actionEntryOf(action).risk,
    graphRehearsal: { ...rehearsal, stepIndex: 0 },
  } satisfies Partial<Plan>;
}

/** No list of names could tell which settings drop data, so the approver is warned of all. */
function withDataHolders({ target, patch }: AcceptedPatchPreview, inventory: Inventory) {
  const { workloads } = indexInventory(inventory);
  const isSetting = patch.diff.some(({ field }) =>
    /^data\b|\.(env|envFrom|image|command|args|volumes|volumeMounts)\b/.test(field),
  );
  const dataHolderIds = patch.workloadIds.filter((id) => isSetting && workloadHoldsData(workloads.get(id)));
  return { target, patch: dataHolderIds.length === 0 ? patch : { ...patch, dataHolderIds } };
}

/** The integration's rehearsal of a proposal's first revert or rollback, if it has made one. */
export function graphRehearsalOfActions(
  actions: readonly ActionSpec[],
  inventory: Inventory,
  findings: readonly Condition[],
): Pick<Plan, 'graphRehearsal'> {
  const keys = findings.map(({ key }) => key);
  for (const [stepIndex, action] of actions.entries()) {
    const rehearsal = rehearsalOfGoingBack(action, inventory);
    if (rehearsal) return { graphRehearsal: { ...graphRehearsalFor(rehearsal, keys), stepIndex } };
  }
  return {};
}

function rehearsalOfGoingBack(action: ActionSpec, inventory: Inventory): GraphRehearsal | undefined {
  const { version, revert } = settingsOf(action);
  if (revert?.restore === 'before') return changesRevertedBy(action, inventory)[0]?.rehearsal;
  const workload = indexInventory(inventory).workloads.get(action.target.id);
  return version !== undefined && version === workload?.previousVersion ? workload.rollbackRehearsal : undefined;
}
