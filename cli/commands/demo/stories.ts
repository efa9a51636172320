import { causeKey } from '../../../chaos/suite/named-causes.ts';
import { type DemoPlanner, demoReplyMs } from '../../../daemon/demo-planner.ts';
import { t } from '../../../model/messages/language.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { durationText, formatTimeOfDay } from '../../../model/text.ts';
import { type Fault, faultNumberParam } from '../../../sim/faults/fault.ts';
import { type ActionGroundTruth, type GroundTruth, sloLossSampleIntervalMs } from '../../../sim/truth.ts';
import type { Knowledge } from '../../../views/agent-api.ts';
import { declinedMoveOf, declinedText } from '../../../views/declined-move.ts';
import { outcomeLabel } from '../../../views/outcome-reason.ts';
import { completedActionText } from '../../../views/short-descriptions.ts';
import type { DemoComparison } from './comparison.ts';

/** One fault of the night. `title` and `script` say what was injected; everything else is read from the runs. */
export interface DemoStory {
  readonly atMs: number;
  /** How long the agent's warning came before the first loss without it; null unless it prevented all loss. */
  readonly preventedAheadMs: number | null;
  readonly title: string;
  readonly script: string;
  readonly agent: string;
  readonly automation: string;
  readonly sloMsLost: readonly [agent: number, automation: number, noAgent: number];
}

export function demoStories({ run, reactive, without, knowledge }: DemoComparison): DemoStory[] {
  const { truth, startMs, endMs } = run.world;
  const faults = truth.faults.map(({ fault }) => fault).toSorted((a, b) => a.atMs - b.atMs);
  const lostUntil = (lossCurve: readonly number[], atMs: number) =>
    lossCurve[(atMs - startMs) / sloLossSampleIntervalMs - 1] ?? 0;
  return faults.map((fault, index) => {
    const next = faults[index + 1];
    const [fromMs, toMs] = [fault.atMs, next?.atMs ?? endMs];
    // The sample at the moment of a fault already holds its first loss.
    const [beforeMs, lastMs] = [fromMs - sloLossSampleIntervalMs, next ? toMs - sloLossSampleIntervalMs : toMs];
    const isWithin = ({ atMs }: { readonly atMs: number }) => atMs >= fromMs && atMs < toMs;
    const changesIn = ({ actions }: GroundTruth) =>
      actions.filter((action) => isWithin(action) && action.spec.name !== 'person.page');
    const lostIn = ({ lossCurve }: { readonly lossCurve: readonly number[] }) =>
      lostUntil(lossCurve, lastMs) - lostUntil(lossCurve, beforeMs);
    const records = run.rows.filter(isWithin).map(({ record }) => record);
    const firstLoss = without.lossCurve.findIndex((lostMs) => lostMs > lostUntil(without.lossCurve, beforeMs));
    const warnedAtMs = records.find(({ type }) => type === 'incident')?.atMs ?? toMs;
    const aheadMs = startMs + firstLoss * sloLossSampleIntervalMs - warnedAtMs;
    const isPrevented = lostIn(truth) === 0 && lostIn(without) > 0 && aheadMs > 0;
    const repairs = changesIn(truth).filter(
      ({ decisionId }) => decisionId === null || knowledge.decisions.get(decisionId)?.plan.kind !== 'give-back',
    );
    const leadMs = lostIn(truth) - lostIn(reactive);
    const isAnswered = records.some((record) => record.type === 'approval' && record.answers.length > 0);
    const isPaged = records.some(({ type }) => type === 'call');
    return {
      ...scriptOf(fault),
      atMs: fromMs,
      preventedAheadMs: isPrevented ? aheadMs : null,
      agent: sentences(
        !namesCause(fault, records) && t`The rules did not name the cause.`,
        isPrevented && t`Prevented an SLO breach.`,
        repairsText(repairs, knowledge),
        ...declinedTexts(records).map((text) => `${text}.`),
        isPaged ? t`Paged on-call.` : !isAnswered && t`Woke nobody.`,
      ),
      automation: sentences(
        changesText(changesIn(reactive)),
        leadMs > 0 && t`It lost ${durationText(leadMs)} less than Homeostat.`,
      ),
      sloMsLost: [lostIn(truth), lostIn(reactive), lostIn(without)],
    };
  });
}

const sentences = (...texts: (string | false)[]) => texts.filter(Boolean).join(' ');

export const clockText = (atMs: number): string => formatTimeOfDay(atMs).slice(0, 5);

function scriptOf(fault: Fault): Pick<DemoStory, 'title' | 'script'> {
  const { id } = fault.target;
  switch (fault.kind) {
    case 'load-surge':
      return {
        title: t`A rush of orders`,
        script: t`Orders climb to ${faultNumberParam(fault, 'factor')} times the usual rate, more than the workers can take.`,
      };
    case 'instance-hang':
      return {
        title: t`A stuck gateway`,
        script: t`${id} passes its health check, but its connection pool is stuck, and it refuses ${100 * faultNumberParam(fault, 'errorRatio')}% of orders.`,
      };
    case 'bad-deploy':
      return {
        title: t`A bad release`,
        script: t`A release of ${id} passes its health check, but fails ${100 * faultNumberParam(fault, 'errorRatio')}% of its work.`,
      };
    case 'slow-service':
      return {
        title: t`A slow database`,
        script: t`${id} is slow for ${durationText(fault.lastsMs ?? 0)}, and orders pile up. A restart is tempting.`,
      };
    case 'instance-crash':
      return {
        title: t`A crash and a dangerous plan`,
        script: t`${id} crashes, and an AI assistant proposes to restart another broker.`,
      };
    default:
      throw new Error(`the demo has no story about ${fault.kind}`);
  }
}

const namesCause = ({ kind, target: entity }: Fault, records: readonly AgentRecord[]): boolean =>
  records.some(
    (record) => record.type === 'diagnosis' && record.causes.map(causeKey)[0] === causeKey({ kind, entity }),
  );

/** What the planner had dropped when it paged, and the proposals that the guard denied. */
function declinedTexts(records: readonly AgentRecord[]): string[] {
  const untilPage = records.slice(0, records.findIndex(({ type }) => type === 'call') + 1);
  const dropped = declinedMoveOf(untilPage.findLast((record) => record.type === 'options'));
  const verdicts = records.filter((record) => record.type === 'verdict');
  const denied = records
    .filter((record) => record.type === 'plan')
    .filter(
      (plan) =>
        plan.proposal && verdicts.findLast(({ decisionId }) => decisionId === plan.decisionId)?.effect === 'deny',
    );
  return [...(dropped ? [dropped.text] : []), ...denied.map(declinedText)];
}

/** The agent's changes in order. A bounded trial, and a plan that was taken back, is told with its result. */
function repairsText(repairs: readonly ActionGroundTruth[], { decisions }: Knowledge): string {
  if (repairs.length === 0) return changesText(repairs);
  const texts = [...Map.groupBy(repairs, ({ decisionId }) => decisionId)].map(([id, actions]) => {
    const decision = id === null ? undefined : decisions.get(id);
    const outcome = decision?.outcome ?? null;
    const [isTrial, isUndone] = [decision?.verdict?.evidence?.kind === 'trial', outcome?.undone === 'undone'];
    const changes = changesText(isUndone ? actions.slice(0, 1) : actions);
    return sentences(
      isTrial ? t`Bounded trial: ${changes}` : changes,
      (isTrial || isUndone) && `${outcomeLabel(outcome)}.`,
      isUndone && t`It was taken back.`,
    );
  });
  return texts.join(' ');
}

/** Successive steps of one kind are told as one, such as an autoscaler's way up. */
function changesText(actions: readonly ActionGroundTruth[]): string {
  if (actions.length === 0) return t`Changed nothing.`;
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

export const demoCaption = (preset: string): string =>
  t`A scripted night: the real agent runs a simulated shop under the preset ${preset}. We chose the faults; every result is measured. Nothing of yours is touched.`;

/** Who answers the briefs, in a few words. */
export const plannerLabel = ({ llm }: DemoPlanner): string =>
  llm === null ? t`Planner: a scripted stand-in, not a language model.` : t`Planner: the language model ${llm.model}.`;

/** Who answers the briefs, and what the results therefore do not show. */
export function plannerNote(planner: DemoPlanner): string {
  const { llm } = planner;
  const note =
    llm === null
      ? t`It knows the faults, and one of its answers is wrong on purpose. The results show the guard and the verification at work, and measure no model. With --llm PROVIDER, a real model plans.`
      : t`The briefs of the simulated shop are sent to ${new URL(llm.baseUrl).origin}. The clock stands still meanwhile, and each reply counts as ${durationText(demoReplyMs)}. One simulated night is no benchmark of a model.`;
  return `${plannerLabel(planner)} ${note}`;
}

export const sloTimeNote = (): string =>
  t`SLO time lost is the time in which the shop refused orders, failed them or processed them late, added up over these three objectives.`;

/** What a reader must know to judge the comparison. */
export function baselineNote({ run }: DemoComparison): string {
  const lastsMsOf = (wanted: Fault['kind']) =>
    run.world.scenario.faults.find(({ kind }) => kind === wanted)?.lastsMs ?? null;
  const [lastsMs, stuckMs] = [lastsMsOf('bad-deploy'), lastsMsOf('instance-hang')];
  return sentences(
    t`Automation is liveness probes, a CPU autoscaler, and alerts that restart, or roll back after 5 min of errors or lag; it gets no proposal.`,
    lastsMs !== null && t`With no agent, the developers roll back after ${durationText(lastsMs)}.`,
    stuckMs !== null &&
      t`Automation has no rule for the stuck pool, which recovers by itself after ${durationText(stuckMs)}.`,
  );
}
