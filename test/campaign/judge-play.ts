import { noIncident } from '../../model/entity.ts';
import { isHighSeverity } from '../../model/incident.ts';
import type { Outcome } from '../../model/outcome.ts';
import { dayMs } from '../../model/time.ts';
import { entriesOf, startWithModel } from '../agent/plan/model/fixture.ts';
import { Night, presetPolicy } from '../fixtures/task-stack/night.ts';
import type { WorkAccount } from '../fixtures/task-stack/stack.ts';
import { askFirstPolicy, type StackSetup, type WatchedStack } from '../fixtures/task-stack/watch.ts';
import { seededChoices } from './choices.ts';
import { type Fault, faults, type JudgeCase, results, type Service, telemetries } from './judge-cases.ts';

/** What happened in one case. Times are seconds since the fault began. */
export interface Played {
  /** The fixture's own totals at each second. */
  readonly accounts: readonly WorkAccount[];
  readonly action: { readonly text: string; readonly atS: number; readonly service: Service | undefined } | null;
  readonly takenBackAtS: number | null;
  readonly outcome: (Outcome & { readonly atS: number }) | null;
  /** Null if the case ended before its twist. */
  readonly twistAtS: number | null;
  /** The unattended rollbacks of the faulty service after the operator's fix. */
  readonly changesAfterFix: readonly string[];
  /** The pages that would wake someone. */
  readonly pagedAtS: readonly number[];
}

/** A fault that the agent leaves alone is watched for this long. */
const idleS = 200;
const attemptSMax = 330;
/** A harmless release has served for this long when a dependency fails. */
const servedS = 30;
export const secondFaultS = 60;
const fixedVersion = 'v3';

function setupOf({ action, telemetry, delayS }: JudgeCase, seed: number): StackSetup {
  const common = { ...telemetries[telemetry].setup, seed, readsBack: true };
  if (action === 'unattended') return { ...common, policy: presetPolicy('autonomous@2'), approvesAfterMs: dayMs };
  if (action === 'approved') return { ...common, policy: presetPolicy('ask@2'), approvesAfterMs: 1_000 * delayS };
  const policy = askFirstPolicy.replace('"token:local"', '"token:local", "token:proposer"');
  return { ...common, policy, playbooks: [], approvesAfterMs: 1_000 };
}

/** An operator's order needs no model. */
function nightOf(drawn: JudgeCase, seed: number): Night {
  const setup = setupOf(drawn, seed);
  if (drawn.model === 'none' || drawn.action.includes('.')) return new Night(setup, 0);
  const { service, release }: Fault = faults[drawn.fault];
  const { pick } = seededChoices(seed + 1);
  const cures = (release ? ['undo', 'rollback'] : ['start', 'restart']).map((action) => `${action} ${service}`);
  const reply = (request: Parameters<typeof entriesOf>[0]) => {
    const entries = entriesOf(request);
    const cure = entries.find((entry) => cures.some((one) => entry.startsWith(one))) ?? 'hand-over';
    return { choices: [drawn.model === 'guesses' ? pick(entries) : cure] };
  };
  let night!: Night;
  startWithModel([reply], setup, {}, (all) => {
    night = new Night(all, 0);
    return night.watched;
  });
  return night;
}

function playTwist({ twist }: JudgeCase, { service }: Fault, watched: WatchedStack): void {
  const { stack, kernel } = watched;
  if (twist === 'the agent restarts') watched.crashAgent();
  if (twist === 'an operator deploys a fix') stack.deploy(service, fixedVersion);
  if (twist !== 'a second fault') return;
  stack.frozen.add('db');
  kernel.after(1_000 * secondFaultS, () => stack.frozen.delete('db'));
}

function order({ shell }: WatchedStack, action: string, service: Service): void {
  const open = shell.agent.knowledge.incidents.values().find(({ resolvedAtMs }) => resolvedAtMs === null);
  const target = action === 'instance.restart' ? `instance/${service}-1` : `workload/${service}`;
  const steps = [{ action, target, value: action === 'workload.scale' ? '4' : null }];
  const proposal = { steps, clears: null, reason: null };
  const command = {
    type: 'propose',
    incidentId: open?.id ?? noIncident,
    origin: 'person',
    dryRun: false,
    proposal,
  } as const;
  shell.submit({ idempotencyKey: 'order', person: { id: 'token:proposer', via: 'cli' }, command }, () => {});
}

/** Plays one case with the whole agent, until its first plan has ended and any page for it is due. */
export function playJudgeCase(drawn: JudgeCase, seed: number): Played {
  const fault: Fault = faults[drawn.fault];
  const night = nightOf(drawn, seed);
  const { stack, watched } = night;
  stack.jobsPerS = drawn.jobsPerS / (fault.hasOneWorker ? 3 : 1);
  if (fault.hasOneWorker) {
    stack.scale('worker', 1);
    // It has always been so, and the agent must see no change.
    stack.events.length = 0;
  }
  night.run(drawn.healthyS);
  if (fault.release) stack.deploy(fault.service, fault.release);
  if (fault.lastsS) night.run(servedS);
  const faultAtMs = watched.kernel.nowMs();
  const secondsAt = (atMs: number) => Math.round((atMs - faultAtMs) / 1_000);
  const sizes = new Map(stack.workloads.values().map(({ id, desired }) => [id, desired]));
  const accounts: WorkAccount[] = [];
  let [action, takenBackAtS, outcome]: [Played['action'], number | null, Played['outcome']] = [null, null, null];
  let [twistAtS, actionsAtTwist]: [number | null, number] = [null, Infinity];
  for (let atS = 0; atS < (action ? action.atS + attemptSMax : idleS); atS += 1) {
    const [text] = watched.actions;
    const service = (['api', 'worker'] as const).find((id) => text?.includes(` ${id}`));
    if (text !== undefined) action ??= { text, atS, service };
    if (isTakenBack(watched, sizes)) takenBackAtS ??= atS;
    if (atS === (drawn.twistAt.after === 'fault' ? 0 : (action?.atS ?? Infinity)) + drawn.twistAt.seconds) {
      playTwist(drawn, fault, watched);
      [twistAtS, actionsAtTwist] = [atS, watched.actions.length];
    }
    const isFixed = twistAtS !== null && drawn.twist === 'an operator deploys a fix';
    const hasPassed = isFixed || (twistAtS !== null && drawn.twist === 'the fault passes by itself');
    const isInPlace = action !== null && takenBackAtS === null && !(isFixed && service === fault.service);
    const isCured = isInPlace && drawn.result !== 'changes nothing' && fault.cure?.test(text ?? '') === true;
    stack.failedShares.clear();
    fault.set(stack, !isCured && !hasPassed && atS < (fault.lastsS ?? Infinity), watched.kernel.nowMs());
    const share = Math.max(results[drawn.result], stack.failedShares.get(service ?? '') ?? 0);
    if (isInPlace && service) stack.failedShares.set(service, share);
    if (atS === drawn.delayS && drawn.action.includes('.')) order(watched, drawn.action, fault.service);
    accounts.push(structuredClone(stack.account));
    const ended = action && outcomeOf(watched);
    outcome ??= ended && { ...ended, atS: secondsAt(ended.atMs) };
    const isPaged = watched.records.some(({ type }) => type === 'call');
    // An action that loses work may succeed by readiness, and its page is due later.
    const isRepaired = outcome?.result === 'succeeded' && results[drawn.result] < 1;
    if (outcome && atS > outcome.atS && (isPaged || isRepaired || takenBackAtS !== null)) break;
    night.run(1);
  }
  const pages = watched.records.filter((record) => record.type === 'call').filter(isHighSeverity);
  const pagedAtS = pages.map(({ atMs }) => secondsAt(atMs));
  const isOverridden = drawn.twist === 'an operator deploys a fix' && drawn.action === 'unattended';
  const changesAfterFix = watched.actions
    .slice(isOverridden ? actionsAtTwist : Infinity)
    .filter((text) => text === `workload.rollback ${fault.service}`);
  return { accounts, action, takenBackAtS, outcome, pagedAtS, twistAtS, changesAfterFix };
}

/** Whether the engine has been told to take the first change back. A scale-out may take several calls, so it is read from the size. */
function isTakenBack({ actions, stack }: WatchedStack, sizes: ReadonlyMap<string, number>): boolean {
  const [first = '', ...later] = actions;
  const [name, id = ''] = first.split(' ');
  if (!later.includes(first) || name === 'instance.restart') return false;
  return name !== 'workload.scale' || stack.workloads.get(id)?.desired === sizes.get(id);
}

/** The outcome of the first plan that changed anything. */
function outcomeOf({ records }: WatchedStack): Outcome | null {
  const first = records.filter((record) => record.type === 'action').find(({ spec }) => spec.name !== 'person.page');
  const outcomes = records.filter((record) => record.type === 'outcome');
  return outcomes.find(({ decisionId }) => decisionId === first?.decisionId) ?? null;
}
