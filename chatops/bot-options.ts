import type { Clock, Timer } from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import type { DisplayLanguage } from '../model/messages/language.ts';
import type { AgentApi } from '../views/agent-api.ts';
import type { ChatPort } from './port.ts';
import type { ChatStore } from './store.ts';

export interface ChatBotOptions {
  readonly platform: 'slack' | 'discord';
  readonly api: AgentApi;
  readonly port: ChatPort;
  readonly store: ChatStore;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly clusterId: string;
  /** Ids of the channels in which users may run commands that change something. */
  readonly writeChannels: ReadonlySet<string>;
  /** The chat groups that the current policy refers to. */
  readonly userGroups: () => readonly string[];
  /** The channel's language. */
  readonly language: DisplayLanguage;
  /** Configured display names by user id. They override the names from the chat platform. */
  readonly names?: Config['names'];
  readonly pageUrl?: string | undefined;
  readonly onProblem: (problem: string) => void;
}
