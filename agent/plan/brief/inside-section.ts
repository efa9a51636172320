import type { Instance } from '../../../model/inventory.ts';
import { inspectionsOf } from '../../monitor/inspections.ts';
import { lookKey } from '../../monitor/recent-looks.ts';
import { ago, inTurns } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';

/** A healthy application has these too, so their details must not crowd out what was seen elsewhere. */
const everydayCauses: readonly string[] = ['connections-held', 'no-route'];

/**
 * What inspections have seen inside the replicas since the onset. The order of importance is: each finding, the details of
 * a sure fault, what each replica's processes are doing, and the rest.
 */
export function insideSection(scope: BriefScope): Fact[] {
  if (!scope.mayInspect) return [];
  const inspected = scope.workloadIds
    .flatMap((id) => scope.topology.instancesOfWorkload.get(id) ?? [])
    .flatMap((replica) => inspectionsIn(scope, replica))
    .map(({ texts, ...about }, place) => ({ ...about, facts: texts.map((text): Fact => ({ text, place })) }));
  const withFinding = inspected.filter(({ causes }) => causes.length > 0);
  // What fills a volume is looked up only when one is nearly full.
  const ofSureFaults = inspected.filter(
    ({ name, causes }) => name === 'growth' || causes.some((cause) => !everydayCauses.includes(cause)),
  );
  const factsOf = (some: typeof inspected, count = Infinity) => inTurns(some.map(({ facts }) => facts.slice(0, count)));
  const ofProcesses = inspected.filter(({ name }) => name === 'processes');
  return [
    ...new Set([
      ...factsOf(withFinding, 1),
      ...factsOf(ofSureFaults),
      ...factsOf(ofProcesses, 1),
      ...factsOf(withFinding),
      ...factsOf(inspected),
    ]),
  ];
}

function inspectionsIn(scope: BriefScope, { id }: Instance) {
  return inspectionsOf(scope.monitor, id)
    .filter(({ atMs }) => atMs >= scope.onsetMs)
    .map(({ name, atMs, lines }) => {
      const findings = scope.monitor.looks.latest.get(lookKey(name, id))?.findings ?? [];
      const all = [...findings.map(({ summary }) => summary), ...lines].map((line) => scope.quote(line, 260));
      // The first line about processes only counts them, and the second says what the most notable ones wait for.
      const openingLines = Math.max(findings.length, name === 'processes' && findings.length === 0 ? 2 : 1);
      const opening = `${id} ${name}, ${ago(scope, atMs)}: ${all.slice(0, openingLines).join('; ')}`;
      const rest = all.slice(openingLines).map((text) => `${id} ${name}: ${text}`);
      return { name, causes: findings.map(({ cause }) => cause), texts: all.length === 0 ? [] : [opening, ...rest] };
    });
}
