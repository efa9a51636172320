version: 1
description: The JVM with client_java, the JMX exporter, Micrometer or OpenTelemetry
recognize:
  images: [openjdk, eclipse-temurin, amazoncorretto, tomcat]
  commands: [java]
  metrics: ['jvm_memory_.*']
exporter: { name: the JMX exporter or Micrometer, shows: 'the heap, garbage collection, deadlocks and connection pools' }
embedded: true
limits:
  # A healthy heap grows to its maximum, and so does one that leaks. Only the heap's own metrics tell them apart.
  - { resource: memory, kind: unknown, settings: [-Xmx, MaxHeapSize] }
  - { resource: threads, kind: unknown, programs: [tomcat, catalina.sh], settings: [maxThreads], default: 200, plus: 30 }
resources:
  # G1 collects the old generation only if it holds garbage, so during a leak its size after collection stands still.
  - name: heap
    used: { from: jvm_memory_pool_used_bytes, where: { pool: G1 Old Gen } }
    limit: { from: jvm_memory_pool_max_bytes, where: { pool: G1 Old Gen } }
  - name: heap
    used: { from: jvm_memory_pool_bytes_used, where: { pool: G1 Old Gen } }
    limit: { from: jvm_memory_pool_bytes_max, where: { pool: G1 Old Gen } }
  - name: heap
    used: { from: jvm_memory_used_bytes, where: { id: G1 Old Gen } }
    limit: { from: jvm_memory_max_bytes, where: { id: G1 Old Gen } }
  - name: heap
    used: { from: jvm_memory_used_bytes, where: { jvm_memory_pool_name: G1 Old Gen } }
    limit: { from: jvm_memory_limit_bytes, where: { jvm_memory_pool_name: G1 Old Gen } }
  # What survives a collection. Garbage fills the rest of the heap by design.
  - name: heap
    used: { from: jvm_memory_pool_collection_used_bytes, where: { pool: '.*(Old|Tenured) Gen(eration)?|ZHeap|Shenandoah' } }
    limit: { from: jvm_memory_pool_collection_max_bytes, where: { pool: '.*(Old|Tenured) Gen(eration)?|ZHeap|Shenandoah' } }
  - { name: heap, used: jvm_gc_live_data_size_bytes, limit: jvm_gc_max_data_size_bytes }
  - name: heap
    used: { from: jvm_memory_used_after_last_gc_bytes, where: { jvm_memory_pool_name: '.*(Old|Tenured) Gen(eration)?|ZHeap|Shenandoah' } }
    limit: { from: jvm_memory_limit_bytes, where: { jvm_memory_pool_name: '.*(Old|Tenured) Gen(eration)?|ZHeap|Shenandoah' } }
  # Without that, the troughs of the whole heap.
  - name: heap
    used: { from: jvm_memory_bytes_used, where: { area: heap } }
    limit: { from: jvm_memory_bytes_max, where: { area: heap } }
  - name: heap
    used: { from: jvm_memory_used_bytes, where: { area: heap, id: ^$ } }
    limit: { from: jvm_memory_max_bytes, where: { area: heap, id: ^$ } }
  # A container grows until the heap has reached its maximum.
  - name: memory
    role: ceiling
    used: { from: jvm_memory_bytes_used, where: { area: heap } }
    limit: { from: jvm_memory_bytes_max, where: { area: heap } }
  - name: memory
    role: ceiling
    used: { from: jvm_memory_used_bytes, where: { area: heap, id: ^$ } }
    limit: { from: jvm_memory_max_bytes, where: { area: heap, id: ^$ } }
  - name: memory
    role: ceiling
    used: { from: jvm_memory_used_bytes, where: { id: '.*(Old|Tenured) Gen(eration)?|ZHeap|Shenandoah' } }
    limit: { from: jvm_memory_max_bytes, where: { id: '.*(Old|Tenured) Gen(eration)?|ZHeap|Shenandoah' } }
  - name: metaspace
    unit: By
    freedByRestart: true
    advice: Look for class loaders that are never released; or raise -XX:MaxMetaspaceSize.
    used: { from: jvm_memory_pool_used_bytes, where: { pool: Metaspace } }
    limit: { from: jvm_memory_pool_max_bytes, where: { pool: Metaspace } }
  - name: metaspace
    unit: By
    freedByRestart: true
    advice: Look for class loaders that are never released; or raise -XX:MaxMetaspaceSize.
    used: { from: jvm_memory_pool_bytes_used, where: { pool: Metaspace } }
    limit: { from: jvm_memory_pool_bytes_max, where: { pool: Metaspace } }
  - name: metaspace
    unit: By
    freedByRestart: true
    advice: Look for class loaders that are never released; or raise -XX:MaxMetaspaceSize.
    used: { from: jvm_memory_used_bytes, where: { id: Metaspace } }
    limit: { from: jvm_memory_max_bytes, where: { id: Metaspace } }
  - { name: descriptors, used: process_files_open_files, limit: process_files_max_files }
  - { name: pool, used: hikaricp_connections_active, limit: hikaricp_connections_max, part: [pool] }
  - { name: pool, used: hikaricp_active_connections, limit: hikaricp_max_connections, part: [pool] }
  - { name: threads, used: tomcat_threads_busy_threads, limit: tomcat_threads_config_max_threads, part: [name] }
# Sources: "Understand the OutOfMemoryError Exception" in the Java Troubleshooting Guide, and the metric names of HikariCP.
conditions:
  - id: jvm-heap-exhausted
    title: '* has run out of heap'
    begins: ['OutOfMemoryError: (Java heap space|GC overhead limit|Requested array size)']
    helps: [rollback, restart, memory]
    inHeap: true
    next: Take a heap dump to tell a leak from a heap that is too small. A fixed heap size does not grow with the memory limit.
  - id: jvm-native-memory
    title: '* has run out of threads or of memory outside the heap'
    logs: ['OutOfMemoryError: (Metaspace|Compressed class|Direct buffer|Cannot reserve|unable to create|.{0,80}Out of swap space)', 'insufficient memory for the Java Runtime']
    helps: [rollback, restart]
    next: Look for leaked threads, class loaders or direct buffers. A larger heap does not help.
  - id: jvm-deadlock
    title: '* is deadlocked'
    begins: ['Found one Java-level deadlock']
    metrics:
      - all: [{ from: jvm_threads_deadlocked, above: 0 }]
    helps: [restart]
    futile: [memory]
    next: Save a dump of its stacks, which shows what waits for what, and restart it.
  - id: jvm-gc-thrashing
    title: '* spends most of its time collecting garbage'
    metrics:
      - all: [{ from: jvm_gc_collection_seconds_sum, where: { gc: G1 Old Generation|PS MarkSweep|MarkSweepCompact }, rate: true, above: 0.5 }]
      - all: [{ from: jvm_gc_pause_seconds_sum, rate: true, above: 0.5 }]
    lasts: 1m
    helps: [restart]
    next: Take a heap dump to tell a leak from a heap that is too small. A fixed heap size does not grow with the memory limit.
  - id: jvm-pool-exhausted
    title: 'The connection pool of * is exhausted'
    logs: ['Connection is not available, request timed out', 'Timeout waiting for (idle object|connection from pool)']
    metrics:
      - all: [{ from: hikaricp_connections_timeout_total, rate: true, above: 0.1 }]
      - all: [{ from: hikaricp_connection_timeout_total, rate: true, above: 0.1 }]
    role: symptom
    helps: [rollback, restart]
    next: If the database is idle, connections leak, and a restart frees them. Otherwise look for slow queries and locks.
  - id: jvm-open-files
    title: '* has too many open files'
    logs: ['java\.\S+Exception: .{0,200}Too many open files']
    helps: [rollback, restart]
    futile: [memory]
    next: Look in /proc/PID/fd for what leaks. A restart frees them for a while.
  - id: jvm-class-missing
    title: '* lacks code that it needs'
    logs: ['java\.lang\.(ClassNotFoundException|NoClassDefFoundError|NoSuchMethodError|UnsupportedClassVersionError)']
    role: explanation
    helps: [rollback]
    futile: [memory]
    next: Roll back the release, and build it again with matching dependencies.
  - id: jvm-code-error
    title: '* fails with an error in its code'
    logs: ['java\.lang\.(NullPointerException|ClassCastException|\w*IndexOutOfBoundsException|StackOverflowError)']
    role: explanation
    helps: [rollback]
    next: If it began with a release, roll that back. Otherwise find the input that causes it.
tests:
  - { name: heap-exhausted in its log, logs: [recorded/heap-exhausted.log], causes: [jvm-heap-exhausted] }
  - { name: native-memory in its log, logs: [recorded/native-memory.log], causes: [jvm-native-memory] }
  - { name: pool-exhausted in its log, logs: [recorded/pool-exhausted.log], causes: [jvm-pool-exhausted] }
  - { name: class-missing in its log, logs: [recorded/class-missing.log], causes: [jvm-class-missing] }
  - { name: code-error in its log, logs: [recorded/code-error.log], causes: [jvm-code-error] }
  - { name: G1's old generation counts as it is, scrapes: [g1.prom], expect: { resource.heap: 1.1e8, resource.heap.limit: 1.34e8 } }
  - { name: other collectors count after collection, scrapes: [parallel.prom], expect: { resource.heap: 1.2e7 } }
