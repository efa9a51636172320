import type { ContainerInspectInfo } from 'dockerode';
import { minuteMs } from '../../../model/time.ts';
import { changeHistoryLimits } from '../../shared/change-sets.ts';
import { composeServiceOf, dockerComposeLabels, parseDockerTimeMs } from '../container.ts';
import type { KeptContainer } from './settings.ts';

/*
 * Nothing names a run of `compose up`. But it creates all its containers before it starts any, however slow it is, and
 * the next run begins after that, however soon.
 */

export type SeenContainer = KeptContainer & Partial<Pick<ContainerInspectInfo, 'State' | 'RestartCount'>>;

/** When Compose created a container, and when it first tried to start it. By the engine's clock. */
export interface ComposeStep {
  readonly project: string;
  readonly containerId: string;
  readonly createdAtMs: number;
  readonly startedAtMs: number | null;
}

/** A run that has started nothing for this long was given up. */
const runMsMax = 15 * minuteMs;

export function composeStepOf(container: SeenContainer, nowMs: number): ComposeStep | undefined {
  const { Id, Config, Created, State, RestartCount } = container;
  const { [dockerComposeLabels.project]: project, [dockerComposeLabels.version]: version } = Config.Labels;
  if (project === undefined || composeServiceOf(Config.Labels) === null) return undefined;
  const createdAtMs = Date.parse(Created);
  const step = { project, containerId: Id, createdAtMs };
  const assumedMs = createdAtMs + changeHistoryLimits.setGapMs;
  // Compose 1 starts each service before it creates the next.
  if (version?.startsWith('1.')) return { ...step, startedAtMs: assumedMs };
  const startedAtMs = State ? parseDockerTimeMs(State.StartedAt) : null;
  // The engine keeps neither the time of a failed start, nor that of the first of several.
  const isLost = State?.Error || RestartCount;
  return { ...step, startedAtMs: isLost ? Math.min(startedAtMs ?? nowMs, assumedMs) : startedAtMs };
}

interface RunMember {
  readonly setId: string;
  readonly step?: ComposeStep | undefined;
}

/** The change set of the run to which a step belongs; undefined if it is the first of its run. */
export function setIdOfRun(step: ComposeStep, recorded: readonly RunMember[]): string | undefined {
  const ofProject = recorded.filter((member) => member.step?.project === step.project);
  for (const [setId, members] of Map.groupBy(ofProject, (member) => member.setId)) {
    const steps = members.flatMap((member) => member.step ?? []);
    if (steps.some(({ containerId }) => containerId === step.containerId)) return setId;
    const all = [...steps, step];
    const firstStartMs = Math.min(...all.map(({ createdAtMs, startedAtMs }) => startedAtMs ?? createdAtMs + runMsMax));
    if (all.every(({ createdAtMs }) => createdAtMs < firstStartMs)) return setId;
  }
  return undefined;
}
