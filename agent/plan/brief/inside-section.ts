import type { Instance } from '../../../model/inventory.ts';
import { inspectionsOf } from '../../monitor/inspections.ts';
import { lookKey } from '../../monitor/recent-looks.ts';
import { ago, inTurns } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';

/** What inspections have seen inside the replicas since the onset. Those that found a fault come first. */
export function insideSection(scope: BriefScope): Fact[] {
  if (!scope.mayInspect) return [];
  const inspected = scope.workloadIds
    .flatMap((id) => scope.topology.instancesOfWorkload.get(id) ?? [])
    .flatMap((replica) => inspectionsIn(scope, replica))
    .map(({ hasFinding, texts }, place) => ({ hasFinding, facts: texts.map((text) => ({ text, place })) }));
  return [true, false].flatMap((wanted) =>
    inTurns(inspected.filter(({ hasFinding }) => hasFinding === wanted).map(({ facts }) => facts)),
  );
}

function inspectionsIn(scope: BriefScope, { id }: Instance) {
  return inspectionsOf(scope.monitor, id)
    .filter(({ atMs }) => atMs >= scope.onsetMs)
    .map(({ name, atMs, lines }) => {
      const findings = scope.monitor.looks.latest.get(lookKey(name, id))?.findings ?? [];
      const [first, ...rest] = [...findings.map(({ summary }) => summary), ...lines].map((line) =>
        scope.quote(line, 260),
      );
      const opening = first === undefined ? [] : [`${id} ${name}, ${ago(scope, atMs)}: ${first}`];
      return { hasFinding: findings.length > 0, texts: [...opening, ...rest.map((text) => `${id} ${name}: ${text}`)] };
    });
}
