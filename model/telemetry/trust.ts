/**
 * The kinds of telemetry that are trusted less than an engine's own reports. `queried` data comes from a configured
 * monitoring server, and justifies scaling and what a rule grants with `evidence: queried`. `pushed` data can be forged
 * by any sender, so it never justifies an action without approval.
 */
export type UnverifiedSource = 'queried' | 'pushed';

/** How far a source is trusted. An engine's reports about its own objects count as facts. */
export type TrustLevel = 'engine' | UnverifiedSource;
