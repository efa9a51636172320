import { stringify } from 'yaml';
import type { Config } from '../../../config/config.ts';
import { appendInYaml, setInYaml, yamlValueOf } from '../../../config/edit-yaml.ts';
import { pathNameOf } from '../../../config/reviewed-texts.ts';
import { type Probe, probesIn, type SliEntry, sliNameOf, slisSchema } from '../../../config/sli.ts';
import { hasStopFile } from '../../../config/state-files.ts';
import { tryProbe } from '../../../daemon/probes/try-probe.ts';
import { t } from '../../../model/messages/language.ts';
import { whyNotFaithful } from '../../../model/refusals/shown-text.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { CliError } from '../../io.ts';
import { readUserFile } from '../../user-file.ts';
import { changedMeanwhile } from './decide-command.ts';
import { writeConfig } from './replace-file.ts';
import type { Outcome, ReviewSession } from './session.ts';
import { signAccepted } from './signature.ts';

/* The paths of HTTP probes: those that `init` suggests in a comment under `slis`, and those that stand there. */

export interface PathItem {
  readonly kind: 'path';
  readonly name: string;
  readonly state: 'draft' | 'accepted' | 'declined';
  readonly probe: Probe;
  /** Its place under `slis`, or the line that suggests it. */
  readonly place: number | string;
}

const suggestion = /^ *# - (\{ workload: .+, probe: \{ port: \d+, path: .+ \} \}) *$/gm;

function itemOf(entry: SliEntry, state: PathItem['state'], place: PathItem['place']): PathItem[] {
  return probesIn([{ ...entry, enabled: true }])
    .filter(({ port }) => port !== undefined)
    .map((probe) => ({ kind: 'path', name: pathNameOf(probe), state, probe, place }));
}

export function listPaths({ file, slis = [] }: Config): PathItem[] {
  const stateOf = ({ enabled, isUnreviewed }: SliEntry) =>
    enabled ? (isUnreviewed ? 'draft' : 'accepted') : 'declined';
  const isWritten = (entry: SliEntry) =>
    slis.some((other) => other.workload === entry.workload && sliNameOf(other) === sliNameOf(entry));
  const suggested = [...readUserFile(file).matchAll(suggestion)].flatMap(([line, written = '']) => {
    const [entry] = slisSchema.safeParse([yamlValueOf(written)]).data ?? [];
    return entry && !isWritten(entry) ? itemOf(entry, 'draft', line) : [];
  });
  return [...slis.flatMap((entry, index) => itemOf(entry, stateOf(entry), index)), ...suggested];
}

/** The key `enabled` also tells the owner's word from a guess of an earlier `init`. */
function setEnabled(session: ReviewSession, shown: PathItem, enabled: boolean): boolean {
  const config = session.config();
  const { probe, place } =
    listPaths(config).find((one) => one.name === shown.name && one.probe.path === shown.probe.path) ?? {};
  if (probe === undefined || place === undefined) return false;
  const text = readUserFile(config.file);
  const entry = { workload: probe.workload, probe: { port: probe.port, path: probe.path }, enabled };
  const withKey = config.slis ? text : text.replace(/^# slis:$/m, 'slis:');
  writeConfig(
    session.io,
    typeof place === 'number'
      ? setInYaml(text, ['slis', place, 'enabled'], enabled)
      : appendInYaml(withKey.replace(`\n${place}`, ''), ['slis'], entry),
  );
  return true;
}

export const whyPathNotAcceptable = ({ probe: { workload, path = '/' } }: PathItem): string | null =>
  whyNotFaithful([workload, path]) ??
  (withoutSecrets(path) === path ? null : t`it cannot be shown faithfully, because it holds what may be a secret`);

/** A path that fails now may always fail, and would then be an outage for ever. So it is tried first. */
export async function acceptPath(session: ReviewSession, item: PathItem): Promise<Outcome> {
  const problem = whyPathNotAcceptable(item) ?? (await whyPathFails(session, item.probe));
  if (problem === null && setEnabled(session, item, true)) return signAccepted(session, item.name);
  return { name: item.name, result: 'waiting', problem: problem ?? changedMeanwhile() };
}

async function whyPathFails(session: ReviewSession, probe: Probe): Promise<string | null> {
  if (hasStopFile(session.config())) return t`nothing is tried under the emergency stop`;
  const scanned = await session.scan();
  if (scanned instanceof CliError) return scanned.message;
  const { counted, problem, metrics } = await tryProbe(scanned.joined.monitor, probe);
  if (metrics !== undefined) return t`it answers with metrics, which show no work`;
  return counted.good > 0 ? null : problem;
}

export function declinePath(session: ReviewSession, item: PathItem): Outcome {
  setEnabled(session, item, false);
  return { name: item.name, result: item.state === 'accepted' ? 'revoked' : 'rejected' };
}

/**
 * Puts another path in the place of a waiting one, as a suggestion that has not been accepted.
 * @returns its name
 */
export function replacePath(session: ReviewSession, shown: PathItem, path: string): string {
  const { workload, port } = shown.probe;
  const config = session.config();
  const line = `  # - ${stringify({ workload, probe: { port, path } }, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`;
  if (typeof shown.place === 'number') setEnabled(session, shown, false);
  const text = readUserFile(config.file);
  const { place } = shown;
  writeConfig(
    session.io,
    typeof place === 'string' ? text.replace(place, () => line) : text.replace(/^slis:.*/m, (key) => `${key}\n${line}`),
  );
  return pathNameOf({ workload, port, path });
}
