#!/bin/sh
# A job queue that needs only BusyBox, and has no metrics and no health check. Usage: app.sh ROLE
#
#   queue   keeps the jobs, on port 8080
#   api     takes orders on port 8080, writes an access log, and queues a job for each; needs QUEUE_URL
#   worker  takes the jobs, and logs each one, its polls and a heartbeat; needs QUEUE_URL
#   load    reads the catalogue and places an order, each once a second; needs API_URL
#
# While /tmp/hang exists in a worker, it takes no jobs but goes on with its heartbeat. A restart removes the file.
# While /tmp/no-orders exists in the load, it only reads. On Kubernetes, mount this file from a ConfigMap.
set -u
trap exit TERM INT

# script NAME: saves standard input as a CGI script.
script() {
  mkdir -p /tmp/www/cgi-bin
  { printf '%s\n' '#!/bin/sh' 'printf "Content-Type: text/plain\r\n\r\n"'; cat; } >"/tmp/www/cgi-bin/$1"
  chmod +x "/tmp/www/cgi-bin/$1"
}
serve() { busybox httpd -f -p 8080 -h /tmp/www & wait; }
fetch() { busybox wget -qO- "$@"; }
pause() { busybox sleep "$1" & wait $!; }

case ${1:-} in
  queue)
    mkdir -p /tmp/jobs
    script put <<'END'
touch "/tmp/jobs/$(date +%s)-$$"
END
    # Only one of several workers succeeds in removing a job.
    script take <<'END'
for job in $(ls /tmp/jobs); do rm "/tmp/jobs/$job" 2>/dev/null && echo "$job" && break; done
END
    serve
    ;;
  api)
    script orders <<'END'
status=200
[ "$REQUEST_METHOD" = GET ] || busybox wget -qO- "$QUEUE_URL/cgi-bin/put" || status=503
echo "10.0.0.1 - - [$(date '+%d/%b/%Y:%T %z')] \"$REQUEST_METHOD /orders HTTP/1.1\" $status 0" >>/proc/1/fd/1
END
    serve
    ;;
  worker)
    rm -f /tmp/hang
    while :; do echo 'INFO heartbeat sent'; busybox sleep 2; done &
    while :; do
      if [ -e /tmp/hang ]; then pause 1
      elif job=$(fetch "$QUEUE_URL/cgi-bin/take") && [ -n "$job" ]; then echo "INFO order $job mailed"
      else echo 'INFO polled the queue, no jobs'; pause 1
      fi
    done
    ;;
  load)
    while :; do
      fetch "$API_URL/cgi-bin/orders"
      [ -e /tmp/no-orders ] || fetch --post-data item=1 "$API_URL/cgi-bin/orders"
      pause 1
    done
    ;;
  *) echo 'usage: app.sh queue | api | worker | load' >&2; exit 2 ;;
esac
