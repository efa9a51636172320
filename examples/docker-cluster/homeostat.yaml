# Operates the cluster that ./up starts:   ./bin/homeostat run --config examples/docker-cluster/homeostat.yaml
version: 1
cluster: { id: orders-local }
stateDir: ./.homeostat                    # journal, tokens, STOP
policy: ./policy.yaml

integrations:
  - kind: docker
    socketPath: /var/run/docker.sock
    label: homeostat.cluster=orders-local # containers with this label are the cluster
    rollback: true                        # a bad release is undone by recreating containers as they were
  - kind: nats
    monitor:
      broker-1: http://172.28.5.11:8222
      broker-2: http://172.28.5.12:8222
      broker-3: http://172.28.5.13:8222

slos:
  - id: orders-freshness                  # an order waits less than 20 s; a dead worker's orders are redelivered after 5 s
    entity: { kind: queue, id: orders }
    metric: queue.oldest_age
    below: 20000
    objective: 99%
    window: 1d

api: { host: 127.0.0.1, port: 7070 }
