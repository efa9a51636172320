version: 1
playbook: quarantine-poison-message
summary: Quarantine a poison message, so that the backlog behind it can drain

params:
  queue: { type: queue, from: queue }

trigger:
  causes: [poison-message]
  minConfidence: 70%
  cooldown: 2m
  backOff: 15s

checks:
  - queue.stuck(target)
  - "!entity.held(target)"

steps:
  - id: quarantine
    each: queue
    action: queue.quarantine-message
    timeout: 60s

verify:
  after: 5s
  within: 2m
  expect:
    - "!queue.stuck(target)"

undo: { reason: "the message stays in quarantine until an operator requeues it" }
