version: 1
playbook: raise-memory-limit
summary: Raise the memory limit by 50 % for a workload that runs out of memory at startup

params:
  workload: { type: workload, from: workload }
  more: { type: number, value: workload.memoryLimit(target.workload) * 1.5, min: 1, max: 68719476736 }   # 64 GiB

trigger:
  causes: [crash-loop]
  cooldown: 1h
  backOff: 5m

diagnose:
  require: 1
  of:
    - entity.lastExit(target) == "out-of-memory"

checks:
  - workload.nodesHaveRoom(target.workload, workload.memoryLimit(target.workload) * 0.5)
  - "!entity.held(target)"

steps:
  - id: raise
    each: workload
    action: workload.set-resources
    params: { cpuCores: null, memoryBytes: $more }
    timeout: 2m

verify:
  after: 60s
  within: 10m
  expect:
    - workload.ready(target.workload) >= workload.desired(target.workload)
    - workload.rollout(target.workload) == "done"

undo: { action: inverse }
drill: { scenario: drill.yaml }
