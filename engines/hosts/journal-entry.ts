/** One entry of a host's journal; systemd.journal-fields(7) describes the fields. */
export interface JournalEntry {
  readonly cursor: string;
  /** When journald received it, by the agent's clock. */
  readonly atMs: number;
  /** Chosen by whoever logged, as are `identifier` and `priority`. */
  readonly message: string;
  readonly identifier: string | null;
  readonly priority: number;
  /** Set by journald from what the kernel says of the sender; null where absent, as for a sender that had already exited. */
  readonly trusted: {
    readonly uid: number | null;
    readonly pid: number | null;
    /** A process can rename itself: this proves something only together with `uid`. */
    readonly comm: string | null;
    readonly exe: string | null;
    readonly unit: string | null;
    readonly transport: string | null;
    readonly loginUid: number | null;
    readonly bootId: string | null;
  };
}
