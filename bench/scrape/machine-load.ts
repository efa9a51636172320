/** Beside other work a sample costs Prometheus more, which flatters the ratio. An idle system's services stay below this. */
export const idleCoresMax = 0.1;

export interface MachineReading {
  readonly atMs: number;
  /** The text of /proc/stat. */
  readonly stat: string;
  /** CPU time of the benchmark's own processes. */
  readonly ownCpuMs: number;
}

/** The mean number of cores that other work used between two readings, time stolen by a hypervisor included. */
export function otherCoresBetween(from: MachineReading, to: MachineReading): number {
  const cores = to.stat.match(/^cpu\d/gm)?.length ?? 1;
  // Linux measures idle time, whereas it only samples the other columns.
  const explainedMs = idleMsOf(to) - idleMsOf(from) + to.ownCpuMs - from.ownCpuMs;
  return Math.max(0, cores - explainedMs / (to.atMs - from.atMs));
}

function idleMsOf({ stat }: MachineReading): number {
  const [idle, waitingForIo] = stat.split(/\s+/, 6).slice(4);
  return 10 * (Number(idle) + Number(waitingForIo));
}
