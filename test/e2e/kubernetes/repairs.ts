import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import { loadCases } from '../kubernetes-cases/case.ts';
import { DeployedCase } from '../kubernetes-cases/deployed-case.ts';
import { adminShell } from './cluster.ts';
import { type KubernetesTestAgent, startKubernetesAgent } from './start-agent.ts';

interface Repair {
  /** An object, a JSONPath, and the value that it has in the end. */
  readonly ends: readonly [object: string, path: string, value: string];
  readonly action?: 'change.revert';
  /** A Deployment whose calls must succeed again. */
  readonly caller?: string;
  /** No rule can know the fix, so an operator proposes this assignment. */
  readonly proposed?: string;
  readonly isUndone?: true;
  /** The fault is reported within about a minute. */
  readonly isQuick?: true;
}

const pod = '.spec.template.spec';
const app = `${pod}.containers[0]`;

const repairs: Readonly<Record<string, Repair>> = {
  'service-selector': {
    ends: ['service/tariffs', '.spec.selector.app', 'tariffs'],
    caller: 'storefront',
    isQuick: true,
  },
  'service-target-port': { ends: ['service/geocoder', '.spec.ports[0].targetPort', '8417'], caller: 'dispatch' },
  'readiness-port': { ends: ['deploy/wishlist', `${app}.readinessProbe.httpGet.port`, '8080'] },
  'image-after-rollout': {
    ends: ['deploy/avatars', `${app}.image`, 'docker.io/homeostat/example:1'],
    action: 'change.revert',
    isQuick: true,
  },
  'request-too-large': { ends: ['deploy/ranker', `${app}.resources.requests.memory`, '640Mi'] },
  'memory-in-millibytes': { ends: ['deploy/thumbs', `${app}.resources.limits.memory`, '512Mi'] },
  'service-link-variable': { ends: ['deploy/spools', `${pod}.enableServiceLinks`, 'false'], isQuick: true },
  'rollout-blocked-by-old-pods': { ends: ['deploy/edge', '.spec.strategy.rollingUpdate.maxUnavailable', '1'] },
  'configmap-key-missing': { ends: ['sts/archivist', `${app}.env[0]..key`, 'retention-days'] },
  'node-selector': { ends: ['deploy/transcoder', `${pod}.nodeSelector`, ''], proposed: 'nodeSelector=null' },
  'dependency-scaled-to-zero': {
    ends: ['deploy/seatmap', '.spec.replicas', '1'],
    action: 'change.revert',
    caller: 'itinerary',
  },
  'secret-missing-after-rollout': { ends: ['deploy/payouts', `${app}.envFrom`, ''], action: 'change.revert' },
  'quota-exceeded': { ends: ['deploy/thumbnails', '.spec.replicas', '2'], action: 'change.revert' },
  // Twice the limit is still too little.
  'memory-limit': { ends: ['deploy/indexer', `${app}.resources.limits.memory`, '37Mi'], isUndone: true },
};

export const repairPolicy = stringify({
  version: 1,
  name: 'repairs',
  mode: 'guarded',
  timezone: 'UTC',
  people: { oncall: { users: ['token:local'] } },
  approval: { from: ['oncall'], ownRequest: true },
  // The faults run side by side, and kubectl causes them.
  limits: {
    targetsAtOnce: 100,
    oneFailureDomainAtATime: false,
    personQuiet: '0s',
    changeBudget: { perCluster: '100 per 1h' },
    storm: { unhealthyOver: '100%' },
  },
  rules: [
    { id: 'repair', effect: 'ask', actions: ['resource.patch', 'change.revert'], why: 'It is a test.' },
    // The undo of the harmless release would be offered before the patch that lets it roll out.
    { id: 'keep', effect: 'deny', actions: ['change.revert'], match: { workload: '*/edge' }, why: 'It is a test.' },
    { id: 'page', effect: 'auto', actions: ['person.page'], why: 'It is a test.' },
  ],
});

const withinMs = 600_000;

async function expectRepair(agent: KubernetesTestAgent, deployed: DeployedCase, repair: Repair): Promise<void> {
  const {
    ends: [object, path, value],
    action = 'resource.patch',
    caller,
    isUndone,
  } = repair;
  const { namespace } = deployed;
  const kubectl = (args: string) => adminShell(`kubectl -n ${namespace} ${args}`);
  const seen = <Found>(what: string, probe: () => Found | undefined) =>
    until(`${what}: ${agent.stateDir} ${namespace}`, withinMs, () => probe() ?? null, undefined, 1_000);
  const sent = () => agent.changes().filter(({ spec }) => spec.target.id.includes(namespace));
  const plans = () =>
    agent
      .records('plan')
      .filter(({ steps: [step] }) => step!.action.name === action && step!.action.target.id.includes(namespace));
  await deployed.change();
  expect(deployed.setupError).toBeNull();
  if (repair.proposed) {
    await seen('an incident', () => agent.records('incident').find(({ entity }) => entity.id.includes(namespace)));
    const flags = ['--patch', object.replace('/', `/${namespace}/`), '--set', repair.proposed];
    expect(await agent.cli('plan', 'propose', ...flags)).toMatchObject({ code: 6 });
  }
  const {
    decisionId: id,
    planHash,
    incidentId,
  } = await seen('an approval request', () =>
    plans().find(({ decisionId }) => agent.records('approval').some((one) => one.id === decisionId)),
  );
  expect(sent()).toEqual([]);
  expect(await agent.cli('approve', id, '--confirm', id, '--plan', planHash)).toMatchObject({ code: 0 });
  const outcome = await seen('the outcome', () => agent.records('outcome').find(({ decisionId }) => decisionId === id));
  expect(outcome).toMatchObject(isUndone ? { result: 'failed', undone: 'undone' } : { result: 'succeeded' });
  expect(await kubectl(`get ${object} -o jsonpath='{${path}}'`)).toBe(value);
  expect(sent().map(({ decisionId }) => decisionId)).toEqual(isUndone ? [id, id] : [id]);
  if (isUndone) return;
  await kubectl('rollout status --timeout=30s deployments,statefulsets');
  if (caller) expect(await kubectl(`logs deploy/${caller} --tail=3`)).toContain(': 200');
  if (isNightly)
    await seen('the end of the incident', () =>
      agent.records('incident').find((one) => one.id === incidentId && one.resolvedAtMs !== null),
    );
}

export function repairTests(): void {
  const selected = Object.entries(repairs).filter(([, { isQuick }]) => isNightly || isQuick);
  const deployed = new Map<string, DeployedCase>();
  let agent: KubernetesTestAgent;
  beforeAll(async () => {
    const cases = [...loadCases(/./, join(import.meta.dirname, '../kubernetes-repairs')), ...loadCases()];
    const folder = mkdtempSync(join(tmpdir(), 'e2e-repairs-'));
    for (const [name] of selected)
      deployed.set(name, new DeployedCase(cases.find((one) => one.name === name)!, folder));
    await Promise.all(deployed.values().map((one) => one.create()));
    const namespaces = [...deployed.values()].map(({ namespace }) => namespace);
    agent = await startKubernetesAgent({ namespaces, kubelets: 'none' }, [], { policy: repairPolicy });
  }, withinMs);
  afterAll(async () => {
    await Promise.all([agent?.[Symbol.asyncDispose](), ...deployed.values().map((one) => one.remove())]);
  });
  describe('with one approval and no model', { concurrent: true, timeout: 3 * withinMs }, () => {
    test.each(selected)('%s is repaired, or the patch that does not help is undone', (name, repair) =>
      expectRepair(agent, deployed.get(name)!, repair),
    );
  });
}
