import type { CallBudget, Clock } from '../../agent/ports.ts';
import { t } from '../../model/words/language.ts';
import { type Access, type Failure, fetchPage } from './client.ts';
import { diskFacts } from './disks.ts';
import { type Exposed, readExposition } from './exposition.ts';
import { hostCores, hostFacts } from './hosts.ts';
import { isTiming, latenciesOf } from './latencies.ts';
import type { Eyes, Look } from './look.ts';
import { momentOf } from './moment.ts';
import { type Picture, pictureOf } from './picture.ts';
import { kubeNumbers, kubeStates } from './pods.ts';
import { containerFacts, furtherFacts, queueFacts } from './questions.ts';
import { activeController } from './replicated.ts';
import { isSelected, plainName, rules, seriesOf } from './rules.ts';
import { toSamples } from './samples.ts';
import type { Labels, Point, Series } from './series.ts';

/** Pages that are read where no server does it. */
export interface Scraped {
  /** Addresses of pages, by the name of the job that those who serve them do. */
  readonly scrape: Readonly<Record<string, readonly string[]>>;
  readonly access: Access;
  readonly clock: Clock;
  readonly calls?: CallBudget | undefined;
}

const facts = new Set([
  ...hostFacts,
  'node_cpu_seconds_total',
  ...containerFacts,
  ...kubeNumbers,
  ...kubeStates,
  ...furtherFacts,
  ...queueFacts,
  activeController,
]);
const states = new Set(kubeStates);
const measured = new Set([...rules.flatMap(seriesOf), ...diskFacts]);

const pageBytesMax = 16 * 2 ** 20;
const seriesPerPageMax = 20_000;
/** A page that fails for less than this says nothing of who serves it. */
const failsForMs = 120_000;

/** Who serves one page, and the last two things that it said of each series. */
interface Target {
  readonly url: string;
  readonly labels: Labels;
  series: Map<string, Series>;
  /** null until it has answered. */
  answeredAtMs: number | null;
  tookS: number;
}

/** Reads the pages of all targets, as a server would, and remembers nothing but the page before. */
export function eyesOnPages(source: Scraped): Eyes {
  const targets = Object.entries(source.scrape).flatMap(([job, urls]) =>
    urls.map((url): Target => {
      const labels = { job, instance: new URL(url).host };
      return { url, labels, series: new Map(), answeredAtMs: null, tookS: 0 };
    }),
  );
  const all = () => targets.flatMap(({ series }) => [...series.values()]);
  return {
    async around(signal) {
      const problems = (await Promise.all(targets.map((target) => scrape(source, target, signal)))).flatMap(
        (problem) => problem ?? [],
      );
      // Where nobody answers any more it is rather we who are cut off.
      if (problems.length === targets.length && (targets.length > 1 || targets[0]?.answeredAtMs === null))
        return problems[0]!;
      return { ok: true, found: pictureIn(targets, all(), source.clock.nowMs()) };
    },
    async now(rule, names) {
      const own = new Set(seriesOf(rule));
      return {
        ok: true,
        found: toSamples(
          all().filter(({ labels }) => own.has(labels.__name__!)),
          names,
        ),
      };
    },
    async latencies(seen): Promise<Look<ReturnType<typeof latenciesOf>>> {
      const timings = all().flatMap((one) => (isTiming(one.labels.__name__!) && one.points.length > 1 ? one : []));
      const [first] = timings;
      if (first === undefined) return { ok: true, found: [] };
      const overMs = first.points[1]!.atMs - first.points[0]!.atMs;
      return { ok: true, found: latenciesOf(ratesOf(timings), seen, overMs) };
    },
    disks: async () => ({ ok: true, found: all().filter(({ labels }) => diskFacts.includes(labels.__name__!)) }),
    back: null,
  };
}

async function scrape(
  { access, calls, clock }: Scraped,
  target: Target,
  signal: AbortSignal,
): Promise<Failure | undefined> {
  if (calls?.take(1) === false)
    return { ok: false, why: t`the agent's own call rate limit is reached`, fix: t`raise \`callsPerMinute\`` };
  const beganAtMs = clock.nowMs();
  const page = await readPage(access, target.url, signal);
  target.tookS = (clock.nowMs() - beganAtMs) / 1_000;
  if (!page.ok) return { ...page, why: `${target.labels.instance}: ${page.why}` };
  target.series = nextOf(target, page.found, beganAtMs);
  target.answeredAtMs = beganAtMs;
  return undefined;
}

/** What one page says that is of any use here. */
export async function readPage(access: Access, url: string, signal: AbortSignal): Promise<Look<Exposed[]>> {
  const page = await fetchPage(url, access, { signal, bytesMax: pageBytesMax });
  if (!page.ok) return page;
  if (page.statusCode !== 200)
    return {
      ok: false,
      why: t`its metrics endpoint returns ${page.statusCode}`,
      fix: t`correct its address in \`scrape\``,
    };
  const isOpenMetrics = page.mediaType.startsWith('application/openmetrics-text');
  const wanted = (name: string) => /^kafka_/.test(name) || facts.has(name) || measured.has(name) || isTiming(name);
  return { ok: true, found: readExposition(page.text, { isOpenMetrics, wanted, most: seriesPerPageMax }) };
}

/** What is on no page any more is gone. */
function nextOf({ series: before, labels: own }: Target, found: readonly Exposed[], nowMs: number) {
  const next = new Map<string, Series>();
  for (const { key, labels: said, value, atMs } of found) {
    const last = before.get(key);
    const labels = last?.labels ?? { ...said, __name__: plainName(said), ...own };
    if (last === undefined && !isSelected(labels)) continue;
    const point: Point = { atMs: atMs ?? nowMs, value };
    const points = (last?.points ?? []).filter((one) => one.atMs < point.atMs).slice(-1);
    next.set(key, { labels, points: [...points, point] });
  }
  return next;
}

/** What a server would make of the pages itself is made here. */
function pictureIn(targets: readonly Target[], series: readonly Series[], nowMs: number): Picture {
  const said = (name: string, labels: Labels, value: number): Series => {
    return { labels: { ...labels, __name__: name }, points: [{ atMs: nowMs, value }] };
  };
  const ups = targets.flatMap(({ labels, answeredAtMs, tookS }) => {
    if (answeredAtMs === null) return [];
    const isUp = nowMs - answeredAtMs < failsForMs;
    return [said('up', labels, isUp ? 1 : 0), said('scrape_duration_seconds', labels, tookS)];
  });
  const known = series.filter(({ labels: { __name__: name = '' }, points }) => {
    return facts.has(name) && (!states.has(name) || points.at(-1)?.value === 1);
  });
  const processors = known.filter(({ labels }) => labels.__name__ === 'node_cpu_seconds_total');
  const cores = [...Map.groupBy(processors, ({ labels }) => labels.instance)].map(([, own]) => {
    const { job = '', instance = '' } = own[0]!.labels;
    return said(hostCores, { job, instance }, own.length);
  });
  return pictureOf(momentOf([...ups, ...known, ...cores], null));
}

/** Growth a second of each timing, added up over all that its process answered. */
function ratesOf(timings: readonly Series[]): Map<string, Series[]> {
  const sums = new Map<string, Map<string, Series>>();
  for (const { labels, points } of timings) {
    const [, base = '', part = ''] = /^(.+)_(bucket|sum|count)$/.exec(labels.__name__!) ?? [];
    if (part === '' || part === 'count') continue;
    const [before, now] = points as readonly [Point, Point];
    // A smaller value is a counter that began anew.
    const grown = now.value >= before.value ? now.value - before.value : now.value;
    const { job = '', instance = '', le } = labels;
    const ofName = sums.get(base) ?? new Map<string, Series>();
    sums.set(base, ofName);
    const key = `${job} ${instance} ${le}`;
    const value = (ofName.get(key)?.points[0]?.value ?? 0) + (1_000 * grown) / (now.atMs - before.atMs);
    const whose: Labels = { job, instance, ...(le === undefined ? {} : { le }) };
    ofName.set(key, { labels: whose, points: [{ atMs: now.atMs, value }] });
  }
  return new Map([...sums].map(([name, ofName]) => [name, [...ofName.values()]]));
}
