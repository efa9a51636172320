import { type CauseKind, causeKinds } from '../../model/incident.ts';
import { type WorkloadRole, workloadRoles } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import { type GrantKind, grantKinds } from '../../model/plans/plan-evidence.ts';
import { type AgentMode, agentModes } from '../../model/verdict.ts';

/*
 * A synthetic cluster around one action, for `policy explain` and inline policy tests. It is healthy and large enough
 * that no limit applies, unless a fact is overridden. The real guard evaluates the action.
 */

/** The settings of the synthetic cluster, which a policy test can override. */
export interface PolicyFixture {
  readonly atMs: number;
  readonly role: WorkloadRole | '';
  /** If empty, the namespace in the id of the workload or the target. */
  readonly namespace: string;
  readonly workload: string;
  /** If null, it follows from the role. */
  readonly holdsData: boolean | null;
  readonly severity: number;
  readonly node: string;
  readonly zone: string;
  readonly site: string;
  readonly healthy: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly cause: CauseKind;
  readonly confidence: number;
  readonly signals: number;
  readonly lastedMs: number;
  readonly playbook: string;
  readonly origin: Plan['origin'];
  readonly evidence: Plan['trust'];
  readonly proven: GrantKind | 'none';
  readonly to: number | null;
  readonly change: number | null;
  readonly bytes: number | null;
  readonly dataAgeMs: number;
  readonly unhealthyRatio: number;
  readonly errorBudgetRatio: number;
  readonly recordSucceeded: number;
  readonly recordLowerBound: number;
  readonly recordDemoted: boolean;
  readonly recoversAlone: number | null;
  readonly usedOnTarget: number;
  readonly usedInCluster: number;
  readonly mode: AgentMode;
  readonly stop: boolean;
  readonly paused: boolean;
  readonly lease: boolean;
  readonly held: boolean;
  readonly someoneCanAnswer: boolean;
}

export function defaultPolicyFixture(mode: AgentMode, atMs: number): PolicyFixture {
  return {
    atMs,
    role: '',
    namespace: '',
    workload: 'example',
    holdsData: null,
    severity: 3,
    node: 'node-0',
    zone: 'zone-a',
    site: 'site-a',
    healthy: true,
    labels: {},
    cause: 'instance-crash',
    confidence: 1,
    signals: 10,
    lastedMs: 86_400_000,
    playbook: 'example',
    origin: 'rules',
    evidence: 'engine',
    proven: 'none',
    to: null,
    change: null,
    bytes: null,
    dataAgeMs: 0,
    unhealthyRatio: 0,
    errorBudgetRatio: 1,
    recordSucceeded: 1_000,
    recordLowerBound: 0.99,
    recordDemoted: false,
    recoversAlone: null,
    usedOnTarget: 0,
    usedInCluster: 0,
    mode,
    stop: false,
    paused: false,
    lease: true,
    held: false,
    someoneCanAnswer: true,
  };
}

type Value = string | number | boolean;
type Setter = (value: Value) => Partial<PolicyFixture> | string;

const text =
  (key: 'namespace' | 'workload' | 'node' | 'zone' | 'site' | 'playbook'): Setter =>
  (value) => ({ [key]: String(value) });

type NumberKey = { [Key in keyof PolicyFixture]: number extends PolicyFixture[Key] ? Key : never }[keyof PolicyFixture];

const number =
  (key: NumberKey): Setter =>
  (value) => {
    const parsed = typeof value === 'boolean' || value === '' ? Number.NaN : Number(value);
    return Number.isNaN(parsed) ? t`${value} is not a number` : { [key]: parsed };
  };

const flag =
  (
    key: 'holdsData' | 'healthy' | 'recordDemoted' | 'stop' | 'paused' | 'lease' | 'held' | 'someoneCanAnswer',
  ): Setter =>
  (value) => {
    if (String(value) !== 'true' && String(value) !== 'false') return t`${value} is neither true nor false`;
    return { [key]: String(value) === 'true' };
  };

const oneOf =
  (key: 'role' | 'cause' | 'origin' | 'evidence' | 'proven' | 'mode', known: readonly string[]): Setter =>
  (value) =>
    known.includes(String(value)) ? { [key]: value } : t`${value} is not one of: ${known.join(', ')}`;

/** Facts that `--set` and policy tests may override. Those that are condition variables use the same names. */
const setters: Readonly<Record<string, Setter>> = {
  'target.role': oneOf('role', workloadRoles),
  'target.workload': text('workload'),
  'target.namespace': text('namespace'),
  'target.holdsData': flag('holdsData'),
  'target.node': text('node'),
  'target.zone': text('zone'),
  'target.site': text('site'),
  'target.healthy': flag('healthy'),
  'incident.severity': (value) =>
    /^[1-4]$/.test(String(value)) ? { severity: Number(value) } : t`${value} is not one of: ${'1, 2, 3, 4'}`,
  'diagnosis.cause': oneOf('cause', causeKinds),
  'diagnosis.confidence': number('confidence'),
  'diagnosis.signals': number('signals'),
  'diagnosis.lastedMs': number('lastedMs'),
  'plan.playbook': text('playbook'),
  'plan.origin': oneOf('origin', ['rules', 'model', 'person']),
  evidence: oneOf('evidence', ['engine', 'queried', 'pushed']),
  'plan.evidence': oneOf('proven', [...grantKinds, 'none']),
  'plan.to': number('to'),
  'plan.change': number('change'),
  'plan.bytes': number('bytes'),
  'data.ageMs': number('dataAgeMs'),
  'cluster.unhealthyRatio': number('unhealthyRatio'),
  'errorBudget.ratio': number('errorBudgetRatio'),
  'record.succeeded': number('recordSucceeded'),
  'record.lowerBound': number('recordLowerBound'),
  'record.demoted': flag('recordDemoted'),
  'rehearsal.recoversAlone': number('recoversAlone'),
  'budget.usedOnTarget': number('usedOnTarget'),
  'budget.usedInCluster': number('usedInCluster'),
  mode: oneOf('mode', agentModes),
  stop: flag('stop'),
  paused: flag('paused'),
  lease: flag('lease'),
  held: flag('held'),
  someoneCanAnswer: flag('someoneCanAnswer'),
};

/** Names of all facts that may be set, besides labels (`target.labels.NAME`). */
export const settablePolicyFactNames: readonly string[] = Object.keys(setters);

/** `target.labels.NAME`, or as conditions write it, `target.labels["NAME"]`. */
const labelFact = /^target\.labels(?:\.(?<dotted>.+)|\["(?<quoted>[^"]+)"\])$/;

/** Returns the fixture with one fact overridden, or an error message. */
export function setFixtureFact(fixture: PolicyFixture, name: string, value: Value): PolicyFixture | string {
  const label = labelFact.exec(name)?.groups;
  if (label !== undefined) {
    return { ...fixture, labels: { ...fixture.labels, [label.dotted ?? label.quoted!]: String(value) } };
  }
  const set = Object.hasOwn(setters, name) ? setters[name] : undefined;
  if (set === undefined) return t`${name} is not a fact that can be set`;
  const changed = set(value);
  return typeof changed === 'string' ? `${name}: ${changed}` : { ...fixture, ...changed };
}
