# Sourced by the scripts beside it. A second copy needs its own folder, HOMEOSTAT_CLUSTER and port.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=${HOMEOSTAT_CLUSTER:-slurm}
run=$here/.run # the cluster's configuration, and the load's rate and account
export HTTP_PORT=${HTTP_PORT:-8080} DISK=$run/disk
usual_rate=0.7 # jobs a second; both nodes finish about 1.1

compose() { docker compose --progress quiet -p "$project" -f "$here/compose.yaml" "$@"; }
on() { timeout 60 docker exec -i "$project-$1-1" "${@:2}"; }
set_rate() { echo "$1" >"$run/rate.new" && mv "$run/rate.new" "$run/rate"; }
release_of() { docker inspect -f "{{.Config.Image}}" "$project-$1-1" | cut -d: -f2; }
deploy() { echo "${1^^}_VERSION=$2" >>"$here/.env" && compose up -d --no-deps "$1"; }
# Runs a command in the background, until ./down at the latest.
detach() {
  setsid bash -c ". '$here/settings.sh'; $1" >>"$run/log" 2>&1 </dev/null &
  echo $! >>"$run/pids"
}
# await SECONDS COMMAND...
await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "$project: no success in $1 s: ${*:2}; see $run/log" >&2; return 1; }
    sleep 1
  done
}
install_packages() {
  [ "$(dpkg-query -Wf '${db:Status-Status}\n' "$@" 2>/dev/null | grep -cx installed)" != $# ] || return 0
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qqy --no-install-recommends "$@" >/dev/null
}
