import { type Probe, probeNameOf, probePathSchema, probeSchema, probesMax } from '../../../config/sli.ts';
import type { PublishedPort } from '../../../daemon/discovery/published-ports.ts';
import { tryProbe } from '../../../daemon/probes/try-probe.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import type { SurveyedSli } from '../../../model/telemetry/metric-survey.ts';
import { type CliIo, type CliOptions, usageError } from '../../io.ts';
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

/** A flag decides, then a person. Neither a policy nor an empty answer is consent. */
export async function consentOf({ ask }: CliIo, options: CliOptions, flag: 'probe' | 'scrape', question: string) {
  if (options[flag] !== undefined) return options[flag] ? 'flag' : null;
  return /^y(es)?$/i.test((await ask?.(`${question} [y/N] `))?.trim() ?? '') ? 'answer' : null;
}

export function probeOf({ service, port }: PublishedPort, path: string): Probe {
  const settings = { ...probeSchema.parse({ port }), path };
  return { ...settings, workload: service.name, name: probeNameOf(settings) };
}

const entryOf = ({ workload, port, path }: Probe) => ({ workload, probe: { port, path } });
export const addressesOf = (probes: readonly Probe[]): string =>
  shortList(
    probes.map(({ workload, port, path }) => `${workload}:${port}${withoutSecrets(path ?? '')}`),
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
        throw usageError(
          '--probe-path',
          `${withoutSecrets(pair)}: ${translated(issue.message)}`,
          t`write it like ${'web=/orders'}`,
        );
      const found = ports.find(({ service }) => service.name === name || service.id === name);
      if (found) return [found.service.id, path];
      const names = shortList([...new Set(ports.map(({ service }) => service.name))]) || t`none`;
      const hint = t`name one that does (${names}), or add the probe under \`slis\` in homeostat.yaml`;
      throw usageError('--probe-path', t`no service named ${withoutSecrets(name)} publishes an HTTP port`, hint);
    }),
  );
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
  const suggestionFor = (port: PublishedPort) => probeOf(port, named.get(port.service.id) ?? port.suggestedPath ?? '/');
  const question = t`Probes confirm repairs. Send a GET every 2 s to ${addressesOf(ports.map(suggestionFor))}?`;
  const consent = await consentOf(named.size > 0 ? { ...io, ask: null } : io, options, 'probe', question);
  /** A path from a log is requested only if the owner has named it, or has seen it and said yes. */
  const acceptedPathOf = (port: PublishedPort) => {
    if (options.probe === false) return undefined;
    if (named.has(port.service.id) || consent === 'answer') return suggestionFor(port).path;
    return (choosesTrials(options) || consent ? port.checkedPath : undefined) ?? (consent ? '/' : undefined);
  };
  const offers = await Promise.all(
    ports.map(async (port): Promise<Offer> => {
      const [suggestion, isNamed, path] = [suggestionFor(port), named.has(port.service.id), acceptedPathOf(port)];
      if (path === undefined) {
        const flag = `--probe-path ${suggestion.workload}=${withoutSecrets(suggestion.path ?? '')}`;
        const note = t`${addressesOf([suggestion])} is not probed. If a GET of it changes nothing, accept it with homeostat review, or use ${flag}.`;
        const isNeeded = choosesTrials(options) && options.probe !== false;
        return { ...noOffer, commented: [entryOf(suggestion)], [isNeeded ? 'notes' : 'details']: [note] };
      }
      const probe = probeOf(port, path);
      const { counted, problem, metrics } = await tryProbe(joined.monitor, probe);
      if (metrics !== undefined) return noOffer;
      // A guess that fails now may always fail, and would then be an outage for ever.
      const isKept =
        counted.good > 0 || (isNamed && ports.filter(({ service }) => service === port.service).length === 1);
      const hasBetter = suggestion.path !== probe.path;
      const flag = `--probe-path ${probe.workload}=${hasBetter ? withoutSecrets(suggestion.path ?? '') : 'PATH'}`;
      const notes = [
        isKept
          ? t`The agent will probe ${addressesOf([probe])}.`
          : t`${addressesOf([probe])} is not probed: ${problem}.`,
        isKept && !hasBetter
          ? []
          : t`To probe what users request of ${probe.workload}, run homeostat review, or use ${flag}.`,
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
    details: offers.flatMap(({ details = [] }) => details),
  };
}
