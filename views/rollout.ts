import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { lastRollout } from '../agent/knowledge/rollouts.ts';
import type { DecisionId } from '../model/entity.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import {
  isRebootPlanned,
  type PatchAnswer,
  type Rollout,
  type RolloutHost,
  type RolloutHostState,
  type RolloutId,
  type RolloutState,
} from '../model/patching/rollout.ts';

export interface RolloutHostView
  extends Rendered<Omit<RolloutHost, 'nodeId' | 'zoneId' | 'watched' | 'beganAtMs' | 'attempts' | 'baseline'>> {
  readonly host: string;
  readonly zone: string;
  readonly reboots: boolean;
  /** When the observation period after patching this host ends, Unix ms. Null outside that period. */
  readonly soakEndsAtMs: number | null;
}

/** The plan and progress of a patch rollout, for every front end. */
export interface RolloutView {
  readonly id: RolloutId;
  readonly state: RolloutState;
  /** What the rollout is doing or waiting for, or how it ended. */
  readonly why: string;
  readonly planHash: string;
  readonly plannedAtMs: number;
  readonly startAtMs: number | null;
  /** Why this start time was chosen. */
  readonly timing: string;
  readonly startedBy: string | null;
  readonly endedAtMs: number | null;
  /** Id of the decision through which an operator approves this rollout; null if there is none. */
  readonly approvalId: DecisionId | null;
  readonly badVersions: readonly string[];
  /**
   * Id of an earlier rollout that was rolled back. Set if this rollout retries just one of its updates, to find out
   * which one was harmful.
   */
  readonly suspectOf?: RolloutId;
  readonly waves: number;
  /** The number of hosts in each state that has any. */
  readonly counts: Readonly<Partial<Record<RolloutHostState, number>>>;
  /** In the order in which they are patched. */
  readonly hosts: readonly RolloutHostView[];
}

export function rolloutView(rollout: Rollout | Rendered<Rollout>): RolloutView {
  const { type, atMs, ignoresWindow, soakMs, startedBy, hosts, ...head } = rollout;
  const byState = Map.groupBy(
    hosts.map(({ state }) => state),
    (state) => state,
  );
  return renderForDisplay({
    ...head,
    startedBy: startedBy?.id ?? null,
    waves: new Set(hosts.map(({ wave }) => wave)).size,
    counts: Object.fromEntries([...byState].map(([state, { length }]) => [state, length])),
    hosts: hosts.map(({ nodeId, zoneId, watched, beganAtMs, attempts, baseline, ...host }) => ({
      host: nodeId,
      zone: zoneId,
      ...host,
      reboots: isRebootPlanned(host),
      soakEndsAtMs: host.state === 'soaking' ? host.sinceMs + soakMs : null,
    })),
  });
}

const shownAfterEndMs = 24 * 3_600_000;

/**
 * The patch rollout that is active or ended in the last day. A stopped rollout needs an operator, so it stays visible
 * until the next one.
 */
export function currentRolloutView(knowledge: Knowledge, nowMs: number): RolloutView | null {
  const last = lastRollout(knowledge);
  if (last === null || last.state === 'superseded') return null;
  const isShown = last.state === 'stopped' || nowMs - (last.endedAtMs ?? nowMs) < shownAfterEndMs;
  return isShown ? rolloutView(last) : null;
}

/** The most recent rollout, however long ago it ended. */
export function lastRolloutView(knowledge: Knowledge): RolloutView | null {
  const last = lastRollout(knowledge);
  return last && rolloutView(last);
}

export interface PatchAnswerView extends Rendered<Omit<PatchAnswer, 'rollout'>> {
  readonly message: string;
  /** The decision to approve; null unless the rollout is waiting for approval. */
  readonly decisionId: DecisionId | null;
  readonly rollout: RolloutView | null;
}

export function rolloutCommandResultView(
  { effect, rollout, ...left }: Rendered<PatchAnswer>,
  message: string,
): PatchAnswerView {
  const decisionId = rollout?.state === 'waiting-approval' ? rollout.approvalId : null;
  return { effect, message, decisionId, rollout: rollout && rolloutView(rollout), ...left };
}
