version: 1
playbook: isolate-suspect-pod
summary: Deny all network traffic of the pod, and keep it running for forensics

params:
  suspect: { type: instance, from: suspect }

trigger:
  causes: [privilege-change]
  cooldown: 10s    # the next subject on the same host must not wait

checks:
  - "!entity.held(target)"

steps:
  - id: evidence
    each: suspect
    action: evidence.save-pod
    timeout: 30s
  - id: contain
    each: suspect
    action: instance.isolate
    timeout: 90s

verify:
  after: 1s
  within: 30s
  expect:
    - containment.inForce(target, "isolation")

undo: { action: inverse, reason: "saving evidence only reads" }
