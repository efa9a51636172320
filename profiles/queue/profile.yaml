version: 1
description: Programs that export the length of their own queues, by queue name
generic: true
queues:
  depth:
    - '(?!prometheus_|node_|otelcol_)(.+_)?queue_(depth|length|size|backlog)'
    - '(.+_)?(backlog|(jobs?|tasks?)_(waiting|pending))(_count)?'
  labels: [queue, queue_name, taskqueue, task_queue]
  byState:
    depth: ['(.+_)?(jobs?|tasks?|messages?)(_count|_by_(state|status))?']
    labels: [state, status]
    waiting: wait|waiting|prioritized|pending|queued|enqueued|ready|available
