version: 1
playbook: revert-change
summary: Revert the change that preceded the fault

params:
  object: { type: resource, from: changed }

trigger:
  anyCondition: true
  cooldown: 1h
  backOff: 1m

checks:
  - "!entity.held(target)"

steps:
  - id: revert
    each: object
    action: change.revert
    timeout: 1m

verify:
  after: 20s
  within: 10m    # a container in CrashLoopBackOff is retried up to 5 min later
  expect:
    - "!change.faultLasts(target)"
    - change.workloadsAvailable(target)

undo: { action: inverse }
