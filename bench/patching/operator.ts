import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { lastRollout } from '../../agent/knowledge/rollouts.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import type { SimNode } from '../../sim/cluster/instance.ts';
import type { PackageRelease } from '../../sim/cluster/package-spec.ts';
import { instancesUsingPackage, runningPackageVersion } from '../../sim/cluster/packages.ts';
import type { SimWorld } from '../../sim/world.ts';
import { installPackages } from './scripts.ts';

/** Time from the first incident until the simulated operator, who always picks the right package, starts a rollback. */
export const operatorResponseMs = 30 * minuteMs;
/** A bad version that raises no incident is found after this time. */
const foundWithinMs = dayMs;
/** Time from a rollback until the repository has a fixed version. */
const fixedAfterMs = 2 * dayMs;

/** The versions of a package that a host has installed or runs. */
export function packageVersionsOn({ state }: SimWorld, node: SimNode, name: string): number[] {
  const host = state.packages!.hosts.get(node.id)!;
  const spec = state.packages!.specs.find((one) => one.name === name)!;
  return [
    host.installed.get(name)!,
    ...instancesUsingPackage(node.instances, spec).map(({ id }) => runningPackageVersion(host, id, spec)),
  ];
}

/**
 * A simulated operator who tracks and rolls back a run's one bad release, in the same way for every patching method.
 */
export class PatchingRival {
  /** Peak number of hosts that had the bad release at once. */
  hostsHit = 0;
  rollbacks = 0;
  #bad: PackageRelease | undefined;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #isAtWork = false;

  constructor(releases: readonly PackageRelease[]) {
    this.#bad = releases.find(({ defect }) => defect !== null);
  }

  /** @returns whether the bad release is still on some host */
  watch(world: SimWorld, shell: AgentShell, isScriptRunning: boolean): boolean {
    const [bad, nowMs] = [this.#bad, world.clock.nowMs()];
    if (bad === undefined) return false;
    const hit = [...world.state.nodes.values()].filter((node) =>
      packageVersionsOn(world, node, bad.package).includes(bad.version),
    );
    this.hostsHit = Math.max(this.hostsHit, hit.length);
    if (hit.length === 0 && !this.#isAtWork) {
      if (this.hostsHit > 0) this.#withdraw(world, bad);
      return false;
    }
    const hasIncident = openIncidents(shell.agent.knowledge).some(({ signalIds }) => signalIds.length > 0);
    this.#dueAtMs = Math.min(this.#dueAtMs, nowMs + (hasIncident ? operatorResponseMs : foundWithinMs));
    if (nowMs < this.#dueAtMs || this.#isAtWork || isScriptRunning) return true;
    // Withdraw the release first, so that nothing reinstalls it during the rollback.
    world.state.packages!.withdrawn = [bad];
    if (lastRollout(shell.agent.knowledge)?.endedAtMs === null) abortRollout(shell, nowMs);
    else {
      this.rollbacks += 1;
      this.#rollBack(world, bad, hit);
    }
    return true;
  }

  #rollBack(world: SimWorld, bad: PackageRelease, [node, ...rest]: readonly SimNode[]): void {
    this.#isAtWork = node !== undefined;
    if (node === undefined) return;
    const changes = [{ package: bad.package, from: String(bad.version), to: String(bad.version - 1) }];
    installPackages(world, node, changes, () => this.#rollBack(world, bad, rest));
  }

  #withdraw({ state, clock }: SimWorld, bad: PackageRelease): void {
    const packages = state.packages!;
    const fix = { ...bad, version: bad.version + 1, publishedAtMs: clock.nowMs() + fixedAfterMs, defect: null };
    packages.withdrawn = [bad];
    packages.releases = [...packages.releases, fix];
    this.#bad = undefined;
  }
}

function abortRollout(shell: AgentShell, nowMs: number): void {
  const command = { type: 'abort-rollout', why: 'a bad version', rollBack: false } as const;
  shell.submit({ idempotencyKey: `abort/${nowMs}`, person: { id: 'unix:oncall', via: 'scenario' }, command }, () => {});
}
