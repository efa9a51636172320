import { Gauge, type Registry } from 'prom-client';
import { patchUrgencies } from '../model/patching/patch.ts';
import { rolloutHostStates, rolloutStates } from '../model/patching/rollout.ts';
import type { AgentApi } from '../views/agent-api.ts';

/**
 * Registers gauges for pending updates and the patch rollout, which have no samples without hosts or a rollout.
 * @returns a function that updates the gauges before a scrape
 */
export function createPatchGauges(registry: Registry, agent: AgentApi): () => void {
  const gauge = (name: string, help: string, labelNames: string[]) =>
    new Gauge({ name: `homeostat_patch_${name}`, help, labelNames, registers: [registry] });
  const all = {
    pending: gauge('pending_updates', 'Pending package updates, summed over the hosts that report', [
      'urgency',
      'security',
    ]),
    oldest: gauge('oldest_pending_timestamp_seconds', 'When the oldest pending security update was first seen', [
      'urgency',
    ]),
    hosts: gauge(
      'hosts',
      'Hosts that report packages, and those among them that still run outdated binaries or libraries',
      ['state'],
    ),
    state: gauge('rollout_state', '1 for the state of the latest patch rollout', ['state']),
    progress: gauge('rollout_hosts', 'Hosts of the latest patch rollout', ['state']),
  };
  return () => {
    for (const one of Object.values(all)) one.reset();
    const hosts = agent.inventory()?.hostPackages ?? [];
    const updates = hosts.flatMap((host) => host.updates);
    if (hosts.length > 0) {
      all.hosts.set({ state: 'reporting' }, hosts.length);
      all.hosts.set({ state: 'reboot-due' }, hosts.filter(({ isRebootDue }) => isRebootDue).length);
      all.hosts.set({ state: 'restart-due' }, hosts.filter(({ staleUnits }) => staleUnits.length > 0).length);
      for (const urgency of patchUrgencies) {
        const own = updates.filter((one) => one.urgency === urgency);
        const seenAtMs = own.filter(({ security }) => security).map(({ firstSeenAtMs }) => firstSeenAtMs);
        all.pending.set({ urgency, security: 'true' }, seenAtMs.length);
        all.pending.set({ urgency, security: 'false' }, own.length - seenAtMs.length);
        if (seenAtMs.length > 0) all.oldest.set({ urgency }, seenAtMs.reduce((a, b) => Math.min(a, b)) / 1_000);
      }
    }
    const rollout = [...agent.knowledge().rollouts.values()].at(-1);
    if (rollout === undefined) return;
    for (const state of rolloutStates) all.state.set({ state }, Number(state === rollout.state));
    for (const state of rolloutHostStates)
      all.progress.set({ state }, rollout.hosts.filter((one) => one.state === state).length);
  };
}
