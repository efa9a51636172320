import { applicationOf } from '../../monitor/slis/applications.ts';
import type { BriefScope } from './scope.ts';

/** The namespace or Compose project that begins nearly every line makes up a tenth of a brief, so it is said once. */
export interface ShortNames {
  /** Such as `shop/` or `shop-`; empty if the workloads share none. */
  readonly prefix: string;
  shorten(text: string): string;
}

export function shortNamesOf({ monitor, topology, workloadIds }: BriefScope): ShortNames {
  const application = applicationOf(monitor, workloadIds[0] ?? '');
  const isShared = (prefix: string) => workloadIds.length > 0 && workloadIds.every((id) => id.startsWith(prefix));
  const prefix = [`${application}/`, `${application}-`].find(isShared) ?? '';
  if (prefix === '') return { prefix, shorten: (text) => text };
  // An image or a path may begin like a name, but goes on differently.
  const name = new RegExp(`(?<![\\w/.@:=-])${RegExp.escape(prefix)}[\\w-]+(?![\\w/@-]|[.:]\\w)`, 'g');
  const isEntity = (id: string) => topology.workloads.has(id) || topology.instances.has(id);
  return { prefix, shorten: (text) => text.replace(name, (id) => (isEntity(id) ? id.slice(prefix.length) : id)) };
}
