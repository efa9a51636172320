import { randomBytes } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { Integration } from '../../../agent/integration.ts';
import { keyVariableOf } from '../../../config/llm-providers.ts';
import { t, translated } from '../../../model/messages/language.ts';
import type { ClusterSelector } from '../../../model/telemetry/cluster-selector.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, usageError } from '../../io.ts';
import { chooseLlm, type LlmChoice, llmDisclosure, llmFromFlags, llmProviderNames } from '../../llm-providers.ts';
import { selectorOption } from '../../select-cluster.ts';
import { prepareAgentService } from './agent-service.ts';
import { discover, offerLocalStacks, sourceFlags, withSources } from './discover.ts';
import { discoveredSections } from './discovered-config.ts';
import { finish } from './finish.ts';
import { planInstallation, writeInstallation } from './installation.ts';
import { notifyExample, withoutExampleTopic } from './notify-example.ts';
import { setUpSlis } from './set-up-slis.ts';
import { startingPolicyText } from './starting-policy.ts';
import { yamlText } from './yaml-text.ts';

const clusterIdPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;
/** Agents that share an on-call service need different ids, or one would resolve the other's pages about itself. */
const randomClusterId = () => `cluster-${randomBytes(3).toString('hex')}`;
const writtenRandomId = /^cluster: \{ id: (cluster-[\da-f]{6}) /m;
const discoveryFlags = [
  'discover',
  'learn',
  'probe',
  'probePath',
  'scrape',
  'looks',
  'service',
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
  const cluster = textOption(options, 'cluster') ?? project ?? randomClusterId();
  if (!clusterIdPattern.test(cluster)) {
    throw usageError('--cluster', t`"${cluster}" is not an id`, t`letters, digits, dots and dashes`);
  }
  const selector = selectorOption(options);
  const startingPoint = textOption(options, 'policy');
  const policy = startingPolicyText(startingPoint ?? 'observe', cluster, timeZone());
  const mayReplace = () => discovers && holdsUnusedTemplate(io, folder);
  if (!mayReplace()) refuseExisting(folder, written);
  const llm = llmFromFlags(io, options) ?? (discovers ? await askForLlm(io, textOption(options, 'model')) : null);
  if (llm === null && options.model) throw usageError('--model', t`--${'llm'} is missing`, t`add --${'llm'}`);
  const textOf = (sections: readonly string[]) => configText(headText(cluster, selector), sections, llm);
  const profileFolder = join(folder, 'profiles');
  const ownProfiles = options.learn ? [profileFolder] : [];
  const discoverAgain = () => discover(io, options, cluster, ownProfiles);
  const first = discovers ? await setUpSlis(io, options, await discoverAgain()) : null;
  const plan = first && planInstallation(io, options, first, folder);
  const keyVariable = llm && keyVariableOf(llm, {});
  const place = { folder, configFile, clusterId: cluster };
  const service = first && options.service === true ? await prepareAgentService(first, place, keyVariable) : null;
  refuseExisting(
    folder,
    [plan, service].flatMap((one) => one?.file ?? []),
  );
  const file = first && options.learn && { path: configFile, text: textOf(discoveredSections(first)), overrides: [] };
  const learnt =
    first && file
      ? await (await import('./learn.ts')).learn(io, first, { folder: profileFolder, file, discoverAgain })
      : null;
  written.push(...(learnt?.files ?? []));
  const found = learnt?.found ?? first;
  const sections = found ? discoveredSections(found) : [templateText(io.integrations)];
  mkdirSync(folder, { recursive: true });
  const flag = mayReplace() ? 'w' : 'wx';
  const texts = { configText: textOf(sections), policyText: policy };
  writeFileSync(configFile, texts.configText, { flag });
  writeFileSync(policyFile, texts.policyText, { flag });
  const install = plan && writeInstallation(plan, { ...texts, keyVariable }, ownProfiles);
  if (install) written.push(install.file);
  if (service) writeFileSync(service.file, service.text, { flag: 'wx' });
  if (service) written.push(service.file);
  const drafted = file
    ? await (await import('./learn.ts')).learnCommands(io, { ...file, text: texts.configText })
    : null;
  written.push(...(drafted?.files ?? []));
  const outcome = { configFile, written, found, policy, learnt, drafted, install, service };
  return finish(
    io,
    { ...outcome, llmNotes: llm ? llmNotes(llm) : [], isPolicyChosen: startingPoint !== null },
    options,
  );
}

const configText = (head: string, sections: readonly string[], llm: LlmChoice | null): string =>
  `${[head, ...sections, notifyExample(), llmText(llm)].join('\n\n')}\n`;

/** Whether the folder holds exactly what `init` writes by default, and no state, so that replacing it loses nothing. */
function holdsUnusedTemplate({ integrations }: CliIo, folder: string): boolean {
  const textOf = (name: string) =>
    lstatSync(join(folder, name), { throwIfNoEntry: false })?.isFile() ? readFileSync(join(folder, name), 'utf8') : '';
  const holds = (name: string, text: string) => withoutExampleTopic(textOf(name)) === withoutExampleTopic(text);
  const cluster = writtenRandomId.exec(textOf('homeostat.yaml'))?.[1];
  return (
    cluster !== undefined &&
    holds('policy.yaml', startingPolicyText('observe', cluster, timeZone())) &&
    holds('homeostat.yaml', configText(headText(cluster, undefined), [templateText(integrations)], null)) &&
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

async function askForLlm({ ask, env }: CliIo, model: string | null): Promise<LlmChoice | null> {
  const question = t`A language model can investigate incidents, and is then sent redacted logs and settings. Provider (${llmProviderNames} or a URL; Enter for none):`;
  const provider = (await ask?.(`${question} `))?.trim();
  if (!ask || !provider) return null;
  return chooseLlm(provider, model ?? ((await ask(`${t`Model (Enter for the default):`} `)).trim() || null), env);
}

function llmNotes(llm: LlmChoice): string[] {
  const variable = keyVariableOf(llm, {});
  const keyNote = variable && t`If the server needs an API key, set ${variable} or \`llm.apiKeyFile\`.`;
  const filesNote = t`With \`llm.writesRepairs\`, it is also sent redacted configuration files and the output of commands.`;
  return [llmDisclosure(llm), filesNote, keyNote || []].flat();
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
        llm: {
          ...llm,
          plans: true,
          writesRepairs: true,
          investigate: 'always',
          ...(llm.api === 'anthropic' && { promptCache: true }),
        },
      }),
    ].join('\n');
  return `# llm:                          # ${t`optional; see docs/guides/language-model.md`}
#   baseUrl: http://localhost:11434/v1
#   model: qwen3
#   plans: true                 # ${t`the model chooses repairs, and is sent names, measurements, and redacted logs and settings`}`;
}
