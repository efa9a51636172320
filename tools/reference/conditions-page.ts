import { conditionFunctions } from '../../agent/plan/conditions/condition-functions.ts';
import { validateExpression } from '../../agent/plan/conditions/conditions.ts';
import { compileRuleCondition } from '../../agent/policy/conditions.ts';
import type { ruleVariables } from '../../agent/policy/rule-variables.ts';
import { markdownPage, markdownTable } from './markdown.ts';
import { shippedPlaybooks } from './playbooks-page.ts';

/** Examples for functions that no built-in playbook uses in a condition. */
const moreExamples = [
  'change.undone(target)',
  '!containment.blocks(target, "203.0.113.9")',
  'workload.warm(target.id) == 0.0',
  'workload.scaledTo(target.id) == 3.0',
  'series.last(target, "memory") > 2.0 * series.usual(target, "memory")',
  'trend.falling(target, "memory", duration("2m"))',
  'workload.cpuLimit(target.workload) < 4.0',
  'instance.upMs(target) > duration("10m")',
  '!instance.leads(target)',
  'queue.draining(target)',
  'pool.desired(target) >= 3.0',
  'pool.ready(target) >= 3.0',
  'pool.running(target) >= 3.0',
  'pool.floor(target) == 2.0',
  'pool.reserved(target) == 0.0',
  'pool.reservedReady(target) >= 2.0',
  'pool.reservedCoresReady(target) >= 8.0',
  'pool.reservedBytesReady(target) >= 1073741824.0',
  'pool.requestedCores(target) >= 8.0',
  'pool.requestedBytes(target) >= 1073741824.0',
  'pool.memberState(target, "i-0abc") == "gone"',
  'host.installed(target, "openssl=3.0.15-1")',
  'host.fetched(target, "openssl=3.0.14-1")',
  'host.rebooted(target, "5f0c2d1e")',
  'host.serves(target, "web-1/nginx.service")',
  'host.runs(target, "cron.service cups.service?")',
  'host.runsOldCode(target, "cron.service")',
  'host.rebootDue(target)',
  'host.canBoot(target)',
  'instance.runsOldCode(target, "")',
  'trend.monotonic(target, "memory", duration("5m"))',
  'peers.outlier(target, "memory") > 3.0',
  'series.last(target, "memory") < 0.7 * resource.limitOf(target, "memory")',
  'forecast.timeToLimitMs(target, "disk") < duration("30m")',
  'series.last(target, "disk") < 0.8 * series.limit(target, "disk")',
];

type Variables = typeof ruleVariables;
type Variable = { [Name in keyof Variables]: `${Name}.${keyof Variables[Name] & string}` }[keyof Variables];

/** Description and example of each rule variable. The type ensures that none is missing. */
const variables: Readonly<Record<Variable, readonly [means: string, goesOn: string]>> = {
  'action.name': ['one of the [actions](actions.md)', '.startsWith("node.")'],
  'action.risk': ['safe, low, high or severe', ' in ["safe", "low"]'],
  'action.reversible': ['whether the action can be undone', ''],
  'action.capacity': ['effect on capacity: gives, takes or neither', ' != "takes"'],
  'target.kind': ['the kind of entity that is acted on', ' == "instance"'],
  'target.id': ['its id', ' != "worker-1"'],
  'target.role': ['the role of its workload', ' == "worker"'],
  'target.namespace': ['the namespace of its workload', ' == "staging"'],
  'target.holdsData': [
    'whether it may hold data; for a node or a resource, whether anything that the action reaches may',
    ' == false',
  ],
  'target.workload': ['its workload', ' == "checkout"'],
  'target.node': ['its node', ' != "node-1"'],
  'target.zone': ['its zone', ' == "zone-a"'],
  'target.site': ['its site', ' == "core-1"'],
  'target.state': ['its state, as its engine reports it', ' == "stopped"'],
  'target.healthy': ['whether it is healthy', ' == false'],
  'target.labels': ['its labels; a missing label is the empty string', '["tier"] == "batch"'],
  'plan.playbook': ['the playbook of the plan', ' == "scale-on-backlog"'],
  'plan.origin': ['rules, model or person', ' == "rules"'],
  'plan.evidence': [
    'what the guard has [proven](rules/autonomy.md): crash, hang, regression, saturation or none',
    ' == "hang"',
  ],
  'plan.generic': ['it is a [generic mitigation](rules/mitigation.md), made without a diagnosis', ' == false'],
  'plan.targets': ['how many entities it acts on', ' <= 2'],
  'plan.to': ['the count that the action sets', ' <= 16'],
  'plan.change': ['absolute difference between that count and the current one', ' <= 4'],
  'plan.bytes': ['the memory limit or size of a volume that it sets', ' <= 2147483648'],
  'incident.severity': ['1 (the worst) to 4; 4 for a plan without an incident', ' <= 2'],
  'diagnosis.cause': ['the diagnosed [cause](faults.md)', ' == "memory-leak"'],
  'diagnosis.confidence': ['confidence of the diagnosis, from 0 to 1', ' >= 0.8'],
  'diagnosis.signals': ['number of signals that support the diagnosis', ' >= 2'],
  'data.ageMs': ['age of the telemetry that the decision is based on', ' < 15000'],
  'cluster.id': ['`cluster.id` from the configuration', ' == "staging"'],
  'cluster.unhealthyRatio': ['share of all instances that are not healthy', ' < 0.2'],
  'rehearsal.status': ['whether the plan was rehearsed on the twin', ' == "rehearsed"'],
  'rehearsal.recoversAlone': ['share of rehearsal samples that recover without any action', ' < 0.5'],
  'rehearsal.sparedMs': ['median SLO time that the plan saves in rehearsal', ' > 60000'],
  'record.succeeded': ['successes of this rule and playbook on such targets', ' >= 5'],
  'record.failed': ['failures of this rule and playbook on such targets', ' == 0'],
  'record.lowerBound': ['lower confidence bound of their success rate', ' >= 0.7'],
  'errorBudget.ratio': ['remaining share of the most depleted error budget', ' > 0.25'],
};

const lintWarnings = [
  [
    '`POLICY_INVALID_VALUE`, `PLAYBOOK_INVALID_VALUE`',
    'a value outside a closed set or a range, a namespace with capitals or other characters that Kubernetes forbids, an unquoted leading `!`, or `*` in a name that is compared with `==`',
  ],
  [
    '`POLICY_NEVER_MATCHES`, `PLAYBOOK_NEVER_HOLDS`',
    'conditions that contradict each other, the selector or the action; a pattern that grants nothing',
  ],
  [
    '`POLICY_MISSES_MODEL_MOVES`',
    'a rule restricts proposals by `plan.playbook`, and so not the moves that the model chooses; test `plan.origin`',
  ],
  ['`POLICY_NEVER_ACTS`', 'the mode or the preset turns all of an `auto` rule into approvals'],
  ['`POLICY_NEVER_ASKS`', 'an `ask` rule names `person.page`, but a page never waits for approval'],
  ['`POLICY_NEVER_DECIDES`', 'stricter rules match wherever this one does'],
  ['`POLICY_APPROVAL_IMPOSSIBLE`', 'too few people may approve, or requests expire at once'],
  [
    '`POLICY_WINDOW_AMBIGUOUS`',
    'a schedule with both days of the month and weekdays, or yearly dates that look swapped',
  ],
  ['`POLICY_WINDOW_NEVER_OPENS`', 'a window that is past, or has no duration'],
];

/**
 * Generates docs/reference/conditions.md.
 * @throws Error if an example is missing or invalid
 */
export function conditionsReferencePage(): string {
  return markdownPage(
    'Conditions',
    'Conditions are [CEL](https://cel.dev) expressions, validated when their file loads. In YAML, quote a condition that begins with `!`.',
    '## Selectors',
    '`match:` selects by `namespace`, `workload`, `labels`, `role`, `holdsData` and `severity`, in the rules of [cluster](policy.md), team and platform policies and in the trigger of a playbook. Every key must hold, and so must `when:`. A list means any of its values, and `*` stands for any characters of a name or a label value.',
    '```yaml\nrules:\n  - id: restart-web\n    effect: auto\n    actions: [instance.restart]\n    match: { namespace: [staging, "preview-*"], labels: { tier: web }, holdsData: false }\n    why: No customer uses these.\n```',
    'A rule compares its selector with everything that the action reaches: the target, the instances on a drained or rebooted node, the readers of a reverted object, the consumers of a queue. It **restricts** if the selector holds for any of them, or if that is unknown. It **grants** only if the selector is known to hold for all of them. `when:` looks at the target alone, so use `match:` to protect a workload.',
    'Outside Kubernetes, the namespace is the part of the workload’s id before its name, if there is one.',
    '## In playbooks',
    '`target` is an `Entity` with the same fields as in a policy (below); a queue has those of its consumer. Write numbers with a decimal point (`2.0`), and [metrics](metrics.md) and [signals](signals.md) as strings. If data is missing, a condition is unknown: it neither allows a plan nor confirms a success.',
    markdownTable(['Function', 'Description', 'Example'], functionRows()),
    '## In the rules of a policy',
    '`when:` is evaluated for each action of a plan. Strings have `startsWith`, `endsWith` and `contains`. If a plan has no value for a number, `<` and `>` with that number are both false.',
    markdownTable(['Variable', 'Description', 'Example'], variableRows()),
    'A node has no role, workload or namespace. A queue, a node group and the cluster have no labels either. Only instances and nodes have a node, zone, site and health, and only they and jobs have a state. A missing text is the empty string.',
    '## Lint warnings',
    'A file with these warnings still loads. With `--strict`, `policy lint` and `playbook lint` exit with 8. Notes, such as that a freeze also holds back recovery, never fail. In JSON they are under `notes`, and without `--strict` also under `warnings`.',
    markdownTable(['Code', 'Meaning'], lintWarnings),
    'While a `deny` or `ask` rule, or one of its alternatives, can never match, its actions need an approval, except for pages. So do those of an `auto` rule that an invalid value widens, as in `target.role != "brokers"`. The verdict names `lint.RULE`, and `homeostat status` gives the reason. A policy’s own tests judge its rules as written.',
    'Causes and playbooks are checked against the built-in and the configured ones. `homeostat doctor` and `homeostat status` also warn of namespaces, workloads, nodes, zones and labels that the cluster lacks; those restrict nothing.',
  );
}

function functionRows(): string[][] {
  const inUse = shippedPlaybooks().flatMap(({ diagnose, checks, due = [], steps, verify }) => [
    ...diagnose.of,
    ...checks,
    ...due,
    ...steps.flatMap(({ when = [], until = [] }) => [...when, ...until]),
    ...verify.expect,
  ]);
  const numbers = shippedPlaybooks().flatMap(({ params }) =>
    [...params.values()].flatMap((param) => (param.type === 'number' ? param.value : [])),
  );
  const examples = [
    ...[...inUse, ...moreExamples]
      .filter((text) => validateExpression(text, 'bool') === null)
      .sort((a, b) => a.length - b.length),
    ...numbers,
  ];
  return conditionFunctions.map(({ signature, means }) => {
    const example = examples.find((text) => text.includes(signature.replace(/\(.*/, '(')));
    if (example === undefined) throw new Error(`${signature} needs an example that loads`);
    return [`\`${signature.replace('google.protobuf.', '')}\``, means, `\`${example.replace(/\s+/g, ' ')}\``];
  });
}

function variableRows(): string[][] {
  return Object.entries(variables).map(([name, [means, exampleSuffix]]) => {
    const compiled = compileRuleCondition(name + exampleSuffix);
    if (!compiled.ok) throw new Error(`the example of ${name}: ${compiled.message}`);
    return [`\`${name}\``, means, `\`${name}${exampleSuffix}\``];
  });
}
