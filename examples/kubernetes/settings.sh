# Sourced by the scripts beside it: one place for versions, names and addresses.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

# The default is a version that conda-forge has prebuilt.
kubernetes_version=${HOMEOSTAT_KUBERNETES_VERSION:-1.34.3}
[ "$kubernetes_version" != newest ] || kubernetes_version=1.37.2
etcd_version=3.7.4
kwok_version=0.8.0
helm_version=4.3.2
metrics_server_version=0.8.1
programs=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/kubernetes-$kubernetes_version

node_grace_s=${NODE_GRACE_S:-20}             # until a silent node counts as lost
run=$(realpath -m "$here/.run")             # what is known of the cluster that runs, and its data
export KUBECONFIG=$run/kubeconfig

# Everything listens on the bridge of the pods: reachable from this machine and its pods, from nowhere else.
host_ip=10.244.0.1
services=10.96.0
api=https://$host_ip:6443

as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo --preserve-env=PATH "$@"; fi; }
kubectl() { "$programs/kubectl" "$@"; }

# A number alone is not enough: after a reboot another process may have it.
runs() { [ -e "$run/pids/$1" ] && grep -qsaF "$run" "/proc/$(cat "$run/pids/$1")/cmdline"; }

# start NAME COMMAND...: leaves alone what runs; the output goes into $run/logs.
start() {
  local name=$1
  shift
  runs "$name" && return
  # Replaces its shell, so that the number written down is that of the program.
  (
    [ "$(id -u)" -eq 0 ] || set -- sudo "$@"
    exec setsid "$@"
  ) >"$run/logs/$name.log" 2>&1 </dev/null &
  echo $! >"$run/pids/$name"
}

# stop NAME: SIGTERM, and SIGKILL where that has not ended it within 10 s.
stop() {
  local signal
  for signal in TERM KILL; do
    runs "$1" && as_root kill -s $signal "$(cat "$run/pids/$1")"
    for _ in $(seq 100); do runs "$1" && sleep 0.1; done
  done
  rm -f "$run/pids/$1"
}

# within SECONDS WHAT COMMAND...: tries until it succeeds.
within() {
  local deadline=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "up: $what took too long; see $run/logs" >&2; exit 1; }
    sleep 0.2
  done
}

between_pods() { as_root env "PATH=$PATH:/usr/sbin:/sbin" iptables -w "$1" FORWARD -i cni0 -o cni0 -j ACCEPT; }
