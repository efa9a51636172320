import { stringify } from 'yaml';
import { slisSchema } from '../../../config/sli.ts';
import { type Stack, serviceNameIn } from '../../../daemon/discovery/stack.ts';
import { type SliSurvey, surveySlis } from '../../../daemon/discovery/survey-slis.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { noSliAdvice } from '../../../model/messages/work-counts.ts';
import { isLogSli } from '../../../model/telemetry/sli.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { hanging } from '../../../views/plain-text.ts';
import type { CliIo, CliOptions } from '../../io.ts';
import { presentWorkText, shortList } from '../../stack-text.ts';
import { tableText } from '../../table.ts';
import type { Discovery } from './discover.ts';
import { type Offer, offerProbes } from './offer-probes.ts';
import { offerScraping } from './offer-scraping.ts';
import { type NightSetup, prepareNight } from './prepare-night.ts';
import { choosesTrials } from './starting-policy.ts';

interface SliSetup {
  readonly survey: SliSurvey;
  readonly probes: Offer;
  readonly scraping: Offer;
  /** Null unless the policy grants bounded trials. */
  readonly night: NightSetup | null;
}

export interface DiscoveryWithSlis extends Discovery {
  readonly slis: SliSetup;
}

/** The agent finds the others without an entry. */
const writtenMax = 200;

export async function setUpSlis(io: CliIo, options: CliOptions, found: Discovery): Promise<DiscoveryWithSlis> {
  const probes = await offerProbes(io, options, found);
  return withSlis(found, { probes, scraping: await offerScraping(io, options, found) }, choosesTrials(options));
}

export function withSlis(
  found: Discovery,
  { probes, scraping }: Pick<SliSetup, 'probes' | 'scraping'>,
  hasTrials: boolean,
): DiscoveryWithSlis {
  const counted = [...probes.counted, ...scraping.counted];
  const first = surveySlis(found.joined, counted);
  const night = hasTrials ? prepareNight(found, first) : null;
  const [joined, survey] = night ? [night.joined, surveySlis(night.joined, counted)] : [found.joined, first];
  const services = found.stack.services.map((service) => ({
    ...service,
    hasSli: survey.slis.some(({ workloadId, isTrusted }) => isTrusted && workloadId === service.id),
    // What will be scraped is no blind spot.
    ...(scraping.counted.some(({ workload }) => workload === service.name) && { measuredBy: service.programs }),
  }));
  return { ...found, joined, stack: { ...found.stack, services }, slis: { probes, scraping, survey, night } };
}

/** The key `slis` of `homeostat.yaml`. */
export function sliSection(stack: Stack, { survey, probes, night }: SliSetup): string {
  const logs = night?.trustedLogs ?? [];
  const found = survey.slis
    .filter((sli) => sli.source !== 'probe' && !(sli.isTrusted && isLogSli(sli)))
    .map(({ workloadId, source, name }) => ({
      workload: serviceNameIn(stack, workloadId),
      // A name with a suffix, such as `:callers`, is not that of a counter.
      [source === 'metric' && !name.includes(':') ? 'metric' : 'name']: name,
    }))
    // Telemetry chose these names.
    .filter((entry) => slisSchema.safeParse([entry]).success);
  const entries = [...found.slice(0, writtenMax), ...probes.accepted];
  const lineOf = (entry: object) => `- ${stringify(entry, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`;
  return [
    `# ${t`What counts as work. \`enabled: false\` switches an entry off. Reference: docs/reference/rules/slis.md`}`,
    entries.length + logs.length > 0 ? 'slis:' : '# slis:',
    ...entries.map((entry) => `  ${lineOf(entry)}`),
    ...logs.map((entry) => `  ${lineOf(entry)} # ${t`no metric counts its work, so harm is read from its log`}`),
    ...probes.commented.map((entry) => `  # ${lineOf(entry)}`),
  ].join('\n');
}

/** Each SLI with its present value, and the applications that have none, as paragraphs. */
export function sliParagraphs(
  stack: Stack,
  { slis, applicationsWithoutSli: lacking }: SliSurvey,
  width: number,
): string[] {
  const rows = slis.map((sli) => [
    ...[serviceNameIn(stack, sli.workloadId), sli.name].map((name) => escapeForDisplay(name, 100)),
    presentWorkText(sli),
  ]);
  return [
    rows.length > 0 ? tableText([phrase('SERVICE'), 'SLI', phrase('NOW')], rows) : [],
    lacking.length > 0
      ? hanging('', `${shortList(lacking, lacking.length)}: ${translated(noSliAdvice)}`, width).join('\n')
      : [],
  ].flat();
}
