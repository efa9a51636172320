import { expect, test } from 'vitest';
import { candidateToStep } from '../../../../views/proposal-steps.ts';
import { ProposalRun } from '../../../campaign/proposal-run.ts';
import { builtInScenario } from '../../../investigations/simulated.ts';

test.each([
  ['worker-crash', 1],
  ['slow-node-hides-leak', 2],
  ['bad-deploy', 3],
])('in %s, each move listed for a program gets the same verdict from a dry run', (name, seed) => {
  const run = new ProposalRun(builtInScenario(name), seed);
  const incidentId = run.incident(60_000);
  const listed = run.command('token:mcp', { type: 'list-moves', incidentId, origin: 'mcp' });
  const moves = (listed.ok ? listed.moves! : []).filter(({ provisional }) => !provisional);
  expect(moves.length).toBeGreaterThan(1);
  for (const move of moves) {
    const proposal = { steps: [candidateToStep(move)], clears: null, reason: null };
    const checked = run.command('token:mcp', { type: 'propose', incidentId, proposal, origin: 'mcp', dryRun: true });
    const { effect, reasons, deniedBecause = [], asksBecause = [] } = (checked.ok ? checked.proposed : undefined)!;
    expect(effect, `${move.action} ${move.target}`).toBe(move.effect);
    expect(deniedBecause.length > 0).toBe(effect === 'deny');
    expect([...deniedBecause, ...asksBecause]).toEqual(reasons);
  }
});

test('the crashed instance is listed first, and healthy ones after every move that the incident points to', () => {
  const run = new ProposalRun(builtInScenario('worker-crash'), 1);
  const moves = run.candidateActions(run.incident()).filter(({ effect }) => effect !== 'deny');
  const [crashed, ...healthy] = moves.filter(({ target }) => target.startsWith('instance/'));
  expect(crashed).toMatchObject({ id: 'A1', target: 'instance/worker-3' });
  expect(moves.slice(moves.length - healthy.length)).toEqual(healthy);
});

test.each([
  ['slow-node', 'node.drain'],
  ['retry-storm', 'traffic.shed'],
  ['bad-deploy', 'workload.rollback'],
])('in %s, the menu has %s although no playbook is triggered', (name, action) => {
  const run = new ProposalRun(builtInScenario(name), 1);
  expect(run.candidateActions(run.incident(60_000)).map((move) => move.action)).toContain(action);
});
