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
