import { conditionStatements } from '../../model/condition-lines.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Diagnosis, RankedCause } from '../../model/incident.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { quoted, type Statement, stated } from '../../model/statement.ts';
import { redactText } from '../knowledge/redact.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { protectedWorkIn } from './needs-operator.ts';

/** What people are told of a cause may come from a picture of the cluster and from logs, where there are any. */
export type Seen = Pick<Monitor, 'logs'> & { readonly inventory: Inventory | null };

/**
 * What a person who is called should know before they open anything: the cause, why, and what its process wrote last. The
 * lines go to people alone: no record and no model ever sees them.
 */
export function whatIsKnown(
  { kind, entity }: Pick<RankedCause, 'kind' | 'entity'>,
  diagnosis: Diagnosis | undefined,
  { logs, inventory }: Seen,
): Statement[] {
  const ranked = diagnosis?.causes.find(
    (cause) => cause.kind === kind && entityKey(cause.entity) === entityKey(entity),
  );
  const written = placesOf(entity, inventory?.instances ?? []).flatMap((place) => {
    const lines = logs.lastLines({ kind: 'instance', id: place });
    return lines.length === 0
      ? []
      : [stated('wrote-last', { instance: place }), ...lines.map((line) => quoted(`> ${line}`))];
  });
  const explanation = ranked?.condition === undefined ? [] : conditionStatements(ranked.condition);
  const isItsOwn = ranked?.condition?.type === kind;
  const reasons = (isItsOwn ? [] : (ranked?.evidenceFor ?? [])).map(({ text }) =>
    stated('known-reason', { why: text }),
  );
  return [
    ...explanation,
    stated('known-cause', { cause: kind, of: entity.id }),
    ...reasons,
    ...(entity.kind === 'instance' ? [] : protectedWorkIn(entity, inventory)),
    ...inCommon(entity, { logs, inventory }),
    ...written,
  ];
}

/** Where several of a workload are ill, what they share points to a cause that no restart reaches. */
export function inCommon({ kind, id }: EntityRef, { logs, inventory }: Seen): Statement[] {
  const all = inventory?.instances ?? [];
  const workloadId = kind === 'workload' ? id : all.find((one) => kind === 'instance' && one.id === id)?.workloadId;
  const members = all.filter((one) => one.workloadId === workloadId);
  const ill = members.filter(({ state, ready }) => state !== 'running' || ready === false);
  if (ill.length < 2) return [];
  const shared = <Value>(of: (one: Instance) => Value | null | undefined): Value | null =>
    new Set(ill.map(of)).size === 1 ? (of(ill[0]!) ?? null) : null;
  const found = {
    node: shared(({ nodeId }) => nodeId),
    version: shared(({ version }) => version),
    exitCode: shared(({ state, exits }) => (state === 'running' ? null : exits.at(-1)?.code)),
    // Times and ids differ where the trouble is the same. Secrets go first: without their digits they are not known.
    line: shared((one) => {
      const line = logs.lastLines({ kind: 'instance', id: one.id }).at(-1);
      return line && redactText(line).replaceAll(/\d+/g, '#');
    }),
  };
  return Object.values(found).every((value) => value === null)
    ? []
    : [stated('have-in-common', { count: ill.length, ...found })];
}

/** The instance itself, or the first of a workload that is not running. */
function placesOf({ kind, id }: EntityRef, instances: readonly Instance[]): string[] {
  if (kind === 'instance') return [id];
  const down = instances.find((one) => kind === 'workload' && one.workloadId === id && one.state !== 'running');
  return down === undefined ? [] : [down.id];
}
