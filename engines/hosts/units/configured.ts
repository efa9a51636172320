import { matchesGlob } from '../../../model/strings/glob.ts';
import { matchesHostSelector, type SshTarget } from '../targets.ts';
import type { SystemdUnitsFeatureSettings, WatchedUnitSettings } from './settings.ts';

/** The units configured for a host. Every `name` ends in `.service`, and may contain `*`. */
export function configuredUnitsOn(
  { units }: Pick<SystemdUnitsFeatureSettings, 'units'>,
  host: SshTarget,
): WatchedUnitSettings[] {
  return units
    .map((one): WatchedUnitSettings => (typeof one === 'string' ? { name: one } : one))
    .filter(({ hosts }) => matchesHostSelector(host, hosts))
    .map((one) => ({ ...one, name: one.name.endsWith('.service') ? one.name : `${one.name}.service` }));
}

/**
 * Returns the first configured entry whose name pattern matches the unit. The forced command on the host uses the same
 * order.
 */
export const settingsOfUnit = (
  configured: readonly WatchedUnitSettings[],
  unit: string,
): WatchedUnitSettings | undefined => configured.find(({ name }) => matchesGlob(unit, name));

/** Instance id such as `web-1/shop.service`. Neither name can contain a slash. */
export const unitInstanceId = (host: string, unit: string): string => `${host}/${unit}`;

export const unitWorkloadIdOf = ({ name, workload }: WatchedUnitSettings): string =>
  workload ?? name.replace(/@.*|\.service$/, '');
