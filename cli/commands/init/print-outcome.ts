import type { Commands } from '../../../config/commands/schema.ts';
import { policyOutlookOf } from '../../../daemon/discovery/policy-outlook.ts';
import { operatedServices, suggestedCommands } from '../../../daemon/drafts/commands/suggested-commands.ts';
import type { Installation } from '../../../model/cluster/installer.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { hanging } from '../../../views/plain-text.ts';
import { policyOutlookLines } from '../../../views/service-outlook-text.ts';
import { type CliIo, type CliOptions, printResult, textLayoutOf } from '../../io.ts';
import { shortList, stackCounts, stackJson, stackSections } from '../../stack-text.ts';
import { suggestedSlos } from './discovered-config.ts';
import { installationLines } from './installation.ts';
import { serviceTable } from './service-table.ts';
import { type DiscoveryWithSlis, sliParagraphs } from './set-up-slis.ts';

type WrittenInstallation = Omit<Installation, 'text'> & { readonly file: string };

export interface InitOutcome {
  readonly configFile: string;
  readonly written: readonly string[];
  /** Null if only the template was written. */
  readonly found: DiscoveryWithSlis | null;
  readonly policy: string;
  readonly isPolicyChosen: boolean;
  readonly learnt: { readonly drafts: readonly object[]; readonly text: string } | null;
  readonly drafted: { readonly result: Pick<Commands, 'probes'>; readonly text: string } | null;
  readonly llmNotes: readonly string[];
  readonly install: WrittenInstallation | null;
  readonly service: WrittenInstallation | null;
}

/** Prints one table, and what the owner must know. `--all` and the JSON have everything. */
export function printOutcome(io: CliIo, outcome: InitOutcome, options: CliOptions): void {
  const { written, found, learnt, drafted, install, service } = outcome;
  const unattended = found ? policyOutlookOf(outcome.policy, found) : [];
  const [shortNotes, allNotes] = [notesOf(outcome, false), notesOf(outcome, true)];
  const result = {
    written,
    ...(found && { ...stackJson(found.stack), ...found.slis.survey, slos: suggestedSlos(found.stack), unattended }),
    ...(found?.slis.night && { roles: found.slis.night.roles }),
    ...(learnt && { profiles: learnt.drafts }),
    ...(drafted && { commands: drafted.result }),
    ...(install && { install }),
    ...(service && { service: { file: service.file, command: service.command, notes: service.notes } }),
    notes: allNotes,
  };
  const findings = (known: DiscoveryWithSlis) =>
    options.all === true
      ? [discoveryText(io, known), '', ...policyOutlookLines(unattended)]
      : [serviceTable(known, unattended), ''];
  // What was learnt would push the table off a terminal.
  const isTableLast = learnt !== null && io.height !== undefined && options.all !== true;
  printResult(io, result, () =>
    [
      ...(found && !isTableLast ? findings(found) : []),
      ...(learnt ? [learnt.text, ''] : []),
      ...(drafted ? [drafted.text, ''] : []),
      ...(options.all === true ? allNotes : shortNotes).flatMap((note) =>
        hanging('', escapeForDisplay(note, 1_000), textLayoutOf(io).width),
      ),
      ...written.map((file) => t`wrote ${file}`),
      ...(found && isTableLast ? ['', ...findings(found)] : []),
    ].join('\n'),
  );
}

function nightNote(hasModel: boolean): string {
  const roles = t`Check \`roles\` in homeostat.yaml: they say which services hold no data, and why.`;
  const restarts = t`Without a model (--llm), only a service that hangs is restarted unattended, not one that answers with errors.`;
  return hasModel ? roles : `${roles} ${restarts}`;
}

function notesOf({ found, drafted, llmNotes, isPolicyChosen }: InitOutcome, withDetails: boolean): string[] {
  const paging = t`Nobody will be paged until you add a receiver under \`notify\` in homeostat.yaml.`;
  if (found === null) return [...llmNotes, paging];
  const { probes, scraping, survey, night } = found.slis;
  const lacking = shortList(survey.applicationsWithoutSli);
  const known = shortList([
    ...new Set(suggestedCommands(operatedServices(found.stack), []).map(({ entry }) => entry.workload)),
  ]);
  const unbound = shortList(
    found.ports.flatMap(({ service, port, isUnbound }) => (isUnbound ? `${service.name}:${port}` : [])),
  );
  return [
    found.notes,
    llmNotes,
    unbound === ''
      ? []
      : t`${unbound}: The container does not hold its host port, so that port was neither probed nor scraped. Start the container, then add the port under \`slis\` or \`scrape\`.`,
    [probes, scraping].flatMap(({ notes, details = [] }) => (withDetails ? [...details, ...notes] : notes)),
    night?.roles.length ? nightNote(llmNotes.length > 0) : [],
    lacking === '' || withDetails
      ? []
      : drafted?.result.probes.length
        ? t`${lacking}: No work is counted until you accept a probe in the review.`
        : t`${lacking}: No work is counted, so no repair can be confirmed. Add a probe under \`slis\`.`,
    known === '' || drafted ? [] : t`${known}: To be offered probes and repairs, run homeostat review --draft.`,
    isPolicyChosen ? [] : t`This policy only observes. To be offered repairs, set \`extends: ask@2\` in it.`,
    paging,
  ].flat();
}

export function nextSteps({ configFile, install, service }: InitOutcome, needsReview: boolean): string[] {
  const [review, doctor] = ['review', 'doctor'].map((name) => `homeostat ${name} --config ${shellQuote(configFile)}`);
  const start = service ? [t`then: ${service.command}`, ...service.notes] : [];
  return [
    ...(needsReview ? [t`next: ${review}`, t`then: ${doctor}`] : [t`next: ${doctor}`]),
    ...start.map((line) => escapeForDisplay(line, 4_000)),
    ...(install ? installationLines(install) : []),
  ];
}

function discoveryText(io: CliIo, { stack, slis }: DiscoveryWithSlis): string {
  const slos = shortList(suggestedSlos(stack).map(({ id }) => id)) || t`none`;
  const summary = `${stackCounts(stack)} ${t`Suggested SLOs: ${slos}.`}`;
  const { width } = textLayoutOf(io);
  return [summary, ...stackSections(stack, width), ...sliParagraphs(stack, slis.survey, width)].join('\n\n');
}
