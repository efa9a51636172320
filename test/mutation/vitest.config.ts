import { defineConfig } from 'vitest/config';
import { LikelyKillerFirst, reachRecorder } from './test-order.ts';

/** The quick tests that must kill each mutant. */
export default defineConfig({
  test: {
    root: import.meta.dirname.replace(/\/test\/mutation$/, ''),
    include: [
      'test/agent/{guard,policy,execute}/**/*.test.ts',
      ...(process.env.MUTATION_JOURNAL === 'false' ? [] : ['test/{agent/knowledge/**/*,cli/audit-erase}.test.ts']),
    ],
    // These search many cases or run a whole simulated cluster. A mutant that only they kill needs a test of its own.
    exclude: ['test/agent/guard/properties.test.ts', '**/*.sim.test.ts'],
    sequence: { sequencer: LikelyKillerFirst },
    reporters: ['dot', reachRecorder],
    isolate: false,
    // Each mutant loads the code anew, which Node.js does faster by itself, from its compile cache.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    testTimeout: 60_000,
  },
});
