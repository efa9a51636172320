import type { ControlPlane } from '../../servers/controllers/control-plane.ts';
import type { AgentSite } from '../fixture/agent.ts';
import { until } from '../fixture/until.ts';

export const nodeWaitMs = 300_000;
export const deploymentPath = (name: string) => `/apis/apps/v1/namespaces/default/deployments/${name}`;

/** A Deployment and its Service. */
export function appOnNodes(name: string, replicas: number, nodeSelector: object, cores = 1): object[] {
  const labels = { app: name };
  const container = {
    name,
    image: 'shop:1',
    ports: [{ containerPort: 80 }],
    resources: { limits: { cpu: `${cores}`, memory: '1Gi' } },
  };
  const template = { metadata: { labels }, spec: { nodeSelector, containers: [container] } };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port: 80 }] } },
  ];
}

export const untilReplicasReady = (plane: ControlPlane, name: string, count: number) =>
  until(
    `${count} replicas of ${name} are ready`,
    nodeWaitMs,
    async () => (await plane.get(deploymentPath(name))).status.readyReplicas === count,
    () => plane.kubectl(['get', 'pods,nodes,events']),
    1_000,
  );

export const nodeCapacityPolicy = (capacity: object) => ({
  version: 1,
  name: 'nodes',
  mode: 'autonomous',
  actionCatalogue: 3,
  timezone: 'UTC',
  people: { oncall: { users: ['token:local'] } },
  approval: { from: ['oncall'] },
  limits: { personQuiet: '0s' },
  capacity: { period: '2s', prices: { currency: 'EUR' }, ...capacity },
  rules: [
    {
      id: 'capacity',
      effect: 'auto',
      actions: ['node.drain', 'node.uncordon', 'node-group.grow', 'node-group.remove-node', 'node-group.reserve'],
      when: 'diagnosis.cause == "planned-capacity"',
      why: 'Within the ceilings.',
    },
    { id: 'page', effect: 'auto', actions: ['person.page'], why: 'It changes nothing.' },
  ],
});

/** Waits for the outcome of the first plan that has run this action. */
export async function untilOutcomeOf(agent: AgentSite, name: string) {
  const { decisionId } = await agent.untilRecord('action', nodeWaitMs, ({ spec }) => spec.name === name);
  return agent.untilRecord('outcome', nodeWaitMs, (outcome) => outcome.decisionId === decisionId);
}

export const untilCondition = (agent: AgentSite, type: string, id: string) =>
  agent.untilRecord(
    'signal',
    nodeWaitMs,
    ({ condition, entity }) => condition?.type === type && entity.id.endsWith(id),
  );
