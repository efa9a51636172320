/**
 * Levels of trust below that of an engine, the higher first. A server that the owner configured and we query may justify
 * scaling. What is pushed to us is a report: whoever may send samples may have made it up, so it can raise a signal and a
 * question, and alone never justifies an act.
 */
export const hearsay = ['queried', 'pushed'] as const;
export type Hearsay = (typeof hearsay)[number];

/** How far the word of a source goes. An engine's own word about its objects is fact. */
export type Trust = 'engine' | Hearsay;
