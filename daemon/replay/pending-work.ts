/** The real requests that a virtual clock must wait for. */
export class PendingWork {
  #started: Promise<unknown>[] = [];

  readonly track = (work: Promise<unknown>): void => {
    // `settled` throws the failure, but may be waiting for something else when it comes.
    work.catch(() => {});
    this.#started.push(work);
  };

  /** Also waits for the work that this work starts. */
  async settled(): Promise<void> {
    while (this.#started.length > 0) await Promise.all(this.#started.splice(0));
  }
}
