# Sourced by the scripts beside it. A second copy needs its own folder, HOMEOSTAT_CLUSTER and ports.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../../../../.." && pwd)
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/airflow

project=${HOMEOSTAT_CLUSTER:-etl}
run=$here/.run # the load's settings and account
export WEB_PORT=${WEB_PORT:-8080} PROMETHEUS_PORT=${PROMETHEUS_PORT:-9090}
usual_interval_s=8 # between jobs; two workers finish one every 3.5 s

compose() { docker compose --progress quiet -p "$project" -f "$here/compose.yaml" "$@"; }
containers() { docker ps -aq --filter "label=com.docker.compose.project=$project"; }
set_load() { echo "$2" >"$run/$1.new" && mv "$run/$1.new" "$run/$1"; }

# After a reboot another process may have the number.
load_runs() { [ -e "$run/load.pid" ] && grep -qsF "$run" "/proc/$(cat "$run/load.pid")/cmdline"; }
need_load() { load_runs || { echo "${0##*/}: no load runs for $project; start it with $here/up" >&2; exit 1; }; }
