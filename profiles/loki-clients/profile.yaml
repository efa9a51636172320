version: 1
description: Promtail, and Grafana Alloy's loki.write
# Each of their requests carries many log entries, and is retried.
notWork: [loki_write_.*]
slis:
  - name: promtail_sent_entries_total
    good: [{ from: promtail_sent_entries_total }]
    failed: [{ from: promtail_dropped_entries_total }]
  - name: loki_write_sent_entries_total
    good: [{ from: loki_write_sent_entries_total }]
    failed: [{ from: loki_write_dropped_entries_total }]
