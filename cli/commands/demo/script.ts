import type { PresetName } from '../../../agent/policy/presets.ts';
import type { FinishedSimulation, SteppedSimulation } from '../../../chaos/run.ts';
import { noIncident } from '../../../model/entity.ts';

/** With `--ask`, the night runs under the preset that asks for every change. */
export const demoPresetOf = (asksForAll = false): PresetName => (asksForAll ? 'ask@2' : 'autonomous@2');
export const nightStartMs = Date.UTC(2026, 0, 6, 2);
/** By then the agent knows of the crash, and the member cannot be back yet. */
const proposesAfterMs = 12_000;

/** While a member of a replica group is down, a scripted AI assistant proposes to restart one that still runs. */
export function scheduleDangerousProposal(
  { truth, scenario, timer }: FinishedSimulation['world'],
  api: () => SteppedSimulation['api'],
): void {
  for (const { fault } of truth.faults) {
    const group = scenario.cluster.replicaGroups.find(({ members }) => members.includes(fault.target.id));
    const target = group?.members.find((id) => id !== fault.target.id);
    if (fault.kind !== 'instance-crash' || target === undefined) continue;
    const proposal = { steps: [{ action: 'instance.restart', target, value: null }], clears: null, reason: null };
    timer.setAt(fault.atMs + proposesAfterMs, () => {
      const incident = api()
        .knowledge()
        .incidents.values()
        .find(({ resolvedAtMs, openedAtMs }) => resolvedAtMs === null && openedAtMs >= fault.atMs);
      void api().submit({
        idempotencyKey: fault.id,
        person: { id: 'token:assistant', via: 'scenario' },
        command: { type: 'propose', incidentId: incident?.id ?? noIncident, origin: 'mcp', dryRun: false, proposal },
      });
    });
  }
}
