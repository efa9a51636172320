import {
  type CommandAction,
  type CommandArguments,
  type CommandTranslation,
  findUnknownFlag,
  noEquivalentActionTranslation,
  nonLiteralFlagTranslation,
  parseCommandArguments,
  parseFlagList,
  parseLiteralCount,
  parseLiteralResourceName,
  readOnlyTranslation,
  translationToActions,
  unsupportedFlagTranslation,
  unsupportedTranslation,
  workloadInPlaceholder,
} from '../../model/actions/runbook-command.ts';
import type { ActionName } from '../../model/actions.ts';
import { t } from '../../model/messages/language.ts';
import { parseQuantity } from './quantity.ts';

const splitOnSpaces = (text: string) => text.split(' ');
const globalFlags = splitOnSpaces('-n --namespace --context --kubeconfig --timeout --request-timeout -o --output -v');
const withValue = [
  ...globalFlags,
  ...splitOnSpaces(
    '-l --selector -c --containers --replicas --limits --requests --grace-period --to-revision -f --filename',
  ),
  ...splitOnSpaces('-p --patch --type --as --cluster --user --token -s --server --current-replicas --field-selector'),
];
const readOnlyCommands = splitOnSpaces(
  'get describe logs top events explain version cluster-info api-resources diff wait port-forward',
);
const readOnlySubcommands =
  /^(rollout (status|history)|auth (can-i|whoami)|config (view|current-context|get-contexts))$/;
const workloadKinds = /^(deploy(ments?)?|sts|statefulsets?|ds|daemonsets?)(\.apps)?$/i;
const drainFlags = splitOnSpaces(
  '--ignore-daemonsets --grace-period --force --delete-emptydir-data --delete-local-data',
);

interface Rule {
  readonly flags: readonly string[];
  translate(rest: readonly string[], args: CommandArguments): CommandTranslation;
}

const onWorkloads = (action: ActionName): Rule => ({ flags: [], translate: (rest, args) => each(action, rest, args) });
const onNode = (action: ActionName, flags: readonly string[] = []): Rule => ({
  flags,
  translate: (rest, args) => nodeAction(action, rest, args),
});

const rules: ReadonlyMap<string, Rule> = new Map([
  ['rollout undo', onWorkloads('workload.rollback')],
  ['rollout restart', onWorkloads('workload.restart')],
  ['rollout pause', onWorkloads('workload.pause-rollout')],
  ['rollout resume', onWorkloads('workload.resume-rollout')],
  ['cordon', onNode('node.cordon')],
  ['uncordon', onNode('node.uncordon')],
  ['drain', onNode('node.drain', drainFlags)],
  ['scale', { flags: ['--replicas'], translate: scale }],
  [
    'delete',
    {
      flags: splitOnSpaces('--grace-period --force --now --wait --ignore-not-found -l --selector'),
      translate: deletePods,
    },
  ],
  ['set resources', { flags: splitOnSpaces('--limits --requests -c --containers'), translate: setResources }],
  ['patch', { flags: splitOnSpaces('-p --patch --type'), translate: patch }],
]);

/** Translates a `kubectl` command in a runbook to actions. */
export function translateKubectl([program = '', ...rest]: readonly string[]): CommandTranslation | null {
  if (program === 'helm') return /^(list|ls|status|history|get)$/.test(rest[0] ?? '') ? readOnlyTranslation : null;
  if (!['kubectl', 'k', 'oc'].includes(program)) return null;
  const args = parseCommandArguments(rest, withValue);
  const positional = args.positional[0] === 'adm' ? args.positional.slice(1) : args.positional;
  const [subcommand = '', pair] = [positional[0], positional.slice(0, 2).join(' ')];
  if (subcommand === 'exec') return exec(rest);
  const isDryRun = !['none', 'false'].includes(args.flags.get('--dry-run') ?? 'none');
  if (readOnlyCommands.includes(subcommand) || readOnlySubcommands.test(pair) || isDryRun || args.flags.has('--help'))
    return readOnlyTranslation;
  // The effect of these is unknown.
  if (['debug', 'run', 'cp'].includes(subcommand)) return null;
  const rule = rules.get(subcommand) ?? rules.get(pair);
  if (rule === undefined) return noEquivalentActionTranslation();
  const flag = findUnknownFlag(args, [...globalFlags, ...rule.flags, '--dry-run', '--record']);
  if (flag !== undefined) return unsupportedFlagTranslation(flag);
  const translation = rule.translate(positional.slice(rules.has(subcommand) ? 1 : 2), args);
  const context = args.flags.get('--context');
  if (translation.kind !== 'actions' || context === undefined) return translation;
  const note = t`${`--context ${context}`} is ignored in the playbook`;
  return translationToActions(
    translation.actions.map((one) => ({ ...one, note: [one.note ?? [], note].flat().join('; ') })),
  );
}

/** The names in `TYPE/NAME ...` or `TYPE NAME ...`; null if any is of another type. */
function namesOf(rest: readonly string[], kinds: RegExp): string[] | null {
  const [first = '', ...others] = rest;
  if (kinds.test(first)) return others;
  const pairs = rest.map((word) => /^([^/]*)\/(.*)$/s.exec(word));
  return pairs.every((pair) => kinds.test(pair?.[1] ?? '')) ? pairs.map((pair) => pair![2]!) : null;
}

function inNamespace(word: string | undefined, { flags }: CommandArguments): string | null {
  const [namespace, name] = [
    parseLiteralResourceName(flags.get('-n') ?? flags.get('--namespace')),
    parseLiteralResourceName(word),
  ];
  return name === null || namespace === null ? name : `${namespace}/${name}`;
}

function each(
  action: ActionName,
  rest: readonly string[],
  args: CommandArguments,
  more: Pick<CommandAction, 'params' | 'note'> = {},
  kinds = workloadKinds,
): CommandTranslation {
  const names = namesOf(rest, kinds);
  return names === null
    ? noEquivalentActionTranslation()
    : translationToActions(names.map((name) => ({ action, name: inNamespace(name, args), ...more })));
}

function nodeAction(action: ActionName, rest: readonly string[], args: CommandArguments): CommandTranslation {
  if (rest.length > 1) return unsupportedTranslation(t`the command acts on several targets at once`);
  const name = parseLiteralResourceName(rest[0]?.replace(/^nodes?\//, ''));
  const forced = [...args.flags.keys()].filter((flag) => /^--(force|delete)/.test(flag));
  const notes = [
    ...(name === null ? [] : [t`acts on the failing instance, not on ${name}`]),
    ...(forced.length === 0 ? [] : [t`${forced.join(' ')} is ignored in the playbook`]),
  ];
  return translationToActions(
    rest.map(() => ({ action, name: null, ...graceOf(args), ...(notes.length > 0 && { note: notes.join('; ') }) })),
  );
}

function graceOf({ flags }: CommandArguments): Pick<CommandAction, 'params'> {
  const seconds = flags.has('--now') ? 1 : parseLiteralCount(flags.get('--grace-period'));
  return seconds === null ? {} : { params: { graceMs: seconds * 1_000 } };
}

function scale(rest: readonly string[], args: CommandArguments): CommandTranslation {
  const to = parseLiteralCount(args.flags.get('--replicas'));
  return to === null ? nonLiteralFlagTranslation('--replicas') : each('workload.scale', rest, args, { params: { to } });
}

/** A Deployment's pod is called WORKLOAD-TEMPLATEHASH-SUFFIX, a DaemonSet's WORKLOAD-SUFFIX. */
const generatedSuffix = /(-(?=[a-z]*\d)[a-z0-9]{4,10}|-x{3,})?-([a-z0-9]{5}|x{3,})$/;

function exec(args: readonly string[]): CommandTranslation {
  const { names, operands, valuesOf } = parseFlagList(args, [...withValue, '--container'], 3);
  const known = [...globalFlags, ...splitOnSpaces('-c --container -i --stdin -t --tty -q --quiet')];
  const flag = names.find((name) => !known.includes(name));
  if (flag !== undefined) return unsupportedFlagTranslation(flag);
  const [, pod = '', ...command] = operands;
  const [workload, namespace] = [workloadOfPod(pod), parseLiteralResourceName(valuesOf('-n', '--namespace').at(-1))];
  const [context] = valuesOf('--context');
  const declarable = {
    target: workload === null || namespace === null ? workload : `${namespace}/${workload}`,
    call: { exec: command, container: valuesOf('-c', '--container').at(-1) },
    ...(context !== undefined && { note: t`${`--context ${context}`} is ignored in the playbook` }),
  };
  return { kind: 'declarable', commands: [declarable] };
}

/** A StatefulSet's pod keeps its name, since its replicas are not alike. */
function workloadOfPod(word: string): string | null {
  if (word.startsWith('$('))
    return parseLiteralResourceName(
      /(?:\b(?:app|name|component)=|\| ?grep )([\w.-]+)/.exec(word)?.[1]?.replace(/-$/, ''),
    );
  const [, kind = 'pod', name = ''] = /^(?:([\w.]+)\/)?(.*)$/s.exec(word) ?? [];
  const literal = parseLiteralResourceName(name.replace(/(-<[^>]*>)+$/, ''));
  if (literal === null) return workloadInPlaceholder(name);
  // A generated suffix has no vowels, unlike the end of `redis-cache`.
  const isGenerated = /^(pods?|po)$/.test(kind) && /(-[^aeiou-]{3,}|-\w*\d\w*-\w{5}|-[a-z]+\d+)$/.test(literal);
  return isGenerated ? literal.replace(generatedSuffix, '') : literal;
}

function deletePods(rest: readonly string[], args: CommandArguments): CommandTranslation {
  const names = namesOf(rest, /^(pods?|po)$/i);
  if (names === null) return noEquivalentActionTranslation();
  const selector = args.flags.get('-l') ?? args.flags.get('--selector');
  if (selector !== undefined) {
    const app = /^(?:app|k8s-app|app\.kubernetes\.io\/name)=([^,]+)$/.exec(selector)?.[1];
    if (app === undefined) return unsupportedFlagTranslation(`-l ${selector}`);
    const note = t`a rolling restart of the workload, in place of deleting all its pods at once`;
    return translationToActions([{ action: 'workload.restart', name: inNamespace(app, args), note }]);
  }
  const restart = { action: 'instance.restart', ...graceOf(args) } as const;
  return translationToActions(
    names.map((name) => {
      if (parseLiteralResourceName(name) === null || /-\d{1,3}$/.test(name))
        return { ...restart, name: inNamespace(name, args) };
      const workload = inNamespace(name.replace(generatedSuffix, ''), args);
      return {
        ...restart,
        name: null,
        ...(workload && { workload }),
        note: t`acts on the failing instance, not on ${name}`,
      };
    }),
  );
}

function setResources(rest: readonly string[], args: CommandArguments): CommandTranslation {
  const limits = new Map(
    (args.flags.get('--limits') ?? '').split(',').map((pair) => pair.split('=') as [string, string]),
  );
  const isLiteral = ([key, value]: [string, string]) =>
    ['cpu', 'memory'].includes(key) && /^\d[\d.]*([mkMGT]|[KMGT]i)?$/.test(value);
  if (![...limits].every(isLiteral)) return nonLiteralFlagTranslation('--limits');
  const [cpuCores = null, memoryBytes = null] = ['cpu', 'memory'].map((key) => parseQuantity(limits.get(key)));
  const container = args.flags.get('-c') ?? args.flags.get('--containers');
  const isNamed = /^[a-z0-9-]+$/.test(container ?? '');
  const dropped = ['--requests', ...(isNamed ? [] : ['-c', '--containers'])].filter((flag) => args.flags.has(flag));
  const note = dropped.length > 0 && { note: t`${dropped.join(' ')} is ignored in the playbook` };
  return each('workload.set-resources', rest, args, {
    params: { cpuCores, memoryBytes, ...(isNamed && container && { container }) },
    ...note,
  });
}

/** Translates only patches that set the replica count or an autoscaler's bounds, and nothing else. */
function patch(rest: readonly string[], args: CommandArguments): CommandTranslation {
  const text = (args.flags.get('-p') ?? args.flags.get('--patch') ?? '').replace(/\s/g, '');
  const fields = /^\{"spec":\{("\w+":\d{1,5}(?:,"\w+":\d{1,5})?)\}\}$/.exec(text)?.[1] ?? '';
  const spec = new Map([...fields.matchAll(/"(\w+)":(\d+)/g)].map(([, key, value]) => [key!, Number(value)]));
  if (spec.size === 1 && spec.has('replicas'))
    return each('workload.scale', rest, args, { params: { to: spec.get('replicas')! } });
  if (spec.size === 0 || !spec.keys().every((key) => /^m(in|ax)Replicas$/.test(key)))
    return noEquivalentActionTranslation();
  const params = { floor: spec.get('minReplicas') ?? null, ceiling: spec.get('maxReplicas') ?? null };
  const note = t`assumes that the workload has the name of its autoscaler`;
  return each('workload.set-autoscaler', rest, args, { params, note }, /^(hpa|horizontalpodautoscalers?)$/i);
}
