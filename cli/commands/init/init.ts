import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { Integration } from '../../../agent/integration.ts';
import type { ClusterSelector } from '../../../model/cluster-selector.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/shell-quote.ts';
import { escapeForDisplay } from '../../../model/text.ts';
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
import { type Discovery, discover, sourceFlags, withSources } from './discover.ts';
import { discoveredSections, suggestedSlos, yamlText } from './discovered-config.ts';
import { startingPolicyText, withDowntimeFor } from './starting-policy.ts';

const clusterIdPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

/** `homeostat init`. Never overwrites: a second run refuses and changes nothing. */
export async function initCommand(io: CliIo, args: readonly string[], flags: CliOptions): Promise<number> {
  const folder = resolve(io.workDir, args[0] ?? 'homeostat');
  const discovers = ['discover', ...sourceFlags].some((flag) => flags[flag] !== undefined);
  const options = discovers ? await withSources(io, flags) : flags;
  const project = textOption(options, 'compose')?.match(clusterIdPattern)?.[0];
  const cluster = textOption(options, 'cluster') ?? project ?? 'my-cluster';
  if (!clusterIdPattern.test(cluster)) {
    throw usageError('--cluster', t`"${cluster}" is not an id`, t`letters, digits, dots and dashes`);
  }
  const selector = selectorOption(options);
  const startingPoint = textOption(options, 'policy');
  const policy =
    startingPoint === null
      ? defaultPolicyText(cluster, timeZone())
      : startingPolicyText(startingPoint, cluster, timeZone());
  const [configFile, policyFile] = [join(folder, 'homeostat.yaml'), join(folder, 'policy.yaml')];
  const written = [configFile, policyFile];
  refuseExisting(folder, written);
  const llm = llmFromFlags(options) ?? (discovers ? await askForLlm(io, textOption(options, 'model')) : null);
  if (llm === null && options.model) throw usageError('--model', t`--${'llm'} is missing`, t`add --${'llm'}`);
  const found = discovers ? await discover(io, options) : null;
  const sections = found ? discoveredSections(found) : [templateText(io.integrations)];
  mkdirSync(folder, { recursive: true });
  writeFileSync(configFile, `${[headText(cluster, selector), ...sections, llmText(llm)].join('\n\n')}\n`, {
    flag: 'wx',
  });
  writeFileSync(policyFile, found ? withDowntimeFor(found.stack, policy) : policy, { flag: 'wx' });
  const notes = [...(found?.notes ?? []), ...(llm ? llmNotes(llm) : [])];
  if (found && startingPoint === null)
    notes.push(t`This policy only observes. To be offered repairs, run init with --policy ask in another folder.`);
  const discovered = found && { ...stackJson(found.stack), slos: suggestedSlos(found.stack) };
  printResult(io, { written, ...discovered, ...(notes.length > 0 && { notes }) }, () =>
    [
      ...(found ? [discoveryText(io, found), ''] : []),
      ...notes.map((note) => escapeForDisplay(note, 1_000)),
      ...written.map((file) => t`wrote ${file}`),
      t`next: homeostat doctor --config ${shellQuote(configFile)}`,
    ].join('\n'),
  );
  return exitCodes.done;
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

function discoveryText(io: CliIo, { stack }: Discovery): string {
  const slos = shortList(suggestedSlos(stack).map(({ id }) => id)) || t`none`;
  const summary = `${stackCounts(stack)} ${t`Suggested SLOs: ${slos}.`}`;
  return [summary, ...stackSections(stack, textLayoutOf(io).width)].join('\n\n');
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
      yamlText({ llm: { ...llm, investigate: 'always' } }),
    ].join('\n');
  return `# llm:                          # ${t`optional; see docs/guides/language-model.md`}
#   baseUrl: http://localhost:11434/v1
#   model: qwen3
#   investigate: always         # ${t`the model drafts repairs for approval, and is sent redacted logs, specs and ConfigMaps`}`;
}

export function defaultPolicyText(cluster: string, zone: string): string {
  return `# ${t`What the agent may do. An action that no rule allows is denied; if several rules match, the strictest wins.`}
version: 1
name: ${stringify(cluster).trim()}
mode: observe                   # ${t`it only records what it would do; raise to propose, guarded, autonomous`}
timezone: ${zone}

people:
  oncall: { users: [ "token:local" ] }

approval: { from: [oncall], need: 1, expires: 10m, exceptPages: true }

limits:
  scope: namespace              # ${t`a plan in one namespace does not hold up another`}
  # ${t`These limits do not hold back starting what is down. Every other limit or window that you write here does.`}
  recovery: { setAside: [storm, targetsAtOnce, changeBudget] }

rules:
  - id: restart-worker
    effect: auto
    actions: [instance.restart, instance.start]
    when: target.role == "worker"
    why: "${phrase('Workers are replaceable; the queue redelivers.')}"

  - id: restart-others
    effect: ask
    actions: [instance.restart, instance.start]
    when: target.role != "worker"
    why: "${phrase('Brokers, coordinators, storage and gateways carry state or traffic.')}"

  - id: scale-workers
    effect: ask
    actions: [workload.scale]
    when: target.role == "worker" && plan.to >= 1 && plan.to <= 16 && plan.change <= 4
    why: "${phrase('Capacity costs money.')}"

  - id: revert-change
    effect: ask
    actions: [change.revert]
    why: "${phrase('The change may have been intended.')}"

  - id: page
    effect: auto
    actions: [person.page]
    why: "${phrase('A page changes nothing in the cluster.')}"

tests:
  - { action: instance.restart, target: worker-1, facts: { target.role: worker, mode: guarded }, at: "2026-03-03T10:00", expect: auto }
  - { action: node.reboot, target: node-1, at: "2026-03-03T10:00", expect: deny, by: default }
`;
}
