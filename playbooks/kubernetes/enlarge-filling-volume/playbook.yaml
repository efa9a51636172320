version: 1
playbook: enlarge-filling-volume
summary: Double a volume that is about to be full

params:
  holder: { type: instance, from: cause }
  doubled: { type: number, value: volume.orderedBytes(target) * 2.0, min: 1, max: 17592186044416 }   # 16 TiB

trigger:
  causes: [disk-fill]
  engine: kubernetes
  cooldown: 6h                                # some clouds allow one resize in 6 h
  backOff: 1h

checks:
  - volume.asOrdered(target)
  - "!entity.held(target)"

due:
  - resource.due(target, "disk")

steps:
  - id: enlarge
    each: holder
    action: storage.enlarge
    params: { bytes: $doubled }
    timeout: 30s

verify:
  after: 10s
  within: 15m
  expect:
    - volume.asOrdered(target)
    - resource.relieved()

undo: { reason: "a volume cannot shrink" }
