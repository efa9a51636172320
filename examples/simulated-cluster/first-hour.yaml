# Faults of the first hour, in real time from the start of the daemon.
version: 1
name: first-hour
duration: 1h
cluster: { preset: stream-small }
load: { pattern: steady, peak: 0.8 }
faults:
  - { at: 1m, kind: instance-crash, target: worker-3 }                 # restarted automatically
  - { at: 3m, kind: instance-hang, target: broker-2 }                  # needs an approval
  - { at: 8m, kind: memory-leak, target: worker-5, rate: 20MiB/min }   # restarted before its limit
  - { at: 30m, kind: load-surge, target: orders, factor: 2, lasts: 10m }
expect:
  causes:
    - { kind: instance-crash, entity: worker-3 }
    - { kind: instance-hang, entity: broker-2 }
    - { kind: memory-leak, entity: worker-5 }
    - { kind: load-surge, entity: orders }
