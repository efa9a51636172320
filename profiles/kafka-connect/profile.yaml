version: 1
description: Kafka Connect, through the JMX exporter
# The exporter's rules decide whether a name keeps the `_metrics` of its MBean.
slis:
  - name: kafka_connect_task_records_total
    good:
      - from: 'kafka_connect_sink_task(_metrics)?_sink_record_send(_total)?'
      - from: 'kafka_connect_source_task(_metrics)?_source_record_write(_total)?'
    failed: [{ from: 'kafka_connect_task_error(_metrics)?_total_record_failures(_total)?' }]
