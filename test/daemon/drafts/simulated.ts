import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { Playbook } from '../../../agent/plan/playbook.ts';
import { loadPlaybooks } from '../../../daemon/files.ts';
import { parseScenario } from '../../../sim/scenario.ts';
import { Proposing, untriggered } from '../../campaign/proposing.ts';
import type { Bench } from '../../cli/fixture.ts';

/** The real agent with these playbooks, or with none that can be triggered, on a cluster with one fault. */
export function withFault(fault: string, playbooks = untriggered.playbooks): Proposing {
  const text = `{ version: 1, name: t, duration: 30m, cluster: { preset: stream-small }, load: { pattern: steady }, faults: [{ at: 3m, ${fault} }] }`;
  const read = parseScenario(text, 't.yaml');
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  return new Proposing(read.scenario, 1, { ...untriggered, playbooks });
}

export function loadedFrom(folder: string): Playbook[] {
  const loaded = loadPlaybooks([folder]);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return [...loaded.playbooks];
}

/** Moves a draft to a folder of its own, and loads that as the daemon does. */
export function adopt({ folder }: Bench, name: string): Playbook[] {
  const live = join(folder, `live-${name}`);
  mkdirSync(live);
  renameSync(join(folder, 'playbooks', 'drafts', name), join(live, name));
  return loadedFrom(live);
}

/** Runs until a plan has ended, approving what asks. @returns that decision */
export function firstOutcome(run: Proposing) {
  const find = (state: 'asks' | 'ended') =>
    run.knowledge.decisions
      .values()
      .find(({ outcome, approval }) => (state === 'ended' ? outcome !== null : approval?.state === 'requested'));
  while (run.until(() => (find('ended') ?? find('asks')) !== undefined) && find('ended') === undefined)
    run.answer(find('asks')!.id);
  return find('ended');
}

export function hasRecovered(run: Proposing): boolean {
  const isClosed = () => run.knowledge.incidents.values().every(({ resolvedAtMs }) => resolvedAtMs !== null);
  const isGone = () => run.world.truth.faults.every(({ state }) => state === 'mitigated');
  return run.until(() => isClosed() && isGone(), undefined, 5_000);
}
