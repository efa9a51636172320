/** Figures of different versions are not comparable. docs/measurements/chaos.md says how the versions differ. */

/** Raise it when the same run could get another score. */
export const scorerVersion = 2;

/** Raise it when a seed gives another scenario. */
export const generatorVersion = 3;
