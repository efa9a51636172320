kafka=kafka-${KAFKA_VERSION:-4.4.0}

# start_brokers: three that are the controllers too, and as many more as BROKERS says. KAFKA_MORE holds further settings.
# RACKS='a b c' gives each a rack. With LOOPBACK=1 broker N also advertises 127.0.0.1:1909N, which Docker publishes, and
# 127.0.0.1:2909N, for a proxy to its port 9097. With DEDICATED=1 the controllers are three nodes of their own, 101 to 103.
start_brokers() {
  jars "$kafka" "org.apache.kafka:kafka_2.13:${kafka#*-}" org.apache.logging.log4j:log4j-slf4j-impl:2.26.1
  jars jmx-exporter io.prometheus.jmx:jmx_prometheus_javaagent:1.0.1
  local java="java $quick -Xmx320m -cp '/cache/$kafka/jars/*'" n roles listeners publish racks=(${RACKS:-})
  local voters=1@$net.11:9093,2@$net.12:9093,3@$net.13:9093 combined=3
  if [ -n "${DEDICATED:-}" ]; then
    voters=101@$net.61:9093,102@$net.62:9093,103@$net.63:9093 combined=0
    for n in 1 2 3; do start_controller "$n"; done
  fi
  for n in $(seq "${BROKERS:-3}"); do
    roles=broker listeners=INSIDE://:9092${KAFKA_MORE:+,SCRAM://:9094,CERTIFICATE://:9095}
    [ "$n" -gt $combined ] || roles+=,controller
    publish=${LOOPBACK:+127.0.0.1:1909$n:9096}
    cat >"$run/broker-$n.properties" <<PROPERTIES
node.id=$n
process.roles=$roles
listeners=$listeners${LOOPBACK:+,PUBLISHED://:9096,PROXIED://:9097}$([ "$n" -gt $combined ] || echo ,CONTROLLER://:9093)
advertised.listeners=${listeners//\/\/:///$net.1$n:}${LOOPBACK:+,PUBLISHED://127.0.0.1:1909$n,PROXIED://127.0.0.1:2909$n}
${RACKS:+broker.rack=${racks[n - 1]}}
listener.security.protocol.map=INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,SCRAM:SASL_SSL,CERTIFICATE:SSL,PUBLISHED:PLAINTEXT,PROXIED:PLAINTEXT
inter.broker.listener.name=INSIDE
controller.listener.names=CONTROLLER
controller.quorum.voters=$voters
log.dirs=/data/broker-$n/a,/data/broker-$n/b
num.partitions=6
default.replication.factor=3
min.insync.replicas=2
offsets.topic.num.partitions=3
group.initial.rebalance.delay.ms=0
log.cleaner.dedupe.buffer.size=8000000
${KAFKA_MORE:-}
PROPERTIES
    member broker "$n" broker "1$n" "
      [ -d /data/broker-$n ] || $java kafka.tools.StorageTool format -t aG9tZW9zdGF0LWV4YW1wbA -c /data/broker-$n.properties ${KAFKA_FORMAT:-}
      exec $java -javaagent:/cache/jmx-exporter/jars/jmx_prometheus_javaagent-1.0.1.jar=9404:/jvm/kafka-exporter.yaml kafka.Kafka /data/broker-$n.properties"
  done
}

# start_controller N: called by start_brokers, whose `java` and `voters` it uses.
start_controller() {
  cat >"$run/controller-$1.properties" <<PROPERTIES
node.id=10$1
process.roles=controller
listeners=CONTROLLER://$net.6$1:9093
controller.listener.names=CONTROLLER
controller.quorum.voters=$voters
log.dirs=/data/controller-$1
num.partitions=6
default.replication.factor=3
min.insync.replicas=2
PROPERTIES
  member controller "$1" coordinator "6$1" "
    [ -d /data/controller-$1 ] || $java kafka.tools.StorageTool format -t aG9tZW9zdGF0LWV4YW1wbA -c /data/controller-$1.properties
    exec $java kafka.Kafka /data/controller-$1.properties"
}
