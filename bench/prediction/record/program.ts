/** What a request or a background job makes a program hold. */
export interface Hold {
  readonly kind: 'memory' | 'descriptor' | 'thread' | 'connection' | 'file' | 'hot-file' | 'inode' | 'rows';
  /** In KiB for memory, files and rows; otherwise a count. */
  readonly size: number;
  /** Without it, the resource is never released. */
  readonly ttlS?: number;
  /** Memory replaces what is held under the same key, and a file is appended to. Without it, the key is new. */
  readonly key?: string;
}

export interface RequestContext {
  /** Since the program began to serve. */
  readonly minute: number;
  /** How many requests came before. */
  readonly count: number;
  readonly random: () => number;
}

export interface Program {
  readonly name: string;
  readonly runtime: 'python' | 'node' | 'go' | 'java' | 'redis' | 'postgres';
  readonly memoryMiB: number;
  readonly replicas?: number;
  readonly maxDescriptors?: number;
  readonly maxPids?: number;
  readonly poolSize?: number;
  /** A file system of its own, reported by a node-exporter. */
  readonly disk?: { readonly sizeMiB: number; readonly inodes: number };
  /** Arguments of the JVM or the server. */
  readonly flags?: string;
  /** Multiple of `requestsPerMinute`; 1 by default. Arrivals are a Poisson process. */
  readonly load?: (minute: number) => number;
  readonly request?: (context: RequestContext) => Hold | null;
  /** Asked once for each second. A job is not counted as a request. */
  readonly job?: (second: number) => Hold | null;
}

export const requestsPerMinute = 90;

/** What each request must hold for the total to grow by `mibPerMinute` under the normal load. */
export const growth = (mibPerMinute: number, kind: Hold['kind'] = 'memory'): Hold | null =>
  mibPerMinute > 0 ? { kind, size: Math.ceil((mibPerMinute * 1024) / requestsPerMinute) } : null;

/** A job that takes `mib` at the start and keeps it. */
export const preload =
  (mib: number, kind: Hold['kind'] = 'memory') =>
  (second: number): Hold | null =>
    second < 8 ? { kind, size: mib * 128 } : null;
