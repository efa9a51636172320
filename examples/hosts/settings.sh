# Sourced by the scripts beside it. A second copy of the example needs its own HOMEOSTAT_CLUSTER, HOMEOSTAT_SUBNET and
# HOMEOSTAT_API_PORT; `up` then writes a configuration for it into .run-CLUSTER.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/hosts

default_cluster=shop-hosts
default_subnet=172.28.9
cluster=${HOMEOSTAT_CLUSTER:-$default_cluster}
subnet=${HOMEOSTAT_SUBNET:-$default_subnet} # first three numbers of a private /24
api_port=${HOMEOSTAT_API_PORT:-7070}
hosts=${HOMEOSTAT_HOSTS:-3}
IFS=, read -ra releases <<<"${HOMEOSTAT_HOSTS_DEBIAN:-12}" # given to the hosts in turn

run=$here/.run # keys, the package repository, the load's account
[ "$cluster" = "$default_cluster" ] || run+=-$cluster

host_ip() { echo "$subnet.$((10 + $1))"; }
container() { echo "$cluster-$1"; }
as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi; }

# After a reboot another process may have the number.
load_runs() { [ -e "$run/load.pid" ] && grep -qsF "$run" "/proc/$(cat "$run/load.pid")/cmdline"; }

# publish_package VERSION SUITE COMMAND: adds a version of the package `shop`, whose service runs COMMAND, to the repository.
# As many real packages do, it restarts its service and ignores the result.
publish_package() {
  local version=$1 suite=$2 tree
  tree=$(mktemp -d)
  mkdir -p "$tree"/{DEBIAN,lib/systemd/system,usr/share/shop} "$run/repo/$suite"
  printf '%s\n' 'Package: shop' "Version: $version" 'Architecture: all' 'Maintainer: Example <shop@example.com>' \
    'Description: the service of the Homeostat example' >"$tree/DEBIAN/control"
  printf '%s\n' '[Service]' "ExecStart=$3" Restart=on-failure TimeoutStopSec=5 '[Install]' WantedBy=multi-user.target \
    >"$tree/lib/systemd/system/shop.service"
  printf '%s\n' '#!/bin/sh' 'systemctl daemon-reload; systemctl enable shop; systemctl reset-failed shop; systemctl restart shop; true' \
    >"$tree/DEBIAN/postinst"
  echo "shop $version" >"$tree/usr/share/shop/index.html"
  chmod -R a+rX,go-w "$tree"
  chmod 755 "$tree/DEBIAN/postinst"
  dpkg-deb --root-owner-group -Zgzip -b "$tree" "$run/repo/$suite" >/dev/null
  rm -r "$tree"
  index_suite "$suite"
}

index_suite() (
  mkdir -p "$run/repo/$1"
  cd "$run/repo"
  for file in "$1"/*.deb; do
    [ -e "$file" ] || continue
    dpkg-deb -f "$file"
    printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$file" "$(wc -c <"$file")" "$(sha256sum <"$file" | cut -c-64)"
  done >"$1/Packages"
  printf '%s\n' "Suite: $1" 'Label: Shop' "Date: $(date -Ru)" SHA256: \
    " $(sha256sum <"$1/Packages" | cut -c-64) $(wc -c <"$1/Packages") Packages" >"$1/Release"
)

serve='/bin/busybox httpd -f -p 8080 -h /usr/share/shop'
