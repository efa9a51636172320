import { noIncident } from '../../model/entity.ts';
import { isHighSeverity } from '../../model/incident.ts';
import type { Outcome } from '../../model/outcome.ts';
import { dayMs } from '../../model/time.ts';
import { Night, presetPolicy } from '../fixtures/task-stack/night.ts';
import type { WorkAccount } from '../fixtures/task-stack/stack.ts';
import { askFirstPolicy, type StackSetup, type WatchedStack } from '../fixtures/task-stack/watch.ts';
import { type Fault, faults, type JudgeCase, results, type Service, telemetries } from './judge-cases.ts';

/** What happened in one case. Times are seconds since the fault began. */
export interface Played {
  /** The fixture's own totals at each second. */
  readonly accounts: readonly WorkAccount[];
  readonly action: { readonly text: string; readonly atS: number; readonly service: Service | undefined } | null;
  readonly takenBackAtS: number | null;
  readonly outcome: (Outcome & { readonly atS: number }) | null;
  /** The pages that would wake someone. */
  readonly pagedAtS: readonly number[];
}

/** A fault that the agent leaves alone is watched for this long. */
const idleS = 200;
const trialSMax = 330;
/** A harmless release has served for this long when a dependency fails. */
const servedS = 30;

function setupOf({ action, telemetry, delayS }: JudgeCase, seed: number): StackSetup {
  const common = { ...telemetries[telemetry].setup, seed };
  if (action === 'unattended') return { ...common, approvesAfterMs: dayMs };
  if (action === 'approved') return { ...common, policy: presetPolicy('ask@2'), approvesAfterMs: 1_000 * delayS };
  const policy = askFirstPolicy.replace('"token:local"', '"token:local", "token:proposer"');
  return { ...common, policy, playbooks: [], approvesAfterMs: 1_000 };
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
  const night = new Night(setupOf(drawn, seed), 0);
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
  const accounts: WorkAccount[] = [];
  let [action, takenBackAtS, outcome]: [Played['action'], number | null, Played['outcome']] = [null, null, null];
  for (let atS = 0; atS < (action ? action.atS + trialSMax : idleS); atS += 1) {
    const [text, next] = watched.actions;
    const service = (['api', 'worker'] as const).find((id) => text?.includes(` ${id}`));
    if (text !== undefined) action ??= { text, atS, service };
    if (next !== undefined && next === text && !text.startsWith('instance.')) takenBackAtS ??= atS;
    const isInPlace = action !== null && takenBackAtS === null;
    const isCured = isInPlace && drawn.result !== 'changes nothing' && fault.cure?.test(text ?? '') === true;
    stack.failedShares.clear();
    fault.set(stack, !isCured && atS < (fault.lastsS ?? Infinity), watched.kernel.nowMs());
    const share = Math.max(results[drawn.result], stack.failedShares.get(service ?? '') ?? 0);
    if (isInPlace && service) stack.failedShares.set(service, share);
    if (atS === drawn.delayS && drawn.action.includes('.')) order(watched, drawn.action, fault.service);
    accounts.push(structuredClone(stack.account));
    const ended = action && outcomeOf(watched);
    outcome ??= ended && { ...ended, atS: secondsAt(ended.atMs) };
    const isPaged = watched.records.some(({ type }) => type === 'call');
    if (outcome && atS > outcome.atS && (isPaged || outcome.result === 'succeeded' || takenBackAtS !== null)) break;
    night.run(1);
  }
  const pages = watched.records.filter((record) => record.type === 'call').filter(isHighSeverity);
  return { accounts, action, takenBackAtS, outcome, pagedAtS: pages.map(({ atMs }) => secondsAt(atMs)) };
}

/** The outcome of the first plan that changed anything. */
function outcomeOf({ records }: WatchedStack): Outcome | null {
  const first = records.filter((record) => record.type === 'action').find(({ spec }) => spec.name !== 'person.page');
  const outcomes = records.filter((record) => record.type === 'outcome');
  return outcomes.find(({ decisionId }) => decisionId === first?.decisionId) ?? null;
}
