import { isSelected, type Target } from '../targets.ts';

/** Whether a setting that is a boolean or a list of hosts and groups holds for a host. */
export const isOn = (setting: boolean | readonly string[], host: Target): boolean =>
  typeof setting === 'boolean' ? setting : isSelected(host, setting);
