version: 1
description: the OpenTelemetry Collector's own metrics
ignore:
  # These exporters cannot fail.
  - { labels: [exporter], matches: '(debug|logging|nop)(/.*)?' }
# Whether a counter ends in `_total` depends on the version and its settings.
slis:
  - name: otelcol_exporter_sent_spans_total
    good: [{ from: 'otelcol_exporter_sent_spans(_total)?' }]
    failed: [{ from: 'otelcol_exporter_(send|enqueue)_failed_spans(_total)?' }]
  - name: otelcol_exporter_sent_metric_points_total
    good: [{ from: 'otelcol_exporter_sent_metric_points(_total)?' }]
    failed: [{ from: 'otelcol_exporter_(send|enqueue)_failed_metric_points(_total)?' }]
  - name: otelcol_exporter_sent_log_records_total
    good: [{ from: 'otelcol_exporter_sent_log_records(_total)?' }]
    failed: [{ from: 'otelcol_exporter_(send|enqueue)_failed_log_records(_total)?' }]
limits:
  # The memory limiter refuses data from four fifths of its limit on, unless `spike_limit_mib` says otherwise.
  - { resource: memory, kind: cliff, programs: ['opentelemetry-collector.*', 'otelcol.*'], settings: [limit_mib], times: 838860 }
