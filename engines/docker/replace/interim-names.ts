import type { ContainerInspectInfo } from 'dockerode';

/**
 * A replacement keeps its progress in the containers' names, so that any agent can complete it from a read of the engine.
 * - `new`: created, but perhaps without its networks and files
 * - `old`: was running, and has a successor that is ready to start
 * - `down`: the same, but was not running
 */
type InterimRole = 'new' | 'old' | 'down';

const prefix = /^\/?homeostat-(new|old|down)_/;

export const interimName = (role: InterimRole, name: string): string => `homeostat-${role}_${name}`;

export const interimRoleOf = (name: string) => prefix.exec(name)?.[1] as InterimRole | undefined;

export const withoutInterimRole = (name: string): string => name.replace(prefix, '');

const temporaryPrefix = 'homeostat-temporary_';

/** The name of a container that exists for one command. It is never a replica, whatever labels its image has. */
export const temporaryName = (id: string): string => temporaryPrefix + id;

export const isTemporaryName = (name: string): boolean => name.replace(/^\//, '').startsWith(temporaryPrefix);

export const keptImageRepository = 'homeostat-kept';
const keptPrefix = `${keptImageRepository}_`;

/** The name of a container that is kept only for its files. The id tells several containers of one replica apart. */
export const keptName = (name: string, id: string): string => `${keptPrefix}${name}_${id.slice(0, 12)}`;

/** Such a container is no replica, unless somebody has started it again. */
export const isKeptAside = ({ Name, State }: ContainerInspectInfo): boolean =>
  Name.startsWith(`/${keptPrefix}`) && !State.Running;
