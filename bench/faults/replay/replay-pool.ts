import { join } from 'node:path';
import { ProcessPool } from '../../process-pool.ts';
import type { ReplayResult } from '../funnel.ts';
import type { Truth } from '../recording.ts';
import type { Stack } from '../stack.ts';
import type { ReplayJob } from './replay-process.ts';

export class ReplayPool extends ProcessPool<ReplayJob, ReplayResult> {
  constructor(jobs: number, hasProfiles: boolean) {
    const nodeOptions = hasProfiles ? [] : ['--import', import.meta.resolve('./without-profiles.ts')];
    super(join(import.meta.dirname, 'replay-process.ts'), jobs, nodeOptions);
  }

  /** @returns the results in the order of `truths` */
  replay(stack: Stack, truths: readonly Truth[]): Promise<ReplayResult[]> {
    return this.run(truths.map((truth) => ({ name: `${stack.name}, ${truth.id}`, stack, truth })));
  }
}
