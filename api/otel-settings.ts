import type { Config } from '../config/config.ts';

type Otel = NonNullable<Config['otel']>;

const variable = (name: string) =>
  process.env[`OTEL_EXPORTER_OTLP_TRACES_${name}`] || process.env[`OTEL_EXPORTER_OTLP_${name}`] || undefined;

/** The receiver's address and settings. OpenTelemetry's own variables fill in what the file leaves out. */
export function otelSettings(otel: Otel): Otel & { readonly url: URL } {
  const pairs = [process.env.OTEL_EXPORTER_OTLP_HEADERS, variable('HEADERS')].join(',').replaceAll('+', '%2B');
  const headers = [...new URLSearchParams(pairs.replaceAll('&', '%26').replaceAll(',', '&'))];
  return {
    caFile: variable('CERTIFICATE'),
    certFile: variable('CLIENT_CERTIFICATE'),
    keyFile: variable('CLIENT_KEY'),
    ...otel,
    headers: { ...Object.fromEntries(headers.map(([name, value]) => [name.trim(), value.trim()])), ...otel.headers },
    url: new URL(`${otel.endpoint.replace(/\/$/, '')}/v1/traces`),
  };
}
