import type { Logger } from 'pino';
import type { Integration } from '../agent/integration.ts';
import type { CustomModelRunner, FleetStateSource, LanguageModel, Notifier } from '../agent/ports.ts';
import type { superviseBots } from '../chatops/supervise-bots.ts';
import type { Config } from '../config/config.ts';
import type { Notification } from '../model/alerts/paging.ts';
import type { AgentFiles } from './agent-files.ts';
import type { RereadConfig, ReviewedFiles } from './reviewed/reviewed-files.ts';
import type { AgentFaultTracker } from './self-fault.ts';
import type { TimeSource } from './system-clock.ts';

/** A message for the agent's own output. */
export type Announcement = Pick<Notification, 'kind' | 'raisedAtMs' | 'note'>;

export interface DaemonOptions extends AgentFiles {
  readonly config: Config;
  readonly logger: Logger;
  /** The integration kinds that the configuration was parsed with. */
  readonly integrations: readonly Integration[];
  /** Reads the configuration file again. Without it, a review changes only the commands and the policy. */
  readonly rereadConfig?: (() => RereadConfig) | undefined;
  /** Defaults to the system clock and timer. */
  readonly time?: TimeSource;
  /** Takes the place of the client for the configured `llm` in requests without tools. */
  readonly model?: LanguageModel | null;
  /** Shadow mode: runs alongside the active agent for comparison, without actions or notifications. */
  readonly shadows?: boolean;
  /** Gets each page, notice and resolve message once. By default they are written to the log. */
  readonly onNotification?: ((announcement: Announcement) => void) | undefined;
  /** Lifetime of the lease in a shared database, in ms. The agent starts no action whose timeout is longer. */
  readonly leaseTtlMs?: number;
  /** How long the shared database may be unreachable before that is paged. */
  readonly databaseGraceSeconds?: number;
}

export type LeadershipOptions = DaemonOptions & {
  readonly time: TimeSource;
  /** All external notifiers. Each tracks what it has already sent. */
  readonly notifiers: readonly Notifier[];
  readonly reviewed: ReviewedFiles;
  readonly trouble: AgentFaultTracker;
  readonly model: LanguageModel | null;
  readonly inference?: CustomModelRunner;
  readonly fleet?: FleetStateSource | undefined;
  /** Null if no chat is configured. */
  readonly keepBot: typeof superviseBots | null;
};
