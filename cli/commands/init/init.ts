import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { Integration } from '../../../agent/integration.ts';
import { policyOutlookOf } from '../../../daemon/discovery/policy-outlook.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import type { ClusterSelector } from '../../../model/telemetry/cluster-selector.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { policyOutlookLines } from '../../../views/service-outlook-text.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  printResult,
  textLayoutOf,
  textOption,
  usageError,
} from '../../io.ts';
import {
  chooseLlm,
  keyVariableOf,
  type LlmChoice,
  llmDisclosure,
  llmFromFlags,
  llmProviderNames,
} from '../../llm-providers.ts';
import { selectorOption } from '../../select-cluster.ts';
import { shortList, stackCounts, stackJson, stackSections } from '../../stack-text.ts';
import { type Discovery, discover, offerLocalStacks, sourceFlags, withSources } from './discover.ts';
import { discoveredSections, suggestedActions, suggestedSlos, yamlText } from './discovered-config.ts';
import { installationLines, planInstallation, writeInstallation } from './installation.ts';
import { type DiscoveryWithSlis, setUpSlis, sliParagraphs } from './set-up-slis.ts';
import { startingPolicyText, withRuleForActions } from './starting-policy.ts';

const clusterIdPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;
const defaultCluster = 'my-cluster';
const discoveryFlags = [
  'discover',
  'learn',
  'remedies',
  'probe',
  'probePath',
  'scrape',
  'looks',
  'writeNamespaces',
  ...sourceFlags,
];
const ownFlags = [...discoveryFlags, 'cluster', 'policy', 'selector', 'llm', 'model'];

/** `homeostat init`. A second run refuses and changes nothing, except that a discovery replaces an unused template. */
export async function initCommand(io: CliIo, args: readonly string[], given: CliOptions): Promise<number> {
  const folder = resolve(io.workDir, args[0] ?? 'homeostat');
  const [configFile, policyFile] = [join(folder, 'homeostat.yaml'), join(folder, 'policy.yaml')];
  const written = [configFile, policyFile];
  const isBare = args.length === 0 && ownFlags.every((flag) => given[flag] === undefined);
  if (isBare && !holdsUnusedTemplate(io, folder)) refuseExisting(folder, written);
  const flags = isBare ? await offerLocalStacks(io) : given;
  const discovers = discoveryFlags.some((flag) => flags[flag] !== undefined);
  const options = discovers ? await withSources(io, flags) : flags;
  const project = textOption(options, 'compose')?.match(clusterIdPattern)?.[0];
  const cluster = textOption(options, 'cluster') ?? project ?? defaultCluster;
  if (!clusterIdPattern.test(cluster)) {
    throw usageError('--cluster', t`"${cluster}" is not an id`, t`letters, digits, dots and dashes`);
  }
  const selector = selectorOption(options);
  const startingPoint = textOption(options, 'policy');
  const policy = startingPolicyText(startingPoint ?? 'observe', cluster, timeZone());
  const mayReplace = () => discovers && holdsUnusedTemplate(io, folder);
  if (!mayReplace()) refuseExisting(folder, written);
  const llm = llmFromFlags(options) ?? (discovers ? await askForLlm(io, textOption(options, 'model')) : null);
  if (llm === null && options.model) throw usageError('--model', t`--${'llm'} is missing`, t`add --${'llm'}`);
  const textOf = (sections: readonly string[]) => configText(headText(cluster, selector), sections, llm);
  const profileFolder = join(folder, 'profiles');
  const ownProfiles = options.learn ? [profileFolder] : [];
  const discoverAgain = () => discover(io, options, cluster, ownProfiles);
  const first = discovers ? await setUpSlis(io, options, await discoverAgain()) : null;
  const plan = first && planInstallation(io, options, first, folder);
  if (plan) refuseExisting(folder, [plan.file]);
  const file = first && options.learn && { path: configFile, text: textOf(discoveredSections(first)), overrides: [] };
  const learnt =
    first && file
      ? await (await import('./learn.ts')).learn(io, first, { folder: profileFolder, file, discoverAgain })
      : null;
  written.push(...(learnt?.files ?? []));
  const found = learnt?.found ?? first;
  const remedies = found ? await acceptedRemedies(io, found, options) : [];
  const sections = found ? discoveredSections(found, remedies.length > 0) : [templateText(io.integrations)];
  mkdirSync(folder, { recursive: true });
  const flag = mayReplace() ? 'w' : 'wx';
  const texts = { configText: textOf(sections), policyText: withRuleForActions(policy, remedies) };
  writeFileSync(configFile, texts.configText, { flag });
  writeFileSync(policyFile, texts.policyText, { flag });
  const install = plan && writeInstallation(plan, { ...texts, keyVariable: llm && keyVariableOf(llm) }, ownProfiles);
  if (install) written.push(install.file);
  const notes = [...(found?.notes ?? []), ...(llm ? llmNotes(llm) : [])];
  if (found) notes.push(...found.slis.probes.notes, ...found.slis.scraping.notes);
  if (found && startingPoint === null)
    notes.push(t`This policy only observes. To be offered repairs, set \`extends: ask@2\` in it.`);
  if (found && remedies.length < suggestedActions(found.stack).length)
    notes.push(t`Remedies for these programs are comments in homeostat.yaml; --remedies declares them.`);
  const discovered = found && { ...stackJson(found.stack), ...found.slis.survey, slos: suggestedSlos(found.stack) };
  const unattended = found ? policyOutlookOf(policy, found) : [];
  const result = { written, ...discovered, ...(found && { unattended }), ...(learnt && { profiles: learnt.drafts }) };
  printResult(io, { ...result, ...(install && { install }), ...(notes.length > 0 && { notes }) }, () =>
    [
      ...(found ? [discoveryText(io, found), ''] : []),
      ...(learnt ? [learnt.text, ''] : []),
      ...policyOutlookLines(unattended),
      ...notes.map((note) => escapeForDisplay(note, 1_000)),
      ...written.map((file) => t`wrote ${file}`),
      t`next: homeostat doctor --config ${shellQuote(configFile)}`,
      ...(install ? installationLines(install) : []),
    ].join('\n'),
  );
  return exitCodes.done;
}

const configText = (head: string, sections: readonly string[], llm: LlmChoice | null): string =>
  `${[head, ...sections, llmText(llm)].join('\n\n')}\n`;

/** Whether the folder holds exactly what `init` writes by default, and no state, so that replacing it loses nothing. */
function holdsUnusedTemplate({ integrations }: CliIo, folder: string): boolean {
  const holds = (name: string, text: string) =>
    lstatSync(join(folder, name), { throwIfNoEntry: false })?.isFile() === true &&
    readFileSync(join(folder, name), 'utf8') === text;
  return (
    holds('policy.yaml', startingPolicyText('observe', defaultCluster, timeZone())) &&
    holds('homeostat.yaml', configText(headText(defaultCluster, undefined), [templateText(integrations)], null)) &&
    readdirSync(folder).filter((name) => name !== 'profiles').length === 2
  );
}

function refuseExisting(folder: string, files: readonly string[]): void {
  const present = files.filter((file) => lstatSync(file, { throwIfNoEntry: false })).map((file) => basename(file));
  if (present.length === 0) return;
  throw new CliError(exitCodes.failed, {
    code: 'INIT_EXISTS',
    message: t`already exists: ${present.join(', ')}`,
    where: folder,
    hint: t`choose another folder, or edit the existing files`,
  });
}

/** The names of the profiles' remedies, if the owner declares them. The question shows what each would run. */
async function acceptedRemedies({ ask }: CliIo, { stack }: Discovery, options: CliOptions): Promise<string[]> {
  const actions = suggestedActions(stack);
  const names = actions.map(({ name }) => name);
  if (names.length === 0 || options.remedies === true) return names;
  const lines = yamlText({ actions })
    .split('\n')
    .map((line) => escapeForDisplay(line, 1_000));
  const answer = await ask?.(`${lines.join('\n')}\n${t`Declare these remedies? Each run needs an approval.`} [y/N] `);
  return /^y(es)?$/i.test(answer?.trim() ?? '') ? names : [];
}

async function askForLlm({ ask }: CliIo, model: string | null): Promise<LlmChoice | null> {
  const question = t`A language model can investigate incidents, and is then sent redacted logs and settings. Provider (${llmProviderNames} or a URL; Enter for none):`;
  const provider = (await ask?.(`${question} `))?.trim();
  if (!ask || !provider) return null;
  return chooseLlm(provider, model ?? ((await ask(`${t`Model (Enter for the default):`} `)).trim() || null));
}

const llmNotes = (llm: LlmChoice): string[] => [
  llmDisclosure(llm),
  t`If the server needs an API key, set ${keyVariableOf(llm)} or \`llm.apiKeyFile\`.`,
];

function discoveryText(io: CliIo, { stack, slis }: DiscoveryWithSlis): string {
  const slos = shortList(suggestedSlos(stack).map(({ id }) => id)) || t`none`;
  const summary = `${stackCounts(stack)} ${t`Suggested SLOs: ${slos}.`}`;
  const { width } = textLayoutOf(io);
  return [summary, ...stackSections(stack, width), ...sliParagraphs(stack, slis.survey, width)].join('\n\n');
}

/** This machine's time zone, so that policy windows follow the operators' local time. */
function timeZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC';
}

/** YAML for the `integrations` list: the first kind is enabled, the others are commented out. */
function integrationsText([first, ...others]: readonly Integration[]): string {
  const entry = ({ kind, means, example }: Integration) =>
    `# ${translated(means)}\n${stringify([{ kind, ...example }]).trimEnd()}`;
  const commented = others.map((one) => entry(one).replace(/^(?!#)/gm, '# '));
  return [entry(first!), ...commented].join('\n').replace(/^/gm, '  ');
}

function headText(cluster: string, selector: ClusterSelector | undefined): string {
  const selecting = selector
    ? `, selector: ${stringify(selector, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`
    : '';
  return `# ${t`What Homeostat operates. Reference: docs/reference/config.md`}
version: 1
cluster: { id: ${stringify(cluster).trim()}${selecting} }
stateDir: ./state
policy: ./policy.yaml`;
}

function templateText(integrations: readonly Integration[]): string {
  return `integrations:                   # ${t`any number; give each a \`name\` if several have the same kind`}
${integrationsText(integrations)}

# slos:                         # ${t`service-level objectives; used for error budgets and to rank plans`}
#   - id: orders-freshness
#     entity: { kind: queue, id: orders }
#     metric: queue.oldest_age
#     below: 60000              # ms
#     objective: "99%"
#     window: 30d`;
}

function llmText(llm: LlmChoice | null): string {
  if (llm !== null)
    return [
      ...llmNotes(llm).map((note) => `# ${escapeForDisplay(note)}`),
      // The other providers cache without being asked.
      yamlText({
        llm: { ...llm, plans: true, investigate: 'always', ...(llm.api === 'anthropic' && { promptCache: true }) },
      }),
    ].join('\n');
  return `# llm:                          # ${t`optional; see docs/guides/language-model.md`}
#   baseUrl: http://localhost:11434/v1
#   model: qwen3
#   investigate: always         # ${t`the model drafts repairs for approval, and is sent redacted logs, specs and ConfigMaps`}`;
}
