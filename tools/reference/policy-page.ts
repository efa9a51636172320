import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunCommand } from '../../agent/policy/authorization.ts';
import { policyJsonSchema } from '../../agent/policy/policy-json-schema.ts';
import { policySchema } from '../../agent/policy/policy-schema.ts';
import { actionCatalogue } from '../../model/actions.ts';
import type { AgentCommand } from '../../model/command.ts';
import { durationText } from '../../model/text.ts';
import type { AgentMode } from '../../model/verdict.ts';
import { markdownPage, markdownTable, type ReferenceJsonSchema, schemaKeyRows } from './markdown.ts';

const exampleFile = 'examples/policies/freeze-window.yaml';

const alwaysAsking = Object.entries(actionCatalogue).flatMap(([name, kind]) => (kind.alwaysAsks ? `\`${name}\`` : []));
const modes: Readonly<Record<AgentMode, string>> = {
  observe: 'Nothing runs. Verdicts are recorded, with what they would have been in another mode.',
  propose: 'Every action needs an approval.',
  guarded:
    '`auto` rules run unattended if the plan is reversible or only restores what is down. Other plans need an approval.',
  autonomous: `\`auto\` rules run unattended, except for ${alwaysAsking.join(', ')}.`,
};

const commands: readonly (readonly [AgentCommand['type'], string])[] = [
  ['own', 'ack'],
  ['accept', 'incident accept'],
  ['feedback', 'feedback'],
  ['mute', 'mute'],
  ['silence', 'mute --repairs'],
  ['resume-incident', 'resume INCIDENT'],
  ['pause', 'pause'],
  ['hold', 'pause ENTITY'],
  ['override', 'override'],
  ['pin-model', 'models pin'],
  ['adopt-change', 'outstanding adopt'],
  ['give-back', 'outstanding give-back'],
  ['answer', 'approve'],
  ['answer', 'reject'],
  ['resume', 'resume'],
  ['release', 'resume ENTITY'],
  ['restart-in-turn', 'restart'],
  ['reset-breaker', 'breaker reset'],
  ['reset-record', 'record reset'],
];

/** Top-level keys that get their own section, each with its heading and introduction. */
const sections: Readonly<Record<string, readonly [string, string]>> = {
  rules: [
    'Rules',
    'Rules name [actions](actions.md), and may have a [condition](conditions.md#in-the-rules-of-a-policy). A wildcard [does not grant actions that a later release adds](rules/recovery.md#wildcards-and-new-actions).',
  ],
  limits: [
    'Limits',
    'Limits bind automatic and approved actions alike. A plan that only starts what is down is [exempt from some defaults](rules/recovery.md).',
  ],
  windows: [
    'Freeze and maintenance windows',
    'While a window is open, every plan is denied or needs an approval. That includes recovery from an outage, unless `limits.recovery.setAside` names `windows.ID`.',
  ],
  people: ['People and roles', `An identity that is in no group is a \`viewer\`.\n\n${rolesTable()}`],
  approval: ['Approvals', 'An approval is valid for one plan, and satisfies an `ask`, never a `deny`.'],
  escalation: ['Escalation', 'Receivers of [pages](../integrations/paging.md) are set in the configuration.'],
  overrides: ['Overrides', 'Without an entry here, `homeostat override` cannot lift any limit.'],
  capacity: ['Capacity planning', '[Capacity planning](rules/capacity.md) explains how these keys work together.'],
  patching: ['Patching', '[Patch rollouts](rules/patching.md) explains how these keys work together.'],
  tests: ['Policy tests', 'Tests run whenever the file is loaded. A policy with a failing test is rejected.'],
};

/** Generates docs/reference/policy.md. */
export function policyReferencePage(): string {
  const rows = policyRows();
  const keysOf = (section: string | null) =>
    markdownTable(
      ['Key', 'Type', 'Default', 'Description'],
      rows.filter(([key]) => sectionOf(key!) === section),
    );
  const example = readFileSync(join(import.meta.dirname, '../..', exampleFile), 'utf8');
  return markdownPage(
    'Policy reference',
    'The policy file says what the agent may do. The guard judges each plan against every rule, limit and window, and the strictest verdict wins: `deny`, then `ask` (needs an approval), then `auto`. An action that no rule allows is denied. The order of rules does not matter.',
    'The agent reloads the file when it changes. If the new file is invalid, the last valid policy stays in force, in mode `propose` at most. Editors can use the [JSON Schema](homeostat-policy-v1.schema.json).',
    '## Example',
    `[${exampleFile}](../../${exampleFile}) restarts workers unattended, except during a weekend freeze. \`policy lint\` warns that the freeze also blocks recovery from an outage.`,
    `\`\`\`yaml\n${example}\`\`\``,
    `\`\`\`sh\nhomeostat policy lint ${exampleFile}\nhomeostat policy explain instance.restart worker-1 --policy ${exampleFile} --set target.role=worker\n\`\`\``,
    'Durations are written `90s`, `45m`, `1h30m` or `7d`; shares `"40%"` or `0.4`; rates `1 per 30m`.',
    '## Modes',
    markdownTable(
      ['Mode', 'Effect'],
      Object.entries(modes).map(([mode, effect]) => [`\`${mode}\``, effect]),
    ),
    '## Top-level keys',
    keysOf(null),
    ...Object.entries(sections).flatMap(([key, [heading, introduction]]) => [
      `## ${heading}`,
      introduction,
      keysOf(key),
    ]),
  );
}

function sectionOf(key: string): string | null {
  const top = /\w+/.exec(key)![0];
  return Object.hasOwn(sections, top) ? top : null;
}

function rolesTable(): string {
  const roles = ['operator', 'approver', 'admin'] as const;
  const rows = roles.map((role) => [
    `\`${role}\``,
    commands
      .filter(([type]) => roles.find((lowest) => canRunCommand(lowest, type)) === role)
      .map(([, name]) => `\`${name}\``)
      .join(', '),
  ]);
  return markdownTable(['Role', 'May also run'], [['`viewer`', 'commands that only read'], ...rows]);
}

/** Builds a table row for every policy key. For a map with user-chosen keys, `ID` stands for the key. */
function policyRows(): string[][] {
  return schemaKeyRows(withMapEntries(policyJsonSchema()), '')
    .filter(([key]) => !/\.ID`$|^`(rules|tests)`|^`rules\[\]\.approval\./.test(key!))
    .filter(([, type, , means]) => means !== '' || type !== 'object')
    .map(([key, type, fallback, means]) => [key!, type!, fallback || parsedDefault(key!, type!), means!]);
}

function withMapEntries(schema: ReferenceJsonSchema): ReferenceJsonSchema {
  const { additionalProperties: entry, properties } = schema;
  if (typeof entry === 'object' && entry.properties !== undefined) return { ...schema, properties: { ID: entry } };
  if (properties === undefined) return schema;
  const children = Object.entries(properties).map(([name, child]) => [name, withMapEntries(child)]);
  return { ...schema, properties: Object.fromEntries(children) };
}

const minimal = policySchema.parse({
  version: 1,
  name: 'minimal',
  mode: 'observe',
  timezone: 'UTC',
  rules: [],
  escalation: [{ to: 'oncall' }],
  overrides: [{ limits: ['storm'], by: ['oncall'] }],
  capacity: {},
  patching: { windows: [{ cron: '0 2 * * *', lasts: '4h' }] },
});

/**
 * Reads a key's default from a parsed minimal policy. The JSON Schema lacks defaults for values that are converted
 * during parsing, such as durations.
 */
function parsedDefault(key: string, type: string): string {
  const path = key.replaceAll('[]', '.0').match(/\w+/g)!;
  const value = path.reduce<unknown>(
    (parent, name) => (parent as Record<string, unknown> | undefined)?.[name],
    minimal,
  );
  const duration = (ms: number) => (ms === 0 ? '0s' : durationText(ms).replace('min', 'm').replaceAll(' ', ''));
  if (typeof value === 'number' && ['memory', 'storage'].includes(path.at(-1) ?? '')) return `\`${value / 2 ** 30}Gi\``;
  if (typeof value === 'number') return `\`${type === 'string' ? duration(value) : value}\``;
  const { count, windowMs } = (value ?? {}) as { count?: number; windowMs?: number };
  return windowMs === undefined ? '' : `\`${count} per ${duration(windowMs)}\``;
}
