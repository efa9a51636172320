version: 1
name: restart-by-hand
about: "A worker hangs and is restarted by hand. The engine reports no actor; the agent must not restart it again."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-hang, target: worker-4 }
  - { at: 374s, kind: human-action, target: worker-4, action: instance.restart, grace: 1s, by: nobody }
expect:
  causes:
    - { kind: instance-hang, entity: worker-4 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart, target: worker-4 }
