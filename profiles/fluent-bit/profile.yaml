version: 1
description: Fluent Bit
ignore:
  - { labels: [name], matches: '(null|prometheus_exporter)\.[0-9]+' }
notWork: [fluentbit_.*]
slis:
  # Its counters of errors and retries count chunks, and not records.
  - name: fluentbit_output_proc_records_total
    good: [{ from: fluentbit_output_proc_records_total }]
    failed: [{ from: fluentbit_output_dropped_records_total }]
limits:
  # The oldest chunks are dropped there, which loses logs.
  - { resource: disk, kind: unknown, programs: [fluent-bit], settings: [storage.total_limit_size] }
