version: 1
playbook: block-egress-destination
summary: Temporarily block a new destination that receives an unusual volume of data

params:
  suspect: { type: node, from: suspect }

trigger:
  causes: [unusual-egress]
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
    action: traffic.block-destination
    timeout: 90s

verify:
  after: 1s
  within: 30s
  expect:
    - containment.inForce(target, "block")

undo: { action: inverse, reason: "saving evidence only reads" }
