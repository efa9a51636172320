version: 1
playbook: block-guessing-address
summary: Temporarily block the addresses that are guessing passwords

params:
  suspect: { type: node, from: suspect }

trigger:
  causes: [password-guessing, login-after-guessing]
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
    action: traffic.block-address
    timeout: 90s

verify:
  after: 1s
  within: 30s
  expect:
    - containment.inForce(target, "block")

undo: { action: inverse, reason: "saving evidence only reads" }
