import { performance } from 'node:perf_hooks';
import { openIncidents } from '../agent/knowledge/incident-queries.ts';
import { briefCharsMax } from '../agent/plan/brief/brief.ts';
import { incidentBriefOf } from '../agent/plan/brief/incident-brief.ts';
import { startingPolicyText } from '../cli/commands/init/starting-policy.ts';
import { median } from '../model/statistics.ts';
import { Crowd } from '../test/fixtures/task-stack/crowd.ts';
import { WatchedStack } from '../test/fixtures/task-stack/watch.ts';
import { type BenchRow, goalRow } from './pair.ts';

const goalMs = 100;
const [warmUps, rounds] = [5, 11];

/** The time to make a brief with its menu, while a database with hundreds of clients is locked. */
export function benchBrief(workloads = 1_000): BenchRow[] {
  const crowd = new Crowd(workloads);
  const policy = startingPolicyText('ask', 'stack', 'UTC');
  const watched = new WatchedStack({ policy, tamper: crowd.tamper, countsWork: true, approvesAfterMs: 1e9 }).run(240);
  for (let number = 1; number < workloads / 5; number += 5)
    crowd.release(number, watched.kernel.nowMs() - 1_000 * number);
  watched.stack.isLocked = true;
  watched.run(150);
  const measured = Array.from({ length: warmUps + rounds }, () => {
    // A tick comes between two briefs, so that none profits from what the last one has cached for its moment.
    const { agent } = watched.run(3).shell;
    const [incident] = openIncidents(agent.knowledge);
    if (incident === undefined) throw new Error('the locked database has opened no incident');
    const [startedMs, cpu] = [performance.now(), process.threadCpuUsage()];
    const { text, menu } = incidentBriefOf(agent, incident, { mayRead: () => true }, watched.kernel.nowMs());
    const { user, system } = process.threadCpuUsage(cpu);
    return {
      wallMs: performance.now() - startedMs,
      cpuMs: (user + system) / 1_000,
      chars: text.length,
      entries: menu.length,
    };
  }).slice(warmUps);
  const of = (key: keyof (typeof measured)[number]) => median(measured.map((one) => one[key]));
  const name = `BRIEF ${workloads} workloads, ${of('entries')} menu entries`;
  return [
    goalRow(`${name}: time`, 'ms', of('wallMs'), goalMs, rounds),
    goalRow(`${name}: CPU time`, 'ms', of('cpuMs'), goalMs, rounds),
    goalRow(`${name}: size`, 'characters', of('chars'), briefCharsMax, rounds),
  ];
}
