import type { Finding } from '../../agent/integration.ts';
import { phrase, t } from '../../model/words/language.ts';
import { ask } from './client.ts';
import { presentMs, type Source } from './look.ts';
import { matchersOf, rules, select, seriesOf } from './rules.ts';
import { countSeries, type Scraped } from './scraped.ts';
import { readSeries, type Series } from './series.ts';

const answerBytesMax = 2 ** 20;
const containerMemory = 'container_memory_working_set_bytes';
const hostInfo = 'node_uname_info';

/** Looks whether a server answers, lets us ask, and has what we need, fresh. */
export async function checkPrometheus({ server, only }: Source, signal: AbortSignal): Promise<Finding[]> {
  const labels = `{${matchersOf(only).join(',')}}`;
  const queries = [
    `count(up${labels})`,
    `count by (job) (up${labels} == 0)`,
    `count by (__name__) (${select([hostInfo, ...rules.flatMap(seriesOf)], only)})`,
    `time() - max(timestamp(${containerMemory}${labels} or ${hostInfo}${labels}))`,
  ];
  const [build, ...answers] = await Promise.all([
    ask(server, { path: 'status/buildinfo', signal, bytesMax: answerBytesMax }),
    ...queries.map((query) => ask(server, { path: 'query', parameters: { query }, signal, bytesMax: answerBytesMax })),
  ]);
  const failed = answers.find((answer) => !answer.ok);
  if (failed !== undefined) return [{ result: 'FAIL', what: phrase('server'), says: failed.why, fix: failed.fix }];
  const [targets, silent, measured, age] = answers.map((answer) => (answer.ok && readSeries(answer.data)) || []);
  // Not every server with this API tells its version.
  const { version } = (build?.ok ? build.data : {}) as { readonly version?: string };
  const countOf = (name: string) => numberIn(measured!.filter((one) => one.labels.__name__ === name)) ?? 0;
  return [
    { result: 'ok', what: phrase('server'), says: t`version ${version ?? 'unknown'}, queries allowed`, fix: null },
    targetsFinding(numberIn(targets!) ?? 0, silent!),
    exporterFinding(
      phrase('containers'),
      countOf(containerMemory),
      t`have it scrape cAdvisor, which is built into the kubelet`,
    ),
    exporterFinding(phrase('hosts'), countOf(hostInfo), t`have it scrape a node-exporter on every host`),
    ...ageFindings(numberIn(age!)),
  ];
}

/** Looks whether pages that no server reads can be read, and hold anything that is understood. */
export async function checkPages(source: Pick<Scraped, 'scrape' | 'access'>, signal: AbortSignal): Promise<Finding[]> {
  const pages = Object.entries(source.scrape).flatMap(([job, urls]) => urls.map((url) => ({ job, url })));
  return Promise.all(
    pages.map(async ({ job, url }): Promise<Finding> => {
      const what = `${job} ${new URL(url).host}`;
      const page = await countSeries(source.access, url, signal);
      if (!page.ok) return { result: 'FAIL', what, says: page.why, fix: page.fix };
      const length = page.found;
      if (length > 0) return { result: 'ok', what, says: t`${length} recognised series`, fix: null };
      const fix = t`docs/prometheus.md lists the exporters that are known`;
      return { result: 'WARN', what, says: t`no recognised series`, fix };
    }),
  );
}

function numberIn([first]: readonly Series[]): number | null {
  return first?.points[0]?.value ?? null;
}

function targetsFinding(count: number, silent: readonly Series[]): Finding {
  const what = phrase('targets');
  if (silent.length === 0) return { result: 'ok', what, says: t`all ${count} are up`, fix: null };
  const down = silent.reduce((sum, one) => sum + (numberIn([one]) ?? 0), 0);
  const jobs = silent.map(({ labels }) => labels.job).join(', ');
  const fix = t`its \`/targets\` page shows why`;
  return { result: 'WARN', what, says: t`${down} of ${count} are down, in ${jobs}`, fix };
}

function exporterFinding(what: string, count: number, fix: string): Finding {
  if (count > 0) return { result: 'ok', what, says: t`${count} measured`, fix: null };
  return { result: 'WARN', what, says: t`none measured`, fix };
}

function ageFindings(ageS: number | null): Finding[] {
  if (ageS === null) return [];
  const says = t`the newest is ${Math.round(ageS)} s old`;
  if (ageS * 1_000 <= presentMs) return [{ result: 'ok', what: phrase('samples'), says, fix: null }];
  return [{ result: 'WARN', what: phrase('samples'), says, fix: t`set its scrape interval to 1 min or less` }];
}
