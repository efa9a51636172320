# Sourced by the scripts beside it. A second copy needs its own folder, HOMEOSTAT_CLUSTER and ports.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/meters
project=${HOMEOSTAT_CLUSTER:-meters}
run=$here/.run # the load's settings and account
export GEARMAN_PORT=${GEARMAN_PORT:-4730} INFLUX_PORT=${INFLUX_PORT:-8086} PROMETHEUS_PORT=${PROMETHEUS_PORT:-9090}
usual_interval_s=3 # between uploads

compose() { docker compose --progress quiet -p "$project" -f "$here/compose.yaml" "$@"; }
set_load() { echo "$2" >"$run/$1.new" && mv "$run/$1.new" "$run/$1"; }
load_runs() { [ -e "$run/load.pid" ] && grep -qsF "$run" "/proc/$(cat "$run/load.pid")/cmdline"; }
deploy() { echo "${1^^}_VERSION=$2" >>"$here/.env" && compose up -d --no-deps "$1"; }
