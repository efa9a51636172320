version: 1
playbook: replace-outdated-member
summary: Replace the broken pod of a StatefulSet whose template has been fixed

params:
  member: { type: instance, from: outdated }

trigger:
  causes: [bad-deploy, crash-loop, cannot-start]
  roles: [broker, coordinator, storage]
  engine: kubernetes
  cooldown: 15m

checks:
  - "!instance.ready(target)"
  - node.ready(target)
  - "!entity.held(target)"

steps:
  - id: replace
    each: member
    action: instance.restart
    params: { graceMs: 0 }
    timeout: 90s

verify:
  after: 20s
  within: 10m
  expect:
    - instance.ready(target)

undo: { reason: "the pod was not ready, and its volumes are kept" }
