import { javaExceptionCauseChain, sanitizeErrorLine } from '../../shared/error-text.ts';
import { connectorFailureCauses } from './failure-causes.ts';

export interface ConnectorFailure {
  /** Simple class name of the root exception; null if the trace names none. */
  readonly exception: string | null;
  /** The first line of the root exception and of the outermost one, without secrets. */
  readonly root: string;
  readonly outer: string;
  /** Name of an exception in the trace that a restart cannot fix; null if there is none. */
  readonly permanent: string | null;
  /** What the error means, as a `phrase`, if it is a known one. */
  readonly means: string | undefined;
}

/**
 * Exceptions that recur after a restart, because the record, configuration, credentials or class path are unchanged.
 */
const permanentNames = [
  'Data|Serialization|Deserialization|JsonParse|SchemaBuilder|SchemaProjector|RecordTooLarge|InvalidRecord',
  'Config|InvalidConfiguration|InvalidTopic|UnsupportedVersion|TooManyTasks|NoSuchFile|FileNotFound',
  '\\w*Authentication|\\w*Authorization|AccessDenied|SSLHandshake|SunCertPathBuilder',
  'SQLSyntaxError|SQLIntegrityConstraintViolation|SQLData|SQLInvalidAuthorizationSpec|TableAlterOrCreate',
  'ClassNotFound|NoClassDefFound|NoSuchMethod|NoSuchField|UnsupportedClassVersion|ClassCast|NullPointer|NumberFormat',
];
const permanentClass = new RegExp(`^(?:${permanentNames.join('|')})(?:Exception|Error)$`);
/** Permanent failures that Connect and JDBC drivers report with a generic exception class. */
const permanentText =
  /Tolerance exceeded in error handler|authentication failed|Access denied for user|permission denied|violates [\w -]{1,20} constraint/i;

const header = /^(?:[\w$]{1,100}\.){1,20}([A-Z][\w$]{0,100})(?::|$)/;

/**
 * Parses a connector's Java stack trace. The failure counts as permanent if any exception in the cause chain is one
 * that a restart cannot fix. Fake trace lines in record data can therefore prevent a restart, but never cause one.
 */
export function parseConnectorFailure(trace: string): ConnectorFailure {
  const chain = javaExceptionCauseChain(trace);
  const names = chain.map((line) => header.exec(line)?.[1] ?? null);
  const byText = names.find((_, index) => permanentText.test(chain[index]!));
  const causes = connectorFailureCauses.filter(({ pattern }) => chain.some((line) => pattern.test(line)));
  const byCause = causes.some(({ recurs }) => recurs) ? (names.at(-1) ?? 'Exception') : null;
  return {
    means: causes[0]?.means,
    exception: names.at(-1) ?? null,
    root: sanitizeErrorLine(chain.at(-1)!),
    outer: sanitizeErrorLine(chain[0]!),
    permanent: names.findLast((name) => permanentClass.test(name ?? '')) ?? byText ?? byCause,
  };
}
