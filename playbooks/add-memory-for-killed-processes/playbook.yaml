version: 1
playbook: add-memory-for-killed-processes
summary: Raise the memory limit by 50 % where a running container loses processes to the OOM killer

params:
  workload: { type: workload, from: workload }
  more: { type: number, value: workload.memoryLimit(target.workload) * 1.5, min: 1, max: 68719476736 }   # 64 GiB

trigger:
  causes: [process-oom-killed]
  cooldown: 1h
  backOff: 5m

diagnose:
  require: 1
  of:
    - entity.hasCondition(target, "process-oom-killed")

checks:
  - workload.nodesHaveRoom(target.workload, workload.memoryLimit(target.workload) * 0.5)
  - "!entity.held(target)"

steps:
  - id: memory
    each: workload
    action: workload.set-resources
    params: { cpuCores: null, memoryBytes: $more }
    timeout: 2m

verify:
  # A fault that is still there needs this long to show again.
  after: 90s
  within: 6m
  expect:
    - workload.ready(target.workload) >= workload.desired(target.workload)
    - cause.cleared()

undo: { action: inverse }
