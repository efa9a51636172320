import type { EntityRef } from '../../../model/entity.ts';
import type { SshHost } from '../feature.ts';
import type { SshTarget } from '../targets.ts';
import { configuredUnitsOn, settingsOfUnit, unitInstanceId } from '../units/configured.ts';
import type { SystemdUnitsFeatureSettings } from '../units/settings.ts';

export type UnitEntityResolver = (host: SshHost, unit: string) => EntityRef;

/**
 * Returns a function that maps a systemd unit to an entity. A watched unit maps to its instance, so that the guard's
 * capacity limits apply. Any other unit maps to its node.
 * @param settings the whole integration's settings, which include `units`
 */
export function unitEntityResolver(settings: object): UnitEntityResolver {
  return (host, unit) =>
    settingsOfUnit(configuredUnitsOn(settings as SystemdUnitsFeatureSettings, host), unit) === undefined
      ? { kind: 'node', id: host.name }
      : { kind: 'instance', id: unitInstanceId(host.name, unit) };
}

export const watchedUnitNames = (settings: object, host: SshTarget): string[] =>
  configuredUnitsOn(settings as SystemdUnitsFeatureSettings, host).map(({ name }) => name);

/** The host of a target, and its unit if it is an instance. */
export function hostAndUnitOf(
  hosts: readonly SshHost[],
  { kind, id }: EntityRef,
): { host: SshHost; unit: string | null } {
  const [name, unit = null] = kind === 'instance' ? id.split('/') : [id];
  const host = hosts.find((one) => one.name === name);
  if (host === undefined) throw new Error(`${name} is not a configured host`);
  return { host, unit };
}
