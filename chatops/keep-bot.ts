import type { Config } from '../config/config.ts';
import { withoutSecrets } from '../model/secret-patterns.ts';
import type { PlatformOptions, RunningBot } from './platform.ts';

/**
 * Keeps a bot on each platform that is configured, and loads no other: Bolt alone takes about a second.
 * @returns ends them
 */
export function keepBots(
  { slack, discord, names, language = 'en', stateDir, cluster }: Config,
  shared: Pick<PlatformOptions<unknown>, 'face' | 'clock' | 'timer' | 'userGroups'>,
  onProblem: (source: string, problem: string) => void,
): () => Promise<void> {
  const optionsOf = <Settings extends Pick<Config, 'language'>>(source: string, config: Settings) => ({
    ...shared,
    config,
    names,
    stateDir,
    clusterId: cluster.id,
    language: config.language ?? language,
    onProblem: (problem: string) => onProblem(source, problem),
  });
  const stops = [
    slack &&
      keepBot(optionsOf('slack', slack), async (given) => (await import('./slack/slack-bot.ts')).startSlackBot(given)),
    discord &&
      keepBot(optionsOf('discord', discord), async (given) =>
        (await import('./discord/discord-bot.ts')).startDiscordBot(given),
      ),
  ];
  return async () => void (await Promise.all(stops.map((stop) => stop?.())));
}

/** How long after a failed start the next one is tried, ms. */
const retryMs = 30_000;

/**
 * Keeps trying until the bot runs: a chat platform that is down, or a wrong token, must not hold the agent up.
 * @returns ends it, and waits until it has ended
 */
export function keepBot<Options extends PlatformOptions<unknown>>(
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
