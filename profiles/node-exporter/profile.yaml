version: 1
description: Linux hosts with node_exporter
# Images and layers are always full.
ignore:
  - { labels: [fstype], matches: 'tmpfs|ramfs|devtmpfs|squashfs|erofs|iso9660|udf|nsfs|efivarfs|fuse\.(snapfuse|lxcfs|portal)' }
  - { labels: [mountpoint], matches: /(var/)?(run|lib/docker|lib/containerd)/.*(rootfs|merged)(/.*)? }
resources:
  - name: memory
    of: host
    used: [node_memory_MemTotal_bytes, { from: node_memory_MemAvailable_bytes, times: -1 }]
    limit: node_memory_MemTotal_bytes
  # The blocks that are reserved for root count as used.
  - name: disk
    of: host
    used: [node_filesystem_size_bytes, { from: node_filesystem_avail_bytes, times: -1 }]
    limit: node_filesystem_size_bytes
    part: [mountpoint]
    sameIf: device
    while: [{ from: node_filesystem_readonly, is: 0, optional: true }]
  - name: inodes
    of: host
    used: [node_filesystem_files, { from: node_filesystem_files_free, times: -1 }]
    limit: node_filesystem_files
    part: [mountpoint]
    sameIf: device
    while: [{ from: node_filesystem_readonly, is: 0, optional: true }]
  - { name: conntrack, of: host, used: node_nf_conntrack_entries, limit: node_nf_conntrack_entries_limit }
  - { name: descriptors, of: host, used: node_filefd_allocated, limit: node_filefd_maximum }
  - { name: threads, of: host, used: node_processes_threads, limit: node_processes_max_threads }
  - name: pids
    of: host
    used: node_processes_pids
    limit: node_processes_max_processes
    advice: Look for a process that forks without end or reaps no children; or raise kernel.pid_max.
