version: 1
description: Debezium connectors, through the JMX exporter
notWork: [debezium_.*]
slis:
  - name: debezium_metrics_TotalNumberOfEventsSeen
    all: [{ from: 'debezium_\w+_(TotalNumberOfEventsSeen|totalnumberofeventsseen|total_number_of_events_seen)(_total)?' }]
    failed: [{ from: 'debezium_\w+_(NumberOfErroneousEvents|numberoferroneousevents|number_of_erroneous_events)(_total)?' }]
