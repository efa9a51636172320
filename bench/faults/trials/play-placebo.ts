import type { DecisionId } from '../../../model/entity.ts';
import { minuteMs } from '../../../model/time.ts';
import type { AgentProcess } from '../../../test/e2e/fixture/agent.ts';
import type { ChangeSetView } from '../../../views/changes.ts';
import { isHurting } from '../account.ts';
import { engines } from '../engines.ts';
import { moveKindsOf } from '../move.ts';
import { type Run, schedule } from '../run.ts';
import { placebos, type Trial } from './catalogue.ts';
import { leadInAndInject } from './schedule.ts';
import { type Played, type PlayOptions, playWithAgent } from './with-agent.ts';

export interface PlaceboNotes {
  /** Null if the product did not carry it out. */
  readonly placeboId: DecisionId | null;
  readonly cureId: DecisionId | null;
  /** Each command of the owner, with its answer. */
  readonly transcript: readonly string[];
}

const retryMs = 15_000;
const outcomeTimeoutMs = 12 * minuteMs;

const latest = <Row extends { readonly id: string }>(rows: readonly Row[]): Row[] => [
  ...new Map(rows.map((row) => [row.id, row])).values(),
];

/** Orders and approves moves through the command line. */
class Owner {
  readonly transcript: string[] = [];
  readonly #run: Run;
  readonly #agent: AgentProcess;

  constructor(run: Run, agent: AgentProcess) {
    this.#run = run;
    this.#agent = agent;
  }

  async #type<Answer = { decisionId: DecisionId | null }>(...args: string[]): Promise<Partial<Answer>> {
    const { code, stdout, stderr } = await this.#agent.cli(...args);
    this.transcript.push(`${args.join(' ')}: ${code} ${stdout}${stderr}`);
    return stdout.startsWith('{') ? JSON.parse(stdout) : {};
  }

  #pending() {
    return latest(this.#agent.records('approval')).filter(({ state }) => state === 'requested');
  }

  /** The most severe one. */
  openIncident() {
    const open = latest(this.#agent.records('incident')).filter(({ resolvedAtMs }) => resolvedAtMs === null);
    return open.sort((a, b) => a.severity - b.severity)[0];
  }

  async orderRestart(service: string) {
    const incident = this.openIncident();
    const step = `workload.restart:${this.#run.stage.copy.cluster}-${service}`;
    return (await this.#type('plan', 'propose', ...(incident ? [incident.id] : []), '--step', step)).decisionId;
  }

  /** The agent's own offer if that is the cure, or else an order. */
  async findCure({ stack, truth }: Trial, faultAtMs: number) {
    const [cure] = truth.cures;
    if (cure === undefined) throw new Error(`${truth.id} has no cure`);
    const isCulprit = (id: string) =>
      engines[stack.engine].serviceOf(this.#run.stage.copy.cluster, id) === cure.service;
    const offer = this.#pending().find(({ id }) =>
      this.#agent
        .records('plan')
        .findLast(({ decisionId }) => decisionId === id)
        ?.steps.some((step) => moveKindsOf(step).includes(cure.kind) && isCulprit(step.action.target.id)),
    );
    if (offer) return offer.id;
    if (cure.kind === 'restart') return this.orderRestart(cure.service);
    const { changes } = await this.#type<{ changes: ChangeSetView[] }>('change', 'ls');
    const change = changes?.findLast(({ atMs, undoable }) => undoable && atMs >= faultAtMs);
    return change && (await this.#type('change', 'undo', change.id)).decisionId;
  }

  /** Asks until the move starts, since a limit may make it wait, and then awaits its outcome. */
  async carryOut(request: () => Promise<DecisionId | null | undefined>): Promise<DecisionId | null> {
    const approved = new Set<DecisionId>();
    const started = () => this.#agent.records('action').find(({ decisionId }) => approved.has(decisionId))?.decisionId;
    for (const untilMs = Date.now() + schedule.faultMs; !started() && Date.now() < untilMs;) {
      const requestedId = await request();
      const approval = () => this.#pending().find(({ id }) => id === requestedId);
      if (requestedId && !approval()) await this.#run.watch(Date.now() + retryMs, () => approval() !== undefined);
      const { id, planHash = '' } = approval() ?? {};
      if (id) {
        approved.add(id);
        await this.#type('approve', id, '--confirm', id, '--plan', planHash);
      }
      await this.#run.watch(Date.now() + retryMs, () => started() !== undefined);
    }
    const id = started();
    const isOver = () => this.#agent.records('outcome').some(({ decisionId }) => decisionId === id);
    if (id) await this.#run.watch(Date.now() + outcomeTimeoutMs, isOver);
    return id ?? null;
  }
}

/** Once the fault hurts and has an incident, the owner tries a move that cannot cure it, and then the cure. */
export const playPlacebo = (trial: Trial, options: PlayOptions): Promise<Played<PlaceboNotes>> =>
  playWithAgent(trial, options, async (run, agent) => {
    const innocent = placebos[trial.id];
    if (innocent === undefined) throw new Error(`${trial.id} has no placebo`);
    const owner = new Owner(run, agent);
    const faultAtMs = await leadInAndInject(run, trial, options.leadInMs);
    await run.watch(
      faultAtMs + schedule.faultMs,
      (nowMs) => isHurting(run.account, nowMs) && owner.openIncident() !== undefined,
    );
    const placeboId = await owner.carryOut(() => owner.orderRestart(innocent));
    const cureId = await owner.carryOut(() => owner.findCure(trial, faultAtMs));
    if (cureId) await run.recovers();
    return { placeboId, cureId, transcript: owner.transcript };
  });
