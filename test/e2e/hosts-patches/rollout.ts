import { expect } from 'vitest';
import type { HostPackages } from '../../../model/patching/patch.ts';
import type { Rollout } from '../../../model/patching/rollout.ts';
import type { RolloutView } from '../../../views/rollout.ts';
import type { AgentSite } from '../fixture/agent.ts';
import type { ExampleHosts } from '../fixture/hosts.ts';
import { until } from '../fixture/until.ts';

export const installedVersions = (hosts: ExampleHosts, name: string): Promise<string[]> =>
  Promise.all([1, 2, 3].map((host) => hosts.exec(host, `dpkg-query -W -f '\${Version}' ${name}`)));

/** Waits until the running agent has this update pending on all three hosts. */
export async function untilUpdatePending(site: AgentSite, name: string, version: string): Promise<void> {
  const isPending = async () => {
    const { patches = [] } = JSON.parse((await site.cli('patch', 'ls', '--cached')).stdout || '{}');
    return (
      patches.filter((one: HostPackages['updates'][number]) => one.package === name && one.candidate === version)
        .length === 3
    );
  };
  await until(`${name} ${version} is pending`, 120_000, isPending, site.timeline, 4_000);
}

/** Runs `homeostat patch start`, and returns the rollout's id. */
export async function startRollout(site: AgentSite, exitCode = 0): Promise<string> {
  const { code, stdout, stderr } = await site.cli('patch', 'start');
  expect(code, stdout + stderr).toBe(exitCode);
  expect(JSON.parse(stdout).rollout, stdout).not.toBeNull();
  return JSON.parse(stdout).rollout.id;
}

/** Waits for the rollout to end, and returns the result from `homeostat patch status`. */
export async function untilRolloutEnded(site: AgentSite, id: string, withinMs = 240_000) {
  await site.untilRecord('rollout', withinMs, (one: Rollout) => one.id === id && one.endedAtMs !== null);
  const { state, why, hosts } = JSON.parse((await site.cli('patch', 'status')).stdout).rollout;
  return { state, why, hosts } as Pick<RolloutView, 'state' | 'why' | 'hosts'>;
}

/** Returns, as JSON, the journaled state and detail of all actions with this name. */
export const actionResultsJson = (site: AgentSite, name: string): string =>
  JSON.stringify(
    site.records('action').flatMap(({ spec, state, detail }) => (spec.name === name ? [[state, detail]] : [])),
  );
