# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: search-listings
    workload: web
    purpose: Searches recent listings through lighttpd, PHP-FPM and Sphinx, and expects status 200 with a JSON answer.
    draftedBy: model
    exec:
      - bash
      - -c
      - r=$(curl -fsS -m 4 -w ' %{http_code}' "http://127.0.0.1:8080/listings?q=sale&from=$(($(date +%s)-10))000") || exit 1; case $r in '{"error"'*) exit 1;; '{'*' 200'|'['*' 200') exit 0;; *) echo unexpected answer; exit 1;; esac
    timeout: 5s
    work: requests
  - name: queue-round-trip
    workload: api
    purpose: Puts, reserves and deletes a listing-sized job in a private tube, from the API's container. Fails if the queue refuses writes. It does not exercise the indexers.
    creates: A temporary tube oncall-probe with one job. If a run is killed midway, the next run removes its job.
    deletes: Only its own jobs in the tube oncall-probe.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "$SIG{TERM}='IGNORE';alarm 4;$s=IO::Socket::INET->new($ENV{QUEUE_ADDRESS}) or die $@;sub c{print $s \"$_[0]\\r\\n\";scalar <$s>}c('use oncall-probe');c('watch oncall-probe');c('ignore default')=~/^WATCHING 1/ or die 'watch failed';$d='x'x512;$p=c(\"put 1024 0 5 512\\r\\n$d\");while(c('reserve-with-timeout 0')=~/^RESERVED (\\d+)/){$i=$1;$t=<$s>;$x=c(\"delete $i\");$ok=1 if $p eq \"INSERTED $i\\r\\n\" && $t eq \"$d\\r\\n\" && $x=~/^DELETED/}$ok or die \"round trip failed, put said: $p\""
    timeout: 5s
    work: requests
inspections:
  - name: listings-tube
    workload: queue
    purpose: Shows the listings tube's ready, reserved, delayed and buried jobs, its watchers and any pause.
    draftedBy: model
    exec:
      - sh
      - -c
      - printf 'stats-tube listings\r\nquit\r\n' | busybox nc -w 3 127.0.0.1 11300 2>&1 | grep -E '^(name|current-|pause|NOT_FOUND|nc:)'; exit 0
    timeout: 5s
  - name: queue-server
    workload: queue
    purpose: Shows drain mode, size limits, job states, timeouts, connections and the tubes that exist.
    draftedBy: model
    exec:
      - sh
      - -c
      - printf 'stats\r\nlist-tubes\r\nquit\r\n' | busybox nc -w 3 127.0.0.1 11300 2>&1 | grep -E '^(current-|draining|max-job-size|job-timeouts|binlog-max-size|- |nc:)' | grep -v oncall-probe | head -30; exit 0
    timeout: 5s
  - name: waiting-jobs
    workload: queue
    purpose: Shows id, state, age and retry counts of the first buried, delayed and ready job of listings, without their content.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "$|=1;$SIG{ALRM}=sub{print \"no answer\\n\";exit 0};alarm 4;$s=IO::Socket::INET->new('127.0.0.1:11300') or do{print \"$@\\n\";exit 0};sub c{print $s \"$_[0]\\r\\n\";$l=<$s>;$d='';read($s,$d,$1+2) if $l=~/^(?:OK|FOUND \\d+) (\\d+)/;$l}c('use listings');for $k(qw(buried delayed ready)){if(c(\"peek-$k\")=~/^FOUND (\\d+)/){$i=$1;c(\"stats-job $i\");print join(' ',$i,$d=~/^((?:state|age|delay|ttr|reserves|timeouts|releases|buries|kicks): \\w+)/mg),\"\\n\"}else{print \"no $k job\\n\"}}"
    timeout: 5s
  - name: search-indexes
    workload: search
    purpose: Shows the indexes that Sphinx serves and the size of listings, or the error with which it turns a client away.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - $|=1;alarm 4;$SIG{ALRM}=sub{die "no answer\n"};sub R{read($s,$h,4)==4 or die "closed\n";read($s,$d,unpack('V',$h)&0xffffff);die substr($d,3)."\n" if ord($d)==255;ord $d}sub W{print $s pack('V',length($_[0])|($_[1]<<24)).$_[0]}eval{$s=IO::Socket::INET->new('127.0.0.1:9306') or die "$@\n";R();W(pack('VVCx25',33280,65536,33),1);R();for $q('SHOW TABLES','SHOW INDEX listings STATUS'){W(chr(3).$q,0);R() or next;1 while R()!=254;print join(' ',unpack('(C/a)*',$d)),"\n" while R()!=254}};print $@;exit 0
    timeout: 5s
  - name: search-clients
    workload: search
    purpose: Counts open Sphinx connections for each client address, in hexadecimal, to show who holds the slots.
    draftedBy: model
    exec: [ sh, -c, "awk '$2~/:245A$/ && ($4==\"01\"||$4==\"08\"){split($3,a,\":\");n[a[1]]++} END{for(k in n)print k,n[k]}' /proc/net/tcp | sort -k2nr | head -20; exit 0" ]
    timeout: 5s
gauges:
  - name: search-connections
    workload: search
    purpose: Open Sphinx connections against max_children, at which new clients are refused.
    draftedBy: model
    exec: [ awk, '$1=="max_children"{m=$3} $2~/:245A$/ && ($4=="01"||$4=="08"){n++} END{print n+0,m+0}', /etc/sphinxsearch/sphinx.conf, /proc/net/tcp ]
    timeout: 5s
  - name: web-connections
    workload: web
    purpose: Open client connections against lighttpd's server.max-connections.
    draftedBy: model
    exec: [ awk, '$1=="server.max-connections"{m=$3} $2~/:1F90$/ && ($4=="01"||$4=="08"){n++} END{print n+0,m+0}', /etc/lighttpd/lighttpd.conf, /proc/net/tcp ]
    timeout: 5s
  - name: api-workers
    workload: api
    purpose: FastCGI requests in progress or waiting, against pm.max_children.
    draftedBy: model
    exec:
      - sh
      - -c
      - cat /etc/php/8.2/fpm/php-fpm.conf /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$1=="pm.max_children"{m=$3} $2~/:2328$/ && ($4=="01"||$4=="08"){n++} END{print n+0,m+0}'
    timeout: 5s
repairs:
  - name: kick-listing-jobs
    workload: queue
    purpose: Makes up to this many buried listings jobs ready, or delayed ones if none is buried. Use when listings-tube shows such jobs and the cause is fixed; not for jobs that always fail or were parked on purpose.
    exec:
      - sh
      - -c
      - printf 'use listings\r\nkick %d\r\nquit\r\n' "$1" | busybox nc -w 5 127.0.0.1 11300 | grep '^KICKED [1-9]'
      - sh
      - { param: count }
    instances: one
    params: { count: { oneOf: [ "1", "100", "1000" ] } }
    effects: [ releases ]
    timeout: 10s
    draftedBy: model
    advice: ask
  - name: resume-listings-tube
    workload: queue
    purpose: Ends a pause when listings-tube shows pause-time-left above 0. Beanstalkd does not record who paused it; do not use during deliberate maintenance.
    exec:
      - sh
      - -c
      - printf 'pause-tube listings 0\r\nquit\r\n' | busybox nc -w 5 127.0.0.1 11300 | grep '^PAUSED'
    instances: one
    effects: [ releases ]
    timeout: 10s
    draftedBy: model
    advice: ask
  - name: delete-poison-job
    workload: queue
    purpose: Deletes one unreserved job that waiting-jobs shows with many retries and that keeps breaking the indexers. Do not use when jobs fail because search is down.
    exec:
      - sh
      - -c
      - printf 'delete %d\r\nquit\r\n' "$1" | busybox nc -w 5 127.0.0.1 11300 | grep '^DELETED'
      - sh
      - { param: job }
    instances: one
    params: { job: { printedBy: waiting-jobs, is: number } }
    effects: [ destroys-state ]
    timeout: 10s
    deletes: The chosen job; its listing is never indexed.
    draftedBy: model
    advice: ask
unprobed:
  - "Posting a listing through POST /listings: the body format is not shown, nor is a way to remove a test listing."
  - "Background indexing into Sphinx: the job format is not shown, and a test job could leave a listing that users see."
