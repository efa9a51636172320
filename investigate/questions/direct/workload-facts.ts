import { consumersOf, producersOf, topologyOf } from '../../../agent/monitor/topology.ts';
import { t } from '../../../model/messages/language.ts';
import { answerPlacement, answerRestarts, instanceDetails } from './cluster-facts.ts';
import {
  askedInstances,
  askedOfKind,
  type DirectAnswer,
  idsText,
  type LiveQuery,
  listText,
  subjectText,
  unknownAnswer,
} from './query.ts';

/* Answers about one symptom or relation, where the general health would answer another question. */

export function answerCrashLoops(query: LiveQuery): DirectAnswer {
  const looping = askedInstances(query).filter(({ state }) => state === 'crash-looping');
  const now = t`Crash-looping now in ${subjectText(query)}: ${idsText(looping) || t`none`}.`;
  // Between two crashes an instance is running, and only its restarts show the loop.
  return { answer: `${now} ${restartsText(query)}`, details: instanceDetails(looping) };
}

const restartsText = (query: LiveQuery) => answerRestarts({ ...query, actions: ['instance.restart'] }).answer;

export function answerMemoryKills(query: LiveQuery): DirectAnswer {
  return unknownAnswer(
    `${t`I cannot count out-of-memory kills; ask why an instance restarted.`} ${restartsText(query)}`,
  );
}

export function answerRollouts(query: LiveQuery): DirectAnswer {
  const asked = new Set(askedOfKind(query, 'workload').map(({ id }) => id));
  const lines = query.inventory.workloads.flatMap(({ id, rollout }) =>
    rollout && asked.has(id)
      ? {
          rolling: t`The rollout of ${id} is under way`,
          paused: t`The rollout of ${id} is on pause`,
          stuck: t`The rollout of ${id} has stalled`,
        }[rollout]
      : [],
  );
  return { answer: `${listText(lines, '; ') || t`No unfinished rollout is reported in ${subjectText(query)}`}.` };
}

export function answerQueueClients({ inventory, entities, text }: LiveQuery): DirectAnswer {
  const [{ id }, reads] = [entities[0]!, /\b(consum|read)/.test(text)];
  const names = idsText((reads ? consumersOf : producersOf)(topologyOf(inventory), id)) || t`unknown`;
  return { answer: reads ? t`Consumers of ${id}: ${names}.` : t`Producers of ${id}: ${names}.` };
}

export function answerNeighbours(query: LiveQuery): DirectAnswer {
  const nodes = askedOfKind({ ...query, entities: query.entities.slice(-1) }, 'node');
  return answerPlacement(nodes.length === 0 ? query : { ...query, entities: nodes });
}
