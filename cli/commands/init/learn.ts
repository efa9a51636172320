import { pathResolverFor } from '../../../config/resolve-path.ts';
import { draftCommands } from '../../../daemon/drafts/commands/draft-commands.ts';
import { samplePrograms } from '../../../daemon/drafts/profile/sample-programs.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { hanging } from '../../../views/plain-text.ts';
import { CliError, type CliIo, type ConfigFile, exitCodes, textLayoutOf } from '../../io.ts';
import { draftText, prepareDrafting, writeDrafts } from '../profile/drafts.ts';
import { addDrafts, commandsFileOf, noteDraftedFor } from '../review/commands-file.ts';
import type { Discovery } from './discover.ts';
import { type DiscoveryWithSlis, withSlis } from './set-up-slis.ts';

interface Learning {
  readonly folder: string;
  /** The configuration as it would be without drafts. */
  readonly file: ConfigFile;
  readonly discoverAgain: () => Promise<Discovery>;
}

/** `init --learn`: drafts the missing profiles, and then finds the queues and SLIs that they show. */
export async function learn(io: CliIo, found: DiscoveryWithSlis, { folder, file, discoverAgain }: Learning) {
  const parsed = io.parseConfig(file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  const llm = prepareDrafting(io, parsed.config);
  // These include the endpoints that the owner has just agreed to have scraped.
  const scans = parsed.config.integrations.flatMap(({ kind, settings }) =>
    io.integrations.flatMap((integration) =>
      integration.kind === kind ? { integration, settings, context: { pathOf: pathResolverFor(io.workDir) } } : [],
    ),
  );
  const { programs, notes } = await samplePrograms({ ...found, scans });
  const drafts = await writeDrafts(programs, folder, ({ name }) => {
    if (llm) io.log(t`Asking the model about ${name}.`);
    return llm;
  });
  const files = drafts.flatMap((draft) => draft.file ?? []);
  const again = files.length > 0 ? withSlis(await discoverAgain(), found.slis, found.slis.night !== null) : found;
  const paragraphs = drafts.map((draft) => draftText(draft, textLayoutOf(io).width));
  const text = paragraphs.join('\n\n') || t`No program lacks a profile.`;
  return { found: { ...again, notes: [...again.notes, ...notes] }, drafts, files, text };
}

/** The second part of `init --learn`, once the configuration is written: drafts commands, and leaves them unaccepted. */
export async function learnCommands(io: CliIo, file: ConfigFile) {
  const parsed = io.parseConfig(file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  const onProgress = (text: string) => io.log(escapeForDisplay(text));
  const { commands, notes, tokens, images } = await draftCommands(parsed.config, io.integrations, { onProgress });
  addDrafts(file.path, commands);
  noteDraftedFor(file.path, images);
  const { probes, inspections, gauges, repairs } = commands;
  const counts = t`Drafted commands: probes ${probes.length}, inspections ${inspections.length}, gauges ${gauges.length}, repairs ${repairs.length}. None runs before it is accepted.`;
  const lines = [counts, ...notes, ...(tokens > 0 ? [t`The model used ${tokens} tokens.`] : [])];
  const { width } = textLayoutOf(io);
  const text = lines.flatMap((line, index) => hanging(index > 0 ? '  ' : '', escapeForDisplay(line), width)).join('\n');
  const written = commandsFileOf(file.path);
  return { files: written.isNamed ? [written.file] : [], text, result: { ...commands, notes, tokens } };
}
