import { minuteMs } from '../../model/time.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';

export const replicaStartUpMs = 2 * minuteMs;
const nodeStartMs = { least: 3 * minuteMs, most: 8 * minuteMs };

export interface ModelNode {
  readonly id: string;
  readonly createdAtMs: number;
  readonly readyAtMs: number;
  cordoned: boolean;
  /** When each of its replicas begins to serve, oldest first. */
  readonly replicas: number[];
}

/** One workload on one group of equal nodes, placed and removed in the order that Kubernetes uses by default. */
export class ModelCluster {
  readonly replicasPerNode: number;
  readonly nodes: ModelNode[] = [];
  readonly #random = new RandomStreams(1).of('launch');
  #launched = 0;
  desired: number;
  pending: number;

  constructor(replicas: number, replicasPerNode: number) {
    this.replicasPerNode = replicasPerNode;
    this.desired = replicas;
    this.pending = replicas;
    this.grow(Math.ceil(replicas / replicasPerNode), 0);
    this.schedule(nodeStartMs.most);
  }

  serving(nowMs: number): number {
    let count = 0;
    for (const { replicas } of this.nodes) for (const atMs of replicas) if (atMs <= nowMs) count++;
    return count;
  }

  /** Places each pending replica on the emptiest node. */
  schedule(nowMs: number): void {
    for (; this.pending > 0; this.pending--) {
      let best: ModelNode | undefined;
      for (const node of this.nodes) {
        const isOpen = !node.cordoned && node.readyAtMs <= nowMs;
        if (isOpen && node.replicas.length < (best?.replicas.length ?? this.replicasPerNode)) best = node;
      }
      if (best === undefined) return;
      best.replicas.push(nowMs + replicaStartUpMs);
    }
  }

  /** Scaling down removes pending replicas first, then starting ones, then those on the fullest nodes. */
  scale(to: number, nowMs: number): void {
    this.pending += to - this.desired;
    this.desired = to;
    const rank = ({ replicas }: ModelNode) =>
      replicas.length + ((replicas.at(-1) ?? 0) > nowMs ? this.replicasPerNode : 0);
    for (; this.pending < 0; this.pending++) this.nodes.reduce((a, b) => (rank(a) > rank(b) ? a : b)).replicas.pop();
    this.schedule(nowMs);
  }

  grow(to: number, nowMs: number): void {
    while (this.nodes.length < to) {
      const readyAtMs = nowMs + this.#random.between(nodeStartMs.least, nodeStartMs.most);
      this.nodes.push({ id: `node-${++this.#launched}`, createdAtMs: nowMs, readyAtMs, cordoned: false, replicas: [] });
    }
  }

  /** Evicted replicas stop serving at once, and start again elsewhere. */
  drain(node: ModelNode, nowMs: number): void {
    node.cordoned = true;
    this.pending += node.replicas.splice(0).length;
    this.schedule(nowMs);
  }

  remove(node: ModelNode, nowMs: number): void {
    this.drain(node, nowMs);
    this.nodes.splice(this.nodes.indexOf(node), 1);
  }
}
