import { type Limit, limitTable } from '../../agent/guard/limit-table.ts';
import { limitWaivers, type WaiverName } from '../../agent/guard/waivers.ts';
import { capacityPlanKinds, type PlanKind, planKinds } from '../../model/plans/plan-kind.ts';
import { markdownPage, markdownTable } from './markdown.ts';

const meanings: Readonly<Record<PlanKind, string>> = {
  remediation: 'a playbook’s plan for an incident',
  proposal: 'a plan from an operator, an MCP client or an LLM',
  capacity: 'planned scaling or resizing of a workload or job',
  'node-capacity': 'adds, reserves, wakes or uncordons nodes, or discards a machine that failed to join',
  'node-scale-in': 'drains, parks or removes a spare node',
  'node-replacement': 'drains or removes a faulty node',
  patch: 'patches one host of a rollout',
  'patch-rollback': 'rolls that patch back',
  'give-back': 'ends an [outstanding change](rules/outstanding-changes.md)',
};

const code = (name: string) => `\`${name}\``;

function describeKinds(kinds: Limit['binds']): string {
  if (kinds === capacityPlanKinds) return '`capacity`, `node-*`';
  const [inside, outside] = [
    planKinds.filter((one) => kinds.includes(one)),
    planKinds.filter((one) => !kinds.includes(one)),
  ];
  if (outside.length === 0) return 'all';
  return outside.length < inside.length ? `all but ${outside.map(code).join(', ')}` : inside.map(code).join(', ');
}

const describeWaiver = (name: WaiverName) => `${describeKinds(limitWaivers[name].kinds)}: ${limitWaivers[name].when}`;

export function limitsReferencePage(): string {
  return markdownPage(
    'Which limits bind which plan',
    'Every plan has a `kind`:',
    markdownTable(
      ['Kind', 'Meaning'],
      planKinds.map((kind) => [code(kind), meanings[kind]]),
    ),
    'The guard checks the limits in this order, then the rules and the mode. Their settings are in the [policy reference](policy.md).',
    markdownTable(
      [
        'Check',
        'Kinds',
        'Also an undo',
        'Also under team and platform policies',
        'Override',
        'Waived for',
        'Written repair',
      ],
      limitTable.map(({ name, binds, ownPolicyOnly, override, waivers = [], ifWritten }) => [
        code(name),
        describeKinds(binds),
        binds.includes('undo') ? 'yes' : 'no',
        ownPolicyOnly ? 'no' : 'yes',
        override === undefined ? '' : code(override),
        waivers.map(describeWaiver).join('; '),
        ifWritten ?? '',
      ]),
    ),
    'The last column says what a limit does to a repair that the model wrote, unless your own policy sets that limit. A limit with an entry there never binds a request to read. One without an entry binds both.',
    'A team policy does not bind an undo or a `patch-rollback`. `limits.recovery` says which limits also bind a plan that only restores lost capacity.',
  );
}
