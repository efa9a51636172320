# Sourced by the scripts beside it: one place for names, addresses and sizes.
# Flags override the environment.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
modules=$(cd "$here/../../node_modules" && pwd)

usual_cluster=orders-local
cluster=${HOMEOSTAT_CLUSTER:-$usual_cluster}
prefix=${HOMEOSTAT_PREFIX:-}                # before every container name; needed for a second cluster
subnet=${HOMEOSTAT_SUBNET:-172.28.5}        # first three numbers of the private /24
workers=${HOMEOSTAT_WORKERS:-6}

brokers=3
broker_memory=192m
broker_disk=96m
worker_memory=192m
gateway_memory=192m
results_disk=64m                            # three hours of results; the load removes older ones

usage() {
  echo "usage: $(basename "$0") [--cluster NAME] [--prefix PREFIX] [--subnet A.B.C] [--workers N]${more_usage:-}"
}

read_flags() {
  while [ $# -gt 0 ]; do
    case $1 in
      --cluster) cluster=$2 ;;
      --prefix) prefix=$2 ;;
      --subnet) subnet=$2 ;;
      --workers) workers=$2 ;;
      -h | --help) usage; exit 0 ;;
      *) usage >&2; exit 2 ;;
    esac
    shift 2 || { usage >&2; exit 2; }
  done
  network=$cluster
  run=$here/.run                            # what is known of the cluster that runs, its disks and its load
  [ "$cluster" = "$usual_cluster" ] || run+=-$cluster
}

# Fixed addresses end in .11 to .99; containers that are added later get theirs from .128 on.
broker_ip() { echo "$subnet.$((10 + $1))"; }
gateway_ip() { echo "$subnet.15"; }
worker_ip() { echo "$subnet.$((20 + $1))"; }

disks() {
  for i in $(seq "$brokers"); do echo "disks/${prefix}broker-$i $broker_disk"; done
  echo "results $results_disk"
}

as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi; }

# A number alone is not enough: after a reboot another process may have it.
load_runs() { [ -e "$run/load.pid" ] && grep -qsF "$run" "/proc/$(cat "$run/load.pid")/cmdline"; }
