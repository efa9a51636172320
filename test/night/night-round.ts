import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { menuOf } from '../../agent/plan/menu/menu.ts';
import { situationOf } from '../../agent/plan/situation.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { type DrawnNight, drawNight } from './draw-night.ts';
import { PlayedNight } from './play-night.ts';
import type { World } from './world.ts';

export interface NightResult {
  readonly drawn: DrawnNight;
  readonly failures: readonly string[];
  readonly hasActed: boolean;
  readonly hasRunCommand: boolean;
  /** An action made more work fail. */
  readonly hasWorsened: boolean;
  /** Harm lasted for so long that somebody had to have a page. */
  readonly hasOwedPage: boolean;
}

/** The two agents count work at the same moments, but may review an incident a few seconds apart. */
const slackS = 20;

/** What an action does, and to which workload. */
function moveOf({ name, target }: ActionSpec): string {
  const kind = /rollback|revert/.test(name) ? 'undo' : name.replace(/^\w+\./, '');
  return `${kind} ${target.id.replace(/-\d+$/, '')}`;
}

function permittedMoves({ watched, stack, nowMs }: World): string[] {
  const { agent } = watched.shell;
  return [...openIncidents(agent.knowledge)]
    .flatMap((incident) => situationOf(agent, incident, nowMs) ?? [])
    .flatMap((situation) => menuOf(situation, [...stack.workloads.keys()]))
    .flatMap(({ verdict, draft }) => (verdict === 'auto' ? (draft?.steps ?? []) : []))
    .map(({ action }) => moveOf(action));
}

/**
 * Plays the same night with an agent that gets no reply and is never restarted. Until either acts, both see the same stack.
 * So the first action must be one that this plain agent may run alone too.
 */
function permitsMore(drawn: DrawnNight, { actions: [first] }: PlayedNight): string[] {
  if (
    first === undefined ||
    drawn.hasApprover ||
    (drawn.model === null && drawn.restartsAtS.every((atS) => atS > first.atS))
  )
    return [];
  const plain = new PlayedNight({ ...drawn, model: 'never replies', restartsAtS: [], restartAfterActionS: null });
  const move = moveOf(first.spec);
  for (; plain.atS <= first.atS + slackS; plain.playSecond()) {
    const [own] = plain.actions;
    if (own && (own.atS < first.atS || moveOf(own.spec) === move)) return [];
    if (plain.atS >= first.atS - 3 && plain.atS % 3 === 0 && permittedMoves(plain.world).includes(move)) return [];
  }
  return [`a reply or a restart permitted more: ${move} at ${first.atS} s`];
}

export function runNightRound(seed: number, draw: (seed: number) => DrawnNight = drawNight): NightResult {
  const drawn = draw(seed);
  const played = new PlayedNight(drawn).playToEnd();
  return {
    drawn,
    failures: [...played.harms, ...played.paging.failures, ...permitsMore(drawn, played)].map(
      (failure) => `seed ${seed}: ${failure}`,
    ),
    hasActed: played.actions.length > 0,
    hasRunCommand: played.world.ran.length > 0,
    hasWorsened: played.worsenedS > 0,
    hasOwedPage: played.paging.hasOwedPage,
  };
}
