version: 1
playbook: shed-hot-key
summary: Shed part of the load while a hot key overloads its consumer

params:
  gateway: { type: workload, from: producer }
  beyond: { type: number, value: workload.beyondOneReader(target.workload), min: 0.1, max: 0.8 }

trigger:
  causes: [hot-key]
  minConfidence: 70%
  cooldown: 2m
  backOff: 30s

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
    params: { ratio: $beyond }
    timeout: 60s

verify:
  after: 60s
  within: 30m
  expect:
    - workload.sentIsRead(target.workload)
    - workload.isReadEvenly(target.workload)
  afterwards: undo

undo: { action: inverse }
drill: { scenario: drill.yaml }
