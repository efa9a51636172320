networks: { default: { internal: true } }
x-volume: &volume ['/my data:size=8m,nr_inodes=100']
services:
  cache:
    image: task-queue/redis:bookworm
    command: [redis-server, --maxmemory, 20mb, --maxmemory-policy, allkeys-lru, --protected-mode, 'no']
  client:
    image: task-queue/python:bookworm
    depends_on: [cache]
    tmpfs: *volume
    pids_limit: 64
    ulimits: { nofile: 256 }
    restart: on-failure
    command:
      - python3
      - -c
      - |
        import socket, threading, time
        for _ in range(5): threading.Thread(target=time.sleep, args=[9999], daemon=True).start()
        held = [socket.create_connection(("cache", 6379)) for _ in range(30)]
        time.sleep(9999)
  busybox: { image: homeostat-test/busybox, command: [sleep, '9999'], tmpfs: *volume }
  proxy: { image: task-queue/nginx:bookworm, command: [nginx, -g, 'daemon off;'] }
