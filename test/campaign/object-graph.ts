import { json } from 'node:stream/consumers';
import { getHeapSnapshot } from 'node:v8';

interface HeapSnapshot {
  readonly snapshot: { meta: { node_fields: string[]; node_types: [string[]]; edge_types: [string[]] } };
  readonly nodes: number[];
  readonly edges: number[];
  readonly strings: string[];
}

class GraphRoot {
  value: object | null = null;
}
const root = new GraphRoot();

/**
 * Walks everything that an object holds. It reads a heap snapshot, since reflection cannot see private fields.
 * @returns the bytes under each path of property names, and the paths that end in a wanted string
 */
export async function walkObjectGraph(value: object, isWanted: (text: string) => boolean) {
  root.value = value;
  const { snapshot, nodes, edges, strings } = (await json(getHeapSnapshot())) as HeapSnapshot;
  root.value = null;
  const { node_fields: fields, node_types: nodeTypes, edge_types: edgeTypes } = snapshot.meta;
  const field = (node: number, name: string) => nodes[node + fields.indexOf(name)]!;
  const typeOf = (node: number) => nodeTypes[0][field(node, 'type')]!;
  const nameOf = (node: number) => strings[field(node, 'name')]!;
  const firstEdges = new Uint32Array(nodes.length / fields.length + 1);
  const paths = new Map<number, string>();
  for (let index = 0, node = 0; node < nodes.length; index++, node += fields.length) {
    firstEdges[index + 1] = firstEdges[index]! + 3 * field(node, 'edge_count');
    if (typeOf(node) === 'object' && nameOf(node) === GraphRoot.name) paths.set(node, '');
  }
  const [bytes, found] = [new Map<string, number>(), new Set<string>()];
  for (const [node, path] of paths) {
    bytes.set(path, (bytes.get(path) ?? 0) + field(node, 'self_size'));
    for (let edge = firstEdges[node / fields.length]!; edge < firstEdges[node / fields.length + 1]!; edge += 3) {
      const [type, to] = [edgeTypes[0][edges[edge]!]!, edges[edge + 2]!];
      const name = type === 'property' || type === 'internal' ? strings[edges[edge + 1]!]! : '';
      if (type === 'weak' || name === '__proto__' || name.includes('WeakMap')) continue;
      if (!/^(object|array|native|number)$|string$/.test(typeOf(to))) continue;
      const next = type === 'property' && name !== 'value' && path.split('.').length < 5 ? `${path}.${name}` : path;
      if (typeOf(to) === 'string' && isWanted(nameOf(to))) found.add(next);
      if (!paths.has(to)) paths.set(to, next);
    }
  }
  return { bytes, found: [...found].sort() };
}
