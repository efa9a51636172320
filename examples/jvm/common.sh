# Sourced by the examples of Kafka, Flink, Spark and Hadoop, after they have set `net`: three numbers of an address.
# Each process gets a container. The image holds a few links; this machine's /usr, its Java and the jars are mounted read-only.
set -euo pipefail
jvm=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
here=$(cd "$(dirname "$0")" && pwd)
name=$(basename "$here")
run=$here/.run                              # what is known of the cluster that runs, and its data: /data in every container
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}
image=homeostat-jvm:1

need() { command -v "$1" >/dev/null || { echo "$name: $1 not found. On Debian: apt-get install $2" >&2; exit 1; }; }
need docker docker.io
need javac default-jdk-headless
java_home=$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")
# Quick to start and small, which matters more here than how fast it runs in the end.
quick='-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Dlog4j2.configurationFile=/jvm/log4j2.properties'
opens=$(printf -- '--add-opens=java.base/%s=ALL-UNNAMED ' sun.nio.ch java.{lang,lang.invoke,lang.reflect,net,io,nio,text,time,util,util.concurrent{,.atomic,.locks}})

# jars FOLDER GROUP:ARTIFACT:VERSION...: with all that they need, fetched once.
jars() {
  local folder=$cache/$1 group artifact version
  shift
  [ -d "$folder" ] && return
  need mvn maven
  mkdir -p "$folder.part"
  {
    echo '<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>jars</artifactId><version>1</version><dependencies>'
    printf '%s\n' "$@" | while IFS=: read -r group artifact version; do
      echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
    done
    echo '</dependencies></project>'
  } >"$folder.part/pom.xml"
  mvn -B -q -f "$folder.part/pom.xml" dependency:copy-dependencies -DoutputDirectory=jars -DincludeScope=runtime >&2
  mv "$folder.part" "$folder"
}

# compile SOURCE CLASSPATH: makes /data/job.jar.
compile() {
  [ -e "$run/job.jar" ] && return
  javac -J-XX:TieredStopAtLevel=1 -proc:none -nowarn -cp "$2" -d "$run/classes" "$1"
  "$java_home/bin/jar" cf "$run/job.jar" -C "$run/classes" .
}

begin() {
  mkdir -p "$run/faults" "$cache"
  if ! docker image inspect $image >/dev/null 2>&1; then
    mkdir -p "$run"/image/{etc,tmp}
    for folder in bin lib lib64; do ln -sfn "usr/$folder" "$run/image/$folder"; done
    echo root:x:0:0::/tmp:/bin/sh >"$run/image/etc/passwd"
    echo root:x:0: >"$run/image/etc/group"
    tar -C "$run/image" -c . | docker import - $image >/dev/null
  fi
  docker network inspect "$name" >/dev/null 2>&1 || docker network create --subnet "$net.0/24" --ip-range "$net.128/25" "$name" >/dev/null
}

# member WORKLOAD NUMBER ROLE LAST-NUMBER-OF-ADDRESS COMMAND: leaves alone what runs. `publish` may hold a port binding.
member() {
  local id=$1-$2 mounts=() folder
  docker start "$name-$id" >/dev/null 2>&1 && return
  for folder in /usr "$java_home" /etc/java* /etc/alternatives; do [ -e "$folder" ] && mounts+=(-v "$folder:$folder:ro"); done
  docker run -d --pull never --init --name "$name-$id" --hostname "$name-$id" --network "$name" --ip "$net.$4" --restart no \
    --label "homeostat.cluster=$name" --label "homeostat.workload=$1" --label "homeostat.role=$3" --label "homeostat.address=$net.$4" \
    --label homeostat.lifecycle=service \
    ${publish:+-p "$publish"} "${mounts[@]}" -v "$cache:/cache:ro" -v "$jvm:/jvm:ro" -v "$run:/data" -e "JAVA_HOME=$java_home" -e "PATH=$java_home/bin:/usr/bin" \
    $image bash -c "$5" >/dev/null
}

# With STANDBY=1 whoever coordinates has a second.
coordinators=$(seq "$((1 + ${STANDBY:-0}))")

start_zookeeper() {
  jars zookeeper-3.9.6 org.apache.zookeeper:zookeeper:3.9.6 io.dropwizard.metrics:metrics-core:4.2.37 org.xerial.snappy:snappy-java:1.1.10.8
  member zookeeper 1 coordinator 5 "exec java $quick -Xmx64m -Dzookeeper.admin.enableServer=false -cp '/cache/zookeeper-3.9.6/jars/*' \
    org.apache.zookeeper.server.ZooKeeperServerMain 2181 /data/zookeeper 1000 >/dev/null"
}

# within SECONDS WHAT CONDITION: tries until it holds. On a busy machine a server may miss its own startup timeout and exit,
# so each member gets a second start.
within() {
  local deadline=$((SECONDS + $1)) restarted=' ' exited
  until eval "$3" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "$name: $2 took too long; see docker logs and $run" >&2; exit 1; }
    for exited in $(docker ps --filter "label=homeostat.cluster=$name" --filter status=exited --format '{{.Names}}' 2>/dev/null); do
      [[ $restarted == *" $exited "* ]] && continue
      echo "$name: $exited exited while starting, and is started once more. Its last lines:" >&2
      docker logs --tail 5 "$exited" >&2
      docker start "$exited" >/dev/null
      restarted+="$exited " deadline=$((SECONDS + $1))
    done
    sleep 1
  done
}

load_runs() { [ -e "$run/load.pid" ] && grep -qsaF "$run" "/proc/$(cat "$run/load.pid")/cmdline"; }

start_load() {
  load_runs && return
  setsid node "$jvm/load.ts" "$name" "$net" "$run" >"$run/load.log" 2>&1 </dev/null &
  echo $! >"$run/load.pid"
}

finish() {
  start_load
  within 240 'the first result' "test -e '$run/account.json'"
  local one='{"id":"{{slice .Name 1}}","kind":"instance","pid":{{.State.Pid}},"container":"{{slice .Name 1}}","address":"{{index .Config.Labels "homeostat.address"}}"}'
  echo "{\"members\":[$(containers | xargs docker inspect -f "$one" | sort | paste -sd,)],\"load\":{\"pid\":$(cat "$run/load.pid")}}" >"$run/cluster.json"
  echo "$name is up.   next: homeostat run --config $here/homeostat.yaml"
}

containers() { docker ps -aq --filter "label=homeostat.cluster=$name"; }
