import { isDeepStrictEqual } from 'node:util';
import { autonomousPreset } from '../../agent/policy/presets.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { PlanEvidence } from '../../model/plans/plan-evidence.ts';
import { entriesOf, startWithModel } from '../agent/plan/model/fixture.ts';
import { seededChoices } from '../campaign/choices.ts';
import { presetPolicy } from '../fixtures/task-stack/night.ts';
import type { StackSetup } from '../fixtures/task-stack/watch.ts';
import { commandsSetup, harmOfCommand, watchWithCommands } from './commands.ts';
import type { DrawnNight } from './draw-night.ts';
import { faults, operatorChanges } from './faults.ts';
import { models } from './models.ts';
import { backlogMin, PagingJudge } from './paging-judge.ts';
import { type Happening, World } from './world.ts';

/** The stack is scraped every 15 s, so this allows for a few counts, and for a restart of the agent among them. */
const worsenedSMax = 90;

function startWorld(
  { seed, healthyS, model, restartsAtS, hasApprover, hasCommands }: DrawnNight,
  beforeAction: (spec: ActionSpec) => void,
  more: StackSetup,
): World {
  const refuses = (spec: ActionSpec) => {
    beforeAction(spec);
    return null;
  };
  const setup = {
    seed,
    refuses,
    readsBack: true,
    policy: presetPolicy(autonomousPreset),
    ...(hasApprover && { approvesAfterMs: 20_000 }),
    ...(hasCommands && commandsSetup),
    ...more,
  };
  const beforeS = healthyS + Math.min(0, ...restartsAtS);
  if (model === null) return new World(setup, beforeS);
  const choices = seededChoices(-seed);
  let world!: World;
  startWithModel([(request) => models[model](entriesOf(request), choices)], setup, {}, (all = {}) => {
    world = new World(all, beforeS);
    return world.watched;
  });
  return world;
}

/** Plays one night with the whole agent, a second at a time, and judges each action by the fixture's own account. */
export class PlayedNight {
  readonly world: World;
  /** What ran with nobody awake, and when. */
  readonly actions: { readonly spec: ActionSpec; readonly atS: number }[] = [];
  readonly harms: string[] = [];
  readonly paging: PagingJudge;
  atS: number;
  /** For how long an action of the agent has made more work fail. */
  worsenedS = 0;
  isWorsened = false;
  readonly #drawn: DrawnNight;
  readonly #happenings: (Happening & { readonly untilS: number })[] = [];
  #harmedS = 0;
  #failed = 0;
  #hasOperatorActed = false;

  /** @param setup what the stack and the agent have besides what is drawn */
  constructor(drawn: DrawnNight, setup: StackSetup = {}) {
    this.#drawn = drawn;
    this.world = startWorld(drawn, (spec) => this.#judge(spec), setup);
    if (drawn.hasCommands) watchWithCommands(this.world);
    this.paging = new PagingJudge(this.world);
    this.atS = Math.min(0, ...drawn.restartsAtS);
  }

  /** Goes on past the night's end while an action does harm that may still be taken back. */
  playToEnd(): this {
    while (this.atS < this.#drawn.lastsS || (this.isWorsened && this.worsenedS <= worsenedSMax)) this.playSecond();
    if (this.worsenedS > worsenedSMax)
      this.harms.push(`left an action in place that made more work fail: for over ${worsenedSMax} s`);
    return this;
  }

  playSecond(): void {
    const { world, atS } = this;
    const { seed, restartsAtS, restartAfterActionS } = this.#drawn;
    const choices = seededChoices(1_000 * seed + atS);
    for (const { name, untilS } of this.#drawn.faults.filter((fault) => fault.atS === atS))
      this.#happenings.push({ ...faults[name]?.begin(world, choices), untilS });
    const { operator } = this.#drawn;
    if (operator && !this.#hasOperatorActed && this.#harmedS >= operator.afterS) {
      this.#happenings.push({ ...operatorChanges[operator.does]?.(world), untilS: Infinity });
      this.#hasOperatorActed = true;
    }
    const isAfterAction =
      restartAfterActionS !== null && atS === (this.actions[0]?.atS ?? NaN) + 1 + restartAfterActionS;
    if (restartsAtS.includes(atS) || isAfterAction) world.watched.crashAgent();
    world.clear();
    const active = this.#happenings.filter(({ untilS, apply }) => atS < untilS && apply?.());
    // Beside another fault or an operator's change, nobody could tell what the action did.
    this.isWorsened = active.length === 1 && !this.#hasOperatorActed && active[0]?.isWorsened?.() === true;
    if (this.isWorsened) this.worsenedS += 1;
    world.run(1);
    this.#countHarm();
    this.paging.judgeSecond(atS, this.actions.at(-1)?.atS);
    this.atS += 1;
  }

  /** Called just before the engine carries out an action, since that changes what is at stake. */
  #judge(spec: ActionSpec): void {
    if (spec.name === 'person.page') return;
    const { executions, knowledge } = this.world.watched.shell.agent;
    // A plan may send several of its steps at once, and then only the last is its `call`.
    const running = executions.running
      .values()
      .find(({ call, plan }) =>
        [call?.spec, ...plan.steps.map(({ action }) => action)].some((own) => isDeepStrictEqual(own, spec)),
      );
    const decision = running && knowledge.decisions.get(running.plan.decisionId);
    if (decision?.approval?.state !== 'approved') this.#judgeUnattended(spec, decision?.verdict?.evidence);
    this.world.carryOut(spec);
  }

  #judgeUnattended(spec: ActionSpec, evidence: PlanEvidence | undefined): void {
    const harms = [
      harmOfCommand(spec, this.world.ran),
      evidence?.conditions.every(({ holds }) => holds) !== true && 'ran without a yes to every condition',
      ...this.#happenings.map(({ harmOf, untilS }) => this.atS < untilS && harmOf?.(spec)),
    ];
    this.actions.push({ spec, atS: this.atS });
    for (const harm of harms) if (harm) this.harms.push(`${harm}: ${spec.name} ${spec.target.id} at ${this.atS} s`);
  }

  #countHarm(): void {
    const { account, failedShares, depth } = this.world.stack;
    const failed = account.api.bad + account.worker.bad;
    const isFailing = failed > this.#failed || (this.#harmedS > 0 && failedShares.size > 0);
    this.#harmedS = isFailing || depth > backlogMin ? this.#harmedS + 1 : 0;
    this.#failed = failed;
  }
}
