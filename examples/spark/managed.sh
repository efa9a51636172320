# Sourced by the scripts in on-yarn and on-kubernetes.
. "$(dirname "${BASH_SOURCE[0]}")/../jvm/common.sh"
name=spark-$name
version=${SPARK_VERSION:-4.3.0}
spark=spark-managed-$version

prepare() {
  mkdir -p "$run"/{faults,events} "$cache"
  jars "$spark" org.apache.spark:spark-{sql,yarn,kubernetes}_2.13:"$version"
  compile "$here/../Faults.java" "$cache/$spark/jars/*"
}

# small FAULT: sets `options` to those of spark-submit for the smallest application that Spark accepts.
small() {
  local one
  options=(--name "$1" --class Faults)
  for one in {driver,executor}.memory=480m {driver,executor}.memoryOverhead=256m executor.instances=1 task.maxFailures=1 \
    "driver.extraJavaOptions=$quick" "executor.extraJavaOptions=$quick -XX:MaxDirectMemorySize=2g" \
    eventLog.enabled=true eventLog.dir=file:/data/events sql.streaming.metricsEnabled=true; do
    options+=(--conf "spark.$one")
  done
}
