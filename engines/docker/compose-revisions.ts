import { createHash } from 'node:crypto';
import type { ContainerInspectInfo } from 'dockerode';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import {
  composeDefinitionOf,
  containerVersionOf,
  containerWorkloadIdOf,
  homeostatContainerLabels,
} from './container.ts';

const versionsMax = 2_000;

/**
 * Tells apart the releases of a Compose service that share a version, because a tag was rebuilt or a setting changed. The
 * first one seen keeps the version as it is; another becomes `VERSION+REVISION`.
 */
export class ComposeRevisions {
  readonly #store: IntegrationStateStore | null;
  /** By workload and version, the most recently seen last. */
  readonly #first: Map<string, string>;

  constructor(store: IntegrationStateStore | null = null) {
    this.#store = store;
    this.#first = new Map(store?.read() as [string, string][] | null);
  }

  /** The container, with its revision in the version label if it needs one. Call it for the oldest container first. */
  versioned(container: ContainerInspectInfo): ContainerInspectInfo {
    const { Config, Image } = container;
    const definition = composeDefinitionOf(container);
    if (definition === undefined) return container;
    const version = containerVersionOf(container);
    const revision = createHash('sha256').update(`${Image} ${definition}`).digest('hex').slice(0, 7);
    const key = `${containerWorkloadIdOf(container)} ${version}`;
    const first = this.#first.get(key) ?? revision;
    const isNew = !this.#first.delete(key);
    this.#first.set(key, first);
    if (isNew) {
      for (const old of [...this.#first.keys()].slice(0, -versionsMax)) this.#first.delete(old);
      this.#store?.write([...this.#first]);
    }
    if (revision === first) return container;
    const Labels = { ...Config.Labels, [homeostatContainerLabels.version]: `${version}+${revision}` };
    return { ...container, Config: { ...Config, Labels } };
  }
}
