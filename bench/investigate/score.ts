import { globSync } from 'node:fs';
import { join } from 'node:path';
import { agentApiFromRecording, type InvestigationCase, readInvestigationCase } from '../../investigate/case-file.ts';
import {
  type InvestigationOptions,
  Investigations,
  type InvestigatorAgentApi,
} from '../../investigate/investigations.ts';
import type { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import type { InvestigationAnswer, InvestigationCause } from '../../model/investigation/investigation.ts';
import { incidentLocationKey } from '../../views/query/similar-incidents.ts';
import { withoutDiagnosis } from './blind.ts';

/** Required share of cases in which the top-ranked cause is the true one. */
export const investigationGoals = { all: 0.8, heldOut: 0.7 } as const;

/**
 * Runs the investigation of each case. An LLM is scored by the cause that it names itself. `echo` is the score of
 * repeating the rules' top cause; a case is corrected or spoiled if the LLM's result differs from that.
 */
export async function scoreInvestigationCases(
  folder: string,
  investigator: () => LlmInvestigator | null,
  isBlind = false,
) {
  const cases: Awaited<ReturnType<typeof scoreCase>>[] = [];
  for (const name of globSync('**/*.json.gz', { cwd: folder }).toSorted())
    cases.push(await scoreCase(name, readInvestigationCase(join(folder, name)), investigator(), isBlind));
  const count = (holds: (one: (typeof cases)[number]) => boolean) => cases.filter(holds).length;
  const heldOut = cases.filter(({ name }) => name.startsWith('held-out'));
  return {
    cases,
    all: { right: count(({ right }) => right), of: cases.length },
    heldOut: { right: heldOut.filter(({ right }) => right).length, of: heldOut.length },
    echo: { right: count(({ echoRight }) => echoRight), of: cases.length },
    corrected: count(({ right, echoRight }) => right && !echoRight),
    spoiled: count(({ right, echoRight }) => !right && echoRight),
  };
}

async function scoreCase(name: string, one: InvestigationCase, investigator: LlmInvestigator | null, isBlind: boolean) {
  const agent = agentApiFromRecording(one.recording);
  const startMs = performance.now();
  const answer = await ask(one, investigator && isBlind ? withoutDiagnosis(agent) : agent, {
    consultant: investigator,
    isBlind,
  });
  const ms = Math.round(performance.now() - startMs);
  const { causes, model, tokens, cost, dropped } = answer;
  const named = causes.find(({ by }) => by === (model === null ? 'rules' : 'model'));
  const ruled = investigator && isBlind ? await ask(one, agent, {}) : answer;
  return {
    name: name.replace('.json.gz', ''),
    truth: `${one.truth.kind} ${one.truth.entity}`,
    named: named === undefined ? (model?.problem ?? 'nothing') : `${named.kind} ${named.entity}`,
    right: isTrueCause(named, one),
    echoRight: isTrueCause(
      ruled.causes.find(({ by }) => by === 'rules'),
      one,
    ),
    ms,
    tokens,
    cost,
    dropped: dropped.length,
  };
}

async function ask(
  { question }: InvestigationCase,
  agent: InvestigatorAgentApi,
  options: InvestigationOptions,
): Promise<InvestigationAnswer> {
  const investigations = new Investigations(agent, { ...options, onProblem: console.error });
  const reader = { id: 'scorer', mayRead: () => true };
  const answer = await investigations.ask({ text: question, reader, place: 'benchmark', follows: false });
  await investigations.close();
  return answer;
}

/** For a fault injected into a workload, naming one of its instances also counts. */
function isTrueCause(named: InvestigationCause | undefined, { truth }: InvestigationCase): boolean {
  if (named?.kind !== truth.kind) return false;
  return [named.entity, incidentLocationKey({ kind: 'instance', id: named.entity })].includes(truth.entity);
}
