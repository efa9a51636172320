version: 1
playbook: run-balancer
summary: Run the balancer when disk usage differs widely between DataNodes

params:
  group: { type: replica-group, from: cause }

trigger:
  causes: [imbalance]
  engine: hadoop
  cooldown: 1d
  backOff: 3h

checks:
  - signal.raised(target, "unbalanced")
  - group.whole(target)
  - '!entity.held(target)'

steps:
  - id: rebalance
    each: group
    action: replica.rebalance
    timeout: 60s

verify:
  after: 10s
  within: 12h
  expect:
    - '!signal.raised(target, "unbalanced")'

undo: { reason: "moved blocks are not moved back" }
