import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { stageConditionTypes } from '../../../model/pipeline/condition-types.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { minuteMs } from '../../../model/time.ts';
import { stageRefKey } from '../../monitor/pipeline/link-stages.ts';
import type { Pipeline } from '../../monitor/pipeline/pipeline.ts';
import { periodMsOf, usualPauseMs } from '../../monitor/pipeline/schedule.ts';
import { type StageNode, stagesFrom } from '../../monitor/pipeline/stage-node.ts';
import { isCalendarKnown, isSideTopic, type StageVerdict, verdictOf } from '../../monitor/pipeline/verdict.ts';
import { type CurrentCondition, currentCondition } from '../detectors/conditions.ts';
import { isDry, isEngineFault, isLossSignal } from './stage-signals.ts';

const starvedPerFaultMax = 10;
const conditionsMax = 200;
/** On the agent's first evening, hundreds of topics may fall silent. */
const tentativeMax = 20;
/** A fault with which a stage kept delivering for longer does not say why it has stopped. */
const reasonAgeMsMax = 600_000;

/** The conditions that follow from the flows. They are computed again only after a new snapshot. */
export class StageConditions {
  readonly #last = new Map<TrustLevel, { readonly revision: number; readonly found: readonly CurrentCondition[] }>();

  find(pipeline: Pipeline, trust: TrustLevel, raised: () => readonly Signal[]): readonly CurrentCondition[] {
    const last = this.#last.get(trust);
    if (last?.revision === pipeline.revision) return last.found;
    const found = findStageConditions(pipeline, trust, raised);
    this.#last.set(trust, { revision: pipeline.revision, found });
    return found;
  }
}

function findStageConditions(pipeline: Pipeline, trust: TrustLevel, raised: () => readonly Signal[]) {
  const verdicts = new Map<StageNode, StageVerdict>();
  for (const node of pipeline.nodes) {
    const verdict = node.trust === trust ? verdictOf(node) : null;
    if (verdict !== null) verdicts.set(node, verdict);
  }
  if (verdicts.size === 0) return [];
  const explained = new Set(
    raised()
      .filter(isEngineFault)
      .flatMap(({ entity, sinceMs }) => {
        const node = pipeline.nodeOf(entity);
        return node !== undefined && sinceMs >= (node.delivery.movedAtMs ?? 0) - reasonAgeMsMax ? node : [];
      }),
  );
  // A connector's errors are the records that it drops, which have an incident already.
  const losing = new Set(
    raised()
      .filter(isLossSignal)
      .map(({ entity }) => pipeline.nodeOf(entity)),
  );
  const found = [...verdicts.keys()].filter((node) => {
    const verdict = verdicts.get(node);
    if (verdict === 'failing' && node.stage.kind === 'connector' && losing.has(node)) return false;
    return verdict !== 'starved' && !explained.has(node) && (verdict === 'failing' || !node.stage.reportsStalls);
  });
  const sources = pipeline.nodes.filter((node) => node.upstream.length === 0 && node.stage.state === 'running');
  const loner = loneSilentConnector(sources, verdicts);
  const isTentative = (node: StageNode) => node !== loner && mayBeResting(node, verdicts.get(node)!);
  const { sure = [], unsure = [] } = Object.groupBy(found, (node) => (isTentative(node) ? 'unsure' : 'sure'));
  const faults = [...sure, ...unsure.slice(0, tentativeMax)];
  const starved = [...faults.slice(0, conditionsMax), ...explained].filter(isDry).flatMap((fault) =>
    stagesFrom(fault, 'downstream', isDry)
      .filter((node) => verdicts.get(node) === 'starved')
      .slice(0, starvedPerFaultMax),
  );
  faults.sort((a, b) => Number(a.isStore) - Number(b.isStore));
  return [...new Set([...faults, ...starved])].slice(0, conditionsMax).map((node) => {
    const verdict = verdicts.get(node)!;
    return currentCondition(conditionOf(node, verdict, isTentative(node)), stageConditionTypes[verdict], node.source);
  });
}

/** Nothing shows that the table or file behind a source connector has new data. */
const isIdleSource = ({ stage, upstream, input, hasBacklog }: StageNode, verdict: StageVerdict) =>
  verdict === 'stalled' && stage.kind === 'connector' && upstream.length === 0 && !input.isFlowing && !hasBacklog;

const mayBeResting = (node: StageNode, verdict: StageVerdict) =>
  (verdict === 'silent' || node.stage.kind === 'producer' || isIdleSource(node, verdict)) && !isCalendarKnown(node);

/** Sources do not all come to rest in the same minute. */
const aloneMsMin = 15 * minuteMs;

/** A night quiets more than one source. A connector that alone stays silent, while others deliver, is taken for stuck. */
function loneSilentConnector(
  sources: readonly StageNode[],
  verdicts: ReadonlyMap<StageNode, StageVerdict>,
): StageNode | undefined {
  const [silent, another] = sources.filter((node) => verdicts.has(node) && isDry(node));
  if (silent?.stage.kind !== 'connector' || another !== undefined) return undefined;
  const laterMs = silent.delivery.quietSinceMs + aloneMsMin;
  return sources.some((node) => !isSideTopic(node) && (node.delivery.movedAtMs ?? 0) >= laterMs) ? silent : undefined;
}

function conditionOf(node: StageNode, verdict: StageVerdict, isTentative: boolean): Condition {
  const { stage, delivery, errorShare: share, usualErrorShare: usual } = node;
  const name = stageRefKey(stage);
  const common = {
    type: stageConditionTypes[verdict].id,
    key: `${verdict === 'starved' ? 'starved' : 'stage'}/${stage.kind}/${stage.entity.id}`,
    entity: stage.entity,
    explains: [],
    object: { kind: stage.kind, namespace: null, name: stage.name },
    reason: null,
    // Below that of an engine's own condition, which knows the reason.
    confidence: 0.7,
  };
  const quiet = { stage: name, sinceMs: delivery.quietSinceMs };
  if (verdict === 'starved')
    return { ...common, summary: statement('stage-starved', quiet), evidence: [], advisory: true };
  return {
    ...common,
    summary:
      verdict === 'failing'
        ? statement('stage-errors', { stage: name, share, usual })
        : statement(node.isStore || verdict === 'silent' ? 'stage-silent' : 'stage-stalled', quiet),
    evidence: [...evidenceOf(node), ...(isTentative ? [templated(tentative)] : [])],
    fix: { text: templated(adviceFor(node, verdict)) },
    ...(isTentative && { advisory: true, severity: 4 }),
  };
}

const tentative = phrase('Not paged: this may be its first night or weekend. A freshness SLO pages from the start');

function evidenceOf(node: StageNode): Statement[] {
  const { stage, delivery, input } = node;
  const { schedule, usualPerS, quietSinceMs } = delivery;
  const rhythm = { periodMs: periodMsOf(schedule), pauseMs: usualPauseMs(schedule, quietSinceMs) };
  const keyOf = (one: StageNode) => stageRefKey(one.stage);
  const flowing = node.feeders().filter((one) => !isDry(one));
  const starving = isDry(node) ? stagesFrom(node, 'downstream', isDry) : [];
  const backlog = stage.backlog || node.upstream.reduce((sum, one) => sum + (one.stage.backlog ?? 0), 0);
  return [
    usualPerS !== null && statement('stage-usual', { perS: usualPerS, ...rhythm }),
    input.isFlowing && templated(phrase('It still reads records')),
    flowing.length > 0 && templated(phrase('Still flowing upstream: {0}'), formatFirstNames(flowing.map(keyOf))),
    backlog > 0 && !node.isStore && templated(phrase('Backlog before it: {0} records'), backlog),
    starving.length > 0 && templated(phrase('Without input downstream: {0}'), formatFirstNames(starving.map(keyOf))),
  ].filter((line) => line !== false);
}

function adviceFor({ input, upstream }: StageNode, verdict: StageVerdict): string {
  if (verdict === 'failing') return phrase('Check its log and its dead letter queue for the records that fail');
  if (verdict === 'missed') return phrase('Check the scheduler that starts its runs, and the log of the last run');
  if (verdict === 'silent')
    return phrase('Check that its producers run and can write. If they stopped on purpose, accept this incident');
  if (input.isFlowing)
    return phrase('The engine reports no reason. Check its filters, windows and error handling, and the input format');
  return upstream.length === 0
    ? phrase('The engine reports no reason. Check that the file, table or service that it reads still gets new data')
    : phrase('The engine reports no reason. Check the system that it writes to, and take a thread dump');
}
