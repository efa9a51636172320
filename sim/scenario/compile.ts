import { parseDurationMs } from '../../config/units.ts';
import { type ActionName, actionCatalogue } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { FaultName } from '../../model/incident.ts';
import type { LoadSpec } from '../cluster/load.ts';
import type { ClusterSpec } from '../cluster/spec.ts';
import { faultKindOf } from '../faults/catalogue.ts';
import type { Fault } from '../faults/fault.ts';
import { type PresetName, presets } from '../presets/presets.ts';
import { compileCluster } from './cluster-file.ts';
import { findEntity, idsOf } from './entities.ts';
import type { ScenarioFile } from './file.ts';
import { readParams } from './read-params.ts';
import { readRecording, type ScenarioSurroundings } from './recording.ts';

/** A scenario in base units; times are ms since the start of the run. */
export interface Scenario {
  readonly name: string;
  readonly about: string;
  readonly durationMs: number;
  readonly cluster: ClusterSpec;
  readonly load: LoadSpec;
  readonly faults: readonly Fault[];
  readonly expect: {
    /** Empty in a no-fault control. */
    readonly causes: readonly { readonly kind: FaultName; readonly entity: EntityRef }[];
    /** Actions that count as harm. */
    readonly never: readonly {
      readonly action: ActionName;
      readonly target: string | null;
      readonly to: number | null;
    }[];
  };
  /** Absent: the collector's defaults. */
  readonly scrapeIntervalMs?: number;
  readonly people: readonly { readonly afterMs: number; readonly answer: 'approve' | 'deny' }[];
}

function clusterOf(file: ScenarioFile['cluster']): ClusterSpec {
  return 'preset' in file ? presets[file.preset as PresetName]() : compileCluster(file);
}

/** Base units, defaults and references of a file without mistakes. */
export function compileScenario(file: ScenarioFile, surroundings: ScenarioSurroundings): Scenario {
  const cluster = clusterOf(file.cluster);
  const ids = idsOf(cluster);
  const entityOf = (kind: Fault['kind'], text: string) => findEntity(ids, text, faultKindOf(kind).targets)!;
  return {
    name: file.name,
    about: file.about ?? '',
    durationMs: parseDurationMs(file.duration)!,
    cluster,
    load: compileLoad(file, surroundings),
    faults: file.faults.map(({ at, kind, target, lasts, ...given }, index) => ({
      id: `F-${index + 1}`,
      kind,
      target: entityOf(kind, target),
      atMs: parseDurationMs(at)!,
      lastsMs: lasts === undefined ? null : parseDurationMs(lasts),
      params: readParams(faultKindOf(kind), given).params,
    })),
    expect: {
      causes: file.expect.causes.map(({ kind, entity }) => ({ kind, entity: entityOf(kind, entity) })),
      never: file.expect.never.map(({ action, target, to }) => ({
        action,
        target: target === undefined ? null : findEntity(ids, target, [actionCatalogue[action].targetKind])!.id,
        to: to ?? null,
      })),
    },
    ...(file.scrapeInterval !== undefined && { scrapeIntervalMs: parseDurationMs(file.scrapeInterval)! }),
    people: file.people.map((person) => ({ afterMs: parseDurationMs(person.after)!, answer: person.answer })),
  };
}

function compileLoad({ load }: ScenarioFile, surroundings: ScenarioSurroundings): LoadSpec {
  const { pattern, peak, step } = load;
  if (pattern !== 'replay') return { pattern, peak, recorded: null };
  const values = readRecording(load, surroundings);
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const stepMs = parseDurationMs(step ?? '1m')!;
  return { pattern, peak, recorded: { factors: values.map((value) => value / mean), stepMs } };
}
