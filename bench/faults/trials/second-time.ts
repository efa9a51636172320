import { dirname } from 'node:path';
import { isCustomAction } from '../../../model/actions.ts';
import type { IncidentId } from '../../../model/entity.ts';
import { minuteMs } from '../../../model/time.ts';
import type { AgentProcess } from '../../../test/e2e/fixture/agent.ts';
import { homeostatIn } from '../../../test/e2e/fixture/approving-owner.ts';
import { buildUpMsOf } from '../draw.ts';
import { type Fault, injectors } from '../injectors.ts';
import type { Run } from '../run.ts';
import { isTrap, listTrials, type Trial } from './catalogue.ts';
import { courseOf, recoveryOf } from './course.ts';
import { scoreUnattended } from './scores.ts';
import { startOnCall, watchFault } from './watch-fault.ts';
import type { Played } from './with-agent.ts';

/* After a repair, the owner keeps it. The fault then returns with other names or values, and another fault follows. */

export interface SecondTime {
  readonly firstEndsAtMs: number;
  readonly incidentId: IncidentId;
  /** What `keep` printed. */
  readonly kept: string;
  readonly faultAtMs: number;
  readonly endsAtMs: number;
  /** Absent if the application did not recover, or no kept repair has run. */
  readonly other?: { readonly id: string; readonly atMs: number };
}

const resolvesWithinMs = 3 * minuteMs;
/** The agent takes in the kept entries, and reads its inspections while all is well. */
const calmMs = minuteMs;
const otherFaultMs = 2.5 * minuteMs;

/** The first other fault of the stack that can be injected into a running copy, and harms it at once. */
function otherTrialOf({ id, stack }: Trial): Trial | undefined {
  const needsPreparing = ({ injector, detail }: Fault) =>
    injector === 'fill-disk' || stack.reported.some(({ name, prepare }) => name === detail && prepare);
  return listTrials().find(
    (other) =>
      other.stack.name === stack.name &&
      other.id !== id &&
      other.truth.hurts &&
      !isTrap(other) &&
      buildUpMsOf(stack, other.truth) === 0 &&
      !other.truth.faults.some(needsPreparing),
  );
}

/** @returns null if the first fault was not repaired */
export async function playSecondTime(
  run: Run,
  agent: AgentProcess,
  trial: Trial,
  firstAtMs: number,
): Promise<SecondTime | null> {
  const firstEndsAtMs = Date.now();
  const hasRecoveredSince = (atMs: number) => recoveryOf(courseOf(run.account, atMs)) !== null;
  const incidentId = agent.records('action').findLast(({ spec }) => spec.name !== 'person.page')?.incidentId;
  const [fault] = trial.truth.faults;
  if (!incidentId || !fault || !hasRecoveredSince(firstAtMs)) return null;
  const awaitCalm = async () => {
    const isOpen = () =>
      new Map(agent.records('incident').map((one) => [one.id, one])).values().some((one) => one.resolvedAtMs === null);
    await run.watch(Date.now() + resolvesWithinMs, () => !isOpen());
  };
  await awaitCalm();
  const kept = await homeostatIn(dirname(agent.stateDir), 'keep', incidentId, '--unattended', '--yes');
  await run.watch(Date.now() + calmMs);
  const faultAtMs = Date.now();
  await injectors[fault.injector].inject(run.stage, { ...fault, isRepeat: true });
  {
    using _onCall = startOnCall(agent, faultAtMs);
    await watchFault(run, agent, trial, faultAtMs, faultAtMs);
  }
  const second = { firstEndsAtMs, incidentId, kept, faultAtMs, endsAtMs: Date.now() };
  const other = otherTrialOf(trial);
  const [otherFault] = other?.truth.faults ?? [];
  if (!other || !otherFault || !hasRecoveredSince(faultAtMs) || !ranKeptRepair(agent.records('action'), faultAtMs))
    return second;
  await awaitCalm();
  const atMs = Date.now();
  await injectors[otherFault.injector].inject(run.stage, otherFault);
  await run.watch(atMs + otherFaultMs);
  return { ...second, other: { id: other.id, atMs } };
}

const ranKeptRepair = (journal: Played['journal'], fromMs: number): boolean =>
  journal.some(
    (one) =>
      one.type === 'action' && one.atMs >= fromMs && isCustomAction(one.spec) && one.spec.definition.repair?.keptFrom,
  );

/** The evidence of one period, as if the trial had consisted of it alone. */
const periodOf = (played: Played, fromMs: number, endsAtMs: number): Played => ({
  ...played,
  endsAtMs,
  account: played.account.filter(([atMs]) => atMs <= endsAtMs),
  journal: played.journal.filter(({ atMs }) => atMs >= fromMs && atMs <= endsAtMs),
});

export const firstTimeOf = (played: Played<SecondTime | null>): Played =>
  played.notes ? periodOf(played, 0, played.notes.firstEndsAtMs) : played;

export function scoreSecondTime(trial: Trial, played: Played<SecondTime | null>) {
  if (!played.notes) return null;
  const { faultAtMs, endsAtMs, incidentId, other } = played.notes;
  const period = { ...periodOf(played, faultAtMs, endsAtMs), faultsAtMs: [faultAtMs] };
  const { repaired, repairedAfterMs, approvals, actions, moves, tokens } = scoreUnattended(trial, period, undefined);
  const page = period.journal.find((one) => one.type === 'notification' && one.kind === 'page');
  return {
    repairedAfterMs,
    ranAlone: repaired && approvals === 0,
    wasFirstOffer: repaired && approvals === 1 && actions === 1,
    namesEarlierIncident: JSON.stringify(page ?? '').includes(incidentId),
    ranInOtherFault: other ? ranKeptRepair(played.journal, other.atMs) : null,
    moves,
    tokens,
  };
}
