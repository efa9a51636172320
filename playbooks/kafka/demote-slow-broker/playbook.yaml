version: 1
playbook: demote-slow-broker
summary: Move partition leadership away from a slow broker

params:
  member: { type: instance, from: cause }

trigger:
  causes: [slow-member]
  engine: kafka
  cooldown: 30m

checks:
  - signal.raised(target, "answers-late")
  - '!instance.drained(target)'
  - '!entity.held(target)'

steps:
  - id: drain
    each: member
    action: instance.drain
    timeout: 60s

verify:
  after: 10s
  within: 2m
  expect:
    - instance.drained(target)

undo: { action: inverse }
