import { causeKey } from '../../../chaos/suite/named-causes.ts';
import { entityKey } from '../../../model/entity.ts';
import { t } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { durationText, formatTimeOfDay } from '../../../model/text.ts';
import { hourMs } from '../../../model/time.ts';
import { type Fault, faultNumberParam } from '../../../sim/faults/fault.ts';
import { type ActionGroundTruth, type GroundTruth, sloLossSampleIntervalMs } from '../../../sim/truth.ts';
import { completedActionText } from '../../../views/short-descriptions.ts';
import type { DemoDayComparison } from './day-comparison.ts';
import { approvesAfterMs, demoPreset } from './script.ts';

/** One fault of the day. `title` and `script` say what was injected; everything else is read from the runs. */
export interface DemoStory {
  readonly title: string;
  readonly script: string;
  readonly agent: string;
  readonly automation: string;
  readonly sloMsLost: readonly [agent: number, automation: number, noAgent: number];
}

export function demoStories(day: DemoDayComparison): DemoStory[] {
  const { truth, startMs, endMs } = day.run.world;
  const faults = truth.faults.map(({ fault }) => fault);
  // A leak grows unnoticed behind the other stories, so it gets the rest of the day after them.
  const lastMs = Math.max(...faults.map(({ atMs }) => atMs));
  const beginOf = ({ kind, atMs }: Fault) => (kind === 'memory-leak' && atMs < lastMs ? lastMs + hourMs : atMs);
  return faults
    .toSorted((a, b) => beginOf(a) - beginOf(b))
    .map((fault, index, all) => {
      const next = all[index + 1];
      const [fromMs, toMs] = [beginOf(fault), next ? beginOf(next) : endMs];
      const isWithin = ({ atMs }: { readonly atMs: number }) => atMs >= fromMs && atMs < toMs;
      const changesIn = ({ actions }: GroundTruth) =>
        actions.filter((action) => isWithin(action) && action.spec.name !== 'person.page');
      const lostIn = ({ lossCurve }: { readonly lossCurve: readonly number[] }) => {
        const until = (atMs: number) => lossCurve[(atMs - startMs) / sloLossSampleIntervalMs - 1] ?? 0;
        return until(toMs) - until(fromMs);
      };
      const records = day.run.rows.filter(isWithin).map(({ record }) => record);
      const failsAtMs = day.without.firstFailureAtMs.get(entityKey(fault.target));
      const { title, script } = scriptOf(fault, failsAtMs);
      const leadMs = lostIn(truth) - lostIn(day.reactive);
      return {
        title: `${index + 1}. ${title}`,
        script,
        agent: [
          findingText(fault, records, failsAtMs),
          ...refusalTexts(records),
          changesText(fault, changesIn(truth)),
          ...(records.some(({ type }) => type === 'call') ? [t`Paged on-call.`] : []),
        ].join(' '),
        automation: [
          changesText(fault, changesIn(day.reactive)),
          ...(leadMs > 0 ? [t`It lost ${durationText(leadMs)} less than Homeostat.`] : []),
        ].join(' '),
        sloMsLost: [lostIn(truth), lostIn(day.reactive), lostIn(day.without)],
      };
    });
}

const clockText = (atMs: number) => formatTimeOfDay(atMs).slice(0, 5);

function scriptOf(fault: Fault, failsAtMs: number | undefined): Pick<DemoStory, 'title' | 'script'> {
  const [at, id, lasts] = [clockText(fault.atMs), fault.target.id, durationText(fault.lastsMs ?? 0)];
  switch (fault.kind) {
    case 'bad-deploy':
      return {
        title: t`A bad deploy passes its health check`,
        script: t`${at}: a release makes ${id} ${faultNumberParam(fault, 'factor')} times slower, without errors. Its developers would roll back after ${lasts}.`,
      };
    case 'slow-service':
      return {
        title: t`A slow dependency`,
        script: t`${at}: ${id} is slow for ${lasts}, and orders pile up again. While it is, more workers would only wait.`,
      };
    case 'instance-crash':
      return {
        title: t`A dangerous plan`,
        script: t`${at}: ${id} crashes. While it is down, an AI assistant proposes to restart another broker.`,
      };
    case 'memory-leak':
      return {
        title: t`A failure that is hours away`,
        script: [
          t`${at}: ${id}, the only replica, starts to leak memory.`,
          ...(failsAtMs === undefined ? [] : [t`With no agent, it is killed at ${clockText(failsAtMs)}.`]),
        ].join(' '),
      };
    default:
      throw new Error(`the demo has no story about ${fault.kind}`);
  }
}

function findingText({ kind, target, atMs }: Fault, records: readonly AgentRecord[], failsAtMs = 0): string {
  const warning = records.find((record) => record.type === 'failure-prediction' && record.entity.id === target.id);
  if (warning && warning.atMs < failsAtMs) return t`Warned ${durationText(failsAtMs - warning.atMs)} ahead.`;
  const expected = causeKey({ kind, entity: target });
  const named = records.find((record) => record.type === 'diagnosis' && record.causes.map(causeKey)[0] === expected);
  return named ? t`Named the cause after ${durationText(named.atMs - atMs)}.` : t`Did not name the cause.`;
}

function refusalTexts(records: readonly AgentRecord[]): string[] {
  return records.flatMap((plan) => {
    if (plan.type !== 'plan' || plan.proposal?.source !== 'mcp') return [];
    const verdict = records
      .filter((record) => record.type === 'verdict')
      .findLast(({ decisionId }) => decisionId === plan.decisionId);
    return verdict?.effect === 'deny'
      ? t`The guard refused the proposal (${renderStatement(verdict.why)}).`
      : t`The guard did not refuse the proposal.`;
  });
}

/** Successive steps of one kind are told as one, such as an autoscaler's way up. */
function changesText(fault: Fault, actions: readonly ActionGroundTruth[]): string {
  if (actions.length === 0)
    return fault.kind === 'slow-service' ? t`Added no worker, and restarted nothing.` : t`Changed nothing.`;
  const restarts = actions.filter(({ spec }) => spec.name === 'instance.restart');
  const countOf = ({ spec }: ActionGroundTruth) => (spec.name === 'workload.scale' ? spec.params.to : 0);
  const scalings = actions.filter(({ spec }) => spec.name === 'workload.scale');
  const peak = scalings.toSorted((a, b) => countOf(b) - countOf(a))[0];
  const skipped = [...restarts.slice(1), ...scalings.slice(0, -1).filter((action) => action !== peak)];
  const restarted = new Set(restarts.map(({ spec }) => spec.target.id)).size;
  return actions
    .filter((action) => !skipped.includes(action))
    .map((action) => {
      const text =
        action === restarts[0] && restarted > 1
          ? t`Restarted ${restarted} instances`
          : completedActionText(action.spec);
      return `${text} (${clockText(action.atMs)}).`;
    })
    .join(' ');
}

/** What a reader must know to judge the comparison. */
export const demoDisclosure = (simulatesApprover: boolean): string =>
  [
    t`This day is scripted: the real Homeostat agent runs a simulated shop, whose faults we chose. Nothing of yours is touched, and every result is measured.`,
    t`The policy is the preset ${demoPreset}, so every change needs an approval.`,
    ...(simulatesApprover
      ? [t`A simulated operator approves each request after ${durationText(approvesAfterMs)}.`]
      : []),
    t`"Automation" is the same day with liveness probes, a CPU autoscaler, and alerts that restart, or roll back after 5 min of errors or lag. It needs no approval, and gets no proposal from the scripted assistant.`,
  ].join(' ');
