import { afterAll } from 'vitest';

/* Vitest loads this before each test file. On a crowded machine, a file's wall time says little about its cost. */

declare module 'vitest' {
  interface TaskMeta {
    /** Of the test process, without the programs that it starts. */
    cpuMs?: number;
  }
}

const before = process.cpuUsage();

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the fixtures that a hook needs from this pattern.
afterAll(({}, file) => {
  const { user, system } = process.cpuUsage(before);
  file.meta.cpuMs = (user + system) / 1000;
});
