import { type Playbook, parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';

/* No built-in playbook pages. `playbook new` starts from these if the owner wants a page with a text or a severity of their own. */

const pagingPlaybook = (name: string, summary: string, trigger: string, pageText: string): string => `version: 1
playbook: ${name}
summary: ${summary}

params:
  cluster: { type: cluster, from: cluster }

${trigger}

checks:
  - "!entity.held(target)"

steps:
  - id: page
    each: cluster
    action: person.page
    params: { summary: "${pageText}" }
    timeout: 30s

verify:
  after: 1s
  within: 2s
  expect: []

undo: { reason: "a page changes nothing in the cluster" }
`;

const texts = new Map(
  (
    [
      [
        'page-a-person',
        'Page the on-call when no safe automatic action would help',
        `trigger:
  fallback: true
  cooldown: 1h
  backOff: 15m`,
        'Homeostat has a diagnosis but no safe playbook; see the incident for the evidence',
      ],
      [
        'page-about-rollout',
        'Page the on-call about a bad rollout that cannot be rolled back',
        `trigger:
  causes: [bad-deploy]
  cooldown: 1h
  backOff: 10m

diagnose:
  require: 1
  of:
    - workload.rollout(target.workload) == "paused"
    - workload.rollout(target.workload) != "done" && !workload.canRollback(target.workload)`,
        'A rollout is failing and Homeostat cannot roll it back; see the incident for the evidence',
      ],
    ] as const
  ).map(([name, summary, trigger, pageText]): [string, string] => [
    name,
    pagingPlaybook(name, summary, trigger, pageText),
  ]),
);

export const pageTemplateText = (name: string): string | undefined => texts.get(name);

export function pageTemplates(): Playbook[] {
  return [...texts].map(([name, text]) => {
    const parsed = parsePlaybook(text, name);
    if (!parsed.ok) throw new Error(`the template ${name} is invalid: ${JSON.stringify(parsed.problems)}`);
    return parsed.playbook;
  });
}
