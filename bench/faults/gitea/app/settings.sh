# Sourced by the scripts beside it. A second copy needs its own folder, HOMEOSTAT_CLUSTER and ports.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=${HOMEOSTAT_CLUSTER:-gitea}
run=$here/.run # the proxy's configuration, and the load's rate, token and account
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/gitea
export HTTP_PORT=${HTTP_PORT:-8080} CI_PORT=${CI_PORT:-8081} DISK=$run/disk PROGRAMS=$cache/programs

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
sql() { on db psql -d gitea -Atq -v ON_ERROR_STOP=1 -c "$1"; }
# api USER PATH BODY
api() {
  curl -fsSm 60 --noproxy '*' -o /dev/null -H "Authorization: token $(cat "$run/$1.token")" --json "$3" "http://127.0.0.1:$HTTP_PORT/api/v1$2"
}
# add_user NAME PASSWORD [OPTION]
add_user() {
  on gitea gitea admin user create --username "$1" --password "$2" --email "$1@example.com" --must-change-password=false "${@:3}" >/dev/null
  on gitea gitea admin user generate-access-token --username "$1" --scopes all --raw | tail -1 >"$run/$1.token"
}
# add_repository USER NAME: with one issue, and a webhook to the receiver.
add_repository() {
  api "$1" /user/repos "{\"name\": \"$2\", \"auto_init\": true, \"default_branch\": \"main\"}"
  api "$1" "/repos/$1/$2/issues" '{"title": "Builds"}'
  api "$1" "/repos/$1/$2/hooks" \
    '{"type": "gitea", "active": true, "events": ["push", "issues"], "config": {"url": "http://ci:8000/hook", "content_type": "json"}}'
}
