import { dirname, join, relative, resolve } from 'node:path';
import { serviceIdOf } from '../../../daemon/discovery/join-scans.ts';
import { samplePrograms } from '../../../daemon/drafts/profile/sample-programs.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { loadConfig } from '../../config-file.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  textLayoutOf,
  textOption,
} from '../../io.ts';
import { shortList } from '../../stack-text.ts';
import { scanStack } from '../scan/scan-stack.ts';
import { draftText, prepareDrafting, profileExistsError, writeDrafts } from './drafts.ts';

/** `homeostat profile new`. It needs no running agent, and leaves the configuration to its owner. */
export async function newProfile(io: CliIo, [workload = '']: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const home = dirname(config.file);
  const folder = resolve(io.workDir, textOption(options, 'out') ?? join(home, 'profiles'));
  const scanned = await scanStack(io, config);
  const { joined, stack } = scanned;
  const id = serviceIdOf(joined, workload);
  const adopted = joined.monitor.programs.profiles.find(({ draft }) =>
    draft?.workloads.some((name) => serviceIdOf(joined, name) === id),
  );
  if (adopted && dirname(dirname(adopted.file)) === folder) throw profileExistsError(adopted.file);
  const llm = prepareDrafting(io, options.llm === false ? { ...config, llm: null } : config);
  const { programs, notes, unwanted } = await samplePrograms(scanned, id);
  const hasMetrics = programs.some(({ metrics }) => metrics.size > 0);
  if (!hasMetrics && notes.length > 0) {
    const hint = t`homeostat doctor checks each source`;
    throw new CliError(exitCodes.failed, { code: 'SCAN_FAILED', message: notes.join(' '), where: workload, hint });
  }
  if (!hasMetrics && !stack.services.some((service) => service.id === id)) {
    const names = stack.services.length > 0 ? stack.services.map(({ name }) => name) : unwanted;
    const hint = names.length > 0 ? t`one of ${shortList(names, 30)}` : t`homeostat doctor checks each source`;
    throw notFoundError('<workload>', t`no source shows a program named ${workload}`, hint);
  }
  // A second draft is meant to take the place of the first.
  const fresh = programs.map((own) => ({
    ...own,
    name: adopted?.name ?? own.name,
    knownProfiles: own.knownProfiles.filter((known) => known !== adopted),
  }));
  const profiles = await writeDrafts(fresh, folder, () => llm);
  const written = profiles.flatMap(({ file }) => file ?? []);
  const toAdopt = config.profiles?.includes(folder)
    ? t`next: restart the agent, which then reads it`
    : t`next: add ${`./${relative(home, folder)}`} to \`profiles\` in ${config.file}, and restart the agent`;
  const toRetry = t`next: have its metrics scraped while it works, configure \`llm\`, or write a profile (docs/reference/rules/profiles.md)`;
  printResult(io, { written, profiles, notes }, () =>
    [
      ...profiles.map((draft) => `${draftText(draft, textLayoutOf(io).width)}\n`),
      ...notes.map((note) => escapeForDisplay(note, 1_000)),
      ...written.map((file) => t`wrote ${file}`),
      written.length > 0 ? toAdopt : toRetry,
    ].join('\n'),
  );
  return written.length > 0 ? exitCodes.done : exitCodes.failed;
}
