import type { Config } from '../config/config.ts';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';
import type { ChatPlatformOptions, RunningBot } from './platform.ts';

/**
 * Runs a bot for each configured chat platform. A platform's SDK is imported only if needed, because loading Slack's
 * Bolt takes about a second.
 * @returns a function that stops the bots
 */
export function superviseBots(
  { slack, discord, names, chatPageUrl, language = 'en', stateDir, cluster }: Config,
  shared: Pick<ChatPlatformOptions<unknown>, 'api' | 'clock' | 'timer' | 'userGroups'>,
  onProblem: (source: string, problem: string) => void,
): () => Promise<void> {
  const optionsOf = <Settings extends Pick<Config, 'language'>>(source: string, config: Settings) => ({
    ...shared,
    config,
    names,
    pageUrl: chatPageUrl,
    stateDir,
    clusterId: cluster.id,
    language: config.language ?? language,
    onProblem: (problem: string) => onProblem(source, problem),
  });
  const stops = [
    slack &&
      superviseBot(optionsOf('slack', slack), async (given) =>
        (await import('./slack/slack-bot.ts')).startSlackBot(given),
      ),
    discord &&
      superviseBot(optionsOf('discord', discord), async (given) =>
        (await import('./discord/discord-bot.ts')).startDiscordBot(given),
      ),
  ];
  return async () => void (await Promise.all(stops.map((stop) => stop?.())));
}

/** Delay before a failed start is retried, ms. */
const retryMs = 30_000;

/**
 * Retries in the background until the bot starts, so that a platform outage or a wrong token does not block the agent.
 * @returns a function that stops the bot and waits for it
 */
export function superviseBot<Options extends ChatPlatformOptions<unknown>>(
  options: Options,
  startBot: (options: Options) => Promise<RunningBot>,
): () => Promise<void> {
  const { clock, timer, onProblem } = options;
  let stopped = false;
  let cancel = () => {};
  let starting: Promise<RunningBot | null>;
  const start = async (): Promise<RunningBot | null> => {
    try {
      return await startBot(options);
    } catch (error) {
      onProblem(`the bot did not start: ${error instanceof Error ? withoutSecrets(error.message) : 'unknown'}`);
      if (!stopped) cancel = timer.setAt(clock.nowMs() + retryMs, again);
      return null;
    }
  };
  const again = () => {
    starting = start();
  };
  again();
  return async () => {
    if (stopped) return;
    stopped = true;
    cancel();
    const bot = await starting;
    await bot?.stop();
  };
}
