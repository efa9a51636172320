import type { EntityRef } from '../../../model/entity.ts';
import type { Host } from '../feature.ts';
import { instanceId, settingsOfUnit, unitsOn } from '../units/configured.ts';
import type { UnitsSettings } from '../units/settings.ts';

export type UnitEntity = (host: Host, unit: string) => EntityRef;

/**
 * A watched unit is an instance, to which the guard's capacity limits apply. Any other belongs to its node.
 * @param settings those of the whole integration, which hold `units`
 */
export function unitEntities(settings: object): UnitEntity {
  return (host, unit) =>
    settingsOfUnit(unitsOn(settings as UnitsSettings, host), unit) === undefined
      ? { kind: 'node', id: host.name }
      : { kind: 'instance', id: instanceId(host.name, unit) };
}

/** The host of a target, and its unit if it is an instance. */
export function placeOf(hosts: readonly Host[], { kind, id }: EntityRef): { host: Host; unit: string | null } {
  const [name, unit = null] = kind === 'instance' ? id.split('/') : [id];
  const host = hosts.find((one) => one.name === name);
  if (host === undefined) throw new Error(`${name} is not a configured host`);
  return { host, unit };
}
