# Sourced by the scripts beside it. A second copy needs its own HOMEOSTAT_CLUSTER and ports (compose.yaml).
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/task-queue

project=${HOMEOSTAT_CLUSTER:-invoices}
run=$here/.run # the load's rate and account
[ "$project" = invoices ] || run+=-$project
export HTTP_PORT=${HTTP_PORT:-8080} MAILER_PORT=${MAILER_PORT:-8025}
export PROMETHEUS_PORT=${PROMETHEUS_PORT:-9090} ALERTMANAGER_PORT=${ALERTMANAGER_PORT:-9093}
usual_rate=1.5 # jobs a second; three workers finish about 3.2

compose() { docker compose --progress quiet -p "$project" -f "$here/compose.yaml" "$@"; }
containers() { docker ps -aq --filter "label=com.docker.compose.project=$project"; }
set_rate() { echo "$1" >"$run/rate.new" && mv "$run/rate.new" "$run/rate"; }
# nginx resolves `api` only when it loads its configuration.
reload_nginx() { compose exec -T nginx nginx -s reload 2>/dev/null; }
deploy_api() { API_VERSION=$1 compose up -d --no-deps --wait api && reload_nginx; }
celery_control() { compose exec -T flower celery -A tasks control --timeout 3 "$@"; }
remove_squatters() { docker ps -aq --filter "name=^$project-squatter-" | xargs -r docker rm -f >/dev/null; }

# After a reboot another process may have the number.
load_runs() { [ -e "$run/load.pid" ] && grep -qsF "$run" "/proc/$(cat "$run/load.pid")/cmdline"; }
need_load() { load_runs || { echo "${0##*/}: no load runs for $project; start it with $here/up" >&2; exit 1; }; }
