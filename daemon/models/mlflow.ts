import { parse } from 'yaml';
import { z } from 'zod';
import type { MlflowConfig } from '../../config/models.ts';
import { t } from '../../model/messages/language.ts';
import type { RegistryVersion } from '../../model/prediction/own-model.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { basicAuthHeader } from '../../net/connection.ts';
import { toOutboundError } from '../../net/error.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import { readBodyBytes } from '../../net/responses.ts';
import { joinUrlPath } from '../../notifiers/send.ts';

const timeoutMs = 10_000;
const downloadWithinMs = 300_000;
const answerBytesMax = 2 ** 20;

/**
 * An error from the MLflow registry. The kinds `missing` and `unusable` concern one model or version; `denied` and
 * `server` concern the whole server.
 */
export class ModelRegistryError extends Error {
  readonly kind: 'missing' | 'unusable' | 'denied' | 'server';
  readonly fix: string;

  constructor(kind: ModelRegistryError['kind'], message: string, fix: string) {
    super(message);
    this.kind = kind;
    this.fix = fix;
  }
}

/** A registered model version with the location of its artifacts. */
export interface RegisteredModelVersion extends RegistryVersion {
  readonly source: string;
}

const versionAnswer = z.object({
  model_version: z.object({
    version: z.string().regex(/^\d{1,10}$/),
    creation_timestamp: z.coerce.number(),
    source: z.string().default(''),
    run_id: z
      .string()
      .regex(/^[\w-]{0,256}$/)
      .optional(),
    status: z.string().default('READY'),
  }),
});
const errorAnswer = z.object({ error_code: z.string(), message: z.string() });
/** With S3 or GCS as its artifact store, MLflow answers 500 for a missing file and quotes the store's error. */
const missingObject = /\(404\) when calling|NoSuchKey|No such object/;
const mlModel = z.object({ flavors: z.object({ onnx: z.object({ data: z.string().min(1).max(500) }) }) });

/** The few calls of MLflow's REST API that the agent needs. They throw a `ModelRegistryError` or an `OutboundError`. */
export class MlflowClient {
  readonly #config: MlflowConfig;
  readonly #http: OutboundHttp;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #signal: AbortSignal;

  constructor(
    config: MlflowConfig,
    signal: AbortSignal,
    env: Readonly<Record<string, string | undefined>> = process.env,
  ) {
    this.#config = config;
    // A download takes longer than `timeout`, so each call sets its own deadline.
    this.#http = new OutboundHttp({ ...config, timeout: null });
    this.#signal = signal;
    // Read credentials from the same environment variables as MLflow's own client. Credentials in the configuration
    // override them.
    const { MLFLOW_TRACKING_USERNAME: user, MLFLOW_TRACKING_PASSWORD: password, MLFLOW_TRACKING_TOKEN: token } = env;
    const authorization = user && password ? basicAuthHeader(user, password) : token && `Bearer ${token.trim()}`;
    this.#headers = authorization ? { authorization } : {};
  }

  async resolve(model: string, alias: string): Promise<RegisteredModelVersion> {
    const answer = await this.#call(`registered-models/alias?${new URLSearchParams({ name: model, alias })}`).catch(
      (error) => {
        if (error.kind !== 'missing') throw error;
        const fix = t`register the model and set the alias, or correct \`registry\``;
        throw new ModelRegistryError('missing', `${model}@${alias}: ${error.message}`, fix);
      },
    );
    return this.#versionIn(answer, model);
  }

  async version(model: string, version: string): Promise<RegisteredModelVersion> {
    const query = new URLSearchParams({ name: model, version });
    return this.#versionIn(await this.#call(`model-versions/get?${query}`), model);
  }

  /**
   * Downloads a version's ONNX file.
   * @param path path within the version; defaults to the one in its MLmodel file, else `model.onnx`
   */
  async *download(version: RegisteredModelVersion, path: string | undefined): AsyncGenerator<Buffer> {
    const { sizeMax } = this.#config;
    const file = path ?? (await this.#onnxPath(version));
    const [url, signal] = [this.#artifactUrl(version, file), this.#within(downloadWithinMs)];
    const answer = await this.#open(url, signal);
    if (answer === null) {
      const fix = t`log the model with mlflow.onnx.log_model, or set \`registry.path\``;
      throw new ModelRegistryError(
        'unusable',
        t`version ${version.version} has no file ${escapeForDisplay(file)}`,
        fix,
      );
    }
    let size = 0;
    try {
      for await (const chunk of answer) {
        size += chunk.length;
        if (Math.max(size, Number(answer.headers['content-length'] ?? 0)) > sizeMax) break;
        yield chunk;
      }
    } catch (error) {
      throw toOutboundError(error, url, signal);
    }
    if (Math.max(size, Number(answer.headers['content-length'] ?? 0)) <= sizeMax) return;
    const message = t`the file of version ${version.version} is larger than ${sizeMax} bytes`;
    throw new ModelRegistryError('unusable', message, t`raise \`mlflow.sizeMax\`, or register a smaller model`);
  }

  async setTag({ model, version }: RegistryVersion, key: string, value: string): Promise<void> {
    await this.#call('model-versions/set-tag', { name: model, version, key, value });
  }

  /** Logs metrics to an MLflow run. Safe to retry, because MLflow deduplicates identical entries. */
  async logMetrics(runId: string, values: Readonly<Record<string, number>>, atMs: number): Promise<void> {
    const step = Math.floor(atMs / 60_000);
    const metrics = Object.entries(values).map(([key, value]) => ({ key, value, timestamp: Math.round(atMs), step }));
    await this.#call('runs/log-batch', { run_id: runId, metrics });
  }

  async setAlias({ model, version }: RegistryVersion, alias: string): Promise<void> {
    await this.#call('registered-models/alias', { name: model, alias, version });
  }

  #versionIn(answer: unknown, model: string): RegisteredModelVersion {
    const found = versionAnswer.safeParse(answer).data?.model_version;
    if (found === undefined) throw this.#notMlflow(t`with something other than a model version`);
    const { version, creation_timestamp: createdAtMs, source, run_id: runId, status } = found;
    if (status === 'READY') return { model, version, runId: runId || null, createdAtMs, source };
    const message = t`version ${version} is ${escapeForDisplay(status)}`;
    throw new ModelRegistryError('missing', message, t`wait until it is READY, or register it again`);
  }

  async #onnxPath(version: RegisteredModelVersion): Promise<string> {
    const [url, signal] = [this.#artifactUrl(version, 'MLmodel'), this.#within()];
    const answer = await this.#open(url, signal);
    if (answer === null) return 'model.onnx';
    const text = await readBodyBytes(answer, answerBytesMax).catch((error) =>
      Promise.reject(toOutboundError(error, url, signal)),
    );
    const path = mlModel.safeParse(yamlIn(text)).data?.flavors.onnx.data;
    if (path !== undefined) return path;
    const fix = t`log the model with mlflow.onnx.log_model, or set \`registry.path\``;
    throw new ModelRegistryError('unusable', t`the MLmodel of version ${version.version} has no onnx flavor`, fix);
  }

  /**
   * Artifacts are fetched through the MLflow server, so the agent needs no access to the artifact store and follows no
   * URL from the registry.
   */
  #artifactUrl({ model, version, source }: RegisteredModelVersion, path: string): URL {
    // The model-versions route cannot resolve a `runs:/` source.
    const [, runId, folder] = /^runs:\/([\w-]+)\/?(.*?)\/?$/.exec(source) ?? [];
    const route =
      runId === undefined
        ? `/model-versions/get-artifact?${new URLSearchParams({ name: model, version, path })}`
        : `/get-artifact?${new URLSearchParams({ run_id: runId, path: folder ? `${folder}/${path}` : path })}`;
    return joinUrlPath(this.#config.url, route);
  }

  /** @returns null if the file does not exist */
  async #open(url: URL, signal: AbortSignal) {
    const answer = await this.#http.stream(url, { headers: this.#headers, signal });
    if (answer.statusCode === 200) return answer;
    const text = await readBodyBytes(answer, answerBytesMax).catch(() => null);
    const body = tryParseJson(String(text));
    const isMissing = answer.statusCode === 500 && missingObject.test(errorAnswer.safeParse(body).data?.message ?? '');
    if (answer.statusCode === 404 || isMissing) return null;
    throw this.#refusal(answer.statusCode ?? 0, body);
  }

  async #call(route: string, body?: object): Promise<unknown> {
    const response = await this.#http.fetch(joinUrlPath(this.#config.url, `/api/2.0/mlflow/${route}`), {
      method: body === undefined ? 'GET' : 'POST',
      headers: { ...this.#headers, ...(body && { 'content-type': 'application/json' }) },
      body: body && JSON.stringify(body),
      signal: this.#within(),
      bytesMax: answerBytesMax,
    });
    const answer = tryParseJson(await response.text());
    if (!response.ok) throw this.#refusal(response.status, answer);
    // A sign-in page in front of the server also answers 200.
    if (answer === undefined) throw this.#notMlflow(t`with something other than JSON`);
    return answer;
  }

  #refusal(status: number, answer: unknown): ModelRegistryError {
    const apiError = errorAnswer.safeParse(answer).data;
    const message = t`MLflow answered ${status}` + (apiError ? `: ${escapeForDisplay(apiError.message, 300)}` : '');
    if (status === 401 || status === 403)
      return new ModelRegistryError('denied', message, t`correct the credentials in \`mlflow\`, or their permissions`);
    if (status >= 500 || status === 429)
      return new ModelRegistryError('server', message, t`see the log of the MLflow server`);
    // MLflow responds with 400 for an unknown alias or a deleted run.
    if (apiError)
      return new ModelRegistryError('missing', escapeForDisplay(apiError.message, 300), t`check the model in MLflow`);
    return this.#notMlflow(String(status));
  }

  #notMlflow(answer: string): ModelRegistryError {
    const message = t`${new URL(this.#config.url).host} answered ${answer}`;
    return new ModelRegistryError('server', message, t`correct \`mlflow.url\`, including its path prefix`);
  }

  #within(ms = this.#config.timeout ?? timeoutMs): AbortSignal {
    return AbortSignal.any([this.#signal, AbortSignal.timeout(ms)]);
  }
}

/** Returns null for invalid YAML. */
function yamlIn(text: Buffer | null): unknown {
  try {
    return parse(String(text ?? ''), { logLevel: 'error' });
  } catch {
    return null;
  }
}

export function isSameRegistryVersion(a: RegistryVersion | null, b: RegistryVersion | null): boolean {
  return a !== null && a.model === b?.model && a.version === b.version && a.createdAtMs === b.createdAtMs;
}
