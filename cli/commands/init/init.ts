import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { Integration } from '../../../agent/integration.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/shell-quote.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { startingPolicyText } from './starting-policy.ts';

/** `homeostat init`. Never overwrites: a second run refuses and changes nothing. */
export function initCommand(io: CliIo, args: readonly string[], options: CliOptions): number {
  const folder = resolve(io.workDir, args[0] ?? 'homeostat');
  const cluster = textOption(options, 'cluster') ?? 'my-cluster';
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(cluster)) {
    throw usageError('--cluster', t`"${cluster}" is not an id`, t`letters, digits, dots and dashes`);
  }
  const startingPoint = textOption(options, 'policy');
  const files = {
    'homeostat.yaml': configText(cluster, io.integrations),
    'policy.yaml':
      startingPoint === null
        ? defaultPolicyText(cluster, timeZone())
        : startingPolicyText(startingPoint, cluster, timeZone()),
  };
  const present = Object.keys(files).filter((name) => existsSync(join(folder, name)));
  if (present.length > 0) {
    throw new CliError(exitCodes.failed, {
      code: 'INIT_EXISTS',
      message: t`already exists: ${present.join(', ')}`,
      where: folder,
      hint: t`choose another folder, or edit the existing files`,
    });
  }
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { flag: 'wx' });
  const written = Object.keys(files).map((name) => join(folder, name));
  printResult(io, { written }, () =>
    [...written.map((file) => t`wrote ${file}`), t`next: homeostat doctor --config ${shellQuote(written[0]!)}`].join(
      '\n',
    ),
  );
  return exitCodes.done;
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

function configText(cluster: string, integrations: readonly Integration[]): string {
  return `# ${t`What Homeostat operates. Reference: docs/reference/config.md`}
version: 1
cluster: { id: ${cluster} }
stateDir: ./state
policy: ./policy.yaml

integrations:                   # ${t`any number; give each a \`name\` if several have the same kind`}
${integrationsText(integrations)}

# slos:                         # ${t`service-level objectives; used for error budgets and to rank plans`}
#   - id: orders-freshness
#     entity: { kind: queue, id: orders }
#     metric: queue.oldest_age
#     below: 60000              # ms
#     objective: "99%"
#     window: 30d

# llm:                          # ${t`optional; see docs/guides/language-model.md`}
#   baseUrl: http://localhost:11434/v1
#   model: qwen3
#   investigate: true           # ${t`the model drafts repairs for approval, and is sent redacted logs, specs and ConfigMaps`}
`;
}

export function defaultPolicyText(cluster: string, zone: string): string {
  return `# ${t`What the agent may do. An action that no rule allows is denied; if several rules match, the strictest wins.`}
version: 1
name: ${cluster}
mode: observe                   # ${t`it only records what it would do; raise to propose, guarded, autonomous`}
timezone: ${zone}

people:
  oncall: { users: [ "token:local" ] }

approval: { from: [oncall], need: 1, expires: 10m }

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
