version: 1
playbook: replace-removed-instance
summary: Recreate removed instances, up to the declared replica count

params:
  workload: { type: workload, from: workload }
  declared: { type: number, value: workload.desired(target.workload), min: 1, max: 1000 }

trigger:
  causes: [instance-removed]
  cooldown: 10m
  backOff: 10s

checks:
  - workload.members(target.workload) < workload.desired(target.workload)
  - "!entity.held(target)"

steps:
  - id: fill
    each: workload
    action: workload.scale
    params: { to: $declared }
    timeout: 2m

verify:
  after: 5s
  within: 2m
  expect:
    - workload.members(target.workload) >= workload.desired(target.workload)

undo: { reason: "the workload is back at its declared replica count; an undo would bring the fault back" }
drill: { scenario: drill.yaml }
