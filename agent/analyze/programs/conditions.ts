import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import type { WorkCounts } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import { workloadsNamedIn } from '../../monitor/counter-subjects.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import type { ProgramRule } from '../../monitor/logs/program-logs.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { topologyOf } from '../../monitor/topology.ts';
import type { CurrentCondition } from '../detectors/conditions.ts';
import { suppliersOf } from '../services/pools.ts';
import type { ServiceScope } from '../services/readings.ts';
import { calleesOf, sendersOf, servicesBehind } from '../services/service-graph.ts';
import { isActivityStall, isServiceSymptom } from '../services/symptoms.ts';
import {
  describeErrors,
  describeFailedAnswers,
  describeFault,
  followsChange,
  onsetMsOf,
  type ProgramFault,
  reachOf,
} from './describe.ts';
import { lastingFailures } from './failed-answers.ts';
import { findFillingTemplates } from './filling-templates.ts';
import { countDenseRunsAsLasting, currentSightings, settledAtMs } from './sightings.ts';

/** What a log showed this long before a symptom is too usual to explain it. */
const explainsWithinMs = 10 * minuteMs;
const aftermathMs = 10_000;

/** A scan cannot wait. In a workload that started this recently, as after a deploy, errors need to last only so long. */
const afterStart = { withinMs: 3 * minuteMs, lastMs: 30_000 };

const isFreshlyStarted = (scope: ServiceScope, workloadId: string): boolean =>
  scope.nowMs - settledAtMs(scope, [workloadId], false) < afterStart.withinMs;

function faultsOf(scope: ServiceScope): ProgramFault[] {
  const { parts, programs, pushed } = scope.monitor;
  const faults = new Map<string, ProgramFault>();
  const faultOf = (rule: ProgramRule, entity: EntityRef): ProgramFault => {
    const key = `${rule.id} ${entityKey(entity)}`;
    const fault = faults.get(key) ?? { rule, entity, sightings: [] };
    faults.set(key, fault);
    return fault;
  };
  for (const sighting of currentSightings(scope)) faultOf(sighting.run.rule, sighting.blamed).sightings.push(sighting);
  for (const { part } of programs === pushed.programs ? [] : parts.values())
    for (const condition of part.conditions ?? []) {
      const rule = programs.rules.get(condition.type);
      if (rule !== undefined) faultOf(rule, condition.entity).measured = condition;
    }
  return [...faults.values()];
}

function standsAlone(scope: ServiceScope, fault: ProgramFault): boolean {
  const { rule, sightings, measured } = fault;
  const isFrequent = measured !== undefined || sightings.some(({ isRare }) => !isRare);
  if (rule.role === 'explanation')
    return (
      sightings.some(({ hasExited }) => hasExited) ||
      (isFrequent && rule.helps.includes('rollback') && followsChange(scope, fault))
    );
  return rule.role !== 'symptom' || isFrequent;
}

/** A symptom's run outlasts the fault behind it. It is a finding of its own only if its lines keep coming. */
function withoutAftermath(scope: ServiceScope, faults: readonly ProgramFault[]): ProgramFault[] {
  const roots = faults.filter(({ rule }) => rule.role === 'fault' || rule.role === 'fatal');
  const reached = new Set(roots.flatMap((root) => [...reachOf(scope, root)]));
  return faults.filter((fault) => {
    if (roots.includes(fault) || fault.measured !== undefined) return true;
    const runs = fault.sightings.map(({ run }) => run);
    if (!reached.has(fault.entity.id))
      return runs.some(({ last, explainedAtMs = -Infinity }) => last.atMs > explainedAtMs + aftermathMs);
    for (const run of runs) run.explainedAtMs = scope.nowMs;
    return true;
  });
}

function failedAnswers(scope: ServiceScope, failingLogs?: ReadonlyMap<string, WorkCounts>): CurrentCondition[] {
  return [...scope.monitor.programs.services.values()].flatMap((log) => {
    const lasting = lastingFailures(scope, log);
    const counts = lasting ?? failingLogs?.get(log.entity.id);
    return counts === undefined ? [] : { ...describeFailedAnswers(log.entity, counts), ...(lasting && { harm: true }) };
  });
}

/**
 * What profiles find in logs and metrics, and the errors of services for which they find nothing.
 * @param raised null in a scan, which cannot know the symptoms and so lists all that it sees
 */
export function findProgramConditions(
  scope: ServiceScope,
  raised: (() => readonly Signal[]) | null,
  failingLogs?: ReadonlyMap<string, WorkCounts>,
): { readonly logged: CurrentCondition[]; readonly measured: CurrentCondition[] } {
  const { monitor, topology, nowMs } = scope;
  if (monitor.programs.profiles.length === 0) return { logged: [], measured: [] };
  monitor.programs.expire(nowMs, (entity) => isInInventory(entity, topology.inventory));
  if (raised === null) countDenseRunsAsLasting(scope);
  const symptoms = raised?.().filter((signal) => isServiceSymptom(scope, signal) || isActivityStall(signal)) ?? [];
  const isFelt = (ids: ReadonlySet<string>, onsetMs: number) =>
    symptoms.some(
      ({ kind, entity, sinceMs }) =>
        onsetMs >= sinceMs - explainsWithinMs &&
        [
          ...servicesBehind(topology, entity),
          ...sendersOf(topology, entity.id),
          ...(kind === 'counter-stopped' ? suppliersOf(scope, entity.id) : []),
        ].some((id) => ids.has(id)),
    );
  const faults = faultsOf(scope).flatMap((fault): ProgramFault[] => {
    if (standsAlone(scope, fault) || isFelt(reachOf(scope, fault), onsetMsOf(fault))) return [fault];
    return raised === null ? [{ ...fault, rule: { ...fault.rule, severity: 4 } }] : [];
  });
  const explained = new Set(faults.flatMap(({ sightings }) => sightings.map(({ witness }) => witness.id)));
  const unknown = [...monitor.programs.services.values()].flatMap(({ entity, errors }) => {
    const namesDependency = (text: string) =>
      workloadsNamedIn(topology, text).some((id) => calleesOf(topology, entity.id).includes(id));
    const ongoing = errors.ongoing(nowMs);
    if (ongoing === undefined || explained.has(entity.id) || (!ongoing.isNew && raised !== null)) return [];
    if (settledAtMs(scope, [entity.id, ...calleesOf(topology, entity.id)], true) > nowMs) return [];
    const durationMsMin = raised === null && isFreshlyStarted(scope, entity.id) ? afterStart.lastMs : undefined;
    if (!ongoing.isPersistent(durationMsMin) && !isFelt(new Set([entity.id]), nowMs)) return [];
    return describeErrors(entity, ongoing.quote(namesDependency), ongoing.isNew);
  });
  const filling = findFillingTemplates(scope, symptoms).filter(
    ({ condition: { entity } }) =>
      !explained.has(entity.id) && unknown.every(({ condition }) => condition.entity.id !== entity.id),
  );
  const current = withoutAftermath(scope, faults);
  const described = (isMeasured: boolean) =>
    current
      .filter(({ measured }) => (measured !== undefined) === isMeasured)
      .map((fault) => describeFault(scope, fault));
  return {
    logged: [
      ...described(false),
      ...unknown,
      ...filling,
      ...(raised === null ? [] : failedAnswers(scope, failingLogs)),
    ],
    measured: described(true),
  };
}

/** The same for a monitor that was filled once, with an inventory and then the last minutes of the logs. */
export function scanProgramConditions(monitor: Monitor, nowMs: number): ReportedCondition[] {
  if (monitor.observedInventory === null) return [];
  const { measured, logged } = findProgramConditions(
    { monitor, topology: topologyOf(monitor.observedInventory), nowMs },
    null,
  );
  return [...measured, ...logged].map(({ condition }) => condition);
}
