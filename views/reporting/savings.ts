import { type CapacityHistory, summarizeServerlessWarmUps } from '../../agent/knowledge/capacity-history.ts';
import type { Decision, Knowledge } from '../../agent/knowledge/knowledge.ts';
import { type CapacityTally, mergeCapacityTallies } from '../../model/capacity/capacity.ts';
import { addCosts, type Cost, scaleCost } from '../../model/capacity/cost.ts';
import { entityKey } from '../../model/entity.ts';
import { formatCost } from '../../model/messages/en/capacity.ts';
import { formatApproximateNumber } from '../../model/messages/en/numbers.ts';
import { formatWarmUps } from '../../model/messages/en/serverless.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { isCapacityPlan } from '../../model/plan.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { countedText, durationText, formatAction } from '../../model/text.ts';
import { hourMs } from '../../model/time.ts';
import type { AnswerRow } from '../answers/answer-parts.ts';

const hoursText = (ms: number) => formatApproximateNumber(Math.abs(ms) / hourMs);
const timeText = (ms: number) => (ms === 0 ? t`for 0 min` : t`for ${durationText(ms)}`);

interface CapacityAccount extends CapacityHistory {
  readonly sum: CapacityTally;
  /** Number of planned scaling changes that succeeded. */
  readonly changes: number;
}

/**
 * What capacity planning saved, its cost in SLO time, and further possible savings. Empty if no capacity is planned.
 */
export function capacitySavings(
  knowledge: Knowledge,
  fromMs: number,
  nowMs: number,
): { answer: string; parts: Record<string, AnswerRow[]> } {
  const decided = [...knowledge.decisions.values()].filter(({ plan }) => isCapacityPlan(plan) && plan.atMs >= fromMs);
  const done = decided.filter(({ outcome }) => outcome?.result === 'succeeded');
  const accounts = [...knowledge.capacity].flatMap(([key, { last, hours: all }]): CapacityAccount[] => {
    const hours = all.filter((hour) => hour.fromMs >= fromMs && hour.forMs > 0);
    const changes = done.filter(
      ({ plan }) => entityKey(plan.cause.entity) === key && plan.playbook !== 'capacity-resize',
    ).length;
    return hours.length === 0 ? [] : [{ last, hours, sum: hours.reduce(mergeCapacityTallies), changes }];
  });
  const {
    nodes = [],
    groups = [],
    scaled = [],
    watched = [],
    serverless = [],
  } = Object.groupBy(accounts, ({ last, changes }) =>
    last.nodeGroup !== undefined
      ? 'groups'
      : last.status === null
        ? 'nodes'
        : last.status.serverless
          ? 'serverless'
          : changes > 0
            ? 'scaled'
            : 'watched',
  );
  const isChanged = ({ last, changes }: CapacityAccount) => changes > 0 || last.nodeGroup!.acts;
  const resized = done.filter(({ plan }) => plan.playbook === 'capacity-resize');
  const refused = new Map(decided.map((one) => [entityKey(one.plan.cause.entity), one]))
    .values()
    .filter(({ verdict }) => verdict?.effect === 'deny');
  return {
    answer: answerOf(nodes, scaled, groups.filter(isChanged)),
    parts: {
      [phrase('Savings from capacity planning, and their cost in SLO time')]: [
        ...scaled.map(scaledRow),
        ...nodes.map(nodesRow),
        ...groups.filter(isChanged).map(groupRow),
        ...resized.map((one) => resizedRow(one, nowMs)),
      ],
      [phrase('Cold starts avoided, and their idle cost')]: serverless.flatMap(warmUpRows),
      [phrase('Recommended capacity compared with actual capacity')]: [
        ...watched.map(watchedRow),
        ...groups.filter((one) => !isChanged(one)).map(watchedGroupRow),
      ],
      [phrase('Cost of the nodes that the agent ordered')]: groups.flatMap(boughtRows),
      [phrase('Unused nodes')]: groups.flatMap(({ last }) =>
        last.nodeGroup!.unused.map((one) => ({ lead: last.entity.id, text: renderStatement(one) })),
      ),
      [phrase('Further savings and their risk')]: [
        ...[...scaled, ...watched].flatMap(otherCovers),
        ...refused.map(refusedRow),
      ],
    },
  };
}

/** Adds up the instance time that `msOf` returns for each hour, and the cost of that time at each hour's price. */
function priced(
  { hours }: CapacityAccount,
  msOf: (hour: CapacityTally) => number,
): { readonly ms: number; readonly cost: Cost } {
  return {
    ms: hours.reduce((sum, hour) => sum + msOf(hour), 0),
    cost: hours.map((hour) => scaleCost(hour.memberHour, msOf(hour) / hourMs)).reduce(addCosts),
  };
}

/**
 * The instance or node time that capacity planning saved. It is measured against never powering nodes down, or against
 * always running the week's peak count.
 */
const savedBy = (account: CapacityAccount) =>
  priced(account, ({ would, forMs, had }) => (would.awake?.memberMs ?? account.sum.membersMax * forMs) - had.memberMs);

/**
 * The savings sentence of the report's headline. It gives node savings if there are any, or else instance savings.
 * Adding both would count the same saving twice.
 */
function answerOf(
  nodes: readonly CapacityAccount[],
  scaled: readonly CapacityAccount[],
  groups: readonly CapacityAccount[],
): string {
  const byNodes = [...nodes, ...groups].map(savedBy).filter(({ ms }) => ms > 0);
  const [saved, unit] = byNodes.length > 0 ? [byNodes, t`node-hours`] : [scaled.map(savedBy), t`member-hours`];
  if (saved.length === 0) return '';
  const cost = saved.map((one) => one.cost).reduce(addCosts);
  const amount =
    (cost.money ?? cost.kWh) === null
      ? `${hoursText(saved.reduce((sum, { ms }) => sum + ms, 0))} ${unit}`
      : formatCost({ ...cost, carbonGrams: null }).replace(', ', t` and `);
  return byNodes.length > 0 && groups.length === 0 ? t` Parking saved ${amount}.` : t` Scaling saved ${amount}.`;
}

function scaledRow(account: CapacityAccount): AnswerRow {
  const { last, sum, changes } = account;
  const { ms, cost } = savedBy(account);
  const by = `${countedText(changes, 'planned change')}${last.status?.hasAutoscaler ? t` and its autoscaler` : ''}`;
  const saved = t`${by} saved ${hoursText(ms)} member-hours (${formatCost(cost)}) compared with a fixed count of ${sum.membersMax}, its peak.`;
  return {
    lead: last.entity.id,
    text: t`${saved} Under-provisioned ${timeText(sum.had.shortMs)}; an SLO was missed ${timeText(sum.sloLostMs)}, whatever the cause.`,
  };
}

/**
 * The report row for a serverless service: its cold starts, and the pre-warming that the agent did or only recommended.
 */
function warmUpRows({ last: { entity, status }, hours }: CapacityAccount): AnswerRow[] {
  const account = summarizeServerlessWarmUps(hours);
  if (account === null) return [];
  const { coldStarts, forMs, had, would } = account;
  const parts = [
    t`cold starts in ${durationText(forMs)}: ${coldStarts}`,
    ...(status!.acts || had.idleMs > 0 ? [formatWarmUps(had, had.idleCost)] : []),
    ...(!status!.acts || would.idleMs > 0 ? [t`if followed, ${formatWarmUps(would, would.idleCost)}`] : []),
  ];
  return [{ lead: entity.id, text: parts.join('; '), command: `homeostat forecast ${shellQuote(entity.id)}` }];
}

function nodesRow(account: CapacityAccount): AnswerRow {
  const { ms, cost } = savedBy(account);
  return { lead: t`Nodes`, text: t`${hoursText(ms)} node-hours parked (${formatCost(cost)}).` };
}

function groupRow(account: CapacityAccount): AnswerRow {
  const { last, sum } = account;
  const { ms, cost } = savedBy(account);
  const saved = t`${hoursText(ms)} node-hours saved (${formatCost(cost)}) compared with a fixed count of ${sum.membersMax}, its peak.`;
  return { lead: last.entity.id, text: t`${saved} Instances waited for a node ${timeText(sum.had.shortMs)}.` };
}

function boughtRows({ last, sum: { bought } }: CapacityAccount): AnswerRow[] {
  if (bought === undefined) return [];
  const [nodes, cores, gib] = [bought.nodeHours, bought.coreHours, bought.gibHours].map(formatApproximateNumber);
  const all = t`${nodes!} node-hours, ${cores!} core-hours and ${gib!} GiB-hours (${formatCost(bought.cost)}).`;
  const idle = bought.idleCost.money ? t` Of that, while they ran nothing: ${formatCost(bought.idleCost)}.` : '';
  return [{ lead: last.entity.id, text: all + idle }];
}

function watchedGroupRow(account: CapacityAccount): AnswerRow {
  const { last, sum } = account;
  const { cost } = priced(account, ({ would, had }) => (would.planned ?? had).memberMs - had.memberMs);
  const [had, planned] = [sum.had, sum.would.planned ?? sum.had].map(({ memberMs }) => hoursText(memberMs));
  return {
    lead: last.entity.id,
    text: t`${had!} node-hours; the plan would have used ${planned!} (${formatCost(cost, 'exceptZero')}).`,
    command: `homeostat forecast ${shellQuote(last.entity.id)}`,
  };
}

function resizedRow({ id, plan }: Decision, nowMs: number): AnswerRow {
  const since = scaleCost(plan.costPerHour!, (nowMs - plan.atMs) / hourMs);
  return {
    lead: plan.cause.entity.id,
    text: t`Resource limits changed; cost difference since then: ${formatCost(since, 'exceptZero')}.`,
    evidence: [id],
  };
}

function watchedRow(account: CapacityAccount): AnswerRow {
  const {
    last: { entity, status },
    sum,
  } = account;
  const had = t`${hoursText(sum.had.memberMs)} member-hours${status!.hasAutoscaler ? t` by its autoscaler` : ''} in ${durationText(sum.forMs)}`;
  const text = isMeasured(account)
    ? t`${had}, under-provisioned ${timeText(sum.had.shortMs)}. As recommended: ${trialText(account, status!.cover)}`
    : t`${had}. The capacity per member is unknown, so no comparison is possible.`;
  return { lead: entity.id, text, command: `homeostat forecast ${shellQuote(entity.id)}` };
}

const isMeasured = ({ last }: CapacityAccount): boolean => last.status?.model.perMember != null;

/**
 * Report rows that show what the workload would have cost with more or less safety margin (the `cover` setting),
 * cheapest first. Settings that would have made no difference are omitted.
 */
function otherCovers(account: CapacityAccount): AnswerRow[] {
  const {
    last: { entity, status },
    sum: { would, had },
  } = account;
  if (!isMeasured(account)) return [];
  const rows = Object.keys(would)
    .filter((cover) => cover !== status!.cover && would[cover]!.memberMs !== (would[status!.cover] ?? had).memberMs)
    .sort()
    .map((cover) => ({ lead: entity.id, text: t`With cover ${cover}: ${trialText(account, cover)}` }));
  return rows.length > 0
    ? rows
    : [{ lead: entity.id, text: t`No other \`cover\` setting would have changed its replica count.` }];
}

function trialText(account: CapacityAccount, cover: string): string {
  const { ms, cost } = priced(account, ({ would, had }) => (would[cover] ?? had).memberMs - had.memberMs);
  const { shortMs } = account.sum.would[cover] ?? account.sum.had;
  return t`${ms > 0 ? t`${hoursText(ms)} member-hours more` : t`${hoursText(ms)} member-hours fewer`} (${formatCost(cost, 'exceptZero')}), and under-provisioned ${timeText(shortMs)}.`;
}

function refusedRow({ id, plan, verdict }: Decision): AnswerRow {
  const cost = plan.costPerHour === undefined ? '' : t` Cost per hour: ${formatCost(plan.costPerHour, 'exceptZero')}.`;
  return {
    lead: plan.cause.entity.id,
    text: t`${formatAction(plan.steps[0]!.action)} was held back by ${verdict!.rule}.${cost}`,
    command: `homeostat why ${id}`,
  };
}
