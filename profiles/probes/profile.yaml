version: 1
description: the blackbox exporter
conditions:
  - id: blackbox-target-failing
    title: '* fails its blackbox probe'
    subject: [target, instance]
    metrics:
      - { all: [{ from: probe_success, below: 1 }], by: [instance] }
    lasts: 1m
    role: symptom
    next: Check the service, and the route to the probed address.
  - id: blackbox-probe-failing
    title: 'A probe that * runs fails'
    metrics:
      - { all: [{ from: probe_success, below: 1 }], by: [instance] }
    lasts: 1m
    futile: [restart, memory, rollback]
    next: Check the probed address, which the evidence names. The exporter only reports it.
