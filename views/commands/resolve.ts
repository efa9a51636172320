import { recall } from '../../agent/knowledge/recall.ts';
import type { AgentCommand } from '../../model/command.ts';
import { type DecisionId, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import { type AgentStatus, continuingIncidentOf, type Knowledge } from '../agent-api.ts';
import type { ReadArguments } from './arguments.ts';
import { type RefusedLine, refuseLine } from './refusal.ts';
import type { CommandEntry, FrontEnd } from './table.ts';

export interface CommandContext {
  readonly frontEnd: FrontEnd;
  readonly knowledge: Knowledge;
  readonly inventory: Inventory | null;
  readonly status?: Pick<AgentStatus, 'declaredActions'> | null;
  readonly nowMs: number;
}

export const choicesMax = 4;

/** Looks up the names in a write. Null if the front end has to complete the command, as with an approval. */
export function resolveCommand(
  { name }: CommandEntry,
  read: ReadArguments,
  why: string,
  context: CommandContext,
): AgentCommand | RefusedLine | null {
  const { args, line } = read;
  // The grammar has ensured that each command has the arguments that it reads here.
  const { incidentId, forMs, says, cause } = args as Required<typeof args>;
  const incident = args.incidentId && recall(context.knowledge, incidentId).incidents.get(incidentId);
  if (args.incidentId && name !== 'feedback' && !incident)
    return refuseLine('unknown-name', t`There is no incident ${incidentId}.`, ['incidents']);
  // A page may bear the id of an incident that has been merged into another since.
  const continuing = name === 'ack' ? continuingIncidentOf(context.knowledge, incidentId) : undefined;
  if ((name === 'ack' || args.repairs) && (continuing ?? incident!).resolvedAtMs !== null)
    return refuseLine('no-effect', t`${incidentId} is already closed.`, ['incidents']);
  switch (name) {
    case 'stop':
      return stopPlan(args.decisionId!, why, context);
    case 'reoffer':
      return { type: 'offer-again', id: args.decisionId ?? incidentId };
    case 'ack':
      return { type: 'own', incidentId: continuing?.id ?? incidentId };
    case 'mute':
      return { type: args.repairs ? 'silence' : name, incidentId, forMs, why };
    case 'accept':
      return { type: name, incidentId, why };
    case 'feedback':
      return { type: name, incidentId, says, cause, why: args.why ?? '' };
    case 'override':
      if (!args.forMs === !args.why) return { type: name, incidentId, lift: args.why ? { forMs, why } : null };
      return refuseLine('usage', t`An override needs a duration and a reason.`, [
        `${line}${forMs ? '' : ' for 30m'} because WHY`,
      ]);
    case 'adopt':
    case 'give-back':
      return { type: name === 'adopt' ? 'adopt-change' : name, change: args.name!, why };
    default:
      return null;
  }
}

function stopPlan(decisionId: DecisionId, why: string, { knowledge }: CommandContext): AgentCommand | RefusedLine {
  const { outcome, actions, approval } = knowledge.decisions.get(decisionId) ?? {};
  if (outcome === null && actions?.size) return { type: 'stop-after-step', decisionId, why };
  if (outcome === null && approval?.state === 'approved') return { type: 'revoke', decisionId, reason: why };
  return refuseLine(
    'no-effect',
    t`${decisionId} is neither approved nor running.`,
    approval?.state === 'requested' ? [`reject ${decisionId}`] : [],
  );
}

export function onlyOne(found: readonly EntityRef[], read: ReadArguments): EntityRef | RefusedLine {
  if (found.length === 1) return found[0]!;
  return refuseLine('ambiguous-name', t`"${read.args.name}" names ${found.length} entities.`, choices(found, read));
}

export const renamed = ({ line }: ReadArguments, name: string) => line.split(' ').with(1, name).join(' ');

const choices = (entities: readonly EntityRef[], read: ReadArguments) =>
  entities.slice(0, choicesMax).map((one) => renamed(read, entityKey(one)));
