version: 1
playbook: limit-runaway-client
summary: Set a quota for a client that exceeds the allowed write rate

params:
  group: { type: replica-group, from: cause }

trigger:
  causes: [runaway-client]
  engine: kafka
  cooldown: 5m
  backOff: 1m

checks:
  - signal.raised(target, "client-floods")
  - '!entity.held(target)'

steps:
  - id: limit-client
    each: group
    action: traffic.limit-client
    timeout: 60s

verify:
  after: 10s
  within: 5m
  expect:
    - '!signal.raised(target, "client-floods")'

undo: { action: inverse }
