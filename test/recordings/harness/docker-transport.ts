import { PassThrough } from 'node:stream';
import Docker from 'dockerode';
import { activeChannel, type Transport } from './channel.ts';
import { replace } from './replace.ts';

interface Call {
  readonly method: string;
  readonly path: string;
  readonly options?: { readonly until?: number };
  readonly isStream?: boolean;
}
type Done = (error: Error | null, body?: unknown) => void;

/** Docker's client sends every request through `dial`. Streams (events, logs, statistics) stay empty, and no file can be read. */
export const dockerTransport: Transport = () => {
  const modem: { dial(call: Call, done: Done): void } = Object.getPrototypeOf(new Docker().modem);
  const { dial } = modem;
  return replace(modem, 'dial', function (this: unknown, call: Call, done: Done) {
    const channel = activeChannel.getStore();
    if (channel === undefined) return dial.call(this, call, done);
    if (call.path.endsWith('/archive?')) return done(Object.assign(new Error('no such file'), { statusCode: 404 }));
    // A recording holds the answers of one API version, so the client need not choose one.
    if (call.path === '/version') return done(null, {});
    if (call.isStream) return done(null, call.options?.until ? new PassThrough().end() : new PassThrough());
    const send = () =>
      new Promise<string>((resolve) =>
        dial.call(this, call, (error, body) =>
          resolve(JSON.stringify(error ? { failure: { ...error, message: error.message } } : { body })),
        ),
      );
    void channel
      .exchange(
        `Docker ${call.method} ${call.path} ${JSON.stringify({ ...call.options, abortSignal: undefined })}`,
        send,
      )
      .then((text) => {
        const { failure, body } = JSON.parse(text ?? '{"failure":{"message":"the request is not in the recording"}}');
        done(failure ? Object.assign(new Error(), failure) : null, body);
      });
  });
};
