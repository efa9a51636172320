import type { ContainerStats } from 'dockerode';
import { fromColumns } from '../columns.ts';
import type { Timeline } from '../timeline.ts';
import type { ContainerEvidence, StatsFrame } from './record.ts';

/** A container's frames of statistics as Docker sent them. */
export function statsOf({ stats }: ContainerEvidence): Timeline<ContainerStats> {
  return fromColumns<StatsFrame>(stats).map(({ atMs, ...frame }, index, frames) => {
    const previous = frames[index - 1];
    const times = { read: new Date(atMs).toISOString(), preread: new Date(previous?.atMs ?? 0).toISOString() };
    return [atMs, { ...frame, ...times, precpu_stats: (previous ?? frame).cpu_stats }];
  });
}
