import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '../../../agent/ports.ts';
import type { Condition, StatusCause } from '../../../model/conditions/condition.ts';
import type { LogCause } from '../../../model/conditions/user-cause.ts';
import { t } from '../../../model/messages/language.ts';
import type { EarlyWarning } from '../../../model/prediction/warning.ts';
import type { KubernetesApi } from '../../shared/kube-api.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import type { KubeChangeHistory } from '../history/change-history.ts';
import { GoingBackRehearsals } from '../rehearsal/going-back.ts';
import { CustomResourceReader } from './custom-resources.ts';
import { diagnoseKubernetes, kubeDiagnosisWarnings } from './diagnose.ts';
import { DiagnosisGraph } from './graph.ts';
import { ContainerLogReader } from './log-reader.ts';
import { dueLogRequests } from './log-requests.ts';
import { type AwaitedNode, podsAwaitingNodes } from './scale-up/pod-scale-up.ts';
import { ScaleUpReader } from './scale-up/scale-up-reader.ts';
import type { DiagnosisSnapshot } from './snapshot.ts';

export interface KubeDiagnosticianOptions extends Pick<DiagnosisSnapshot, 'cpuPressureOf'> {
  readonly api: KubernetesApi;
  readonly clock: Clock;
  readonly namespaces: readonly string[];
  readonly history: Pick<KubeChangeHistory, 'of'>;
  readonly statusCauses: readonly StatusCause[];
  readonly logCauses?: readonly LogCause[];
}

export interface LogReadBudget {
  readonly reads: number;
  readonly atOnce: number;
}

/** Diagnoses the cluster from the watched objects, plus logs and custom resources. Shared by the daemon and `scan`. */
export class KubeDiagnostician {
  readonly #options: KubeDiagnosticianOptions;
  readonly #objects: SyncedKubeObjects;
  readonly #custom: CustomResourceReader;
  readonly #scaleUp: ScaleUpReader;
  readonly logs: ContainerLogReader;
  readonly goingBack = new GoingBackRehearsals(() => this.#snapshot());
  /** The warnings that the last call of `conditions` found. */
  warnings: readonly EarlyWarning[] = [];
  /** The pods that it excused because a node is starting for them, by UID. */
  awaitedNodes: ReadonlyMap<string, AwaitedNode> = new Map();

  constructor(objects: SyncedKubeObjects, options: KubeDiagnosticianOptions) {
    this.#options = options;
    this.#objects = objects;
    this.#custom = new CustomResourceReader(options.api, options.namespaces);
    this.#scaleUp = new ScaleUpReader(options.api, options.namespaces);
    this.logs = new ContainerLogReader(options.api, options.logCauses);
  }

  /** @returns the number of container logs that still need reading */
  async readLogs({ reads, atOnce }: LogReadBudget, signal: AbortSignal): Promise<number> {
    const due = dueLogRequests(this.graph());
    const failing = due.filter(({ isFailing }) => isFailing);
    const ready = due.filter(({ isFailing }) => !isFailing);
    // They take turns, so that many failing containers use up neither the reads nor the time.
    const alternating = failing.flatMap((request, index) => [request, ...ready.slice(index, index + 1)]);
    const chosen = [...alternating, ...ready.slice(failing.length)].slice(0, reads);
    return due.length - (await this.logs.read(chosen, atOnce, () => this.#options.clock.nowMs(), signal));
  }

  get customResources() {
    return this.#custom.objects;
  }

  readCustomResources(signal: AbortSignal): Promise<void> {
    return this.#custom.read(this.#options.clock.nowMs(), signal);
  }

  /** @returns whether what the node autoscalers do has changed */
  async readScaleUps(signal: AbortSignal): Promise<boolean> {
    const before = this.#scaleUp.activity;
    await this.#scaleUp.read(this.#objects, this.#options.clock.nowMs(), signal);
    return !isDeepStrictEqual(before, this.#scaleUp.activity);
  }

  conditions(): Condition[] {
    const graph = this.graph();
    this.warnings = [...kubeDiagnosisWarnings(graph), ...forbiddenKindWarnings(this.#custom.forbidden)];
    this.awaitedNodes = podsAwaitingNodes(graph);
    return diagnoseKubernetes(graph);
  }

  graph(): DiagnosisGraph {
    return new DiagnosisGraph(this.#snapshot());
  }

  #snapshot(): DiagnosisSnapshot {
    const { clock, history, statusCauses } = this.#options;
    return {
      objects: this.#objects,
      custom: this.#custom.objects,
      scaleUp: this.#scaleUp.activity,
      statusCauses,
      cpuPressureOf: this.#options.cpuPressureOf,
      logsOf: (owner) => this.logs.of(owner),
      changesOf: (object) => history.of(object),
      nowMs: clock.nowMs(),
    };
  }
}

function forbiddenKindWarnings(kinds: readonly string[]): EarlyWarning[] {
  if (kinds.length === 0) return [];
  const detail = t`listing ${kinds.join(', ')} is forbidden, so their failures go unnoticed; grant \`list\`, or add the group to the chart’s \`statusGroups\``;
  return [{ kind: 'unusable', about: 'operator status', detail }];
}
