/** One entry of a host's journal; systemd.journal-fields(7) describes the fields. */
export interface HostJournalEntry {
  readonly cursor: string;
  /** When journald received the entry, by the agent's clock. */
  readonly atMs: number;
  /** Controlled by the logging process, as are `identifier` and `priority`. */
  readonly message: string;
  readonly identifier: string | null;
  readonly priority: number;
  /**
   * Fields that journald sets from kernel data about the sender. Null if absent, such as when the sender had already
   * exited.
   */
  readonly trusted: {
    readonly uid: number | null;
    readonly pid: number | null;
    /** The process name. A process can change its own name, so check `uid` as well. */
    readonly comm: string | null;
    readonly exe: string | null;
    readonly unit: string | null;
    readonly transport: string | null;
    readonly bootId: string | null;
  };
}
