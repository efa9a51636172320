/**
 * How many forecast states of instances, and of nodes, a model store keeps when it is opened. It is the number of series
 * that can be forecast at one time, so the rest belong to entities that are gone. Earlier releases never removed them.
 */
export const forecastStatesMax = 400;
export const shortLivedKinds = ['instance', 'node'] as const;

/** SQL that orders forecast states by their last minute, with which their text begins. */
export const newestStateFirst = 'ORDER BY substr(text, 1, 30) DESC';
