version: 1
playbook: shed-retry-storm
summary: Shed part of the load until a queue in a retry storm has drained

params:
  gateway: { type: workload, from: producer }

trigger:
  causes: [retry-storm]
  cooldown: 30m
  backOff: 1m

diagnose:
  require: 1
  of:
    - signal.raised(target, "slo-burn")
    - signal.raised(target, "backlog-growing")

checks:
  - "!entity.held(target)"

steps:
  - id: shed
    each: gateway
    action: traffic.shed
    params: { ratio: 0.4 }
    timeout: 60s

verify:
  after: 60s
  within: 30m
  expect:
    - workload.sentIsRead(target.workload)
  afterwards: undo                       # clients stop retrying once they are served in time

undo: { action: inverse }
