# Operates the cluster that ./up starts:   ./bin/homeostat run --config examples/kubernetes/homeostat.yaml
version: 1
cluster: { id: example }
stateDir: ./.homeostat                    # journal, tokens, STOP
policy: ./policy.yaml

integrations:
  - kind: kubernetes
    kubeconfig: ./.run/kubeconfig
  - kind: nats
    monitor:                              # by instance id, as `homeostat map` lists them
      orders/broker-0: http://10.96.0.10:8222
      orders/broker-1: http://10.96.0.11:8222
      orders/broker-2: http://10.96.0.12:8222

slos:
  - id: orders-freshness                  # an order waits less than 20 s; a dead worker's orders are redelivered after 5 s
    entity: { kind: queue, id: orders }
    metric: queue.oldest_age
    below: 20000
    objective: 99%
    window: 1d

api: { host: 127.0.0.1, port: 7070 }
