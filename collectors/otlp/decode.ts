import { logsFromJson, logsFromProtobuf, type OtlpLogRecord } from './logs.ts';
import { MalformedOtlpError } from './malformed-error.ts';
import type { OtlpMetricColumns } from './metric-columns.ts';
import { metricsFromJson } from './metrics-json.ts';
import { metricsFromProtobuf } from './metrics-protobuf.ts';
import { type OtlpSpan, spansFromJson, spansFromProtobuf } from './spans.ts';

/** The two encodings of OTLP over HTTP: https://opentelemetry.io/docs/specs/otlp/#otlphttp */
export type OtlpEncoding = 'json' | 'protobuf';

/** The content of an OTLP request, or the reason why it is malformed. */
export type OtlpDecodeResult<Content> =
  { readonly ok: true; readonly content: Content } | { readonly ok: false; readonly why: string };

/** Decodes an OTLP request. Never throws on malformed input. */
export type OtlpDecoder<Content> = (bytes: Uint8Array, encoding: OtlpEncoding) => OtlpDecodeResult<Content>;

export const decodeOtlpMetrics = decoder<OtlpMetricColumns>({ json: metricsFromJson, protobuf: metricsFromProtobuf });
export const decodeOtlpLogs = decoder<readonly OtlpLogRecord[]>({ json: logsFromJson, protobuf: logsFromProtobuf });
export const decodeOtlpSpans = decoder<readonly OtlpSpan[]>({ json: spansFromJson, protobuf: spansFromProtobuf });

function decoder<Content>(
  readers: Readonly<Record<OtlpEncoding, (bytes: Uint8Array) => Content>>,
): OtlpDecoder<Content> {
  return (bytes, encoding) => {
    try {
      return { ok: true, content: readers[encoding](bytes) };
    } catch (error) {
      if (error instanceof MalformedOtlpError) return { ok: false, why: error.message };
      throw error;
    }
  };
}
