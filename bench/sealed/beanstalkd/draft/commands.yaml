# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: search-listings
    workload: web
    purpose: Searches recent listings through lighttpd, PHP and Sphinx, as real clients do, and requires a successful, non-empty answer.
    draftedBy: model
    exec: [ sh, -c, 'o=$(curl -fsS -m 5 "http://127.0.0.1:8080/listings?q=sale&from=$(($(date +%s)-30))000") && [ -n "$o" ]' ]
    timeout: 8s
    work: requests
  - name: queue-round-trip
    workload: api
    purpose: Puts, reserves and deletes an 8 KB job in a separate tube. Fails if beanstalkd hangs, drains, cannot write its log or refuses jobs of that size.
    creates: One job in the tube homeostat-probe, removed at once, or by the next run if this one is ended.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "alarm 5;$s=IO::Socket::INET->new($ENV{QUEUE_ADDRESS}) or die qq{connect: $!\\n};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;read($s,my $x,$1+2) if $l=~/^RESERVED \\d+ (\\d+)/;$l} c('use homeostat-probe');c('watch homeostat-probe');c('ignore default')=~/^WATCHING 1\\r/ or die qq{watch failed\\n};$d='homeostat-probe ' x 512;$r=c(qq{put 1024 0 5 8192\\r\\n$d});$r=~/^INSERTED/ or die qq{put: $r\\n};while(c('reserve-with-timeout 0')=~/^RESERVED (\\d+)/){$i=$1;c(qq{delete $i})=~/^DELETED/ or die qq{delete failed\\n};$n++} exit !$n"
    timeout: 8s
    work: requests
  - name: listings-jobs-progress
    workload: queue
    purpose: Checks the real listings tube without adding a job. Fails if the next ready job is over 15 s old, nobody watches waiting jobs, or five or more jobs are buried or twenty delayed.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "alarm 5;$s=IO::Socket::INET->new('127.0.0.1:11300') or die qq{connect: $!\\n};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;my $x;read($s,$x,$1+2) if $l=~/^(?:OK|FOUND \\d+) (\\d+)/;$l.$x} sub v{my $k=$_[0];$t=~/^$k: (\\d+)/m?$1+0:0} c('use listings');$t=c('stats-tube listings');$t=~/^OK/ or die qq{no tube statistics\\n};die qq{jobs are buried\\n} if v('current-jobs-buried')>=5;die qq{jobs are delayed\\n} if v('current-jobs-delayed')>=20;die qq{no watchers\\n} if v('current-jobs-ready')&&!v('current-watching');if(c('peek-ready')=~/^FOUND (\\d+)/){$t=c(qq{stats-job $1});$g=v('age');die qq{next ready job is $g s old\\n} if $g>15}"
    timeout: 8s
    work: jobs
  - name: index-write-dry-run
    workload: indexer
    purpose: Writes a listing with all its columns to the real index in a transaction, and rolls it back. Fails if Sphinx is unreachable or full of clients, or the index is missing or has another schema.
    creates: One uncommitted homeostat-probe row, which is rolled back.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "alarm 5;$s=IO::Socket::INET->new($ENV{SEARCH_ADDRESS}) or die qq{connect: $!\\n};sub r{read($s,$h,4)==4 or die qq{closed\\n};read($s,$p,unpack('V',$h)&0xffffff);die substr($p,3).qq{\\n} if ord($p)==255} sub w{print $s pack('V',length($_[1])|($_[0]<<24)).$_[1]} r();w(1,pack('VVCx23',0x8200,1<<24,33).qq{probe\\0\\0});r();$d='homeostat-probe ' x 100;for $q('BEGIN',qq{REPLACE INTO $ENV{SEARCH_INDEX} (id,words,seller,price,postcode,title,summary) VALUES (4000000001,'$d',0,0,0,'homeostat-probe','homeostat-probe')},'ROLLBACK'){w(0,chr(3).$q);r()}"
    timeout: 8s
    work: requests
inspections:
  - name: queue-state
    workload: queue
    purpose: Shows drain mode, the job size limit, and for up to 15 tubes their ready, reserved, delayed and buried jobs, watchers and pause.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "$|=1;$SIG{ALRM}=sub{print qq{beanstalkd does not answer\\n};exit 0};alarm 4;$s=IO::Socket::INET->new('127.0.0.1:11300') or do{print qq{connect: $!\\n};exit 0};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;my $x;read($s,$x,$1+2) if $l=~/^OK (\\d+)/;$x} print qq{$_\\n} for c('stats')=~/^((?:draining|max-job-size|job-timeouts|current-connections): \\S+)/mg;for $t(c('list-tubes')=~/^- (\\S+)/mg){next if $t eq 'homeostat-probe';last if ++$n>15;print join(' ',$t,c(qq{stats-tube $t})=~/^(?:current-jobs-|current-)?((?:ready|reserved|delayed|buried|watching|pause|pause-time-left): \\d+)/mg),qq{\\n}}"
    timeout: 7s
  - name: queue-head-jobs
    workload: queue
    purpose: Shows the id, age and retry counts of the next ready, delayed and buried job of listings, without their content. Many reserves point to a job that breaks the indexers.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "$|=1;$SIG{ALRM}=sub{print qq{beanstalkd does not answer\\n};exit 0};alarm 4;$s=IO::Socket::INET->new('127.0.0.1:11300') or do{print qq{connect: $!\\n};exit 0};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;my $x;read($s,$x,$1+2) if $l=~/^(?:OK|FOUND \\d+) (\\d+)/;$l.$x} c('use listings');for $k(qw(ready delayed buried)){c(qq{peek-$k})=~/^FOUND (\\d+) (\\d+)/ or next;($i,$z)=($1,$2);print join(' ',$i,$k,qq{bytes: $z},c(qq{stats-job $i})=~/^((?:pri|age|delay|ttr|reserves|timeouts|releases|buries|kicks): \\d+)/mg),qq{\\n}}"
    timeout: 7s
  - name: queue-processes-and-files
    workload: queue
    purpose: Shows stopped processes, and the size, permissions and free space of beanstalkd's log directory.
    draftedBy: model
    exec:
      - sh
      - -c
      - grep -l '^State:.T' /proc/[0-9]*/status 2>/dev/null | sed 's/^/stopped /'; d=/var/lib/beanstalkd; stat -c '%a %U %n' $d; df --output=pcent,ipcent,target $d; du -am $d | sort -rn | head -8; exit 0
    timeout: 7s
  - name: search-indexes
    workload: search
    purpose: Shows whether Sphinx answers, which indexes it serves, the columns of listings and its document count.
    draftedBy: model
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "$|=1;sub e{print qq{$_[0]\\n};exit 0} $SIG{ALRM}=sub{e('searchd does not answer')};alarm 4;$s=IO::Socket::INET->new('127.0.0.1:9306') or e(qq{connect: $!});sub r{read($s,$h,4)==4 or e('connection closed');read($s,$p,unpack('V',$h)&0xffffff);e('error '.substr($p,3)) if ord($p)==255;ord($p)!=254} sub w{print $s pack('V',length($_[1])|($_[0]<<24)).$_[1]} r();w(1,pack('VVCx23',0x8200,1<<24,33).qq{probe\\0\\0});r();for $q('SHOW TABLES','DESCRIBE listings','SHOW INDEX listings STATUS'){w(0,chr(3).$q);1 while r();print join(' ',unpack('(C/a)*',$p)),qq{\\n} while r()}"
    timeout: 7s
  - name: search-processes-and-files
    workload: search
    purpose: Shows stopped processes, the client limit, connections by client (address in hexadecimal), and what fills the index volume.
    draftedBy: model
    exec:
      - sh
      - -c
      - grep -l '^State:.T' /proc/[0-9]*/status 2>/dev/null | sed 's/^/stopped /'; grep max_children /etc/sphinxsearch/sphinx.conf; awk '$2~/:245A$/&&$4=="01"{split($3,a,":");n[a[1]]++}END{for(k in n)print n[k],"connections from",k}' /proc/net/tcp | sort -rn | head -6; d=/var/lib/sphinxsearch/data; stat -c '%a %U %n' $d; df --output=pcent,ipcent,target $d; du -am $d | sort -rn | head -8; exit 0
    timeout: 7s
  - name: api-workers
    workload: api
    purpose: Counts PHP processes by state (T is stopped), and shows the worker limit and the open connections from the web server.
    draftedBy: model
    exec:
      - sh
      - -c
      - cat /proc/[0-9]*/stat 2>/dev/null | awk '$2~/php/{print $2,$3}' | sort | uniq -c; grep max_children /etc/php/8.2/fpm/php-fpm.conf; cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$2~/:2328$/&&$4=="01"{n++}END{print n+0,"FastCGI connections"}'; exit 0
    timeout: 7s
  - name: indexer-state
    workload: indexer
    purpose: Shows the state of the indexer process (T is stopped), its tube and index, and whether it can connect to the queue and to Sphinx.
    draftedBy: model
    exec:
      - bash
      - -c
      - "cat /proc/[0-9]*/stat 2>/dev/null | awk '$2~/php/{print $2,$3}'; echo \"tube $QUEUE_TUBE index $SEARCH_INDEX\"; for a in \"$QUEUE_ADDRESS\" \"$SEARCH_ADDRESS\"; do timeout 2 bash -c ': </dev/tcp/$0/$1' \"${a%:*}\" \"${a#*:}\" 2>/dev/null && echo \"reachable $a\" || echo \"UNREACHABLE $a\"; done; exit 0"
    timeout: 8s
  - name: web-state
    workload: web
    purpose: Shows lighttpd's state (T is stopped), its limits, connections by client (address in hexadecimal), and its upload directory.
    draftedBy: model
    exec:
      - sh
      - -c
      - grep State /proc/1/status; grep 'server.max-' /etc/lighttpd/lighttpd.conf; awk '$2~/:1F90$/&&$4=="01"{split($3,a,":");n[a[1]]++}END{for(k in n)print n[k],"connections from",k}' /proc/net/tcp | sort -rn | head -6; stat -c '%a %U %n' /tmp; df --output=pcent,target /tmp; exit 0
    timeout: 7s
gauges:
  - name: search-connections
    workload: search
    purpose: Prints the open client connections and max_children, at which Sphinx refuses clients.
    draftedBy: model
    exec: [ awk, '$1=="max_children"{m=$3} $2~/:245A$/&&$4=="01"{n++} END{print n+0,m+0}', /etc/sphinxsearch/sphinx.conf, /proc/net/tcp ]
    timeout: 5s
  - name: web-connections
    workload: web
    purpose: Prints the open client connections and the number at which lighttpd stops accepting more.
    draftedBy: model
    exec: [ awk, '$1=="server.max-connections"{m=$3} $2~/:1F90$/&&$4=="01"{n++} END{print n+0,m+0}', /etc/lighttpd/lighttpd.conf, /proc/net/tcp ]
    timeout: 5s
  - name: api-busy-workers
    workload: api
    purpose: Prints the open FastCGI connections and the worker limit, above which requests wait.
    draftedBy: model
    exec:
      - sh
      - -c
      - cat /etc/php/8.2/fpm/php-fpm.conf /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$1=="pm.max_children"{m=$3} $2~/:2328$/&&$4=="01"{n++} END{print n+0,m+0}'
    timeout: 5s
  - name: queue-space
    workload: queue
    purpose: Prints the KiB used on the queue's volume and the usable capacity.
    draftedBy: model
    exec:
      - sh
      - -c
      - df -Pk /var/lib/beanstalkd | awk 'NR==2{printf "%.0f %.0f\n",$3,$3+$4}'
    timeout: 5s
  - name: search-space
    workload: search
    purpose: Prints the KiB used on the index volume and the usable capacity.
    draftedBy: model
    exec:
      - sh
      - -c
      - df -Pk /var/lib/sphinxsearch/data | awk 'NR==2{printf "%.0f %.0f\n",$3,$3+$4}'
    timeout: 5s
repairs:
  - name: queue-kick-buried
    workload: queue
    purpose: Returns all buried listings jobs to the ready queue, when queue-state shows some and Sphinx works again. Does not help if the jobs themselves are invalid.
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "alarm 15;$s=IO::Socket::INET->new('127.0.0.1:11300') or die qq{connect: $!\\n};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;my $x;read($s,$x,$1+2) if $l=~/^OK (\\d+)/;$l.$x} c('use listings');($n)=c('stats-tube listings')=~/^current-jobs-buried: (\\d+)/m;$n or die qq{no buried jobs\\n};$r=c(qq{kick $n});print $r;exit($r=~/^KICKED [1-9]/?0:1)"
    instances: one
    effects: []
    timeout: 20s
    draftedBy: model
    advice: unattended
  - name: queue-kick-delayed
    workload: queue
    purpose: Makes all delayed listings jobs ready, when they wait out a long retry delay after a fault that has passed. Not for jobs scheduled on purpose. Refuses while jobs are buried.
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "alarm 15;$s=IO::Socket::INET->new('127.0.0.1:11300') or die qq{connect: $!\\n};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;my $x;read($s,$x,$1+2) if $l=~/^OK (\\d+)/;$l.$x} c('use listings');$t=c('stats-tube listings');die qq{jobs are buried\\n} if $t=~/^current-jobs-buried: [1-9]/m;($n)=$t=~/^current-jobs-delayed: (\\d+)/m;$n or die qq{no delayed jobs\\n};$r=c(qq{kick $n});print $r;exit($r=~/^KICKED [1-9]/?0:1)"
    instances: one
    effects: [ releases ]
    timeout: 20s
    draftedBy: model
    advice: ask
  - name: queue-unpause-listings
    workload: queue
    purpose: Ends the pause of the listings tube, when queue-state shows pause time left. Not during maintenance; beanstalkd does not record who paused it.
    exec:
      - perl
      - -MIO::Socket::INET
      - -e
      - "alarm 8;$s=IO::Socket::INET->new('127.0.0.1:11300') or die qq{connect: $!\\n};sub c{print $s qq{$_[0]\\r\\n};my $l=<$s>;my $x;read($s,$x,$1+2) if $l=~/^OK (\\d+)/;$l.$x} c('stats-tube listings')=~/^pause-time-left: [1-9]/m or die qq{not paused\\n};$r=c('pause-tube listings 0');print $r;exit($r=~/^PAUSED/?0:1)"
    instances: one
    effects: [ releases ]
    timeout: 10s
    draftedBy: model
    advice: ask
  - name: queue-continue
    workload: queue
    purpose: Continues beanstalkd when it shows as stopped by a signal. Changes nothing otherwise.
    exec: [ sh, -c, "r=1; for p in /proc/[0-9]*; do grep -qs '^State:.T' $p/status && kill -CONT ${p#/proc/} && r=0; done; exit $r" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: search-continue
    workload: search
    purpose: Continues searchd when it shows as stopped by a signal. Changes nothing otherwise.
    exec: [ sh, -c, "r=1; for p in /proc/[0-9]*; do grep -qs '^State:.T' $p/status && kill -CONT ${p#/proc/} && r=0; done; exit $r" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: api-continue
    workload: api
    purpose: Continues PHP processes that show as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, "r=1; for p in /proc/[0-9]*; do grep -qs '^State:.T' $p/status && kill -CONT ${p#/proc/} && r=0; done; exit $r" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: web-continue
    workload: web
    purpose: Continues lighttpd when it shows as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, grep -q '^State:.T' /proc/1/status && kill -CONT 1 ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
unprobed:
  - Posting a listing through the web entrance is not probed, because its request format and a way to remove it are not shown; the queue and index steps are probed separately.
  - No probe follows its own job through the indexers, because the job format is not shown; the progress of real jobs is checked instead.
  - Committing to the index and flushing it to disk are not probed, because the write probe rolls back to leave nothing behind.
  - PUT uploads and migrations are not probed, because the logs show no example of them.
