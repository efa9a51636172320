import { expect, test } from 'vitest';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import { parseConfig } from '../../config/config.ts';
import { playbookVocabulary } from '../../daemon/agent-files.ts';
import { checkPlaybooksMatch } from '../../daemon/check-playbooks.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { readCluster } from '../../daemon/read-cluster.ts';

const settings = `{ version: 1, cluster: { id: lab }, integrations: [{ kind: sim }],
  slos: [{ id: fresh, entity: { kind: queue, id: orders }, metric: queue.depth, below: 5, objective: 99%, window: 7d }],
  causes: [{ id: pool-empty, title: empty, log: { contains: [pool] } }] }`;
const parsed = parseConfig(settings, '/homeostat.yaml', { kinds: builtInIntegrations });
if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
const { config } = parsed;
const { monitor } = await readCluster(config, builtInIntegrations);

function findingsOf({ trigger = 'causes: [instance-hang]', param = 'from: cause', expects = '' }) {
  const read = parsePlaybook(
    `{ version: 1, playbook: p, summary: For a test only, params: { it: { type: instance, ${param} } },
      trigger: { ${trigger}, cooldown: 1m }, checks: [], steps: [{ id: s, each: it, action: instance.restart, timeout: 1m }],
      verify: { after: 1s, within: 1m, expect: [${expects}] }, undo: { reason: it is only a test } }`,
    'p.yaml',
    ...playbookVocabulary(config),
  );
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return checkPlaybooksMatch([read.playbook], config, monitor, builtInIntegrations).map(
    ({ says, fix }) => `${says} ${fix}`,
  );
}

test.each([
  [{ trigger: 'causes: [instance-hang], names: [workers]' }, '"worker"'],
  [{ trigger: 'causes: [instance-hang], names: [worker], roles: [broker]' }, 'trigger.roles'],
  [{ trigger: 'causes: [instance-hang], engine: docker' }, 'trigger.engine'],
  [{ trigger: 'causes: [pool-empty]' }, 'pool-empty'],
  [{ trigger: 'signals: [{ kind: slo-burn, metric: work.latency }]' }, 'slo-burn:work.latency'],
  [{ param: 'from: named, name: nobody' }, 'nobody'],
  [{ param: 'from: named, name: worker' }, 'maxItems'],
  [{ expects: 'slo.recovering("fersh")' }, '"fresh"'],
])('doctor reports a playbook with %j', (parts, says) => {
  expect(findingsOf(parts)).toEqual([expect.stringContaining(says)]);
});

test.each([
  { trigger: 'causes: [instance-hang], names: [worker, gone], roles: [worker], engine: sim' },
  { trigger: 'causes: [pool-empty], signals: [slo-burn]' },
  { param: 'from: named, name: worker, maxItems: 10', expects: 'slo.recovering("fresh")' },
])('doctor accepts a playbook with %j', (parts) => expect(findingsOf(parts)).toEqual([]));
