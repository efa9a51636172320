import type { Past, PastAnswer, PastStretch, Stretch } from '../../agent/ports.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { MetricSample, Observation } from '../../model/observation.ts';
import { alertsIn } from './alerts.ts';
import { catalogOf, refreshCatalog } from './catalog.ts';
import { type Source, samplesBetween } from './look.ts';
import { momentOf } from './moment.ts';
import { type Picture, pictureOf } from './picture.ts';
import { queryRange } from './query.ts';
import { inventorySeries, withDownTargets } from './questions.ts';
import { rules } from './rules.ts';
import type { Series } from './series.ts';
import type { Names } from './things.ts';

/** Two looks of a server are at most so far apart, ms; beyond it, a series is gone for the server, too. */
const intervalMsMax = 300_000;

/** What a server has kept of the last weeks, as the collector would have told it at the time. */
export function prometheusPast(source: Source): Past {
  return {
    reach: (stretch, signal) => reach(source, stretch, signal),
    read: (stretch, signal) => read(source, stretch, signal),
  };
}

async function reach(source: Source, stretch: Stretch, signal: AbortSignal): ReturnType<Past['reach']> {
  const up = (expression: string, range: Stretch) => queryRange(source, { metric: 'up', expression }, range, signal);
  // A query that was split by series has one count for each shard.
  const timesIn = (counts: readonly Series[]) =>
    counts.flatMap(({ points }) => points.map(({ atMs }) => atMs)).sort((a, b) => a - b);
  const counts = await up('count($)', stretch);
  if (!counts.ok) return counts;
  const times = timesIn(counts.found);
  if (times.length === 0) return { ok: true, found: null };
  const lastMs = times.at(-1)!;
  const newest = await up('count($)', { fromMs: lastMs, toMs: stretch.toMs, stepMs: 60_000 });
  if (!newest.ok) return newest;
  const atMs = timesIn(newest.found).at(-1) ?? lastMs;
  // How often most of them were asked within the newest hour of which anything is known.
  const often = await up('quantile(0.5, count_over_time($[1h]))', { fromMs: atMs, toMs: atMs + 1, stepMs: 1_000 });
  if (!often.ok) return often;
  const inAnHour = often.found[0]?.points[0]?.value ?? 0;
  const intervalMs = Math.min(intervalMsMax, inAnHour > 0 ? 3_600_000 / inAnHour : intervalMsMax);
  return { ok: true, found: { fromMs: times[0]!, toMs: atMs, intervalMs } };
}

async function read(source: Source, stretch: Stretch, signal: AbortSignal): Promise<PastAnswer<PastStretch>> {
  await refreshCatalog(source, signal);
  const facts = await inventorySeries((query) => queryRange(source, query, stretch, signal), catalogOf(source));
  if (!facts.ok) return facts;
  const pictures = picturesOf(facts.found, stretch);
  const names = namesIn([...new Set(pictures.values())]);
  const byStep = new Map<number, Observation[]>();
  for (const [atMs, { part }] of pictures) byStep.set(atMs, [inventoryAt(atMs, part)]);
  for (const rule of rules) {
    const answer = await samplesBetween(source, rule, names, { stretch, signal });
    if (!answer.ok) return answer;
    place(byStep, answer.found);
  }
  const firing = await queryRange(source, { metric: 'ALERTS', matchers: ['alertstate="firing"'] }, stretch, signal);
  if (!firing.ok) return firing;
  const last = [...pictures.values()].at(-1)?.part ?? {};
  const moments = [...byStep].map(([atMs, observations]) => ({ atMs, observations }));
  return {
    ok: true,
    found: { moments, alerts: alertsIn(firing.found, { names, part: last, stepMs: stretch.stepMs }) },
  };
}

function place(byStep: ReadonlyMap<number, Observation[]>, samples: readonly MetricSample[]): void {
  for (const sample of samples) byStep.get(sample.observedAtMs)?.push(sample);
}

function inventoryAt(observedAtMs: number, part: InventoryPart): Observation {
  return { kind: 'inventory', source: 'prometheus', observedAtMs, part };
}

/** What there was at each step at which anything was known. A picture is drawn anew only where a fact changed. */
function picturesOf(facts: readonly Series[], { stepMs }: Stretch): Map<number, Picture> {
  const said = new Map<number, Series[]>();
  const news = new Set<number>();
  for (const { labels, points } of facts) {
    for (const [index, point] of points.entries()) {
      const at = said.get(point.atMs) ?? [];
      said.set(point.atMs, at);
      at.push({ labels, points: [point] });
      const before = points[index - 1];
      const isSame = before !== undefined && before.value === point.value && point.atMs - before.atMs <= stepMs;
      if (isSame) continue;
      news.add(point.atMs);
      // What was not said for a while is news at both ends.
      if (before !== undefined) news.add(before.atMs + stepMs);
    }
    const last = points.at(-1);
    if (last !== undefined) news.add(last.atMs + stepMs);
  }
  const pictures = new Map<number, Picture>();
  let picture: Picture | null = null;
  for (const atMs of [...said.keys()].sort((a, b) => a - b)) {
    if (picture === null || news.has(atMs)) picture = pictureOf(withDownTargets(momentOf(said.get(atMs)!, null)));
    pictures.set(atMs, picture);
  }
  return pictures;
}

/** Whoever was there at any time in a stretch is known in all of it. */
function namesIn(pictures: readonly Picture[]): Names {
  return {
    hosts: new Map(pictures.flatMap(({ names }) => [...names.hosts])),
    shared: new Set(pictures.flatMap(({ names }) => [...names.shared])),
    pods: new Map(pictures.flatMap(({ names }) => [...names.pods])),
    cpuLimits: new Map(pictures.flatMap(({ names }) => [...(names.cpuLimits ?? [])])),
  };
}
