import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Action } from '../../model/action.ts';
import type { ActionId, DecisionId, IncidentId } from '../../model/entity.ts';
import type { Rehearsal } from '../../model/plan.ts';
import type { AgentRecord } from '../../model/record.ts';
import { createControlRecord } from '../../model/record.ts';
import { statement } from '../../model/statement.ts';
import { incident, outcome, plan, resolved, verdict } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

const policy = `version: 1
name: lab
mode: autonomous
timezone: UTC
people: { oncall: { users: ["unix:maria"] } }
approval: { from: [oncall] }
rules:
  - id: worker-ask
    effect: ask                 # until we know it better
    actions: [instance.restart]
    why: a person decides about workers
  - { id: others, effect: ask, actions: [instance.stop], why: always }
`;

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
  bench.write('policy.yaml', policy);
});
afterEach(() => bench.remove());

const rehearsal: Rehearsal = {
  status: 'rehearsed',
  doNothing: [60_000, 70_000, 80_000],
  withPlan: [0, 0, 0],
  spared: [60_000, 70_000, 80_000],
  recoversAlone: 0,
  horizonMs: 600_000,
  checkpoints: [],
  assumptions: [],
};

/** Records expire after some months, so the fixture starts two days ago. */
const beganAtMs = Date.now() - 48 * 3_600_000;

/**
 * A series of incidents that each restart a worker: first `agents` approved restarts by the agent, then `manual`
 * restarts by an operator.
 */
function restarts(agents: number, manual: number, helped = true): AgentRecord[] {
  return Array.from({ length: agents + manual }, (_, n) => {
    const ids = { decisionId: `D-${n + 1}` as DecisionId, incidentId: `INC-${1_000 + n}` as IncidentId };
    const at = { atMs: beganAtMs + n * 3_600_000 };
    const spec = plan.steps[0]!.action;
    const action: Action = {
      ...ids,
      ...at,
      type: 'action',
      id: `${ids.decisionId}.1` as ActionId,
      stepId: 'restart',
      purpose: 'apply',
      spec,
      undo: null,
      state: 'answered',
      epoch: 1,
      generation: null,
      ok: true,
      detail: null,
    };
    const why = statement('changed-by-person', { person: 'maria', did: 'restart', target: 'worker-3' });
    const manualChange = { ...createControlRecord('person-change-seen', at.atMs + 1_000, why), entity: spec.target };
    const overAtMs = at.atMs + (helped ? 60_000 : 3_000_000);
    const closed = { ...resolved, id: ids.incidentId, openedAtMs: at.atMs, atMs: overAtMs, resolvedAtMs: overAtMs };
    const proposed = [
      { ...incident, id: ids.incidentId, ...at, openedAtMs: at.atMs },
      { ...plan, ...ids, ...at, rehearsal },
      { ...verdict, ...ids, ...at },
    ];
    const done = n < agents ? [action, { ...outcome, ...ids, atMs: at.atMs + 30_000 }] : [manualChange];
    return [...proposed, ...done, closed] as AgentRecord[];
  }).flat();
}

test('suggests automating a rule with a good track record, counting manual runs of the proposed action', async () => {
  bench.journal(restarts(6, 5));
  const { exitCode, stdout } = await bench.run('policy suggest policy.yaml -o json');
  expect(exitCode).toBe(8);
  const [only, ...others] = JSON.parse(stdout).suggestions;
  expect(others).toEqual([]);
  expect(only).toMatchObject({ rule: 'worker-ask', thenWrong: [] });
  expect(only.evidence).toMatchObject([{ playbook: 'restart-dead-instance', succeeded: 11, failed: 0 }]);
  execFileSync('git', ['apply', '-p0'], { cwd: bench.folder, input: only.diff });
  const signed = policy.replace(
    /ask( +# until we know it better)/,
    'auto$1\n    earned: { succeededMin: 10, lowerBound: 0.7 }',
  );
  expect(readFileSync(join(bench.folder, 'policy.yaml'), 'utf8')).toBe(signed);
});

test('a manual run that did not help counts as a failure of the rule', async () => {
  bench.journal(restarts(10, 1, false));
  const { exitCode, stdout } = await bench.run('policy suggest policy.yaml');
  expect(exitCode).toBe(0);
  expect(stdout).toContain('no suggestion');
  const records = JSON.parse((await bench.run('record ls -o json')).stdout).records;
  expect(records).toMatchObject([{ rule: 'worker-ask', succeeded: 10, failed: 1, demoted: false }]);
});

test('a preset’s rule is changed by a copy in the file', async () => {
  bench.write('policy.yaml', 'version: 1\nname: p\nextends: ask@2\ntimezone: UTC\n');
  bench.journal(JSON.parse(JSON.stringify(restarts(6, 5)).replaceAll('worker-ask', 'routine')));
  const { suggestions } = JSON.parse((await bench.run('policy suggest policy.yaml -o json')).stdout);
  expect(suggestions).toMatchObject([{ thenWrong: [], diff: expect.stringMatching(/id: routine\n\+ +effect: auto/) }]);
});
