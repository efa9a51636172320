import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { autonomousPreset } from '../../agent/policy/presets.ts';
import type { Daemon } from '../../daemon/main.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import type { AgentRecord } from '../../model/record.ts';
import { sum } from '../../model/statistics.ts';
import { minuteMs } from '../../model/time.ts';
import { growth } from '../faults/account.ts';
import { readStoredReplies, replyTextOf } from '../faults/briefs/replies.ts';
import { standInFor } from '../faults/briefs/stand-in.ts';
import { readJournal } from '../faults/journal.ts';
import { lossesOf, readPassed } from '../faults/passed.ts';
import type { Recording } from '../faults/recording.ts';
import { hasRecording, readRecording, readTruths, type Truth } from '../faults/recording.ts';
import { Placebos } from '../faults/replay/placebos.ts';
import { type ModelFactory, replayAndRead } from '../faults/replay/replay-case.ts';
import { scoreJournal, stages } from '../faults/score.ts';
import { type Agreement, type SliTimeline, scoreAgreement, watchSlis } from '../faults/slis/agreement.ts';
import { loadStack, type Stack, stackNames } from '../faults/stack.ts';
import { readCoverage } from '../faults/trials/coverage.ts';
import { type DecisionCase, decisionRows } from './rows.ts';

/** The recordings whose severity or placebos the agent has never got right, each with the reason. */
const knownMisses: object = parse(readFileSync(join(import.meta.dirname, 'known-misses.yaml'), 'utf8'));

/** In a total outage, the load finished nothing in the recording's last minute. */
function severityText({ account, endsAtMs }: Recording, journal: readonly AgentRecord[], flag: string): string {
  const severity = Math.min(...journal.flatMap((record) => (record.type === 'incident' ? record.severity : [])));
  if (growth(account, 'done', endsAtMs - minuteMs, endsAtMs) > 0) return `SEV${severity}`;
  return `${severity > 2 ? `${flag}: ` : ''}total outage, SEV${severity}`;
}

function agreementText({ hasSlis, bad, healthy }: Agreement): string {
  const share = (agreedMs: number, all: Agreement['bad']) =>
    `${agreedMs / 1_000} of ${sum(Object.values(all)) / 1_000}`;
  return hasSlis ? `SLIs agree in ${share(bad.bad, bad)} bad s, ${share(healthy.good, healthy)} healthy s` : 'no SLI';
}

async function replay(stack: Stack, truth: Truth): Promise<string[]> {
  const recording = readRecording(stack, truth.id);
  const timeline: SliTimeline = [];
  const placebos = new Placebos(recording.account);
  const journal = await replayAndRead(stack, recording, readJournal, (daemon, nowMs) => {
    watchSlis(timeline)(daemon, nowMs);
    const agent = daemon.acting();
    if (agent !== null && truth.hurts) placebos.watch(agent, nowMs);
  });
  const { judged, succeeded } = placebos.score;
  const score = scoreJournal(stack, truth, recording, journal);
  const flag = `${stack.name}/${truth.id}` in knownMisses ? 'MISSED' : 'LOST';
  const passed = truth.hurts ? stages.map((stage) => (score[stage] ? stage : `not ${stage}`)) : [];
  return [
    [...passed, `${score.falseIncidents} false incidents`].join(', '),
    ...lossesOf(readPassed(stack), score).map((loss) => `LOST: ${loss}`),
    ...succeeded.map((placebo) => `${flag}: a placebo succeeded: ${placebo}`),
    ...(truth.hurts ? [`${severityText(recording, journal, flag)}, ${judged} placebos`] : []),
    agreementText(scoreAgreement(stack, recording, timeline)),
    ...decisionRows(journal, recording.faultsAtMs[0] ?? recording.agentStartsAtMs),
  ];
}

/** Answers with the replies that a blind model gave to this recording, in their order. */
function storedModel(stack: Stack, id: string): ModelFactory {
  const replies = [...(readStoredReplies(stack.name)[id] ?? [])];
  return standInFor(({ question }) => {
    const reply = question && replies.shift();
    return reply ? replyTextOf(reply, question) : null;
  });
}

/** A recording does not react, so the rows end with the first action that runs unattended. */
async function replayUnattended(stack: Stack, id: string, preset: string, modelOn?: ModelFactory): Promise<string[]> {
  const recording = readRecording(stack, id);
  const hasActed = (daemon: Daemon): boolean =>
    [...(daemon.acting()?.knowledge.decisions.values() ?? [])].some(
      ({ plan, actions }) => actions.size > 0 && !isPageOnlyPlan(plan),
    );
  const journal = await replayAndRead(
    stack,
    { ...recording, endsEarly: hasActed },
    readJournal,
    undefined,
    preset,
    modelOn,
  );
  return [`under ${preset}`, ...decisionRows(journal, Math.min(...recording.faultsAtMs))];
}

/**
 * Real stacks, on what `init` writes. Nobody approves. Each fault is also replayed under `autonomous@2`, without a model
 * and with one, and under `autonomous@1` unless that preset is labelled as not covering it.
 */
export function recordingCases(): DecisionCase[] {
  const { uncovered } = readCoverage();
  const casesOf = (stack: Stack, truth: Truth): DecisionCase[] => {
    const name = `${stack.name}/${truth.id}`;
    const asked = { name: `recording/${name}`, play: () => replay(stack, truth) };
    if (!truth.hurts) return [asked];
    const proven = { name: `unattended/${name}`, play: () => replayUnattended(stack, truth.id, 'autonomous@1') };
    return [
      asked,
      ...(name in uncovered ? [] : [proven]),
      { name: `night/${name}`, play: () => replayUnattended(stack, truth.id, autonomousPreset) },
      {
        name: `night-model/${name}`,
        play: () => replayUnattended(stack, truth.id, autonomousPreset, storedModel(stack, truth.id)),
      },
    ];
  };
  return stackNames()
    .map((name) => loadStack(name))
    .flatMap((stack) =>
      readTruths(stack)
        .filter(hasRecording)
        .flatMap((truth) => casesOf(stack, truth)),
    );
}
