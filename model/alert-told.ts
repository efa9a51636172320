/** One alert as whoever keeps the rules tells of it. All of it was written by people or comes from telemetry. */
export interface AlertTold {
  /** The same for the same labels, whoever tells of it. */
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
  readonly runbookUrl: string | null;
  /** The query of its rule, where that is told. */
  readonly query: string | null;
  readonly startedAtMs: number;
  /** null while it fires. */
  readonly endedAtMs: number | null;
  /** Ids of the silences that cover it. */
  readonly silencedBy: readonly string[];
  /** Another alert inhibits it, or a time interval mutes it. */
  readonly isSuppressed?: true;
}

/** Somebody wants no calls about something for a while, and said so where their alerts are kept. */
export interface SilenceTold {
  readonly id: string;
  /** Label sets that it covers whole, whatever fires there; empty where it says more, such as which alert. */
  readonly covers: readonly Readonly<Record<string, string>>[];
  readonly by: string;
  readonly why: string;
  readonly endsAtMs: number;
}
