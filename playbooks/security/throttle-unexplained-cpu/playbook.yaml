version: 1
playbook: throttle-unexplained-cpu
summary: Throttle the unit to 5 % of a core, and keep it running for forensics

params:
  suspect: { type: instance, from: suspect }

trigger:
  causes: [unexplained-cpu]
  cooldown: 10s    # the next subject on the same host must not wait

checks:
  - "!entity.held(target)"

steps:
  - id: evidence
    each: suspect
    action: evidence.save-host
    timeout: 30s
  - id: contain
    each: suspect
    action: instance.throttle
    params: { cpuCores: 0.05 }
    timeout: 90s

verify:
  after: 1s
  within: 30s
  expect:
    - containment.inForce(target, "throttle")

undo: { action: inverse, reason: "saving evidence only reads" }
