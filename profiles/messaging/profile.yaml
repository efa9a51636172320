version: 1
description: consumers of messages with OpenTelemetry
# Source: the semantic conventions for messaging metrics. Only a failure has `error.type`.
slis:
  - name: messaging_process_duration_seconds_count
    good: [{ from: &processed 'messaging_process_duration_(milli)?seconds_count' }]
    failed: [{ from: *processed, where: { error_type: .+ } }]
notWork: ['messaging_(publish|receive)_.*']
