import { isSelected, matchesGlob, type Target } from '../targets.ts';
import type { UnitSettings, UnitsSettings } from './settings.ts';

/** The units that are configured for a host. Every `name` ends in `.service`, and may hold `*`. */
export function unitsOn({ units }: Pick<UnitsSettings, 'units'>, host: Target): UnitSettings[] {
  return units
    .map((one): UnitSettings => (typeof one === 'string' ? { name: one } : one))
    .filter(({ hosts }) => isSelected(host, hosts))
    .map((one) => ({ ...one, name: one.name.endsWith('.service') ? one.name : `${one.name}.service` }));
}

/** The first entry that fits decides, here as in the forced command. */
export const settingsOfUnit = (configured: readonly UnitSettings[], unit: string): UnitSettings | undefined =>
  configured.find(({ name }) => matchesGlob(name, unit));

/** `web-1/shop.service`. Neither name can hold a slash. */
export const instanceId = (host: string, unit: string): string => `${host}/${unit}`;

export const workloadIdOf = ({ name, workload }: UnitSettings): string =>
  workload ?? name.replace(/@.*|\.service$/, '');
