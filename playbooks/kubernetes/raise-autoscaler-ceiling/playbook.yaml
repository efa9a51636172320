version: 1
playbook: raise-autoscaler-ceiling
summary: Raise the maximum of an autoscaler by 50 % when it has reached it

params:
  workload: { type: workload, from: workload }
  floor: { type: number, value: workload.floor(target.workload), min: 0, max: 1000 }
  higher: { type: number, value: double(int(workload.ceiling(target.workload) * 1.5 + 0.5)), min: 2, max: 1000 }

trigger:
  causes: [ceiling-reached]
  engine: kubernetes
  cooldown: 1h
  backOff: 15m

checks:
  - signal.raised(target, "at-ceiling")
  - workload.dependenciesWell(target.workload)
  - workload.healthyShare(target.workload) >= 0.9
  - "!entity.held(target)"

steps:
  - id: raise
    each: workload
    action: workload.set-autoscaler
    params: { floor: $floor, ceiling: $higher }
    timeout: 30s

verify:
  after: 45s                                  # three sync periods of the autoscaler
  within: 10m
  expect:
    - workload.ready(target.workload) >= workload.desired(target.workload)

undo: { action: inverse }
