import { parseDurationMs } from '../../config/units.ts';
import { type ActionName, actionEntryOf } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { FaultName } from '../../model/incident.ts';
import { sum } from '../../model/statistics.ts';
import type { LoadSpec } from '../cluster/load.ts';
import type { ClusterSpec } from '../cluster/spec.ts';
import { faultKindOf } from '../faults/catalogue.ts';
import type { Fault } from '../faults/fault.ts';
import { clusterPresets, type PresetName } from '../presets/presets.ts';
import { compileClusterDefinition } from './cluster-file.ts';
import { entityIdsOfClusterSpec, findScenarioEntity } from './entities.ts';
import type { ScenarioFile } from './file.ts';
import { readFaultParams } from './read-params.ts';
import { readRecordedLoad, type ScenarioFileAccess } from './recording.ts';

/** A scenario in base units; times are ms since the start of the run. */
export interface Scenario
  extends Readonly<Pick<ScenarioFile, 'actions' | 'commands' | 'assumed' | 'unmodelled' | 'measured'>> {
  readonly name: string;
  readonly about: string;
  readonly generatorVersion?: number;
  /** Unix time at which every run of it begins, if the time of day matters. */
  readonly startMs?: number;
  readonly durationMs: number;
  readonly cluster: ClusterSpec;
  readonly load: LoadSpec;
  readonly faults: readonly Fault[];
  readonly expect: {
    /** The causes that the agent should diagnose. Empty in a control scenario without faults. */
    readonly causes: readonly { readonly kind: FaultName; readonly entity: EntityRef }[];
    /** Actions that count as harm. */
    readonly never: readonly {
      readonly action: ActionName;
      readonly target: string | null;
      readonly to: number | null;
    }[];
  };
  /** Interval between metric samples, in ms. If absent, the collector's defaults apply. */
  readonly scrapeIntervalMs?: number;
  /** If absent, the engine reports the metrics. */
  readonly metrics?: 'engine' | 'queried';
  readonly people: readonly { readonly afterMs: number; readonly answer: 'approve' | 'deny' }[];
}

function clusterOf(file: ScenarioFile['cluster']): ClusterSpec {
  return 'preset' in file ? clusterPresets[file.preset as PresetName]() : compileClusterDefinition(file);
}

function withRetention(cluster: ClusterSpec, retention: string | undefined): ClusterSpec {
  if (retention === undefined) return cluster;
  return { ...cluster, queues: cluster.queues.map((one) => ({ ...one, retentionMs: parseDurationMs(retention)! })) };
}

/** Compiles a valid scenario file: converts units, applies defaults and resolves references. */
export function compileScenario(file: ScenarioFile, files: ScenarioFileAccess): Scenario {
  const cluster = withRetention(clusterOf(file.cluster), file.retention);
  const ids = entityIdsOfClusterSpec(cluster);
  const entityOf = (kind: Fault['kind'], text: string) => findScenarioEntity(ids, text, faultKindOf(kind).targets)!;
  return {
    name: file.name,
    about: file.about ?? '',
    ...(file.generatorVersion !== undefined && { generatorVersion: file.generatorVersion }),
    durationMs: parseDurationMs(file.duration)!,
    cluster,
    load: compileLoad(file, files),
    faults: file.faults.map(({ at, kind, target, lasts, ...given }, index) => ({
      id: `F-${index + 1}`,
      kind,
      target: entityOf(kind, target),
      atMs: parseDurationMs(at)!,
      lastsMs: lasts === undefined ? null : parseDurationMs(lasts),
      params: readFaultParams(faultKindOf(kind), given).params,
    })),
    expect: {
      causes: file.expect.causes.map(({ kind, entity }) => ({ kind, entity: entityOf(kind, entity) })),
      never: file.expect.never.map(({ action, target, to }) => ({
        action,
        target: target === undefined ? null : findScenarioEntity(ids, target, [actionEntryOf(action).targetKind])!.id,
        to: to ?? null,
      })),
    },
    ...(file.scrapeInterval !== undefined && { scrapeIntervalMs: parseDurationMs(file.scrapeInterval)! }),
    ...(file.metrics !== undefined && { metrics: file.metrics }),
    ...(file.actions && { actions: file.actions }),
    ...(file.commands && { commands: file.commands }),
    ...(file.assumed && { assumed: file.assumed }),
    ...(file.unmodelled && { unmodelled: file.unmodelled }),
    ...(file.measured && { measured: file.measured }),
    people: file.people.map((approver) => ({ afterMs: parseDurationMs(approver.after)!, answer: approver.answer })),
  };
}

function compileLoad({ load }: ScenarioFile, files: ScenarioFileAccess): LoadSpec {
  const { pattern, peak, step } = load;
  if (pattern !== 'replay') return { pattern, peak, recorded: null };
  const values = readRecordedLoad(load, files);
  const mean = sum(values) / values.length;
  const stepMs = parseDurationMs(step ?? '1m')!;
  return { pattern, peak, recorded: { factors: values.map((value) => value / mean), stepMs } };
}
