import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { Playbook } from '../../../agent/plan/playbooks/playbook.ts';
import { loadPlaybooks } from '../../../daemon/agent-files.ts';
import { parseScenario } from '../../../sim/scenario.ts';
import { ProposalRun, untriggeredPlaybooks } from '../../campaign/proposal-run.ts';
import type { CliTestBench } from '../../cli/fixture.ts';

/** Runs the real agent on a cluster with one fault. By default none of its playbooks can be triggered. */
export function startRunWithFault(fault: string, playbooks = untriggeredPlaybooks.playbooks): ProposalRun {
  const text = `{ version: 1, name: t, duration: 30m, cluster: { preset: stream-small }, load: { pattern: steady }, faults: [{ at: 3m, ${fault} }] }`;
  const read = parseScenario(text, 't.yaml');
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  return new ProposalRun(read.scenario, 1, { ...untriggeredPlaybooks, playbooks });
}

export function playbooksInFolder(folder: string): Playbook[] {
  const loaded = loadPlaybooks([folder]);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return [...loaded.playbooks];
}

/** Moves a draft playbook to its own folder, and loads that folder as the daemon does. */
export function activateDraft({ folder }: CliTestBench, name: string): Playbook[] {
  const live = join(folder, `live-${name}`);
  mkdirSync(live);
  renameSync(join(folder, 'playbooks', 'drafts', name), join(live, name));
  return playbooksInFolder(live);
}

/**
 * Runs until a plan has an outcome, approving every approval request.
 * @returns the decision with that outcome
 */
export function runUntilFirstOutcome(run: ProposalRun) {
  const find = (state: 'asks' | 'ended') =>
    run.knowledge.decisions
      .values()
      .find(({ outcome, approval }) => (state === 'ended' ? outcome !== null : approval?.state === 'requested'));
  while (run.until(() => (find('ended') ?? find('asks')) !== undefined) && find('ended') === undefined)
    run.answer(find('asks')!.id);
  return find('ended');
}

export function runUntilRecovered(run: ProposalRun): boolean {
  const isClosed = () => run.knowledge.incidents.values().every(({ resolvedAtMs }) => resolvedAtMs !== null);
  const isGone = () => run.world.truth.faults.every(({ state }) => state === 'mitigated');
  return run.until(() => isClosed() && isGone(), undefined, 5_000);
}
