import { type BenchRow, goalRow } from '../pair.ts';
import { methods } from './methods.ts';
import { play } from './play.ts';
import { dayMs, drawUpdates, hourMs, minuteMs } from './updates.ts';

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

/** One method on one seed, with the columns of docs/patching-results.md. */
function lineOf(method: (typeof methods)[keyof typeof methods], seed: number) {
  const spec = drawUpdates(seed);
  const played = play(method, spec, seed);
  const exploited = spec.releases.find(({ urgency }) => urgency === 'critical')!;
  const line = {
    method: method.name,
    seed,
    defect: spec.releases.find(({ defect }) => defect !== null)!.defect!.kind,
    sloMinutesLost: played.sloMsLost / minuteMs,
    toTheBadUpdate: played.sloMsLostToBad / minuteMs,
    exposureDays: sum([...played.exposureMs.values()]) / played.exposureMs.size / dayMs,
    exploitedDays: played.exposureMs.get(exploited.package)! / dayMs,
    unpatched: played.unpatched,
    hostsHit: played.hostsHit,
    operatorRollbacks: played.operatorRollbacks,
    simulatedHours: played.simulatedMs / hourMs,
  };
  console.error(JSON.stringify(line, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)));
  return line;
}

/** The agent beside each script, on seeds 1 to `seeds`. Each run is written to stderr as it ends. */
export function patchingRows(seeds = 3): BenchRow[] {
  const totalsOf = (name: keyof typeof methods) => {
    const lines = Array.from({ length: seeds }, (_, index) => lineOf(methods[name], index + 1));
    const lost = sum(lines.map(({ sloMinutesLost }) => sloMinutesLost));
    return { name: methods[name].name, lost, days: sum(lines.map(({ exposureDays }) => exposureDays)) / seeds };
  };
  const row = (...given: Parameters<typeof goalRow>): BenchRow => {
    // Neither lost anything: they are equal.
    const equal = given[2] === given[3] ? { ratioMedian: 1, ratioMin: 1, ratioMax: 1 } : {};
    return { ...goalRow(...given), ...equal };
  };
  const scripts = [totalsOf('nightly'), totalsOf('serial')];
  return [totalsOf('agent'), totalsOf('eager')].flatMap((agent) =>
    scripts.flatMap((script) => [
      row(`PATCHING SLO time lost: ${agent.name}, beside ${script.name}`, 'minutes', agent.lost, script.lost, seeds),
      row(`PATCHING mean exposure: ${agent.name}, beside ${script.name}`, 'days', agent.days, script.days, seeds),
    ]),
  );
}
