import type { NodeGroup, VanishedMachine } from '../../../model/capacity/node-group.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated, verbatimStatement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { nodeGroupMemberPhase } from '../../monitor/node-groups.ts';
import type { NodeGroupSettings } from '../../policy/node-settings.ts';
import type { FailedNodeLaunch } from './launch-failures.ts';

/** A group that has ordered no other machine within this time has stopped trying. */
const replacedWithinMs = 10 * minuteMs;
/** This many lost machines, one after another, are a fault however briefly each lived. */
const roundsMin = 3;

/**
 * The failed launches whose machines a controller has deleted, for as long as the group keeps trying. Karpenter and a
 * MachineHealthCheck replace a machine at or before `joinWithin`, so that no present machine is ever late.
 */
export function vanishedLaunches(
  group: NodeGroup,
  settings: NodeGroupSettings,
  inventory: Inventory,
  nowMs: number,
): FailedNodeLaunch[] {
  const { vanished = [], members } = group;
  if (vanished.length === 0) return [];
  const phaseOf = ({ member, atMs }: VanishedMachine) => nodeGroupMemberPhase(member, inventory, settings, atMs);
  const waiting = members.filter((member) => /^(joining|unjoined|failed)$/.test(phaseOf({ member, atMs: nowMs })));
  const untilMs = vanished.at(-1)!.atMs + replacedWithinMs;
  if (nowMs >= untilMs && !waiting.some(({ createdAtMs }) => (createdAtMs ?? nowMs) < untilMs)) return [];
  const attempts = [...waiting, ...vanished.map(({ member }) => member)];
  // A cloud account may have groups of short-lived machines that were never meant to join.
  const isOfCluster = settings.isPlanned || [...members, ...attempts].some((one) => one.nodeId ?? one.providerId);
  const isRepeated = roundsOf(vanished.filter(({ member }) => member.state === 'running')) >= roundsMin;
  return vanished.flatMap((one): FailedNodeLaunch[] => {
    const [phase, { member, atMs }] = [phaseOf(one), one];
    const isReplaced = attempts.some(({ createdAtMs }) => follows(createdAtMs, one));
    if (phase === 'failed' && isReplaced && member.failure)
      return [{ atMs, cause: member.failure.cause, detail: verbatimStatement(member.failure.detail) }];
    // An order that is withdrawn also ends a machine early, but then no other takes its place.
    const wasGivenUp = isRepeated || (isReplaced && atMs - member.createdAtMs! >= settings.joinWithinMs / 2);
    if (phase !== 'unjoined' && !(phase === 'joining' && isOfCluster && wasGivenUp)) return [];
    return [
      {
        atMs,
        cause: 'unjoined',
        detail: templated(phrase('machine {0} was deleted without having joined'), member.id),
      },
    ];
  });
}

/** A deletion is seen up to one poll late, so its replacement may seem to precede it. */
const follows = (createdAtMs: number | null, { member, atMs }: VanishedMachine): boolean =>
  createdAtMs !== null &&
  createdAtMs > Math.max((member.createdAtMs! + atMs) / 2, atMs - 2 * minuteMs) &&
  createdAtMs < atMs + replacedWithinMs;

/** The length of the chain of replacements that ends with the last machine. */
function roundsOf(vanished: readonly VanishedMachine[]): number {
  const chain = vanished.slice(-1);
  for (const one of vanished.slice(0, -1).reverse())
    if (follows(chain.at(-1)!.member.createdAtMs, one)) chain.push(one);
  return chain.length;
}
