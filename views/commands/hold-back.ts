import { allEntities, findEntities } from '../../agent/monitor/find-entities.ts';
import { closestMatch } from '../../config/closest-match.ts';
import type { AgentCommand } from '../../model/command.ts';
import type { IncidentId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { activeMuteOf, type Knowledge, silencedUntilMs } from '../agent-api.ts';
import { parseIncidentId, type ReadArguments } from './arguments.ts';
import { type RefusedLine, refuseLine } from './refusal.ts';
import { type CommandContext, choicesMax, onlyOne, renamed } from './resolve.ts';
import { resumeTargets } from './resume-targets.ts';

/** `pause` without an entity pauses the whole agent, and with one puts it on hold. */
export function resolvePause(
  read: ReadArguments,
  why: string,
  { inventory }: CommandContext,
): AgentCommand | RefusedLine {
  const { name, forMs } = read.args;
  if (name === undefined && forMs === undefined) return { type: 'pause', why, now: false };
  if (name === undefined)
    return refuseLine('usage', t`A pause of the whole agent lasts until it is resumed.`, [
      'pause',
      'pause ENTITY for 1h',
    ]);
  const found = inventory === null ? [] : findEntities(inventory, name);
  if (found.length === 0) {
    const names = (inventory === null ? [] : allEntities(inventory)).map(({ id }) => id.split('/').at(-1)!);
    const near = closestMatch(name.slice(0, 64), names);
    const id = parseIncidentId(name);
    const meant = id ? `mute ${id} for 1h --repairs` : near === null ? 'pause because WHY' : renamed(read, near);
    return refuseLine('unknown-name', t`The inventory has no "${name.slice(0, 80)}", so nothing was paused.`, [meant]);
  }
  const entity = onlyOne(found, read);
  if (entity.kind === 'refused') return entity;
  if (forMs !== undefined) return { type: 'hold', entity, forMs, why };
  // "pause worker rollout" wants something else: a hold would stop the agent from rolling it back.
  const meant = read.loose.length === 0 ? [`${read.line} for 1h`] : [];
  return refuseLine('usage', t`This stops only the agent's actions on ${name}, and needs a duration.`, meant);
}

/** `resume` without a target ends only the pause of the whole agent. */
export function resolveResume(read: ReadArguments, why: string, context: CommandContext): AgentCommand | RefusedLine {
  const { knowledge, inventory, nowMs } = context;
  const { name } = read.args;
  if (name === undefined) return { type: 'resume', why };
  const heldKeys: string[] = [...knowledge.holds].flatMap(([key, { untilMs }]) => (untilMs > nowMs ? key : []));
  const isOpen = (id: IncidentId) => knowledge.incidents.get(id)?.resolvedAtMs === null;
  const targets = resumeTargets(name, { heldKeys, inventory, isOpen });
  const linesFor = (names: readonly string[]) => names.slice(0, choicesMax).map((one) => renamed(read, one));
  if (targets.length > 1)
    return refuseLine('ambiguous-name', t`"${name}" has several meanings.`, linesFor(targets.map((one) => one.name)));
  const [target] = targets;
  // The agent refuses an entity that is not held, and says what else restrains it.
  if (target && (target.command.type === 'release' || isMuted(knowledge, target.command.incidentId, nowMs)))
    return { ...target.command, why };
  return refuseLine('no-effect', t`"${name.slice(0, 80)}" is neither on hold nor muted.`, [
    ...linesFor(heldKeys),
    ...(knowledge.paused === null ? [] : ['resume because WHY']),
  ]);
}

/** Whether the pages of an incident are muted, with or without its repairs. */
export const isMuted = (knowledge: Knowledge, id: IncidentId, nowMs: number): boolean =>
  activeMuteOf(knowledge, id, nowMs) !== null || silencedUntilMs(knowledge, id) > nowMs;
