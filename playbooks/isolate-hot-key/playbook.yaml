version: 1
playbook: isolate-hot-key
summary: Add consumers, so that the one with a hot key has fewer other partitions

params:
  workers: { type: workload, from: workload }
  enough: { type: number, value: workload.isolatingHotKey(target.workload), min: 1, max: 64 }

trigger:
  causes: [hot-key]
  cooldown: 10m
  backOff: 30s

diagnose:
  require: 1
  of:
    - signal.raised(target, "slo-burn")
    - signal.raised(target, "backlog-growing")

checks:
  - workload.isolatingHotKey(target.workload) > workload.desired(target.workload)
  - "!entity.held(target)"

steps:
  - id: scale
    each: workers
    action: workload.scale
    params: { to: $enough }
    reducible: true
    timeout: 2m

verify:
  after: 30s
  within: 5m
  expect:
    - workload.healthyShare(target.workload) >= 0.5

undo: { action: inverse }
