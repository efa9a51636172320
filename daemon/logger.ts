import { type DestinationStream, type Logger, pino } from 'pino';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';

const redactField = (_key: string, value: unknown) => (typeof value === 'string' ? withoutSecrets(value) : value);

/** The agent's own log. Every string is redacted on its way out, so that no caller can forget it. */
export function createLogger(level: string, destination: DestinationStream): Logger {
  const streamWrite = (line: string) => `${JSON.stringify(JSON.parse(line, redactField))}\n`;
  return pino({ base: null, level, hooks: { streamWrite } }, destination);
}
