import { AsyncLocalStorage } from 'node:async_hooks';
import { Connection, Reader, TimeoutError } from '@platformatic/kafka';
import type { listOffsetsV7 } from '@platformatic/kafka/apis';
import { responseDespitePartialErrors } from '../../../engines/kafka/apis.ts';
import { earliestOffsetTime, latestOffsetTime } from '../../../engines/kafka/read-groups.ts';
import { activeChannel, type Channel, type Transport } from './channel.ts';
import { classifyKafkaRequest, type KafkaRequest, offsetsRequest, surveyBroker } from './kafka-requests.ts';
import { replace } from './replace.ts';

type Offsets = listOffsetsV7.ListOffsetsResponse;
interface Route {
  readonly channel: Channel;
  readonly broker: string;
}

const saslKeys = [17, 36];
const surveying = new AsyncLocalStorage<true>();

/**
 * Records the body of each response frame, above TLS and SASL, and replays it through the client's own parser.
 * A response is one line of JSON, which is empty unless the request failed, and then the body.
 */
export const kafkaTransport: Transport = () => {
  const { connect, send } = Connection.prototype;
  const routes = new WeakMap<Connection, Route>();

  function connectThrough(this: Connection, ...given: Parameters<typeof connect>) {
    const channel = activeChannel.getStore();
    if (channel === undefined) return connect.apply(this, given);
    const broker = `kafka://${given[0]}:${given[1]}`;
    const open = () => Promise.resolve(connect.apply(this, given)).then(() => '\n', encodeFailure);
    return channel.exchange(`${broker} connect`, open).then((response) => {
      bodyOf(response);
      routes.set(this, { channel, broker });
      // A broker that refuses new connections has closed this one.
      const status = () =>
        channel.recall?.(`${broker} connect`, Date.now())?.response.includes('ECONNREFUSED') ? 'closed' : 'connected';
      if (!channel.isLive) Object.defineProperty(this, 'status', { get: status });
    });
  }

  function sendThrough(this: Connection, ...given: Parameters<typeof send<unknown>>) {
    const [key, version, write, parse, hasRequestTags, hasResponseTags, callback] = given;
    const route = routes.get(this);
    if (route === undefined || saslKeys.includes(key)) return send.apply(this, given);
    const ask = () =>
      new Promise<string>((resolve) => {
        const keep = (_id: number, _key: number, _version: number, body: Reader) => body.buffer.toString('latin1');
        send.call(this, key, version, write, keep, hasRequestTags, hasResponseTags, (error, body) =>
          resolve(error ? encodeFailure(error) : `\n${body}`),
        );
      });
    const respond = async () => {
      const request = classifyKafkaRequest(key, version, (await write()).buffer);
      const body = bodyOf(await responseTo(request, route, ask));
      const parsed = (async () => parse(0, key, version, Reader.from(body)))();
      if (request.topics === undefined) return parsed;
      const offsets = (await responseDespitePartialErrors(parsed)) as Offsets;
      offsets.topics = offsets.topics.filter(({ name }) => request.topics?.includes(name));
      if (request.kind === 'poll' && route.channel.isRecording) void surveying.run(true, surveyBroker, this, offsets);
      return parsed;
    };
    respond().then((response) => callback(null, response), callback);
  }

  const replaced = new DisposableStack();
  replaced.use(replace(Connection.prototype, 'connect', connectThrough));
  replaced.use(replace(Connection.prototype, 'send', sendThrough));
  return replaced;
};

function responseTo({ name, kind, timestamp = 0 }: KafkaRequest, route: Route, ask: () => Promise<string>) {
  const { channel, broker } = route;
  if (channel.isRecording && kind === 'surveyed' && !surveying.getStore()) return ask();
  if (kind === 'poll' || channel.recall === undefined) return channel.exchange(`${broker} ${name}`, ask);
  if (timestamp <= 0) return channel.recall(`${broker} ${name}`, Date.now())?.response ?? null;
  // The first offset written since a time is the log end of that time, or the log start if the recording is younger.
  const ends = channel.recall(`${broker} ${offsetsRequest(latestOffsetTime)}`, timestamp);
  const starts = channel.recall(`${broker} ${offsetsRequest(earliestOffsetTime)}`, Date.now());
  return (ends?.isLater ? starts : ends)?.response ?? null;
}

function encodeFailure(error: NodeJS.ErrnoException): string {
  if (error.cause instanceof Error) return encodeFailure(error.cause);
  return `${JSON.stringify({ message: error.message, syscall: error.syscall, isTimeout: error instanceof TimeoutError })}\n`;
}

/** @throws the recorded failure */
function bodyOf(response: string | null): Buffer {
  if (response === null) throw new Error('the request is not in the recording');
  if (response.startsWith('\n')) return Buffer.from(response.slice(1), 'latin1');
  const { message, syscall, isTimeout } = JSON.parse(response);
  throw isTimeout ? new TimeoutError(message) : Object.assign(new Error(message), { syscall });
}
