import { quotaOwnerOf } from '../../../collectors/shared/consumers/causes/throttled-writes.ts';
import type {
  ClientQuota,
  Restriction,
  TopicRetention,
  WriteQuota,
} from '../../../collectors/shared/consumers/facts.ts';
import { describeAclsApi, describeQuotas } from '../apis.ts';
import type { BrokerConnections } from '../brokers.ts';
import { readConfigs } from '../configs.ts';
import { quotasIn } from '../quotas.ts';

const configurationKeys = [
  'retention.ms',
  'retention.bytes',
  'cleanup.policy',
  'max.message.bytes',
  'remote.storage.enable',
];
const changesMax = 500;
/* Codes of the ACL API. 1 matches anything. */
const everyAcl = {
  resourceType: 1,
  resourceName: null,
  resourcePatternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
} as const;
const aclResources: Readonly<Record<number, Restriction['resource']>> = { 2: 'topic', 3: 'group' };
const aclOperations: Readonly<Record<number, Restriction['operation'][]>> = {
  2: ['read', 'write'],
  3: ['read'],
  4: ['write'],
};
const [aclPrefixed, aclDeny] = [4, 2];

type TopicSettings = TopicRetention & { readonly messageBytes: number | undefined };
type Acl = Omit<Restriction, 'atMs'> & { readonly denies: boolean; readonly bindsAll: boolean };

const limitOf = (value: string | null | undefined) =>
  !value ? undefined : Number(value) < 0 ? Number.POSITIVE_INFINITY : Number(value);

/** The topic settings, quotas and ACLs that bind clients. What cannot be read keeps its last value, or stays unknown. */
export class KafkaClientRules {
  retention: ReadonlyMap<string, TopicSettings> = new Map();
  quotas: readonly ClientQuota[] = [];
  writeQuotas: readonly WriteQuota[] | undefined;
  readonly #brokers: BrokerConnections;
  #acls: ReadonlyMap<string, Acl> | undefined;
  #standing: readonly Restriction[] = [];
  /** Changes that took something away, until they are undone. */
  readonly #changes = new Map<string, Restriction>();

  constructor(brokers: BrokerConnections) {
    this.#brokers = brokers;
  }

  get restrictions(): Restriction[] {
    return [...this.#standing, ...this.#changes.values()];
  }

  async refresh(address: string, topics: readonly string[], nowMs: number): Promise<void> {
    await Promise.allSettled([
      this.#readTopics(address, topics, nowMs),
      this.#readQuotas(address, nowMs),
      this.#readAcls(address, nowMs),
    ]);
    for (const key of this.#changes.keys()) if (this.#changes.size > changesMax) this.#changes.delete(key);
  }

  async #readTopics(address: string, topics: readonly string[], atMs: number): Promise<void> {
    const all = new Map<string, TopicSettings>();
    for (const [pattern, configs] of await readConfigs(this.#brokers, address, topics, configurationKeys)) {
      const [ms, bytes, policy, size, remote] = configurationKeys.map((key) => configs[key]?.value);
      if (!policy) continue;
      const now = {
        ms: limitOf(ms),
        bytes: limitOf(bytes),
        messageBytes: limitOf(size),
        deletes: policy.includes('delete'),
        compacts: policy.includes('compact'),
        isTiered: remote === 'true',
      };
      const before = this.retention.get(pattern) ?? now;
      const restrict = (detail: string) =>
        this.#changes.set(pattern, { operation: 'write', resource: 'topic', pattern, detail, atMs });
      if (now.messageBytes! < before.messageBytes!) restrict(`max.message.bytes: ${before.messageBytes} -> ${size}`);
      // A compacted topic refuses records without a key.
      else if (now.compacts && !before.compacts) restrict(`cleanup.policy: delete -> ${policy}`);
      else if (now.messageBytes !== before.messageBytes || now.compacts !== before.compacts)
        this.#changes.delete(pattern);
      all.set(pattern, now);
    }
    this.retention = all;
  }

  async #readQuotas(address: string, nowMs: number): Promise<void> {
    const described = await this.#brokers.read(address, (c) => describeQuotas.send(c, [], false), 'details');
    if (described.errorCode !== 0) return;
    this.quotas = quotasIn(described, 'consumer_byte_rate');
    const known = this.writeQuotas && new Map(this.writeQuotas.map((one) => [quotaOwnerOf(one), one]));
    this.writeQuotas = quotasIn(described, 'producer_byte_rate').map((one) => {
      const { bytesPerS = Number.POSITIVE_INFINITY, tightenedAtMs = null } = known?.get(quotaOwnerOf(one)) ?? {};
      return { ...one, tightenedAtMs: known && one.bytesPerS < bytesPerS ? nowMs : tightenedAtMs };
    });
  }

  async #readAcls(address: string, atMs: number): Promise<void> {
    const { errorCode, resources } = await this.#brokers.read(
      address,
      (c) => describeAclsApi.send(c, everyAcl),
      'details',
    );
    if (errorCode !== 0) return;
    const now = new Map<string, Acl>();
    for (const { resourceType, resourceName, resourcePatternType, acls } of resources) {
      const [resource, pattern] = [
        aclResources[resourceType],
        resourceName + (resourcePatternType === aclPrefixed ? '*' : ''),
      ];
      if (resource === undefined) continue;
      for (const { principal, host, operation: code, permissionType } of acls)
        for (const operation of aclOperations[code] ?? []) {
          const denies = permissionType === aclDeny;
          const detail = `${denies ? 'DENY' : 'ALLOW'} ${principal} ${operation.toUpperCase()} ${resource}:${pattern} host:${host}`;
          now.set(detail, {
            operation,
            resource,
            pattern,
            detail,
            denies,
            bindsAll: principal === 'User:*' && host === '*',
          });
        }
    }
    const before = this.#acls ?? now;
    for (const [key, acl] of [...before, ...now]) {
      if (before.has(key) === now.has(key)) continue;
      if (acl.denies === now.has(key))
        this.#changes.set(key, { ...acl, detail: `${key} (${acl.denies ? 'added' : 'removed'})`, atMs });
      else this.#changes.delete(key);
    }
    this.#acls = now;
    this.#standing = [...now.values()]
      .filter(({ denies, bindsAll }) => denies && bindsAll)
      .map((one) => ({ ...one, atMs: null }));
  }
}
