version: 1
playbook: mitigate-surge-before-drain
summary: Start replicas elsewhere for a workload that would lose most of its own in the drain of an outlier node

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
