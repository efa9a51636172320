version: 1
playbook: drain-unfit-worker
summary: Decommission a worker on which tasks fail that succeed elsewhere

params:
  member: { type: instance, from: cause }

trigger:
  causes: [unfit-member]
  engine: spark
  cooldown: 30m

checks:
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

undo: { reason: "only a restart of the worker returns it to service" }
