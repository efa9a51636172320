version: 1
playbook: mitigate-surge-before-drain
summary: Add replicas elsewhere before draining an outlier node that hosts most of a workload

params:
  crowded: { type: workload, from: mostly-there }
  replicas: { type: number, value: workload.spreadOut(target.workload), min: 2, max: 64 }

trigger:
  causes: [suspected-node]
  minConfidence: 0%
  cooldown: 10m
  backOff: 30s

checks:
  - "!entity.held(target)"

steps:
  - id: surge
    each: crowded
    action: workload.scale
    params: { to: $replicas }
    timeout: 2m

verify:
  after: 2s
  within: 2m
  expect:
    - workload.ready(target.workload) >= workload.desired(target.workload)

undo: { action: inverse }
