# Times are short, so that faults show while one watches.
heartbeat: { interval: 2000, timeout: 20000 }
metrics.fetcher.update-interval: 2000
restart-strategy: { type: fixed-delay, fixed-delay: { attempts: 2147483647, delay: 2s } }
execution.checkpointing:
  interval: 5s
  dir: file:///data/checkpoints
  savepoint-dir: file:///data/savepoints
  externalized-checkpoint-retention: RETAIN_ON_CANCELLATION
  num-retained: 5                         # so that the checkpoint that the agent last saw still exists after the next one
  unaligned.enabled: true
  tolerable-failed-checkpoints: 1000
jobmanager:
  scheduler: adaptive
  adaptive-scheduler:
    submission.resource-stabilization-timeout: 1s
    executing: { cooldown-after-rescaling: 2s, resource-stabilization-timeout: 2s }
taskmanager:
  numberOfTaskSlots: 2
  load-balance.mode: SLOTS
  cpu.cores: 1
  memory:
    framework: { heap.size: 128m, off-heap.size: 64m }
    task: { heap.size: 256m, off-heap.size: 0m }
    managed.size: 32m
    network: { min: 32m, max: 32m }
    jvm-metaspace.size: 256m
    jvm-overhead: { min: 128m, max: 128m }
