/**
 * An alert as an external alerting system reports it. All its text is untrusted: written by users or taken from
 * telemetry.
 */
export interface ExternalAlert {
  /** A hash of the labels, the same from every source. */
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
  /** Absent if the summary already is the description. */
  readonly description?: string;
  readonly runbookUrl: string | null;
  /** The query of the alerting rule, if reported. It is never run. */
  readonly query: string | null;
  readonly measured?: AlertMeasurement;
  readonly startedAtMs: number;
  /** When the alert ended; null while it is firing. */
  readonly endedAtMs: number | null;
  /** Ids of the silences that cover the alert. */
  readonly silencedBy: readonly string[];
  /** The alert is inhibited by another alert, or muted by a time interval. */
  readonly isSuppressed?: true;
  /** It was read where its rule is evaluated, before any silence or inhibition applies. */
  readonly isUnrouted?: true;
}

/** What a rule of the configured Prometheus measures. */
export interface AlertMeasurement {
  /** As the server's list of rules has it. */
  readonly expression: string;
  /** The number that the expression compares with, if it is one comparison. */
  readonly threshold: number | null;
  readonly fromMs: number;
  readonly stepMs: number;
  /** The compared value, or else the expression's own, at `fromMs + index * stepMs`; null without a sample. */
  readonly values: readonly (number | null)[];
}

/** A silence in an external alerting system. */
export interface ExternalSilence {
  readonly id: string;
  /**
   * The label sets for which all alerts are silenced. Empty if the silence is narrower, for example limited to one
   * alert name.
   */
  readonly covers: readonly Readonly<Record<string, string>>[];
  readonly by: string;
  readonly why: string;
  readonly endsAtMs: number;
}
