import { nodeGroupMemberStates, nodeLaunchFailureCauses } from '../model/capacity/node-group.ts';
import { changeKinds } from '../model/changes/reported-change.ts';
import { edgeKinds } from '../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import { causeIdPattern } from '../model/conditions/condition.ts';
import { entityKinds } from '../model/entity.ts';
import { type InventoryPart, instanceStates } from '../model/inventory.ts';
import { lookCauses, lookNames } from '../model/investigation/look.ts';
import { eventNames, type Observation } from '../model/observation.ts';
import { patchUrgencies } from '../model/patching/patch.ts';
import { stageKinds } from '../model/pipeline/stage.ts';
import { eventProvenances, type SecurityEvent } from '../model/security/event.ts';
import { signalKinds } from '../model/signal.ts';
import { sliSources } from '../model/telemetry/sli.ts';

/*
 * Runtime validation of observations: another engine version may omit a required field. Invalid data is rejected on
 * arrival, so that it affects only its own integration.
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
/** Builds a validator for an object: each listed field must pass its test. Extra fields are allowed. */
function has(fields: Readonly<Record<string, Test>>): Test {
  const tests = Object.entries(fields);
  return (value) => isObject(value) && tests.every(([name, test]) => test(value[name]));
}

/** Skips objects that have passed before. Collectors reuse most items of their longest lists. */
function once(test: Test): Test {
  const passes = memoizeWeak<object, boolean>(test);
  return (value) => isObject(value) && passes(value);
}

const isTexts: Test = (value) => isObject(value) && Object.values(value).every(isText);

// The validators for entities and metric samples run very often, so they avoid `has`, which is several times slower.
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

export const isValidCondition = has({
  type: (value) => typeof value === 'string' && causeIdPattern.test(value),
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
  provenSeverity: optional(oneOf([1, 2])),
  suspected: optional(isBoolean),
  refines: optional(isBoolean),
  advisory: optional(isBoolean),
  loss: optional(has({ count: orNull(isNumber) })),
  dueAtMs: optional(isNumber),
});

const stageRef = { kind: oneOf(stageKinds), name: isText };
const isStage = has({
  ...stageRef,
  entity: isEntity,
  state: isId,
  reads: optional(listOf(has(stageRef))),
  writes: optional(listOf(has(stageRef))),
  in: optional(isObject),
  out: optional(isObject),
  errors: optional(isObject),
});

const isPackageVersion = has({ package: isId, version: isId });
const isPendingUpdate = has({
  package: isId,
  installed: isId,
  candidate: isId,
  units: listOf(isId),
  firstSeenAtMs: isNumber,
  urgency: oneOf(patchUrgencies),
  priority: isNumber,
  cves: listOf(isId),
});

const isLaunchFailure = has({ cause: oneOf(nodeLaunchFailureCauses), detail: isText });
const isCount: Test = (value) => Number.isInteger(value) && (value as number) >= 0;
const isResources = has({ cpuCores: isNumber, memoryBytes: isNumber });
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
  nodeSize: orNull(isResources),
  headroom: optional(has({ cpuCores: isNumber, memoryBytes: isNumber, pods: isCount })),
  headroomReady: optional(isResources),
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
      state: oneOf(nodeGroupMemberStates),
      createdAtMs: orNull(isNumber),
      size: optional(isResources),
      interruptionAtMs: optional(isNumber),
      failure: optional(isLaunchFailure),
    }),
  ),
});

/** The fields that the agent requires in each list of an inventory snapshot. */
const lists: Readonly<Record<string, Test>> = {
  sites: has({ id: isId }),
  zones: has({ id: isId, siteId: isId }),
  nodes: has({ id: isId, zoneId: isId, state: isId, labels: isObject }),
  workloads: has({ id: isId, role: isId, desired: isNumber, labels: isObject }),
  instances: once(
    has({
      id: isId,
      workloadId: isText,
      nodeId: orNull(isText),
      state: oneOf(instanceStates),
      startedAtMs: orNull(isNumber),
      labels: isObject,
    }),
  ),
  replicaGroups: has({
    id: isId,
    members: listOf(has({ instanceId: isId, online: isBoolean, inSync: isBoolean })),
    leaderId: orNull(isId),
    quorum: isNumber,
    minInSync: isNumber,
  }),
  queues: has({ id: isId }),
  jobs: has({ id: isId, workloadId: isText }),
  stages: isStage,
  edges: has({ kind: oneOf(edgeKinds), from: isEntity, to: isEntity }),
  identities: once(has({ entity: isEntity, attributes: isObject })),
  objections: has({ instanceId: isId, of: isEntity, values: isObject }),
  domains: has({ id: isId, approvers: listOf(isId), policy: orNull(isText), slos: listOf(has({ entity: isEntity })) }),
  complaints: has({ entity: isEntity, kind: oneOf(signalKinds) }),
  conditions: isValidCondition,
  managedTopics: has({ topic: isId, declaredIn: isId }),
  aliases: has({ entity: isEntity, name: isId }),
  restartRisks: has({ entity: isEntity, kind: isId }),
  layouts: has({ of: isEntity, kind: isId, members: listOf(isId) }),
  warnings: has({ about: isId, kind: isId }),
  drifts: has({ actionId: isId, state: isId }),
  pullRequests: has({ actionId: isId, url: isId, state: isId }),
  revertibleChanges: has({
    id: isId,
    entity: isEntity,
    workloadIds: listOf(isId),
    affectedIds: listOf(isId),
    rolledIds: listOf(isId),
  }),
  recordedChanges: has({
    id: isId,
    setId: isId,
    atMs: isNumber,
    object: isObject,
    fields: listOf(isFieldChange),
    entity: isEntity,
    workloadIds: listOf(isId),
    traits: listOf(isId),
    loads: listOf(has({ workloadId: isId })),
  }),
  patchTargets: has({ entity: isEntity, workloadIds: listOf(isId), affectedIds: listOf(isId) }),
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

export const isInventoryListName = (name: string): boolean => Object.hasOwn(lists, name);

/**
 * Validates every list in an inventory. Memoized, because a collector may emit the same object again if nothing
 * changed.
 */
const hasValidLists = memoizeWeak((part: Fields) =>
  Object.entries(part).every(([name, list]) => lists[name] !== undefined && listOf(lists[name])(list)),
);
const isPart: Test = (value) => isObject(value) && hasValidLists(value);

const securityEvents: Readonly<Record<SecurityEvent['type'], Test>> = {
  'login-failure': has({ address: isId, account: orNull(isText), line: isId, count: isNumber }),
  'login-success': has({ address: isId, account: isId, method: isText, key: optional(isId) }),
  'connection-end': has({ address: isId }),
  'past-login': has({ address: isId, account: isId, atMs: isNumber, key: optional(isId) }),
  'account-change': has({ change: isId, account: isId }),
  sudo: has({ account: isId, command: isText }),
  'api-request': has({
    action: isId,
    id: isText,
    user: isText,
    impersonated: optional(isText),
    object: isObjectRef,
    details: listOf(isText),
  }),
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
  log: has({ entity: isEntity, text: isText, pastFromMs: optional(isNumber) }),
  activity: has({
    entity: isEntity,
    cpuCores: optional(isNumber),
    ioBytes: optional(isNumber),
    cacheBytes: optional(isNumber),
  }),
  look: has({
    entity: isEntity,
    look: oneOf(lookNames),
    askedBy: isText,
    lines: listOf(isText),
    ownFiles: optional(listOf(isText)),
    writtenFiles: optional(listOf(isText)),
    problem: optional(isText),
    findings: listOf(has({ cause: oneOf(lookCauses), summary: isStatement })),
  }),
  sample: has({
    entity: isEntity,
    measured: optional(
      listOf(
        has({
          resource: isId,
          part: orNull(isText),
          used: isNumber,
          limit: orNull(isNumber),
          shares: optional(listOf(has({ name: isText, used: isNumber }))),
        }),
      ),
    ),
    limits: optional(listOf(has({ resource: isId, value: isNumber, kind: oneOf(['cliff', 'ceiling', 'unknown']) }))),
    gaps: optional(listOf(isText)),
  }),
  command: has({
    entity: isEntity,
    list: oneOf(['probes', 'inspections', 'gauges']),
    name: isId,
    purpose: isText,
    startedAtMs: isNumber,
    result: oneOf(['passed', 'failed', 'missing', 'unknown', 'withdrawn']),
    lines: listOf(isText),
    problem: optional(isText),
    cpuMs: optional(isNumber),
    probe: optional(has({ work: oneOf(['requests', 'jobs']), nextWithinMs: isNumber })),
    gauge: optional(has({ used: isNumber, limit: isNumber })),
  }),
  deviations: has({
    entity: isEntity,
    found: listOf(
      has({
        series: isText,
        baseline: isNumber,
        value: isNumber,
        score: isNumber,
        extremes: optional(listOf(has({ instanceId: isId, value: isNumber }))),
      }),
    ),
  }),
  // Only the agent's own reader reports these, and no recording holds them.
  setup: () => false,
  event: has({ entity: isEntity, name: oneOf(eventNames), attributes: isObject }),
  span: has({ entity: isEntity, durationMs: isNumber, calls: orNull(isEntity) }),
  disk: has({ entity: isEntity, device: isText, serial: isId, hour: isNumber, raw: isObject }),
  resource: has({
    entity: isEntity,
    type: has({ name: isId, unit: isText, noticeMs: isNumber }),
    used: isNumber,
    limit: orNull(isNumber),
  }),
  slo: has({
    sloId: isId,
    keepFromMs: isNumber,
    counts: listOf(has({ fromMs: isNumber, toMs: isNumber, errors: isNumber, total: isNumber })),
  }),
  work: has({
    entity: isEntity,
    workloadId: optional(isId),
    reporter: optional(isText),
    measure: has({ name: isId, source: oneOf(sliSources), unit: oneOf(['requests', 'jobs', 'probes']) }),
    fromMs: isNumber,
    good: isNumber,
    bad: isNumber,
    rejected: optional(isNumber),
  }),
  security: has({ entity: isEntity, proof: oneOf(eventProvenances), event: isSecurityEvent }),
  inventory: has({ part: isPart }),
  alerts: has({
    alerts: listOf(has({ fingerprint: isId, labels: isTexts, summary: isText, startedAtMs: isNumber })),
    silences: orNull(listOf(has({ id: isId, covers: listOf(isTexts), endsAtMs: isNumber }))),
  }),
  change: has({ change: has({ id: isId, kind: oneOf(changeKinds), text: isText, madeAtMs: isNumber }) }),
};

/** Whether a value is an observation that the agent can safely ingest. */
export function isValidObservation(input: unknown): input is Observation {
  if (!isObject(input) || !isNumber(input.observedAtMs)) return false;
  if (input.kind === 'metric') return isSample(input);
  return Object.hasOwn(kinds, String(input.kind)) && kinds[input.kind as Observation['kind']](input);
}
