# A broker from Maven's jars. Those lack Kafka's start scripts, each of which only runs one class.
set -e
java="$JAVA -Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '/jars/*'"
mkdir -p /opt/kafka/bin
for tool in topics:TopicCommand console-producer:ConsoleProducer leader-election:LeaderElectionCommand \
  consumer-groups:consumer.group.ConsumerGroupCommand console-consumer:consumer.ConsoleConsumer; do
  printf '#!/bin/sh\nexec %s org.apache.kafka.tools.%s "$@"\n' "$java" "${tool#*:}" >"/opt/kafka/bin/kafka-${tool%:*}.sh"
done
chmod +x /opt/kafka/bin/*
printf '%s\n' process.roles=broker,controller node.id=1 controller.quorum.voters=1@localhost:9093 log.dirs=/tmp/data \
  listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093 controller.listener.names=CONTROLLER \
  offsets.topic.replication.factor=1 offsets.topic.num.partitions=1 group.initial.rebalance.delay.ms=0 >/tmp/server.properties
eval "$java kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAw -c /tmp/server.properties"
eval "exec $java kafka.Kafka /tmp/server.properties"
