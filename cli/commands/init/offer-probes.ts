import { type Probe, probeNameOf, probePathSchema, probeSchema, probesMax } from '../../../config/sli.ts';
import type { PublishedPort } from '../../../daemon/discovery/published-ports.ts';
import { tryProbe } from '../../../daemon/probes/try-probe.ts';
import { t, translated } from '../../../model/messages/language.ts';
import type { SurveyedSli } from '../../../model/telemetry/metric-survey.ts';
import { type CliIo, type CliOptions, textOption, usageError } from '../../io.ts';
import { shortList } from '../../stack-text.ts';
import type { Discovery } from './discover.ts';
import { choosesTrials } from './starting-policy.ts';

/** What comes of an offer to send requests to a stack. */
export interface Offer {
  /** Entries of the configuration, and those that are written as comments. */
  readonly accepted: readonly object[];
  readonly commented: readonly object[];
  readonly counted: readonly SurveyedSli[];
  readonly notes: readonly string[];
  /** The notes that only explain a default or a comment in the file. They are printed with `--all`. */
  readonly details?: readonly string[];
}

export const noOffer: Offer = { accepted: [], commented: [], counted: [], notes: [] };

/** A flag decides, then a person. A policy that acts alone needs trusted counts, so it makes yes the default. */
export async function consentOf({ ask }: CliIo, options: CliOptions, flag: 'probe' | 'scrape', question: string) {
  if (options[flag] !== undefined) return options[flag] ? 'flag' : null;
  const isDefault = textOption(options, 'policy')?.startsWith('autonomous') === true;
  if (ask === null) return isDefault ? 'policy' : null;
  const answer = (await ask(`${question} ${isDefault ? '[Y/n]' : '[y/N]'} `)).trim();
  return /^y(es)?$/i.test(answer) || (isDefault && answer === '') ? 'answer' : null;
}

export const defaultNote = (flag: string): string =>
  t`This policy acts alone only on trusted counts, so --${flag} is the default; --no-${flag} declines it.`;

export function probeOf({ service, port }: PublishedPort, path: string): Probe {
  const settings = { ...probeSchema.parse({ port }), path };
  return { ...settings, workload: service.name, name: probeNameOf(settings) };
}

const entryOf = ({ workload, port, path }: Probe) => ({ workload, probe: { port, path } });
export const addressesOf = (probes: readonly Probe[]): string =>
  shortList(
    probes.map(({ workload, port, path }) => `${workload}:${port}${path}`),
    probesMax,
  );

/** The paths of `--probe-path`, by workload id. */
function namedPaths(options: CliOptions, ports: readonly PublishedPort[]): Map<string, string> {
  const pairs = [options.probePath ?? []].flat().flatMap((value) => String(value).split(/,(?=[\w.-]+=\/)/));
  return new Map(
    pairs.map((pair) => {
      const [, name = pair, path = ''] = /^([^=]*)=(.*)$/.exec(pair) ?? [];
      const [issue] = probePathSchema.safeParse(path).error?.issues ?? [];
      if (issue)
        throw usageError('--probe-path', `${pair}: ${translated(issue.message)}`, t`write it like ${'web=/orders'}`);
      const found = ports.find(({ service }) => service.name === name || service.id === name);
      if (found) return [found.service.id, path];
      const names = shortList([...new Set(ports.map(({ service }) => service.name))]) || t`none`;
      const hint = t`name one that does (${names}), or add the probe under \`slis\` in homeostat.yaml`;
      throw usageError('--probe-path', t`no service named ${name} publishes an HTTP port`, hint);
    }),
  );
}

/** A path that users request may need a login, which the agent lacks. */
async function tryInTurn({ monitor }: Discovery['joined'], first: Probe, fallback: Probe) {
  const tried = await tryProbe(monitor, first);
  return tried.counted.good > 0 || first.path === fallback.path
    ? { ...tried, probe: first }
    : { ...(await tryProbe(monitor, fallback)), probe: fallback };
}

export async function offerProbes(io: CliIo, options: CliOptions, { joined, ports: all }: Discovery): Promise<Offer> {
  const published = all.filter(({ service }) => !service.isInfrastructure).slice(0, probesMax);
  const named = namedPaths(options, published);
  // A probe that the owner has named is kept. The agent sends it only while the container holds its port.
  const ports = published.filter(({ service, isUnbound }) => !isUnbound || named.has(service.id));
  if (ports.length === 0)
    return {
      ...noOffer,
      notes: options.probe && published.length === 0 ? [t`No HTTP port is published, so nothing is probed.`] : [],
    };
  const suggestionFor = (port: PublishedPort) => probeOf(port, named.get(port.service.id) ?? port.commonPath ?? '/');
  const suggested = ports.map(suggestionFor);
  const question = t`Probes confirm repairs. Send a GET every 2 s to ${addressesOf(suggested)}?`;
  const consent = await consentOf(io, named.size > 0 ? { probe: true, ...options } : options, 'probe', question);
  if (consent === null) {
    const note = t`Probes of the published ports are comments in homeostat.yaml; --probe turns them on.`;
    return { ...noOffer, commented: suggested.map(entryOf), details: [note] };
  }
  const offers = await Promise.all(
    ports.map(async (port): Promise<Offer> => {
      const [suggestion, isNamed] = [suggestionFor(port), named.has(port.service.id)];
      const isChosen = isNamed || consent === 'answer';
      const first = isChosen || choosesTrials(options) ? suggestion : probeOf(port, '/');
      const { probe, counted, problem, metrics } = await tryInTurn(
        joined,
        first,
        isChosen ? first : probeOf(port, '/'),
      );
      if (metrics !== undefined) return noOffer;
      // A guess that fails now may always fail, and would then be an outage for ever.
      const isKept =
        counted.good > 0 || (isNamed && ports.filter(({ service }) => service === port.service).length === 1);
      const hasBetter = suggestion.path !== probe.path;
      const flag = `--probe-path ${probe.workload}=${hasBetter ? suggestion.path : 'PATH'}`;
      const notes = [
        isKept
          ? t`The agent will probe ${addressesOf([probe])}.`
          : t`${addressesOf([probe])} is not probed: ${problem}.`,
        isKept && !hasBetter
          ? []
          : t`To probe what users request of ${probe.workload}, edit the comment under \`slis\`, or use ${flag}.`,
      ].flat();
      return {
        accepted: isKept ? [entryOf(probe)] : [],
        commented: isKept && !hasBetter ? [] : [entryOf(suggestion)],
        counted: isKept ? [counted] : [],
        notes,
      };
    }),
  );
  return {
    accepted: offers.flatMap(({ accepted }) => accepted),
    commented: offers.flatMap(({ commented }) => commented),
    counted: offers.flatMap(({ counted }) => counted),
    notes: offers.flatMap(({ notes }) => notes),
    details: consent === 'policy' ? [defaultNote('probe')] : [],
  };
}
