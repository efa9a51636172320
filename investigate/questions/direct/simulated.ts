import { entityKey } from '../../../model/entity.ts';
import { t } from '../../../model/messages/language.ts';
import { slowdownFactor, type WhatIfQuestion } from '../../../model/simulation/risk.ts';
import { impactView } from '../../../views/impact.ts';
import { whatIfTexts } from '../../../views/risks/sentences.ts';
import { askedOfKind, type DirectAnswer, type LiveQuery, listText, subjectText, unknownAnswer } from './query.ts';

/* What-if questions that the engine of `chaos risks` answers. */

const answerCharsMax = 380;
const slowdownFactorMax = 1_000;

function simulatedAnswer({ simulated }: LiveQuery, question: WhatIfQuestion): DirectAnswer {
  if (!simulated) return unknownAnswer(t`I cannot tell: that needs a running agent that sees the cluster.`);
  const { answer, details, isUnknown } = whatIfTexts(simulated(question));
  // A long answer would be cut, and lose its reservations.
  const sentences = answer.split(/(?<=\.) /);
  const fitting = sentences.filter(
    (_, index) => index === 0 || sentences.slice(0, index + 1).join(' ').length <= answerCharsMax,
  );
  return {
    answer: fitting.join(' '),
    details: [...sentences.slice(fitting.length), ...details].map((text) => ({
      from: 'what_if',
      id: `what-if:${question.type}`,
      text,
    })),
    nextSteps: [{ text: t`See every risk`, command: 'homeostat chaos risks' }],
    ...(isUnknown && { isUnknown }),
  };
}

/** Null unless the text names one factor beyond doubt. */
function factorIn(text: string): number | null {
  if (/\b(drop|fall|fell|decreas|shrink|less|lower|down)|줄|감소/.test(text)) return null;
  const [, to, amount, unit] = /(to )?(?<![\d.,-])(\d+(?:\.\d+)?) ?(x\b|times|배|%|percent)/.exec(text) ?? [];
  if (unit === '%' || unit === 'percent') return (Number(amount) + (to || / of\b/.test(text) ? 0 : 100)) / 100;
  if (amount !== undefined) return Number(amount);
  if (/doubl|twice|두 ?배/.test(text)) return 2;
  return /tripl|세 ?배/.test(text) ? 3 : null;
}

export function answerLoadChange(query: LiveQuery): DirectAnswer {
  const factor = factorIn(query.text);
  if (!factor || query.actions !== null || /\b(and|while|without)\b(?! @$)/.test(query.text))
    return unknownAnswer(t`Ask about one change, with a factor: what if the load is 1.5x?`);
  const isNamespace = query.entities.length === 0 && query.namespace !== null;
  return simulatedAnswer(query, {
    type: 'load',
    factor,
    entities: isNamespace ? askedOfKind(query, 'workload') : query.entities,
  });
}

export function answerSlowdown(query: LiveQuery): DirectAnswer {
  const { entities } = query;
  const text = query.text.replace(/\bslow\w*( down)?/, '');
  const factor = /\d|\b(times|half|twice|doubl|tripl)|배/.test(text) ? factorIn(text) : slowdownFactor;
  const isSingle =
    query.actions === null && !/\b(and|while|without|not|less|traffic|load)\b/.test(text.replaceAll('@ and @', '@'));
  const namesWorkloads = entities.length > 0 && entities.every(({ kind }) => kind === 'workload');
  return factor !== null && factor > 1 && factor <= slowdownFactorMax && isSingle && namesWorkloads
    ? simulatedAnswer(query, { type: 'slowdown', factor, entities })
    : unknownAnswer(t`Name a workload, and a factor up to ${slowdownFactorMax}: what if NAME gets 3x slower?`);
}

/** What stops is a fact of the inventory. Whether an SLO then breaks is simulated. */
export function answerSimulatedLoss(query: LiveQuery): DirectAnswer {
  const { entities, kind, text } = query;
  // The simulated loss is for good, which a restart is not. A hung process also differs from a dead one.
  if (/\b(re(start|boot)|hang)/.test(text)) return answerLoss(query);
  const isSingle = !/\b(two|three|both|all|half|\d+)\b/.test(text);
  if (entities.length === 0 && isSingle && (kind === 'node' || kind === 'zone' || kind === 'instance'))
    return simulatedAnswer(query, { type: 'each', kind });
  const stops = answerLoss(query);
  if (stops.isUnknown || !query.simulated) return stops;
  const effect = simulatedAnswer(query, { type: 'loss', entities });
  return {
    ...effect,
    answer: `${stops.answer} ${effect.answer}`,
    details: [...(stops.details ?? []), ...(effect.details ?? [])],
  };
}

export function answerLoss(query: LiveQuery): DirectAnswer {
  const [first, ...others] = query.entities;
  if (
    first === undefined ||
    (first.kind === 'workload' && /\b(a|an|one|two|another|\d+|more|half( the)?) @/.test(query.text))
  )
    return unknownAnswer(t`That depends on which one: name the instance, node or zone.`);
  const { instances, workloads, replicaGroups, dependents } = impactView(query.inventory, first, ...others);
  const parts = [
    ...replicaGroups
      .filter(({ keepsQuorum }) => !keepsQuorum)
      .map(({ id, onlineAfter, quorum }) => t`${id} has no quorum (${onlineAfter} in sync, ${quorum} needed)`),
    ...workloads
      .toSorted((a, b) => a.healthyAfter / a.desired - b.healthyAfter / b.desired)
      .map(({ id, healthyAfter, desired }) => t`${id} has ${healthyAfter} of ${desired} ready`),
    ...replicaGroups.filter(({ keepsQuorum }) => keepsQuorum).map(({ id }) => t`${id} keeps its quorum`),
  ];
  const stops =
    [...instances, ...dependents].length === 0
      ? []
      : [t`these stop or lose a dependency: ${listText([...instances, ...dependents], ', ', 12)}`];
  const effect = listText(parts.length > 0 ? parts : stops, '; ') || t`nothing that the agent knows of stops`;
  return {
    answer: t`Without ${subjectText(query)}, ${effect}.`,
    details: stops.map((text) => ({ from: 'map', id: `map:${entityKey(first)}`, text })),
  };
}
