import { expect, test } from 'vitest';
import type { ProcessExit } from '../../../model/cluster/inventory-terms.ts';
import { Night } from '../../fixtures/task-stack/night.ts';

/** What the agent does unattended about a database that ended while it was not running. */
function actionsAfter(exit: Partial<ProcessExit>, { rebooted = false } = {}): string[] {
  const night = new Night();
  const { stack, watched } = night;
  watched.shell.stop();
  night.exit('db-1', exit);
  const upSinceMs = watched.kernel.nowMs() + (rebooted ? 30_000 : -3_600_000);
  const containers = stack.containers.bind(stack);
  stack.containers = () => ({
    ...containers(),
    nodes: (containers().nodes ?? []).map((node) => ({ ...node, upSinceMs })),
  });
  night.run(600).watched.crashAgent();
  return night.run(60).watched.actions;
}

test.each([143, 137, 1])('an exit with code %i that the agent did not see may have been a stop', (code) => {
  expect(actionsAfter({ code })).toEqual([]);
});

test.each([
  ['a restart of the host', { code: 137 }, { rebooted: true }],
  ['a loss of power', { code: 255 }, {}],
  ['a kill at the memory limit', { code: 137, reason: 'out-of-memory' }, {}],
] as const)('after %s, it starts the database unattended', (_, exit, host) => {
  expect(actionsAfter(exit, host)).toEqual([expect.stringMatching(/^instance\.(re)?start db-1$/)]);
});
