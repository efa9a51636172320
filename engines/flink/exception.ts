import { z } from 'zod';
import { tryParseJson } from '../../model/strings/json.ts';
import { javaExceptionCauseChain, sanitizeErrorLine } from '../shared/error-text.ts';
import { flinkFailureCauseOf } from './failure-causes.ts';

/** Returns the root cause line of a Java stack trace, sanitized for display. */
export function rootException(stacktrace: string): string {
  const deepest = javaExceptionCauseChain(stacktrace).at(-1)!;
  return sanitizeErrorLine(deepest.replace(/^org\.apache\.flink\.util\.SerializedThrowable: /, ''));
}

const throwable = z.object({ type: z.string(), message: z.string().nullish() });
const operatorError = throwable.extend({ throwableList: z.array(throwable).nullish() });

/**
 * The root cause in the Kubernetes operator's `status.error`, which is JSON with a cause chain, or plain text in old
 * versions.
 */
export function flinkOperatorRootException(error: string): string {
  const { data } = operatorError.safeParse(tryParseJson(error));
  if (data === undefined) return rootException(error);
  const { type, message } = data.throwableList?.at(-1) ?? data;
  return rootException(message ? `${type}: ${message}` : type);
}

/** Matches exception classes and messages that indicate a file, network or external service failure. */
const ioFailure =
  /\bjava\.(io|nio|net|sql)\.\w|IOException|SQLException|Timeout|timed out|Connect\w{0,20}Exception|Connection (refused|reset|closed)|Unavailable|kafka\.common\.|KafkaException|amazon|No space left|\b(elasticsearch|opensearch|mongodb|datastax|jedis|lettuce|rabbitmq|pulsar|grpc|hbase|google\.cloud|azure)\.[\w.]{0,80}Exception/i;
const lostResource =
  /NoResourceAvailable|TaskManager|TaskExecutor|RemoteTransport|PartitionConnection|RecipientUnreachable|checkpoint tolerable/i;

export function classifyFlinkFailure(stacktrace: string) {
  const messages = stacktrace.replace(/^[ \t]+at .*/gm, '');
  const root = rootException(stacktrace);
  const cause = flinkFailureCauseOf(messages.slice(0, 20_000), root, ioFailure.test(root));
  return {
    root,
    ...(cause && { cause }),
    ...(messages.includes('NoResourceAvailable') && { lacksSlots: true }),
    /** True if the job itself failed, as opposed to losing a TaskManager or timing out on checkpoints. */
    isOwn: cause !== null || !lostResource.test(messages),
    isIo: cause === null && ioFailure.test(messages),
  };
}
