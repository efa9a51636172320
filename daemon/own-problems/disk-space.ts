import { statfsSync } from 'node:fs';

const mebibyte = 1_024 * 1_024;

export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** Null if the file system does not tell. */
export function diskSpaceOf(folder: string): DiskSpace | null {
  try {
    const { bavail, blocks, bsize } = statfsSync(folder);
    return blocks > 0 ? { freeBytes: bavail * bsize, totalBytes: blocks * bsize } : null;
  } catch {
    // The store reports a folder that cannot be used.
    return null;
  }
}

/** A fifth of the chart's volume is months of journal. The warning ends later than it begins, so that it cannot flap. */
export function isDiskLow({ freeBytes, totalBytes }: DiskSpace, wasLow: boolean): boolean {
  return freeBytes < Math.min(totalBytes / 5, 1_024 * mebibyte) * (wasLow ? 1.25 : 1);
}

/** Whether a disk that was full has more room than closing SQLite's write-ahead logs has freed. */
export function hasRoomToResume(space: DiskSpace | null): boolean {
  return space === null || space.freeBytes >= Math.min(16 * mebibyte, space.totalBytes / 2);
}

export const mebibytesOf = (bytes: number) => Math.floor(bytes / mebibyte);
