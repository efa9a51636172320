version: 1
description: The command-line tools of Apache Kafka; its integration reads the brokers
recognize:
  images: ['(cp-)?kafka']
# The same image also runs Connect and other clients, so it does not identify a broker.
embedded: true
limits:
  - { resource: connections, kind: cliff, settings: [max.connections, KAFKA_MAX_CONNECTIONS, KAFKA_CFG_MAX_CONNECTIONS] }
commands:
  probes:
    - name: kafka-produce
      purpose: Writes one record, and waits until all replicas that are in sync have it.
      creates: The topic homeostat-probe, which must exist unless topics are created automatically. Its records stay for its retention time.
      exec:
        - sh
        - -ec
        - >-
          unset JMX_PORT KAFKA_OPTS KAFKA_JMX_OPTS KAFKA_HEAP_OPTS; PATH=$PATH:/opt/kafka/bin; tool() { name=kafka-$1; shift; $(command -v
          $name.sh || echo $name) --bootstrap-server localhost:9092 "$@"; }; echo probe | tool console-producer --topic homeostat-probe --sync
          --request-required-acks -1 --max-block-ms 20000
      timeout: 1m
      every: 5m
      work: requests
  inspections:
    - name: kafka-partitions
      purpose: Lists the partitions that lack a replica or a leader.
      exec:
        - sh
        - -ec
        - >-
          unset JMX_PORT KAFKA_OPTS KAFKA_JMX_OPTS KAFKA_HEAP_OPTS; PATH=$PATH:/opt/kafka/bin; tool() { name=kafka-$1; shift; $(command -v
          $name.sh || echo $name) --bootstrap-server localhost:9092 "$@"; }; found=$(tool topics --describe --under-replicated-partitions);
          echo "${found:-All replicas are in sync.}" | head -25
      timeout: 1m
    - name: kafka-groups
      purpose: Shows the state and the number of members of each consumer group.
      exec:
        - sh
        - -ec
        - >-
          unset JMX_PORT KAFKA_OPTS KAFKA_JMX_OPTS KAFKA_HEAP_OPTS; PATH=$PATH:/opt/kafka/bin; tool() { name=kafka-$1; shift; $(command -v
          $name.sh || echo $name) --bootstrap-server localhost:9092 "$@"; }; found=$(tool consumer-groups --describe --all-groups --state);
          echo "$found" | awk 'NF && !seen[$0]++' | head -25
      timeout: 1m
  gauges:
    - name: kafka-disk
      purpose: Prints the used and the usable bytes of the disk of its first log folder.
      exec:
        - sh
        - -ec
        - >-
          folders=${KAFKA_LOG_DIRS:-${KAFKA_CFG_LOG_DIRS:?}}; df -Pk "${folders%%,*}" | awk 'NR == 2 {printf "%.0f %.0f\n", $3 * 1024, ($3 +
          $4) * 1024}'
  repairs:
    - name: kafka-elect-leaders
      purpose: Gives each partition back to its preferred leader, when a few brokers lead too many after a restart. Not while a broker is being drained.
      exec:
        - sh
        - -ec
        - >-
          unset JMX_PORT KAFKA_OPTS KAFKA_JMX_OPTS KAFKA_HEAP_OPTS; PATH=$PATH:/opt/kafka/bin; tool() { name=kafka-$1; shift; $(command -v
          $name.sh || echo $name) --bootstrap-server localhost:9092 "$@"; }; tool leader-election --election-type preferred
          --all-topic-partitions
      instances: one
      timeout: 2m
      advice: ask
      effects: []
