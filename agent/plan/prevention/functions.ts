import { isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { reliefAfter } from '../../analyze/predict/resources/relief.ts';
import {
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireTopology,
} from '../conditions/condition-facts.ts';
import { valueOrNoDataError } from '../conditions/series-functions.ts';
import { workloadInstances } from '../conditions/workload-functions.ts';
import { isPredictionDue, predictionsFor } from './predictions.ts';

export const resourceConditionFunctions: ConditionFunction[] = [
  {
    signature: 'resource.runsOut(Entity, string): bool',
    means:
      'a resource of this name, such as `disk`, is full or predicted to run out within its notice; `leak` stands for any that grows without more load and that a restart frees, also the connections that this client holds at a server',
    call: (facts, entity, what) => predictionsFor(facts, entity, what).length > 0,
  },
  {
    signature: 'resource.due(Entity, string): bool',
    means:
      'such a resource runs out, and it is [time to act](rules/prevention.md#when-the-agent-acts): from 85 % of the limit, or earlier if the remedy needs the time',
    call: (facts, entity, what) => predictionsFor(facts, entity, what).some((found) => isPredictionDue(facts, found)),
  },
  {
    signature: 'resource.limitOf(Entity, string): double',
    means: 'the limit of such a resource; unknown unless it runs out',
    call: (facts, entity, what) =>
      valueOrNoDataError(
        predictionsFor(facts, entity, what)[0]?.limit ?? null,
        statement('metric-runs-into-no-limit', { metric: what, entity: entity.id }),
      ),
  },
  {
    signature: 'resource.relieved(): bool',
    means:
      'for `verify` in a playbook with `due`: in a sample from after the last action, the resource that the plan was made for uses at least 5 % less of its limit, and has more time left',
    call: isRelieved,
  },
  {
    signature: 'workload.readyForMs(string): double',
    means: 'uptime of the youngest instance, in ms, if all desired instances are ready; otherwise 0',
    call: (facts, id) => {
      const ready = workloadInstances(facts, id).filter(isInstanceReady);
      const desired = requireTopology(facts).workloads.get(id)?.desired ?? 0;
      const youngestAtMs = Math.max(0, ...ready.map(({ startedAtMs }) => startedAtMs ?? 0));
      return ready.length < Math.max(1, desired) ? 0 : facts.nowMs - youngestAtMs;
    },
  },
];

function isRelieved({ decision, analysis }: PlaybookConditionFacts): boolean {
  const before = decision?.plan.prevents;
  if (!decision || before === undefined || decision.actions.size === 0) throw new NoDataError(statement('no-sample'));
  const actedAtMs = Math.max(...decision.actions.values().map(({ atMs }) => atMs));
  const relief = reliefAfter(analysis.resources, before, actedAtMs);
  if (relief === null)
    throw new NoDataError(statement('awaits-samples', { entity: before.entity.id, metric: before.metric }));
  return relief.isRelieved;
}
