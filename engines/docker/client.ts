import type Docker from 'dockerode';
import type { DockerOptions } from 'dockerode';
import type { ApiCallBudget } from '../../agent/ports.ts';
import { t } from '../../model/messages/language.ts';
import { callBudgetUsedUpMessage } from '../../net/rest-client.ts';
import type { EngineLatency } from '../shared/engine-latency.ts';
import type { Preflight } from '../shared/preflight.ts';

/** Where the Docker Engine listens. If absent, the client library uses `DOCKER_HOST` or `/var/run/docker.sock`. */
export type DockerAddress = { readonly socketPath: string } | { readonly host: string; readonly port: number };

/**
 * Returns the Docker client, loading it on first use. The import takes about 100 ms, which simulator runs should avoid.
 */
export type LazyDockerClient = () => Promise<Docker>;

/** @param calls limit on the rate of API calls; a call over the limit fails without being sent */
export function createLazyDockerClient(
  address: DockerAddress | undefined,
  calls: ApiCallBudget | null = null,
  latency: EngineLatency | null = null,
): LazyDockerClient {
  let opened: Promise<Docker> | null = null;
  return () => {
    opened ??= import('dockerode').then(({ default: Client }) =>
      withBudget(
        measured(withDeclaredMacAddress(withSettingsInBodyOnly(new Client(exclusiveOptions(address)))), latency),
        calls,
      ),
    );
    return opened;
  };
}

/**
 * Client options with only the configured address set. Otherwise the client would fill in `DOCKER_HOST`, which
 * overrides a configured socket, and the agent would act on the wrong engine.
 */
function exclusiveOptions(address: DockerAddress | undefined): DockerOptions | undefined {
  const unset = { socketPath: undefined, host: undefined, port: undefined, protocol: undefined, pathPrefix: undefined };
  return address && ({ ...unset, ca: undefined, cert: undefined, key: undefined, ...address } as DockerOptions);
}

interface Modem {
  dial(
    options: {
      readonly method?: string;
      readonly path?: string;
      readonly statusCodes?: object;
      readonly abortSignal?: AbortSignal | undefined;
    },
    done: (error: Error | null, body?: unknown) => void,
  ): void;
}

/**
 * dockerode repeats the settings of a new container in the query string, where a proxy in front of the socket would log
 * its environment. docker-modem keeps `_query` and `_body` apart.
 */
function withSettingsInBodyOnly(docker: Docker): Docker {
  const create = docker.createContainer.bind(docker) as (options: object) => Promise<Docker.Container>;
  const createContainer = ({ name, platform, abortSignal, ...settings }: Docker.ContainerCreateOptions) =>
    create({ _query: { ...(name && { name }), ...(platform && { platform }) }, _body: settings, abortSignal });
  return Object.assign(docker, { createContainer });
}

/** The last API version whose `inspect` tells a declared MAC address from a generated one, as `Config.MacAddress`. */
const lastApiWithMacAddress = 51;
const containerSettingsPaths = /^\/containers\/(create|[^/]+\/json)(\?|$)/;

/** The prefix for that version if the engine would otherwise use a newer one, and still serves it; else empty. */
function apiPrefixFor(engine: unknown): string {
  const { ApiVersion, MinAPIVersion } = (engine ?? {}) as Partial<Docker.DockerVersion>;
  const minorOf = (version = '') => Number(/^1\.(\d+)$/.exec(version)?.[1]);
  const isNeeded = minorOf(ApiVersion) > lastApiWithMacAddress && minorOf(MinAPIVersion) <= lastApiWithMacAddress;
  return isNeeded ? `/v1.${lastApiWithMacAddress}` : '';
}

/**
 * Inspects and creates containers through an API version that keeps a declared MAC address. The newest API of Docker 29
 * shows only the address in use, and copying a generated one could give two containers the same address.
 */
function withDeclaredMacAddress(docker: Docker): Docker {
  const modem = docker.modem as Modem;
  const dial = modem.dial.bind(modem);
  let prefix: string | null = null;
  modem.dial = (options, done) => {
    const { path = '', abortSignal } = options;
    const answer: typeof done = (error, body) => {
      // An engine that was unreachable may come back in another version.
      if (error && dockerErrorStatus(error) === null) prefix = null;
      done(error, body);
    };
    if (!containerSettingsPaths.test(path)) return dial(options, answer);
    if (prefix !== null) return dial({ ...options, path: prefix + path }, answer);
    const statusCodes = { 200: true, 500: 'server error' };
    dial({ path: '/version', method: 'GET', statusCodes, abortSignal }, (error, engine) => {
      // A proxy in front of the socket may deny this path. Any other failure leaves the version open.
      if (error && (dockerErrorStatus(error) ?? 500) >= 500) return done(error);
      prefix = apiPrefixFor(engine);
      dial({ ...options, path: prefix + path }, answer);
    });
  };
  return docker;
}

/** Makes a Docker client respect the API call limit, by wrapping `dial`, through which it sends every request. */
function withBudget(docker: Docker, calls: ApiCallBudget | null): Docker {
  if (calls === null) return docker;
  const modem = docker.modem as Modem;
  const dial = modem.dial.bind(modem);
  modem.dial = (options, done) => {
    if (calls.take(1)) dial(options, done);
    else queueMicrotask(() => done(new Error(callBudgetUsedUpMessage())));
  };
  return docker;
}

/** These wait for a sample, a log line, a file or Swarm's managers, so their time is not the engine's. */
const unmeasuredPaths = /\/(stats|logs|archive|services|tasks)\??$/;

function measured(docker: Docker, latency: EngineLatency | null): Docker {
  if (latency === null) return docker;
  const modem = docker.modem as Modem;
  const dial = modem.dial.bind(modem);
  modem.dial = (options, done) => {
    let end = unmeasuredPaths.test(options.path ?? '') ? null : latency.begin();
    dial(options, (error, body) => {
      // A stream calls back again when it breaks.
      end?.();
      end = null;
      done(error, body);
    });
  };
  return docker;
}

/** A client that sends only GET requests. Any other request ends the preflight. */
export async function readOnlyDockerClient(address: DockerAddress | undefined, preflight: Preflight): Promise<Docker> {
  const docker = await createLazyDockerClient(address)();
  const modem = docker.modem as Modem;
  const dial = modem.dial.bind(modem);
  modem.dial = (options, done) => {
    if (options.method !== 'GET') void preflight.stopBeforeWrite();
    else
      dial(options, (error, body) => {
        if (error) preflight.noteFailure(dockerErrorStatus(error));
        done(error, body);
      });
  };
  return docker;
}

/** HTTP status of the engine's response, or null if there was no response. */
export function dockerErrorStatus(error: unknown): number | null {
  const status = error instanceof Error && 'statusCode' in error ? error.statusCode : null;
  return typeof status === 'number' ? status : null;
}

export function nullIfNotFound(error: unknown): null {
  if (dockerErrorStatus(error) === 404) return null;
  throw error;
}

/** The engine's error message on one line, without the client library's prefix. */
export function dockerErrorMessage(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'AbortError' || error.name === 'TimeoutError') return t`the Docker Engine did not answer in time`;
  const json: unknown = 'json' in error ? error.json : null;
  const message =
    typeof json === 'object' && json !== null && 'message' in json && typeof json.message === 'string'
      ? json.message
      : error.message;
  return message.replace(/\s+/g, ' ').trim().slice(0, 300);
}
