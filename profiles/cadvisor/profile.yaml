version: 1
description: Containers and pods, with cAdvisor or the kubelet
resources:
  # The kernel reclaims the file cache before it kills. The limit is that of the inventory.
  - name: memory
    of: container
    used: [container_memory_working_set_bytes, { from: container_memory_total_active_file_bytes, times: -1 }]
  - { name: memory, of: container, used: container_memory_rss }
  - { name: memory, of: container, used: container_memory_working_set_bytes, fullAt: never }
  - { name: threads, of: container, used: container_threads, limit: container_threads_max }
