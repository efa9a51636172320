import { changeKinds } from '../model/change-told.ts';
import { causeId } from '../model/condition.ts';
import { entityKinds } from '../model/entity.ts';
import { edgeKinds, type InventoryPart, instanceStates } from '../model/inventory.ts';
import { launchCauses, memberStates } from '../model/node-group.ts';
import { eventNames, type Observation } from '../model/observation.ts';
import { urgencies } from '../model/patch.ts';
import { remembered } from '../model/remembered.ts';
import { proofs, type SecurityEvent } from '../model/security/event.ts';
import { signalKinds } from '../model/signal.ts';

/*
 * Types hold only where the compiler sees both sides: an engine of another version may answer without a field that
 * everything rests on. What is unsound is turned away at the door, so that it costs only its own integration.
 */

type Fields = Readonly<Record<string, unknown>>;
type Test = (value: unknown) => boolean;

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
const isId: Test = (value) => typeof value === 'string' && value !== '';
const isNumber: Test = (value) => typeof value === 'number' && Number.isFinite(value);
const isText: Test = (value) => typeof value === 'string';
const isBoolean: Test = (value) => typeof value === 'boolean';
const oneOf =
  (known: readonly unknown[]): Test =>
  (value) =>
    known.includes(value);
const orNull =
  (test: Test): Test =>
  (value) =>
    value === null || test(value);
const listOf =
  (test: Test): Test =>
  (value) =>
    Array.isArray(value) && value.every(test);
/** Every named field passes its test; there may be others. */
function has(fields: Readonly<Record<string, Test>>): Test {
  const tests = Object.entries(fields);
  return (value) => isObject(value) && tests.every(([name, test]) => test(value[name]));
}

const isTexts: Test = (value) => isObject(value) && Object.values(value).every(isText);

// The tests of what comes by the hundred thousand are written out: `has` reads fields several times as slowly.
const isEntityKind = oneOf(entityKinds);
const isEntity: Test = (value) => isObject(value) && isEntityKind(value.kind) && isId(value.id);
const isSample: Test = (value) => {
  const { entity, name, unit, type, value: number } = value as Fields;
  return isEntity(entity) && isId(name) && isText(unit) && (type === 'gauge' || type === 'counter') && isNumber(number);
};

const optional =
  (test: Test): Test =>
  (value) =>
    value === undefined || test(value);

const isObjectRef = has({ kind: isId, namespace: orNull(isText), name: isId, container: optional(isText) });
const isStatement = has({ code: isId, values: isObject });
const isFieldChange = has({ path: isText, before: orNull(isText), after: orNull(isText) });

export const isCondition = has({
  type: (value) => typeof value === 'string' && causeId.test(value),
  key: isId,
  entity: isEntity,
  explains: listOf(isEntity),
  object: isObjectRef,
  reason: orNull(isText),
  summary: isStatement,
  field: optional(has({ path: isText, value: isText })),
  evidence: listOf(isStatement),
  change: optional(
    has({
      id: isId,
      object: isObjectRef,
      atMs: (value) => isNumber(value) && !Number.isNaN(new Date(value as number).getTime()),
      by: orNull(isText),
      fields: listOf(isFieldChange),
      revertible: isBoolean,
    }),
  ),
  fix: optional(has({ text: isStatement, command: optional(listOf(isText)) })),
  confidence: isNumber,
  severity: optional(oneOf([1, 2, 3, 4])),
  suspected: optional(isBoolean),
  advisory: optional(isBoolean),
});

const isPackageVersion = has({ package: isId, version: isId });
const isPendingUpdate = has({
  package: isId,
  installed: isId,
  candidate: isId,
  units: listOf(isId),
  firstSeenAtMs: isNumber,
  urgency: oneOf(urgencies),
  priority: isNumber,
  cves: listOf(isId),
});

const isLaunchFailure = has({ cause: oneOf(launchCauses), detail: isText });
const isCount: Test = (value) => Number.isInteger(value) && (value as number) >= 0;
const groupControls = [
  has({ by: oneOf(['agent']) }),
  has({ by: oneOf(['floor']), ownerFloor: isCount }),
  has({ by: oneOf(['headroom']), reserved: isCount }),
];
const isNodeGroup = has({
  id: isId,
  control: (value) => groupControls.some((test) => test(value)),
  desired: isCount,
  min: isCount,
  max: orNull(isCount),
  nodeSize: orNull(has({ cpuCores: isNumber, memoryBytes: isNumber })),
  zones: listOf(isText),
  quotaLeft: orNull(isNumber),
  pricePerHour: orNull(isNumber),
  startMs: orNull(isNumber),
  failure: optional((value) => isLaunchFailure(value) && has({ atMs: isNumber })(value)),
  members: listOf(
    has({
      id: isId,
      names: listOf(isText),
      providerId: optional(isText),
      zone: orNull(isText),
      state: oneOf(memberStates),
      createdAtMs: orNull(isNumber),
      interruptionAtMs: optional(isNumber),
      failure: optional(isLaunchFailure),
    }),
  ),
});

/** What the agent counts on in each list of a picture. */
const lists: Readonly<Record<string, Test>> = {
  sites: has({ id: isId }),
  zones: has({ id: isId, siteId: isId }),
  nodes: has({ id: isId, zoneId: isId, state: isId, labels: isObject }),
  workloads: has({ id: isId, role: isId, desired: isNumber, labels: isObject }),
  instances: has({
    id: isId,
    workloadId: isText,
    nodeId: orNull(isText),
    state: oneOf(instanceStates),
    startedAtMs: orNull(isNumber),
    labels: isObject,
  }),
  replicaGroups: has({
    id: isId,
    members: listOf(has({ instanceId: isId, online: isBoolean, inSync: isBoolean })),
    leaderId: orNull(isId),
    quorum: isNumber,
    minInSync: isNumber,
  }),
  queues: has({ id: isId }),
  jobs: has({ id: isId, workloadId: isText }),
  edges: has({ kind: oneOf(edgeKinds), from: isEntity, to: isEntity }),
  identities: has({ entity: isEntity, attributes: isObject }),
  objections: has({ instanceId: isId, of: isEntity, values: isObject }),
  domains: has({ id: isId, approvers: listOf(isId), policy: orNull(isText), slos: listOf(has({ entity: isEntity })) }),
  complaints: has({ entity: isEntity, kind: oneOf(signalKinds) }),
  conditions: isCondition,
  restartRisks: has({ entity: isEntity, kind: isId }),
  layouts: has({ of: isEntity, kind: isId, members: listOf(isId) }),
  warnings: has({ about: isId, kind: isId }),
  pullRequests: has({ actionId: isId, url: isId, state: isId }),
  revertibleChanges: has({
    id: isId,
    entity: isEntity,
    workloadIds: listOf(isId),
    affectedIds: listOf(isId),
    rolledIds: listOf(isId),
  }),
  containments: has({ kind: isId, entity: isEntity, name: isId, isInForce: isBoolean }),
  containmentHosts: has({
    nodeId: isId,
    enabled: listOf(isId),
    addresses: listOf(isId),
    infrastructure: listOf(isId),
    agentAddress: orNull(isId),
    agentAccount: orNull(isId),
  }),
  hostPackages: has({
    nodeId: isId,
    updates: listOf(isPendingUpdate),
    installed: listOf(isPackageVersion),
    fetched: listOf(isPackageVersion),
    staleUnits: listOf(isId),
    job: orNull(has({ actionId: isId, operation: isId, state: isId })),
    feeds: listOf(has({ kind: isId, source: isId })),
  }),
  nodeGroups: isNodeGroup,
} satisfies Record<keyof InventoryPart, Test>;

/** Who has seen no change may tell the same picture again. */
const hasSoundLists = remembered((part: Fields) =>
  Object.entries(part).every(([name, list]) => lists[name] !== undefined && listOf(lists[name])(list)),
);
const isPart: Test = (value) => isObject(value) && hasSoundLists(value);

const securityEvents: Readonly<Record<SecurityEvent['type'], Test>> = {
  'login-failure': has({ address: isId, account: orNull(isText), line: isId, count: isNumber }),
  'login-success': has({ address: isId, account: isId, method: isText }),
  'account-change': has({ change: isId, account: isId }),
  sudo: has({ account: isId, command: isText }),
  'api-request': has({ action: isId, id: isText, user: isText, object: isObjectRef, details: listOf(isText) }),
  'runtime-alert': has({ rule: isId, priority: isNumber, output: isText }),
  'cpu-use': has({ unit: isId, cores: isNumber }),
  egress: has({ destination: isId, bytes: isNumber, unit: orNull(isText) }),
  heartbeat: isObject,
};
const isSecurityEvent: Test = (value) =>
  isObject(value) &&
  Object.hasOwn(securityEvents, String(value.type)) &&
  securityEvents[value.type as SecurityEvent['type']](value);

const kinds: Readonly<Record<Observation['kind'], Test>> = {
  metric: isSample,
  log: has({ entity: isEntity, text: isText }),
  event: has({ entity: isEntity, name: oneOf(eventNames), attributes: isObject }),
  span: has({ entity: isEntity, durationMs: isNumber, calls: orNull(isEntity) }),
  disk: has({ entity: isEntity, device: isText, serial: isId, hour: isNumber, raw: isObject }),
  security: has({ entity: isEntity, proof: oneOf(proofs), event: isSecurityEvent }),
  inventory: has({ part: isPart }),
  alerts: has({
    alerts: listOf(has({ fingerprint: isId, labels: isTexts, summary: isText, startedAtMs: isNumber })),
    silences: orNull(listOf(has({ id: isId, covers: listOf(isTexts), endsAtMs: isNumber }))),
  }),
  change: has({ change: has({ id: isId, kind: oneOf(changeKinds), text: isText, madeAtMs: isNumber }) }),
};

/** Whether the agent can take this in without harm. */
export function isSound(told: unknown): told is Observation {
  if (!isObject(told) || !isNumber(told.observedAtMs)) return false;
  if (told.kind === 'metric') return isSample(told);
  return Object.hasOwn(kinds, String(told.kind)) && kinds[told.kind as Observation['kind']](told);
}
