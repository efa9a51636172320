import type { Commands } from '../../../config/commands/schema.ts';
import type { Config } from '../../../config/config.ts';
import type { ScannedStack } from '../../../daemon/drafts/profile/sample-programs.ts';
import { readCluster } from '../../../daemon/read-cluster.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo } from '../../io.ts';
import { scanStack } from '../scan/scan-stack.ts';
import { loadCommands } from './commands-file.ts';
import { InstalledCopy } from './installed-copy.ts';

const clusterAgeMaxMs = 10_000;

/** What came of one decision. */
export interface Outcome {
  readonly name: string;
  readonly result: 'accepted' | 'rejected' | 'revoked' | 'left-out' | 'waiting';
  /** Why it was not accepted. */
  readonly problem?: string;
  /** What its trial printed. */
  readonly lines?: readonly string[];
  /** Only for a repair. */
  readonly unattended?: boolean;
  readonly notes?: readonly string[];
}

/** One run of `review`. It keeps no copy of a file, because the owner or another review may change one at any time. */
export class ReviewSession {
  readonly io: CliIo;
  readonly installed: InstalledCopy;
  #scan: Promise<ScannedStack | CliError> | undefined;
  #cluster: (Awaited<ReturnType<typeof readCluster>> & { readonly readAtMs: number }) | undefined;

  constructor(io: CliIo) {
    this.io = io;
    this.installed = new InstalledCopy(io.integrations, () => this.config());
  }

  config(): Config {
    return loadConfig(this.io);
  }

  commands(): Commands {
    return loadCommands(this.config().commands);
  }

  /** Takes a decision, and carries into the installed copy whatever of it was written. */
  async decide<Result extends Outcome>(write: () => Result | Promise<Result>): Promise<Result> {
    try {
      return await write();
    } finally {
      await this.installed.update();
    }
  }

  /** The application as it was first read in this run, or why it could not be read. */
  scan(): Promise<ScannedStack | CliError> {
    this.#scan ??= scanStack(this.io, this.config()).catch((error: unknown) => {
      if (error instanceof CliError) return error;
      throw error;
    });
    return this.#scan;
  }

  /** The containers in which entries are tried. Trials that follow each other closely share one reading. */
  async cluster(): ReturnType<typeof readCluster> {
    if (this.#cluster && this.io.nowMs() - this.#cluster.readAtMs < clusterAgeMaxMs) return this.#cluster;
    this.#cluster = { ...(await readCluster(this.config(), this.io.integrations)), readAtMs: this.io.nowMs() };
    return this.#cluster;
  }

  async requireScan(): Promise<ScannedStack> {
    const scanned = await this.scan();
    if (scanned instanceof CliError) throw scanned;
    return scanned;
  }
}
