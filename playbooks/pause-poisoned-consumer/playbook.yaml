version: 1
playbook: pause-poisoned-consumer
summary: Pause consumption of a queue whose messages crash its consumers

params:
  queue: { type: queue, from: queue }

trigger:
  causes: [poison-message]
  minConfidence: 80%
  cooldown: 1h
  backOff: 2m

diagnose:
  require: 1
  of:
    - signal.raised(target, "backlog-growing")
    - signal.raised(target, "slo-burn")

checks:
  - "!queue.paused(target)"
  - "!queue.stuck(target)"               # otherwise quarantine-poison-message applies
  - series.rate(target, "queue.redelivered") > 0.0   # once the message is gone, the consumers must drain the backlog
  - "!entity.held(target)"

steps:
  - id: pause
    each: queue
    action: queue.pause-consumer
    timeout: 60s

verify:
  after: 10s
  within: 2m
  expect:
    - queue.paused(target)

undo: { action: inverse }
