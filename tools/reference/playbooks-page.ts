import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Playbook } from '../../agent/plan/playbooks/playbook.ts';
import { playbookJsonSchema, playbookSelectors } from '../../agent/plan/playbooks/playbook-schema.ts';
import { loadPlaybooks, packageRoot } from '../../daemon/agent-files.ts';
import { markdownPage, markdownTable, type ReferenceJsonSchema, schemaKeyRows } from './markdown.ts';

export function shippedPlaybooks(): readonly Playbook[] {
  const loaded = loadPlaybooks([]);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.playbooks;
}

const link = ({ name, file }: Playbook) => `[${name}](../../${relative(packageRoot(), dirname(file))})`;
const inline = (value: unknown) => `\`${stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim()}\``;

/** Generates docs/reference/playbooks.md, with examples from the built-in playbooks. */
export function playbooksReferencePage(): string {
  const all = shippedPlaybooks();
  const whole = readFileSync(all.find(({ name }) => name === 'restart-leaking-worker')!.file, 'utf8');
  const written = [whole, ...all.map(({ file }) => readFileSync(file, 'utf8'))].map((text) => parse(text));
  const keys = schemaKeyRows(playbookJsonSchema() as ReferenceJsonSchema, '').map(
    ([key = '', , fallback = '', means = '']) => {
      const [example] = valuesAt(written, key.replaceAll('`', ''));
      const isParent = /^`(trigger|diagnose|steps|verify|tests|steps\[]\.predict)`$/.test(key);
      return [key, fallback, means, isParent ? 'below' : example === undefined ? fallback : inline(example)];
    },
  );
  const params = written.flatMap((one) => Object.values<{ type: string; from?: string }>(one.params));
  return markdownPage(
    'Playbooks',
    'A playbook defines the remediation of a [cause](faults.md); the policy decides whether it may run. `homeostat playbook new` writes one, and `homeostat playbook lint` reports every validation error with its line. Folders under `playbooks:` in the [configuration](config.md) replace the built-in playbooks.',
    `\`\`\`yaml\n${whole}\`\`\``,
    '## Keys',
    'See also [conditions](conditions.md), [actions](actions.md) and [metrics](metrics.md).',
    markdownTable(['Key', 'Default', 'Description', 'Example'], keys),
    '## Parameters',
    `A number parameter is evaluated for each target, and a step refers to it as \`$name\`. If it is outside \`min\` and \`max\`, no plan is made: ${inline(params.find(({ type }) => type === 'number'))}.`,
    'An entity parameter selects up to `maxItems` entities (default: 1), starting from the cause:',
    markdownTable(
      ['From', 'Selects', 'Example'],
      Object.entries(playbookSelectors).map(([from, means]) => [
        `\`${from}\``,
        means,
        inline(params.find((param) => param.from === from) ?? { type: 'instance', from, maxItems: 3 }),
      ]),
    ),
    '## Built-in playbooks',
    markdownTable(
      ['Playbook', 'Summary', 'Causes', 'Risk', 'Example'],
      all.map((one) => [link(one), one.summary, one.trigger.causes.join(', '), one.risk, `\`${commandOf(one)}\``]),
    ),
  );
}

function valuesAt(documents: Record<string, unknown>[], key: string): unknown[] {
  return key.split('.').reduce<unknown[]>((found, part) => {
    const values = found.map((one) => (one as Record<string, unknown>)[part.replace('[]', '')]);
    return values.flat(part.endsWith('[]') ? 1 : 0).filter((one) => one !== undefined);
  }, documents);
}

function commandOf({ name, drill, tests, trigger }: Playbook): string {
  if (drill !== null) return `homeostat playbook run ${name} --dry-run`;
  if (tests.length > 0) return `homeostat playbook test ${name}`;
  const [cause] = trigger.causes;
  return cause === undefined
    ? `homeostat playbook lint playbooks/${name}`
    : `homeostat playbook new --cause ${cause} --like ${name}`;
}
