import { z } from 'zod';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Stage, StageRef } from '../../../model/pipeline/stage.ts';
import { tryParseJson } from '../../../model/strings/json.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { type IntegrationCapabilities, trustLevelOfIntegration } from '../../integration.ts';
import type { SourceInventorySnapshot } from '../merge-inventory.ts';
import { type StoredFlow, storedFlowSchema } from './flow-history.ts';
import { linkStages, stageRefKey } from './link-stages.ts';
import { StageHintResolver } from './resolve-hints.ts';
import { StageNode } from './stage-node.ts';

const storeKey = 'pipeline schedules';
const storedSchema = z.array(z.tuple([z.string(), storedFlowSchema]));
const stagesPerSourceMax = 20_000;
/** A stage that is unlisted for less than this, as a job is while it is redeployed, keeps its history. */
const unlistedMsMax = hourMs;

interface SourceStages {
  readonly atMs: number;
  readonly stages: readonly Stage[];
  readonly nodes: readonly StageNode[];
}

/** The stages of all integrations as one graph. It works only when a snapshot with stages arrives. */
export class Pipeline {
  nodes: readonly StageNode[] = [];
  /** Grows with each snapshot that has stages. */
  revision = 0;
  #byEntity = new Map<string, StageNode>();
  /** Outputs that only their writers name. They are measured by those. */
  #outputs: readonly StageNode[] = [];
  #found = new Map<string, readonly StageNode[]>();
  readonly #known = new Map<string, StageNode>();
  readonly #sources = new Map<string, SourceStages>();
  readonly #resolvers = new Map<string, StageHintResolver>();
  #stored = new Map<string, StoredFlow>();
  #savedAtMs: number | null = null;
  #beganAtMs: number | null = null;

  update(parts: Iterable<SourceInventorySnapshot>, integrations: readonly IntegrationCapabilities[]): void {
    const observed: (readonly StageNode[])[] = [];
    let hasOtherLinks = false;
    for (const { source, observedAtMs: atMs, part } of parts) {
      const before = this.#sources.get(source);
      if (before === undefined ? part.stages === undefined : before.atMs === atMs) continue;
      const stages = this.#withHintsResolved(source, part.stages?.slice(0, stagesPerSourceMax) ?? []);
      const isSame =
        before?.stages.length === stages.length && stages.every((one, i) => isAlike(one, before.stages[i]!));
      const nodes = isSame ? before.nodes : stages.map((stage) => this.#nodeFor(stage, source, integrations));
      for (const [i, node] of nodes.entries()) node.observe(stages[i]!, atMs);
      this.#sources.set(source, { atMs, stages, nodes });
      observed.push(nodes);
      hasOtherLinks ||= !isSame;
    }
    if (hasOtherLinks) this.#link();
    for (const nodes of observed) for (const node of nodes) node.balance();
    for (const node of observed.length > 0 ? this.#outputs : []) {
      node.observe(node.stage, node.upstream[0]?.listedAtMs ?? 0);
      node.balance();
    }
    this.revision += observed.length;
  }

  nodeOf(entity: EntityRef): StageNode | undefined {
    return this.nodes.length === 0 ? undefined : this.#byEntity.get(entityKey(entity));
  }

  /** The stages that `orders`, `topic/orders`, `topic/east/orders` or an entity's id or key may mean. */
  find(name: string): StageNode[] {
    const exact = this.#byEntity.get(name);
    if (exact !== undefined) return [exact];
    const short = name.replace(/^resource\//, '');
    return this.nodes.filter(({ stage, source }) => {
      const names = [
        stage.name,
        stage.name.slice(stage.name.indexOf('/') + 1),
        `${source}/${stage.name}`,
        stage.entity.id,
      ];
      return names.some((one) => [one, `${stage.kind}/${one}`, `${stage.entity.kind}/${one}`].includes(short));
    });
  }

  /** The stages that an SLO's entity may mean. Cached, since it is asked at every tick. */
  findForSlo(entity: EntityRef): readonly StageNode[] {
    const key = entityKey(entity);
    if (!this.#found.has(key)) this.#found.set(key, this.find(key));
    return this.#found.get(key)!;
  }

  /** Loads the saved schedules. If they are corrupt, they are learned again. */
  restore(learned: ReadonlyMap<string, string>): void {
    this.#stored = new Map(storedSchema.safeParse(tryParseJson(learned.get(storeKey))).data);
  }

  /** The schedules, if it is time to save them: every minute, or up to every ten for thousands of stages. */
  takeDueState(nowMs: number): { key: string; text: string } | null {
    if (this.#known.size === 0) return null;
    this.#beganAtMs ??= nowMs;
    const everyMs = minuteMs * Math.min(10, Math.ceil(this.#known.size / 200));
    if (Math.abs(nowMs - (this.#savedAtMs ?? this.#beganAtMs)) < everyMs) return null;
    this.#savedAtMs = nowMs;
    if (nowMs - this.#beganAtMs > unlistedMsMax) this.#stored.clear();
    const all = new Map(this.#stored);
    for (const [key, { delivery, source, listedAtMs }] of this.#known) {
      if (this.#sources.get(source)!.atMs - listedAtMs > unlistedMsMax) this.#known.delete(key);
      else if (delivery.movedAtMs !== null) all.set(key, delivery.toStored());
    }
    return { key: storeKey, text: JSON.stringify([...all]) };
  }

  #withHintsResolved(source: string, stages: readonly Stage[]): readonly Stage[] {
    if (!stages.some(({ hints }) => hints)) return stages;
    const resolver = this.#resolvers.get(source) ?? new StageHintResolver();
    this.#resolvers.set(source, resolver);
    return resolver.resolve(
      stages,
      [...this.#sources.values()].flatMap((one) => one.stages),
    );
  }

  #nodeFor(stage: Stage, source: string, integrations: readonly IntegrationCapabilities[]): StageNode {
    const key = `${source} ${stage.kind} ${stage.entity.id}`;
    const node =
      this.#known.get(key) ??
      new StageNode(stage, source, trustLevelOfIntegration(integrations, source), this.#stored.get(key));
    this.#known.set(key, node);
    return node;
  }

  #link(): void {
    const all = [...new Set([...this.#sources.values()].flatMap(({ nodes }) => nodes))];
    // An exporter repeats what an engine reports, and the engine knows better.
    const ofEngines = new Set(all.filter(({ trust }) => trust === 'engine').map(({ stage }) => stageRefKey(stage)));
    const reported = all.filter(({ trust, stage }) => trust === 'engine' || !ofEngines.has(stageRefKey(stage)));
    const inferred = linkStages(reported, this.#outputs);
    this.#outputs = inferred.filter(({ stage }) => stage.kind === 'output');
    this.nodes = [...reported, ...inferred];
    this.#byEntity = new Map(this.nodes.toReversed().map((node) => [entityKey(node.stage.entity), node]));
    this.#found = new Map();
  }
}

const isSameRef = (a: StageRef, b: StageRef) => a.kind === b.kind && a.name === b.name;
const areSameRefs = (a: readonly StageRef[] = [], b: readonly StageRef[] = []) =>
  a.length === b.length && a.every((one, i) => isSameRef(one, b[i]!));
const isAlike = (a: Stage, b: Stage) =>
  isSameRef(a, b) && a.entity.id === b.entity.id && areSameRefs(a.reads, b.reads) && areSameRefs(a.writes, b.writes);
