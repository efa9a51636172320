import type { ReportedCondition } from '../../model/conditions/condition.ts';
import { conditionStatements } from '../../model/conditions/condition-lines.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Diagnosis, RankedCause } from '../../model/incident.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../model/statement.ts';
import { redactText } from '../knowledge/redact.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { describeProtectedWork } from './needs-operator.ts';

/** The sources of detail for a page: recent log lines and, if available, the inventory. */
export type LogsAndInventory = Pick<Monitor, 'logs'> &
  Partial<Pick<Monitor, 'parts'>> & { readonly inventory: Inventory | null };

/**
 * The details that on-call needs in a page: the cause, its evidence, and the instance's last log lines. Log lines go
 * only to operators, never to the journal or an LLM.
 */
export function describeCauseForPage(
  { kind, entity }: Pick<RankedCause, 'kind' | 'entity'>,
  diagnosis: Diagnosis | undefined,
  { logs, inventory, parts }: LogsAndInventory,
): Statement[] {
  const ranked = diagnosis?.causes.find(
    (cause) => cause.kind === kind && entityKey(cause.entity) === entityKey(entity),
  );
  const logLines = instancesToQuote(entity, inventory?.instances ?? []).flatMap((instanceId) => {
    const lines = logs.lastLines({ kind: 'instance', id: instanceId });
    return lines.length === 0
      ? []
      : [statement('wrote-last', { instance: instanceId }), ...lines.map((line) => verbatimStatement(`> ${line}`))];
  });
  const explanation = ranked?.condition === undefined ? [] : explainCondition(ranked.condition, parts);
  const isConditionTheCause = ranked?.condition?.type === kind;
  const reasons = (isConditionTheCause ? [] : (ranked?.evidenceFor ?? [])).map(({ text }) =>
    statement('known-reason', { why: text }),
  );
  return [
    ...explanation,
    statement('known-cause', { cause: kind, of: entity.id }),
    ...reasons,
    ...(entity.kind === 'instance' ? [] : describeProtectedWork(entity, inventory)),
    ...describeSharedFailureTraits(entity, { logs, inventory }),
    ...logLines,
  ];
}

/** A diagnosis keeps a forecast after it was averted, as by a longer retention. Its deadline and fix would mislead. */
function explainCondition(condition: ReportedCondition, parts: LogsAndInventory['parts']): Statement[] {
  const current = parts?.values().find(({ source }) => source === condition.source)?.part.conditions;
  return condition.dueAtMs !== undefined && current?.every(({ key }) => key !== condition.key)
    ? [templated(phrase('The forecast {0} for {1} is no longer reported'), condition.type, condition.object.name)]
    : conditionStatements(condition);
}

/**
 * What a workload's unhealthy instances have in common (node, version, exit code, log line), which hints at a cause
 * that a restart will not fix.
 */
export function describeSharedFailureTraits(
  { kind, id }: EntityRef,
  { logs, inventory }: LogsAndInventory,
): Statement[] {
  const all = inventory?.instances ?? [];
  const workloadId = kind === 'workload' ? id : all.find((one) => kind === 'instance' && one.id === id)?.workloadId;
  const members = all.filter((one) => one.workloadId === workloadId);
  const unhealthy = members.filter(({ state, ready }) => state !== 'running' || ready === false);
  if (unhealthy.length < 2) return [];
  const shared = <Value>(of: (one: Instance) => Value | null | undefined): Value | null =>
    new Set(unhealthy.map(of)).size === 1 ? (of(unhealthy[0]!) ?? null) : null;
  const found = {
    node: shared(({ nodeId }) => nodeId),
    version: shared(({ version }) => version),
    exitCode: shared(({ state, exits }) => (state === 'running' ? null : exits.at(-1)?.code)),
    // Mask digits, because timestamps and ids differ for the same fault. Redact first, because secrets are not
    // recognized once masked.
    line: shared((one) => {
      const line = logs.lastLines({ kind: 'instance', id: one.id }).at(-1);
      return line && redactText(line).replaceAll(/\d+/g, '#');
    }),
  };
  return Object.values(found).every((value) => value === null)
    ? []
    : [statement('have-in-common', { count: unhealthy.length, ...found })];
}

/**
 * Picks the instance whose log lines go into the page. For a workload, this is its first instance that is not running.
 */
function instancesToQuote({ kind, id }: EntityRef, instances: readonly Instance[]): string[] {
  if (kind === 'instance') return [id];
  const down = instances.find((one) => kind === 'workload' && one.workloadId === id && one.state !== 'running');
  return down === undefined ? [] : [down.id];
}
