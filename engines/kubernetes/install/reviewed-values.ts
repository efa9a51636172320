import { isDeepStrictEqual } from 'node:util';
import { commandKinds } from '../../../config/commands/schema.ts';
import { appendInYaml, deleteInYaml, setInYaml, yamlValueOf } from '../../../config/edit-yaml.ts';
import type { CopyUpdate, Installation, ReviewedSettings } from '../../../model/cluster/installer.ts';
import { t } from '../../../model/messages/language.ts';
import type { KubeClusterAccess } from '../../shared/kube-connect.ts';
import { helmCommand, release } from './helm-installer.ts';

/* Carries what `homeostat review` has decided into the chart's values. The owner's other edits of them stay. */

type Named = { readonly name: string };
type Probe = ReviewedSettings['probes'][number];

interface Values {
  readonly mode?: string;
  readonly policy?: { readonly mode?: string; readonly extends?: string };
  readonly commands?: Readonly<Record<string, readonly Named[] | null>>;
  readonly commandRules?: readonly { readonly actions?: readonly string[] }[];
  readonly config?: { readonly slis?: readonly Partial<Probe>[] };
  readonly writeNamespaces?: readonly string[] | 'all' | null;
  readonly execNamespaces?: readonly string[];
}

const valuesIn = (text: string): Values => yamlValueOf(text) ?? {};
const entriesIn = (commands: object): Named[] =>
  commandKinds.flatMap((kind) => (commands as Values['commands'])?.[kind] ?? []);

export function reviewedValues(access: KubeClusterAccess, { file, text, before, after }: CopyUpdate): Installation {
  const commands = withCommands(text, after);
  const permitted = withExecNamespaces(commands.text, after);
  const secrets = [...new Set(after.secrets.map(({ secret, key }) => `${secret}/${key}`))];
  return {
    text: Object.entries(after.records).reduce(
      (written, [key, value]) => (value ? setInYaml(written, ['config', key], value) : written),
      withProbes(withChanges(permitted.text, before, after), before, after),
    ),
    command: helmCommand(['upgrade', '--install'], access, file),
    notes: [
      ...commands.notes,
      ...permitted.notes,
      ...(secrets.length > 0
        ? [t`The agent reads these keys of Secrets in its namespace, ${release}: ${secrets.join(', ')}.`]
        : []),
    ],
  };
}

/** An entry that only the values have may have been written there by hand, so it stays, with its rules. */
function withCommands(text: string, { commands, rules }: ReviewedSettings) {
  const values = valuesIn(text);
  const names = entriesIn(commands).map(({ name }) => name);
  const isExtra = ({ name }: Named) => !names.includes(name);
  const lists = commandKinds
    .map(
      (kind) =>
        [
          kind,
          [...((commands as Values['commands'])?.[kind] ?? []), ...(values.commands?.[kind] ?? []).filter(isExtra)],
        ] as const,
    )
    .filter(([, list]) => list.length > 0);
  const extraRules = (values.commandRules ?? []).filter(
    ({ actions }) => !names.some((name) => actions?.includes(`custom.${name}`)),
  );
  const extras = entriesIn(values.commands ?? {})
    .filter(isExtra)
    .map(({ name }) => name);
  const withLists =
    lists.length > 0 ? setInYaml(text, ['commands'], { ...commands, ...Object.fromEntries(lists) }) : text;
  const allRules = [...rules, ...extraRules];
  return {
    text:
      allRules.length > 0
        ? setInYaml(withLists, ['commandRules'], allRules)
        : deleteInYaml(withLists, ['commandRules']),
    notes:
      extras.length > 0
        ? [t`These commands are only in the values, and stay until you delete them there: ${extras.join(', ')}.`]
        : [],
  };
}

/** It never widens `writeNamespaces`, which the chart needs each of these to be among. */
function withExecNamespaces(text: string, { execWorkloads }: ReviewedSettings) {
  const { writeNamespaces, execNamespaces = [], mode, policy } = valuesIn(text);
  const listed = Array.isArray(writeNamespaces) ? writeNamespaces : [];
  // A workload's id starts with its namespace, and an alias does not.
  const namespaceOf = (name: string) =>
    name.includes('/') ? name.split('/')[0] : listed.length === 1 ? listed[0] : undefined;
  const needed = [...new Set(execWorkloads.flatMap((name) => namespaceOf(name) ?? []))];
  const granted = needed.filter(
    (name) => writeNamespaces === 'all' || [...listed, ...(execNamespaces ?? [])].includes(name),
  );
  const lacking = [...new Set(execWorkloads.filter((name) => !granted.includes(namespaceOf(name) ?? '')))];
  const observes = (mode || policy?.mode || policy?.extends || 'observe').startsWith('observe');
  return {
    text:
      granted.length > 0
        ? setInYaml(text, ['execNamespaces'], [...new Set([...(execNamespaces ?? []), ...granted])])
        : text,
    notes: [
      granted.length > 0
        ? t`The commands need the permission pods/exec in: ${granted.join(', ')} (\`execNamespaces\`).`
        : [],
      lacking.length > 0
        ? t`The commands of ${lacking.join(', ')} need the permission pods/exec: add their namespaces to \`writeNamespaces\` and \`execNamespaces\`.`
        : [],
      observes && execWorkloads.length > 0
        ? t`In mode observe the chart does not grant pods/exec, so no command runs.`
        : [],
    ].flat(),
  };
}

/** Only what this review has changed, because the owner may keep other roles and profiles in the values. */
function withChanges(text: string, before: ReviewedSettings, after: ReviewedSettings): string {
  const apply = (written: string, key: string, was: Record<string, string>, is: Record<string, string>) =>
    Object.keys({ ...was, ...is })
      .filter((name) => was[name] !== is[name])
      .reduce(
        (rest, name) => (is[name] ? setInYaml(rest, [key, name], is[name]) : deleteInYaml(rest, [key, name])),
        written,
      );
  return apply(
    apply(text, 'confirmedRoles', before.roles, after.roles),
    'profiles',
    before.profileTexts,
    after.profileTexts,
  );
}

function withProbes(text: string, before: ReviewedSettings, after: ReviewedSettings): string {
  return after.probes
    .filter((entry) => !before.probes.some((earlier) => isDeepStrictEqual(earlier, entry)))
    .reduce((written, entry) => {
      const index = (valuesIn(written).config?.slis ?? []).findIndex(
        ({ workload, probe }) => workload === entry.workload && isDeepStrictEqual(probe, entry.probe),
      );
      return index < 0
        ? appendInYaml(written, ['config', 'slis'], entry)
        : setInYaml(written, ['config', 'slis', index], entry);
    }, text);
}
