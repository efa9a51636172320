import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Clock, Collector, FreshFactsResponse } from '../../agent/ports.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import { wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import {
  awaitCallback,
  type CollectorOutput,
  inventories,
  lastPart,
  type PassTime,
  watchCollector,
} from './watch-collector.ts';

/** A small cluster for a collector to watch, with fault injection. */
export interface CollectorFixture {
  readonly clock: Clock;
  readonly passTime: PassTime;
  /** A new collector on the same cluster. */
  collector(): Collector;
  /** Creates a collector whose source does not respond. Omit if the source cannot fail. */
  unreachableCollector?: () => Collector;
  /** An entity for which `readFacts` returns samples. */
  readonly measured: EntityRef;
  /** Kills the test instance; `pause` and `revive` act on the same instance. */
  kill(): void;
  pause(): void;
  revive(): void;
  /** Whether the inventory shows the test instance as down. */
  showsDown(part: InventoryPart): boolean;
  showsHealthy(part: InventoryPart): boolean;
  close(): void;
}

/** Defines the tests that every collector must pass. */
export function collectorContract(name: string, open: () => CollectorFixture, { canFail } = { canFail: true }): void {
  describe(`the ${name} collector`, () => {
    const subject = setUpCollector(open);
    inventoryTests(subject);
    faultTests(subject);
    if (canFail) unreachableSourceTests(subject);
    factsTests(subject);
  });
}

/** The fixture, and the collector that the running test watches. */
interface CollectorUnderTest {
  fixture(): CollectorFixture;
  begin(collector?: Collector): { readonly collector: Collector } & CollectorOutput;
}

function setUpCollector(open: () => CollectorFixture): CollectorUnderTest {
  let fixture: CollectorFixture;
  let collector: Collector;
  beforeAll(() => {
    fixture = open();
  });
  afterEach(() => collector.stop());
  afterAll(() => fixture.close());
  return {
    fixture: () => fixture,
    begin(given) {
      collector = given ?? fixture.collector();
      return { collector, ...watchCollector(collector, fixture.passTime) };
    },
  };
}

function inventoryTests({ fixture, begin }: CollectorUnderTest): void {
  test('names its source, time and unit in every observation, and the metric as the model knows it', async () => {
    const { collector, observations, until } = begin();
    await until(() => observations.some(({ kind }) => kind === 'metric') && inventories(observations).length > 1);
    for (const observation of observations) {
      expect(observation.source).toBe(collector.name);
      expect(Number.isInteger(observation.observedAtMs)).toBe(true);
      // Allow one second of skew for a source with its own clock.
      expect(observation.observedAtMs).toBeLessThanOrEqual(fixture().clock.nowMs() + 1_000);
      if (observation.kind === 'metric') expect(observation).toMatchObject(metaOf(observation.name));
    }
  });

  test('gives a picture whose ids fit together, and measures only what is in it', async () => {
    const { observations, until } = begin();
    await until(() => observations.some(({ kind }) => kind === 'metric') && inventories(observations).length > 1);
    const part = lastPart(observations)!;
    expect(danglingIds(part)).toEqual([]);
    expect(unlistedEntities(observations, part)).toEqual([]);
  });

  test('repeats its whole picture when nothing has changed, with a later time', async () => {
    const { observations, until } = begin();
    await until(() => inventories(observations).length >= 3);
    const [first, , third] = inventories(observations);
    expect(Object.keys(third!.part).sort()).toEqual(Object.keys(first!.part).sort());
    expect(third!.observedAtMs).toBeGreaterThan(first!.observedAtMs);
  });

  test('says nothing more after it was stopped', async () => {
    const { collector, observations, until } = begin();
    await until(() => inventories(observations).length > 0);
    collector.stop();
    const countAtStop = observations.length;
    const other = begin();
    await other.until(() => inventories(other.observations).length >= 3);
    expect(observations).toHaveLength(countAtStop);
  });
}

function faultTests({ fixture, begin }: CollectorUnderTest): void {
  test.each(['kill', 'pause'] as const)(
    'shows what a %s does to an instance, and shows it well again',
    async (fault) => {
      const { observations, until } = begin();
      const shows = (predicate: (part: InventoryPart) => boolean) => () => {
        const part = lastPart(observations);
        return part !== undefined && predicate(part);
      };
      await until(shows(fixture().showsHealthy));
      fixture()[fault]();
      await until(shows(fixture().showsDown));
      fixture().revive();
      await until(shows(fixture().showsHealthy));
    },
  );
}

function unreachableSourceTests({ fixture, begin }: CollectorUnderTest): void {
  test('reports a source that does not answer, and fails to read facts from it', async () => {
    const { unreachableCollector, passTime, measured } = fixture();
    if (unreachableCollector === undefined) throw new Error('the fixture gives no collector that is cut off');
    const { collector, observations, problems, until } = begin(unreachableCollector());
    await until(() => problems.length > 0);
    const answer = await awaitCallback<FreshFactsResponse>(passTime, (done) =>
      collector.readFacts({ entities: [measured], timeoutMs: 3_000 }, done),
    );
    expect(answer).toMatchObject({ ok: false });
    expect(inventories(observations)).toEqual([]);
  });
}

function factsTests({ fixture, begin }: CollectorUnderTest): void {
  test('reads facts anew: once, in time, with its whole picture and samples of what was named', async () => {
    const { collector, observations, until } = begin();
    const { clock, passTime, measured } = fixture();
    await until(() => inventories(observations).length > 0);
    const askedAtMs = clock.nowMs();
    let answers = 0;
    const answer = await awaitCallback<FreshFactsResponse>(passTime, (done) =>
      collector.readFacts({ entities: [measured], timeoutMs: 10_000 }, (result) => {
        answers += 1;
        done(result);
      }),
    );
    expect(answers).toBe(1);
    const result = answer.ok ? answer.observations : [];
    expect(inventories(result)).toHaveLength(1);
    expect(inventories(result)[0]!.observedAtMs).toBeGreaterThanOrEqual(askedAtMs);
    expect(result.filter((one) => one.kind === 'metric' && isSame(one.entity, measured))).not.toEqual([]);
  });
}

function metaOf(name: string): { unit: string; type: string } {
  const known = Object.entries(wellKnownMetrics).find(([metric]) => metric === name)?.[1];
  expect(known, `${name} is a well-known metric`).toBeDefined();
  return { unit: known!.unit, type: known!.type };
}

const isSame = (a: EntityRef, b: EntityRef): boolean => entityKey(a) === entityKey(b);

/** Returns the ids in an inventory part by entity kind, for the kinds that the part lists. */
function knownIds(part: InventoryPart): Map<EntityRef['kind'], ReadonlySet<string>> {
  const lists = {
    site: part.sites,
    zone: part.zones,
    node: part.nodes,
    workload: part.workloads,
    instance: part.instances,
    'replica-group': part.replicaGroups,
    queue: part.queues,
    job: part.jobs,
    'node-group': part.nodeGroups,
  } as const;
  const known = new Map<EntityRef['kind'], ReadonlySet<string>>();
  for (const [kind, items] of Object.entries(lists) as [EntityRef['kind'], readonly { id: string }[] | undefined][])
    if (items !== undefined) known.set(kind, new Set(items.map(({ id }) => id)));
  return known;
}

/** Returns references in an inventory part to entities that the part should list but does not. */
function danglingIds(part: InventoryPart): string[] {
  const known = knownIds(part);
  const references: EntityRef[] = [
    ...(part.zones ?? []).map(({ siteId }) => ({ kind: 'site', id: siteId }) as const),
    ...(part.nodes ?? []).map(({ zoneId }) => ({ kind: 'zone', id: zoneId }) as const),
    ...(part.instances ?? []).flatMap(({ nodeId }) => (nodeId === null ? [] : [{ kind: 'node', id: nodeId } as const])),
    ...(part.instances ?? []).map(({ workloadId }) => ({ kind: 'workload', id: workloadId }) as const),
    ...(part.replicaGroups ?? []).flatMap(({ members }) =>
      members.map(({ instanceId }) => ({ kind: 'instance', id: instanceId }) as const),
    ),
    ...(part.edges ?? []).flatMap(({ from, to }) => [from, to]),
  ];
  return references.filter(({ kind, id }) => known.get(kind)?.has(id) === false).map(entityKey);
}

/** Returns the observed entities that are missing from the same source's inventory. */
function unlistedEntities(observations: readonly Observation[], part: InventoryPart): string[] {
  const known = knownIds(part);
  const observed = observations.flatMap((observation) => ('entity' in observation ? observation.entity : []));
  return observed.filter(({ kind, id }) => known.get(kind)?.has(id) === false).map(entityKey);
}
