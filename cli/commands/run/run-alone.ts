import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, delimiter, join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { Integration } from '../../../agent/integration.ts';
import type { Config } from '../../../config/config.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { type DisplayLanguage, inLanguage, t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import type { IncidentSummary, IncidentView } from '../../../views/incident.ts';
import type { Overview } from '../../../views/overview.ts';
import type { SourceRow } from '../../../views/sources.ts';
import { getFromDaemon } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, textOption } from '../../io.ts';

/** An integration that a flag such as `--kubeconfig` selects, so that no configuration file is needed. */
export interface FlagSelectedIntegration {
  readonly integration: Integration;
  /** Absolute path of the file that the flag names, such as a kubeconfig, or a list of paths as in `KUBECONFIG`. */
  readonly file: string;
}

/**
 * Returns the integration that a flag such as `--kubeconfig` selects. Returns null without such a flag; the
 * configuration file is then used.
 */
export function integrationSelectedByFlag(io: CliIo, options: CliOptions): FlagSelectedIntegration | null {
  for (const integration of io.integrations) {
    const file = integration.alone === undefined ? null : textOption(options, integration.alone);
    if (file === null) continue;
    const paths = existsSync(resolve(io.workDir, file)) ? [file] : file.split(delimiter).filter(Boolean);
    return { integration, file: paths.map((path) => resolve(io.workDir, path)).join(delimiter) };
  }
  return null;
}

const policy = `# The agent records what it would do, and takes no action.\nversion: 1\nname: watch-only\nmode: observe\ntimezone: UTC\nrules: []\n`;

/**
 * Generates a configuration file for a run without one, such as `run --kubeconfig`. It is saved in the user's state
 * folder, so that other commands can use it.
 * @returns the file's path, for `--config`
 */
export function writeStandaloneConfig(io: CliIo, { integration, file }: FlagSelectedIntegration): string {
  const hash = createHash('sha256').update(file).digest('hex').slice(0, 6);
  const id = `${
    basename(file)
      .replaceAll(/[^A-Za-z0-9._-]/g, '')
      .replace(/^[._-]+/, '') || 'cluster'
  }-${hash}`;
  const folder = join(io.env.XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'homeostat', id);
  const integrations = [{ kind: integration.kind, [integration.alone!]: file }];
  const config = { version: 1, cluster: { id }, stateDir: './state', policy: './policy.yaml', integrations };
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(join(folder, 'policy.yaml'), policy);
  writeFileSync(
    join(folder, 'homeostat.yaml'),
    `# Written by homeostat run --${integration.alone}\n${stringify(config)}`,
  );
  return join(folder, 'homeostat.yaml');
}

const pollIntervalMs = 2_000;

/**
 * Prints each incident when it opens and when it is resolved.
 * @returns a function that stops the polling
 */
export function printIncidentsLive(io: CliIo, config: Config, userLanguage: DisplayLanguage): () => void {
  // The daemon sets this process's language to English, so switch to the user's for output.
  const printLocalized = (text: () => string) => io.out(inLanguage(userLanguage, text));
  const states = new Map<string, string>();
  printLocalized(
    () =>
      t`Monitoring in read-only mode. Incidents are printed here. For details, run these with --config ${config.file}:`,
  );
  io.out('  homeostat status, homeostat incident show ID, homeostat tui');
  const hasChanged = (about: string, state: string) => states.get(about) !== state && states.set(about, state);
  const fetchView = async <View>(path: string) =>
    ((await inLanguage(userLanguage, () => getFromDaemon(config, path)).catch(() => null))?.body ??
      {}) as Partial<View>;
  const poll = async (): Promise<void> => {
    const { incidents = [] } = await fetchView<{ incidents: IncidentSummary[] }>('/v1/incidents');
    for (const { id, resolvedAtMs, causes } of incidents) {
      if (resolvedAtMs !== null && !states.has(id)) continue;
      if (!hasChanged(id, resolvedAtMs === null ? `${causes[0]?.kind} ${causes[0]?.entity}` : 'over')) continue;
      const view = await fetchView<IncidentView>(`/v1/incidents/${id}`);
      printLocalized(() => (resolvedAtMs === null ? `\n${incidentSummaryText(view)}` : t`\n${id} is resolved.`));
    }
    const { status } = await fetchView<Overview>('/v1/status');
    for (const warning of status?.warnings ?? [])
      if (hasChanged(warning, 'told')) printLocalized(() => t`\nFORECAST  ${warning}`);
    const { sources = [] } = await fetchView<{ sources: SourceRow[] }>('/v1/sources');
    for (const { problem } of status?.ready ? [] : sources)
      if (problem && hasChanged(problem.says, 'told')) printLocalized(() => t`\nNOT REPORTING  ${problem.says}`);
  };
  const timer = setInterval(() => void poll(), pollIntervalMs);
  return () => clearInterval(timer);
}

function incidentSummaryText({
  id,
  severity,
  title,
  headline,
  diagnosis,
  signals = [],
}: Partial<IncidentView>): string {
  const [cause] = diagnosis?.causes ?? [];
  const what = headline ?? title;
  if (cause?.condition)
    return [`${id}  SEV${severity}  ${escapeForDisplay(what!)}`, ...conditionLines(cause.condition)].join('\n  ');
  const why = cause?.evidenceFor.map(({ text }) => text) ?? signals.slice(0, 3).map(({ explanation }) => explanation);
  return [`${id}  SEV${severity}  ${what}`, ...why].map((line) => escapeForDisplay(line, 500)).join('\n  ');
}
