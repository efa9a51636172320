import { openIncidents } from '../../agent/knowledge/knowledge.ts';
import { lastRollout } from '../../agent/knowledge/rollouts.ts';
import type { Shell } from '../../agent/shell.ts';
import type { SimNode } from '../../sim/cluster/instance.ts';
import type { Release } from '../../sim/cluster/package-spec.ts';
import { runningVersion, usersOf } from '../../sim/cluster/packages.ts';
import type { World } from '../../sim/world.ts';
import { install } from './scripts.ts';
import { dayMs, minuteMs } from './updates.ts';

/** From the first incident until an operator, who always blames the right package, begins to roll it back. */
export const operatorMs = 30 * minuteMs;
/** A bad version that raises no incident is found after this time. */
const foundWithinMs = dayMs;
/** From a rollback until the repository has a good version. */
const fixedAfterMs = 2 * dayMs;

/** The versions of a package that a host has installed or runs. */
export function versionsOn({ state }: World, node: SimNode, name: string): number[] {
  const host = state.packages!.hosts.get(node.id)!;
  const spec = state.packages!.specs.find((one) => one.name === name)!;
  return [host.installed.get(name)!, ...usersOf(node.tenants, spec).map(({ id }) => runningVersion(host, id, spec))];
}

/** Follows the one bad release of a run, in the same way whoever patches. */
export class Operator {
  /** The most hosts that had it at once. */
  hostsHit = 0;
  rollbacks = 0;
  #bad: Release | undefined;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #isAtWork = false;

  constructor(releases: readonly Release[]) {
    this.#bad = releases.find(({ defect }) => defect !== null);
  }

  /** @returns whether the bad release is still on some host */
  watch(world: World, shell: Shell, isScriptRunning: boolean): boolean {
    const [bad, nowMs] = [this.#bad, world.clock.nowMs()];
    if (bad === undefined) return false;
    const hit = [...world.state.nodes.values()].filter((node) =>
      versionsOn(world, node, bad.package).includes(bad.version),
    );
    this.hostsHit = Math.max(this.hostsHit, hit.length);
    if (hit.length === 0 && !this.#isAtWork) {
      if (this.hostsHit > 0) this.#withdraw(world, bad);
      return false;
    }
    const hasIncident = openIncidents(shell.agent.knowledge).some(({ signalIds }) => signalIds.length > 0);
    this.#dueAtMs = Math.min(this.#dueAtMs, nowMs + (hasIncident ? operatorMs : foundWithinMs));
    if (nowMs < this.#dueAtMs || this.#isAtWork || isScriptRunning) return true;
    // Withdrawn first, so that nothing installs it again meanwhile.
    world.state.packages!.withdrawn = [bad];
    if (lastRollout(shell.agent.knowledge)?.endedAtMs === null) abortRollout(shell, nowMs);
    else {
      this.rollbacks += 1;
      this.#rollBack(world, bad, hit);
    }
    return true;
  }

  #rollBack(world: World, bad: Release, [node, ...rest]: readonly SimNode[]): void {
    this.#isAtWork = node !== undefined;
    if (node === undefined) return;
    const changes = [{ package: bad.package, from: String(bad.version), to: String(bad.version - 1) }];
    install(world, node, changes, () => this.#rollBack(world, bad, rest));
  }

  #withdraw({ state, clock }: World, bad: Release): void {
    const packages = state.packages!;
    const fix = { ...bad, version: bad.version + 1, publishedAtMs: clock.nowMs() + fixedAfterMs, defect: null };
    packages.withdrawn = [bad];
    packages.releases = [...packages.releases, fix];
    this.#bad = undefined;
  }
}

function abortRollout(shell: Shell, nowMs: number): void {
  const command = { type: 'abort-rollout', why: 'a bad version', rollBack: false } as const;
  shell.submit({ idempotencyKey: `abort/${nowMs}`, person: { id: 'unix:oncall', via: 'scenario' }, command }, () => {});
}
