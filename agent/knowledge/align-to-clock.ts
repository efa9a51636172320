import { entityKey } from '../../model/entity.ts';
import { clockSettlesMs } from './clock-steps.ts';
import type { Knowledge } from './knowledge.ts';

/** Fields that say when something happened, and so cannot rightly be in the future. */
const pastField =
  /^(atMs|sinceMs|(attempted|began|changed|cleared|delivered|ended|firstSeen|givenBack|intended|last|made|opened|patched|planned|raised|reminded|requested|resolved|started|tried)AtMs)$/;
/** Fields that lie a fixed time after their record's `atMs`. */
const deadlineField = /^(untilMs|(expires|retry|due|deadline)AtMs)$/;

/**
 * Adapts restored knowledge to a clock that was stepped: what is dated in the future moves to before the step, and
 * holds keep the time that they had left. The journal and snapshots keep the recorded times, because the new clock may
 * be the wrong one.
 */
export function alignKnowledgeToClock(knowledge: Knowledge, nowMs: number): void {
  const { clockSteps = [] } = knowledge;
  if (clockSteps.length > 0) alignHolds(knowledge, nowMs);
  const times = [...knowledge.controls, ...knowledge.incidents.values()].map(({ atMs }) => atMs);
  for (const { plan, outcome } of knowledge.decisions.values()) times.push((outcome ?? plan).atMs);
  const setBacks = clockSteps
    .filter(({ atMs, stepMs }) => atMs <= nowMs && atMs - stepMs > nowMs)
    .map(({ atMs, stepMs }) => ({
      stepMs,
      fromMs: atMs - stepMs,
      // Nothing moves to before an earlier record, which keeps their order.
      floorMs: times.reduce((latest, time) => (time < atMs ? Math.max(latest, time + 1) : latest), -Infinity),
    }))
    .sort((a, b) => a.fromMs - b.fromMs);
  if (setBacks.length === 0 && times.every((time) => time <= nowMs)) return;
  const redate = (atMs: number) => {
    if (atMs <= nowMs) return atMs;
    const step = setBacks.find(({ fromMs }) => atMs <= fromMs);
    return step === undefined ? nowMs : Math.max(step.floorMs, atMs + step.stepMs);
  };
  Object.assign(knowledge, redated(knowledge, '', redate, 0), { clockSteps, changes: knowledge.changes + 1 });
}

function alignHolds({ controls, holds, clockSteps }: Knowledge, nowMs: number): void {
  const settledAtMs = clockSteps!.at(-1)!.atMs + clockSettlesMs;
  const unaligned = new Map(holds);
  let steppedMs = 0;
  for (const { event, entity, atMs, stepMs = 0 } of controls.toReversed()) {
    steppedMs += stepMs;
    const hold = event === 'held' && entity !== null ? unaligned.get(entityKey(entity)) : undefined;
    if (hold === undefined) continue;
    unaligned.delete(entityKey(hold.entity));
    const movedMs = hold.untilMs + steppedMs;
    const untilMs = atMs > nowMs ? movedMs : Math.max(hold.untilMs, Math.min(movedMs, settledAtMs));
    holds.set(entityKey(hold.entity), { ...hold, untilMs });
  }
}

/** Copies what changes, since records are shared with the snapshot writer. */
function redated(value: unknown, field: string, redate: (atMs: number) => number, shiftMs: number): unknown {
  if (typeof value === 'number')
    return pastField.test(field) ? redate(value) : deadlineField.test(field) ? value + shiftMs : value;
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Map) return new Map([...value].map(([key, one]) => [key, redated(one, field, redate, shiftMs)]));
  if (Array.isArray(value)) {
    const items = value.map((one) => redated(one, field, redate, shiftMs));
    return items.every((one, index) => one === value[index]) ? value : items;
  }
  const record = value as Record<string, unknown>;
  const ownShiftMs = typeof record.atMs === 'number' ? redate(record.atMs) - record.atMs : shiftMs;
  // The rest of a plan is covered by its hash, and an action's spec is compared with the engine's own times.
  const names = record.type === 'plan' ? ['atMs'] : Object.keys(record).filter((name) => name !== 'spec');
  const changed = names
    .map((name) => [name, redated(record[name], name, redate, ownShiftMs)] as const)
    .filter(([name, one]) => !Object.is(one, record[name]));
  return changed.length === 0 ? value : { ...value, ...Object.fromEntries(changed) };
}
