version: 1
playbook: reconnect-partitioned-instance
summary: Reconnect an instance to its network

params:
  cut: { type: instance, from: ill-together, maxItems: 10 }

trigger:
  causes: [partition]
  cooldown: 10m

diagnose:
  require: 1
  of:
    - signal.raised(target, "unreachable")

checks:
  - "!instance.attached(target)"
  - instance.state(target) == "running"
  - "!entity.held(target)"

steps:
  - id: reconnect
    each: cut
    action: instance.reconnect-network
    timeout: 60s

verify:
  after: 5s
  within: 2m
  expect:
    - instance.attached(target)
    - instance.ready(target)

undo: { reason: "reconnecting only restores the declared network" }
