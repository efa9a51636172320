import type { PreflightResult } from '../../model/actions/action-answer.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { canonicalJson } from '../../model/collections/canonical-json.ts';
import { allowedMs, requestsIn } from '../../model/deadline.ts';
import type { Plan } from '../../model/plan.ts';
import { minuteMs } from '../../model/time.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { AddressedAction } from '../core.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { redactText } from '../knowledge/redact.ts';
import { actionRoutingOf } from '../monitor/action-address.ts';
import { entityRevisionOf } from '../monitor/generation.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { latencyOf, type Monitor } from '../monitor/monitor.ts';
import type { StepLog } from '../step-log.ts';

/** A request for approval waits this long for the engine. A refusal that comes later withdraws it. */
const waitMsMax = 5_000;
const answerMs = 30_000;
/** How long an answer counts. A refusal is then checked again, ever less often, since that may read a whole repository. */
const freshMs = minuteMs;
const recheckMsMax = 10 * minuteMs;

interface Question {
  readonly action: AddressedAction;
  readonly askedAtMs: number;
  readonly rechecks: number;
  /** Null until the engine has answered. */
  result: PreflightResult | null;
}

/** What the engines have said about the actions that an approver is to be asked for. */
export class Preflights {
  /** The actuators that can check an action. */
  engines: readonly { readonly name: string; readonly actions: ReadonlySet<ActionName> }[] = [];
  /** Counts the answers, so that a resting incident notices a new one. */
  answers = 0;
  readonly #questions = new Map<string, Question>();

  /** Undefined if the engine was not asked. */
  resultOf(monitor: Monitor, spec: ActionSpec): PreflightResult | undefined {
    const question = this.#questions.size === 0 ? undefined : this.#questions.get(keyOf(monitor, spec));
    return question && (question.result ?? { status: 'unknown', detail: 'no answer in time' });
  }

  /**
   * Asks about each step that has no answer, or none since `sinceMs`.
   * @returns whether an answer is still worth waiting for
   */
  ask(monitor: Monitor, log: StepLog, plan: Plan, { atMs: nowMs, unavailableMax }: Verdict, sinceMs: number): boolean {
    const questions = plan.steps.flatMap(({ action: spec }) => {
      const key = keyOf(monitor, spec);
      const known = this.#questions.get(key);
      if (known !== undefined && known.askedAtMs >= Math.min(sinceMs, nowMs)) return known;
      const routing = actionRoutingOf(monitor, spec);
      if (!this.engines.some(({ name, actions }) => name === routing.integration && actions.has(spec.name))) return [];
      const action: AddressedAction = {
        ...routing,
        id: `${plan.decisionId}.0`,
        incidentId: plan.incidentId,
        spec,
        epoch: 0,
        // The footprint covers a target that has changed. That makes a plan outdated, not impossible.
        generation: null,
        ...(unavailableMax !== undefined && { unavailableMax }),
      };
      return this.#send(monitor, log, key, { action, askedAtMs: nowMs, rechecks: 0, result: null });
    });
    return questions.some(({ result, askedAtMs }) => result === null && Math.abs(nowMs - askedAtMs) < waitMsMax);
  }

  receive(key: string, result: PreflightResult): void {
    const question = this.#questions.get(key);
    if (question === undefined) return;
    question.result = result.status === 'possible' ? result : { ...result, detail: redactText(result.detail) };
    this.answers += 1;
  }

  /** Forgets old answers. A refusal stays while its incident is open, until the engine answers otherwise. */
  refresh(monitor: Monitor, { incidents }: Knowledge, log: StepLog, nowMs: number): void {
    for (const [key, question] of this.#questions) {
      const { action, askedAtMs, rechecks, result } = question;
      const isKept = result?.status === 'refused' && incidents.get(action.incidentId)?.resolvedAtMs === null;
      const countsMs = exponentialBackoffMs(freshMs, isKept ? rechecks : 0, recheckMsMax);
      if (Math.abs(nowMs - askedAtMs) < withLatencyMs(countsMs, monitor, action)) continue;
      if (isKept && key === keyOf(monitor, action.spec))
        this.#send(monitor, log, key, { ...question, askedAtMs: nowMs, rechecks: rechecks + 1 });
      else this.#questions.delete(key);
    }
  }

  #send(monitor: Monitor, log: StepLog, key: string, question: Question): Question {
    this.#questions.set(key, question);
    log.requests.push({
      type: 'preflight',
      key,
      action: question.action,
      timeoutMs: withLatencyMs(answerMs, monitor, question.action),
    });
    return question;
  }
}

const withLatencyMs = (baseMs: number, monitor: Monitor, { integration }: AddressedAction): number =>
  allowedMs(baseMs, latencyOf(monitor, integration), requestsIn.preflight);

/** An answer is about one state of the target: what was refused for a running instance may start a stopped one. */
function keyOf({ inventory }: Monitor, spec: ActionSpec): string {
  if (inventory === null) return canonicalJson(spec);
  const isStopped = indexInventory(inventory).instances.get(spec.target.id)?.state === 'stopped';
  return canonicalJson([spec, entityRevisionOf(spec.target, inventory), isStopped]);
}
