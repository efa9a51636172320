# shellcheck shell=bash
# Sourced by up, begin and down, whose arguments are GROUP PROJECT FOLDER.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
if [ $# != 3 ] || [[ $1 != [abc] ]]; then
  echo "usage: $0 a|b|c PROJECT FOLDER" >&2
  exit 2
fi
group=$1 project=$2 folder=$(realpath -m "$3")
export here group project folder

compose() { docker compose --progress quiet -p "$project" -f "$folder/compose.yaml" "$@"; }
# The process id may belong to another process by now.
load_runs() { [ -f "$folder/load.pid" ] && grep -qszxF "$folder" "/proc/$(cat "$folder/load.pid")/cmdline"; }
