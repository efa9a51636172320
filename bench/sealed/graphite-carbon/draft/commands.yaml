# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: tarantool-write
    workload: __CLUSTER__/rater
    purpose: Connects to Tarantool from a rater, then writes, reads and removes a record. Fails if the server is unreachable, read-only or cannot write.
    container: rater
    creates: A homeostat-probe key in _schema, removed in the same transaction. The guest account must be allowed to evaluate and to write there.
    draftedBy: model
    exec:
      - tarantool
      - -e
      - local c=require('net.box').connect(os.getenv('QUEUE'),{connect_timeout=2}) local ok,r=pcall(c.eval,c,[[local s,k=box.space._schema,'homeostat-probe-'..require('uuid').str() return box.atomic(function() s:insert{k,string.rep('x',1024)} local t=s:get{k} s:delete{k} return t~=nil end)]],{},{timeout=3}) print(tostring(r)) os.exit(ok and r and 0 or 1)
    timeout: 8s
    work: requests
  - name: carbon-store-point
    workload: __CLUSTER__/carbon
    purpose: Sends a point through the line receiver under the usage schema and reads it back from its Whisper file.
    container: carbon
    creates: The metric usage.homeostat-probe.check and its directory, removed afterwards; a point stored late is removed by the next run.
    draftedBy: model
    exec:
      - python3
      - -c
      - import socket,time,os,sys,signal,shutil,struct,atexit; d='/data/whisper/usage/homeostat-probe'; f=d+'/check.wsp'; atexit.register(shutil.rmtree,d,True); signal.signal(15,lambda *a:sys.exit(1)); t=int(time.time()); s=socket.create_connection(('127.0.0.1',2003),2); s.sendall(b'usage.homeostat-probe.check %d %d'%(t,t)+bytes([10])); s.close(); v=struct.pack('!d',t); ok=any(time.sleep(.25) or (os.path.isfile(f) and v in open(f,'rb').read()) for i in range(28)); sys.exit(0 if ok else 'point not stored within 7 s')
    timeout: 12s
    work: jobs
inspections:
  - name: tarantool-state
    workload: __CLUSTER__/tarantool
    purpose: Shows status, read-only mode, limits, memory use and the number of records in each space.
    container: tarantool
    draftedBy: model
    exec:
      - tarantool
      - -e
      - "local c=require('net.box').connect('127.0.0.1:3301',{connect_timeout=2}) local ok,r=pcall(c.eval,c,[[local s=box.slab.info() local o={'status '..box.info.status,'read_only '..tostring(box.info.ro),'memtx_memory '..tostring(box.cfg.memtx_memory),'max_tuple '..tostring(box.cfg.memtx_max_tuple_size),'net_msg_max '..box.cfg.net_msg_max,'quota_used '..s.quota_used_ratio,'items_used '..s.items_used_ratio} for _,t in box.space._space:pairs(512,{iterator='GE'}) do local p=box.space[t[1] ] if p.index[0] and #o<28 then o[#o+1]=p.name..' records='..p:len()..' KiB='..math.floor(p:bsize()/1024) end end return table.concat(o,string.char(10))]],{},{timeout=3}) print(tostring(r)) os.exit(0)"
    timeout: 8s
  - name: tarantool-metrics
    workload: __CLUSTER__/tarantool
    purpose: Shows the queue server's own metrics.
    container: tarantool
    draftedBy: model
    exec:
      - sh
      - -c
      - python3 -c "import urllib.request as u;print(u.urlopen('http://127.0.0.1:8000/metrics',timeout=3).read().decode())" 2>&1 | grep -v '^#' | cut -c1-140 | head -30; exit 0
    timeout: 8s
  - name: tarantool-process-disk
    workload: __CLUSTER__/tarantool
    purpose: Shows whether Tarantool is stopped, and the permissions, space and largest files of its volume.
    container: tarantool
    draftedBy: model
    exec: [ sh, -c, "grep State /proc/1/status; stat -c '%a %U %n' /data; df --output=pcent,ipcent /data; du -ak /data | sort -rn | head -8; exit 0" ]
    timeout: 8s
  - name: rsyslog-queues
    workload: __CLUSTER__/rsyslog
    purpose: Shows rsyslog's exported queue sizes, discards and action failures, to tell which output blocks.
    container: exporter
    draftedBy: model
    exec:
      - sh
      - -c
      - python3 -c "import urllib.request as u;print(u.urlopen('http://127.0.0.1:8000/metrics',timeout=3).read().decode())" 2>&1 | grep -v '^#' | grep -Ei 'size|full|discard|suspend|fail|error' | cut -c1-140 | head -30; exit 0
    timeout: 8s
  - name: rsyslog-state
    workload: __CLUSTER__/rsyslog
    purpose: Shows whether rsyslogd is stopped, its output targets, and its established inbound and outbound connections.
    container: rsyslog
    draftedBy: model
    exec:
      - sh
      - -c
      - grep State /proc/1/status; echo "audit=$AUDIT_ENABLED host=$AUDIT_HOST"; echo "queue=$QUEUE_HOST:$QUEUE_PORT"; cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4=="01"{if($2~/:158A$/)a++;if($3~/:1432$/)b++;if($3~/:1972$/)c++}END{print "sessions",a+0;print "to-tarantool",b+0;print "to-audit",c+0}'; exit 0
    timeout: 5s
  - name: carbon-state
    workload: __CLUSTER__/carbon
    purpose: Shows whether carbon is stopped, its limits, how many usage files are being written, and unwritable or empty files.
    container: carbon
    draftedBy: model
    exec:
      - sh
      - -c
      - grep State /proc/1/status; grep '^MAX_' /config/carbon.conf; df --output=pcent,ipcent /data; echo usage-files $(find /data/whisper/usage -name '*.wsp' ! -path '*homeostat-probe*' | wc -l); echo written-in-15s $(find /data/whisper/usage -name '*.wsp' ! -path '*homeostat-probe*' -newermt '15 seconds ago' | wc -l); find /data/whisper ! -writable -printf 'unwritable %m %u %p\n' | head -8; find /data/whisper -name '*.wsp' -empty -printf 'empty %p\n' | head -8; exit 0
    timeout: 8s
  - name: rater-state
    workload: __CLUSTER__/rater
    purpose: Shows whether the rater is stopped, its targets and its own metrics.
    container: rater
    draftedBy: model
    exec:
      - sh
      - -c
      - grep State /proc/1/status; echo "queue=$QUEUE carbon=$CARBON prefix=$METRIC_PREFIX"; python3 -c "import urllib.request as u;print(u.urlopen('http://127.0.0.1:8000/metrics',timeout=3).read().decode())" 2>&1 | grep -v '^#' | cut -c1-140 | head -25; exit 0
    timeout: 8s
gauges:
  - name: tarantool-memtx
    workload: __CLUSTER__/tarantool
    purpose: Prints the bytes used in the memtx arena and the quota at which writes fail.
    container: tarantool
    draftedBy: model
    exec:
      - tarantool
      - -e
      - local c=require('net.box').connect('127.0.0.1:3301',{connect_timeout=2}) local s=c:eval('return box.slab.info()',{},{timeout=3}) print(string.format('%d %d',tonumber(s.arena_used),tonumber(s.quota_size))) os.exit(0)
    timeout: 8s
  - name: rsyslog-sessions
    workload: __CLUSTER__/rsyslog
    purpose: Prints the established syslog sessions and maxSessions.
    container: rsyslog
    draftedBy: model
    exec:
      - sh
      - -c
      - echo $(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | grep -cE ':158A [0-9A-F]+:[0-9A-F]+ 01 ') $(sed -n 's/.*maxSessions="\([0-9]*\)".*/\1/p' /config/rsyslog.conf)
    timeout: 5s
  - name: carbon-disk
    workload: __CLUSTER__/carbon
    purpose: Prints the KiB unavailable on the Whisper volume and its capacity.
    container: carbon
    draftedBy: model
    exec: [ sh, -c, set -- $(df -Pk /data | tail -1); echo $(($2-$4)) $2 ]
    timeout: 5s
repairs:
  - name: tarantool-continue
    workload: __CLUSTER__/tarantool
    purpose: Continues Tarantool when it shows as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, grep -q '^State:.T' /proc/1/status && kill -CONT 1 && sleep 1 && ! grep -q '^State:.T' /proc/1/status ]
    container: tarantool
    instances: all
    effects: []
    timeout: 8s
    draftedBy: model
    advice: unattended
  - name: carbon-continue
    workload: __CLUSTER__/carbon
    purpose: Continues carbon-cache when it shows as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, grep -q '^State:.T' /proc/1/status && kill -CONT 1 && sleep 1 && ! grep -q '^State:.T' /proc/1/status ]
    container: carbon
    instances: all
    effects: []
    timeout: 8s
    draftedBy: model
    advice: unattended
  - name: rsyslog-continue
    workload: __CLUSTER__/rsyslog
    purpose: Continues rsyslogd when it shows as stopped (T), keeping its in-memory queues. Changes nothing otherwise.
    exec: [ sh, -c, grep -q '^State:.T' /proc/1/status && kill -CONT 1 && sleep 1 && ! grep -q '^State:.T' /proc/1/status ]
    container: rsyslog
    instances: all
    effects: []
    timeout: 8s
    draftedBy: model
    advice: unattended
  - name: tarantool-allow-writes
    workload: __CLUSTER__/tarantool
    purpose: Turns read_only off on a server without replication. Not if a person set it on purpose; Tarantool does not record who did.
    exec:
      - tarantool
      - -e
      - "local c=require('net.box').connect('127.0.0.1:3301',{connect_timeout=2}) local r=c:eval('if not box.cfg.read_only or #box.info.replication>1 then return false end box.cfg{read_only=false} return not box.info.ro',{},{timeout=5}) os.exit(r and 0 or 1)"
    container: tarantool
    instances: one
    effects: [ releases ]
    timeout: 10s
    draftedBy: model
    advice: ask
  - name: tarantool-raise-memtx
    workload: __CLUSTER__/tarantool
    purpose: When the memtx quota is at least 85 % used, raises it by 48 MiB, up to 160 MiB, until the next restart. Does not cure stalled consumers. Not if the container's memory limit is below 256 MiB.
    exec:
      - tarantool
      - -e
      - local c=require('net.box').connect('127.0.0.1:3301',{connect_timeout=2}) local r=c:eval('local s=box.slab.info() local n=math.min(box.cfg.memtx_memory+50331648,167772160) if s.quota_used<0.85*s.quota_size or n<=box.cfg.memtx_memory then return false end box.cfg{memtx_memory=n} return true',{},{timeout=5}) os.exit(r and 0 or 1)
    container: tarantool
    instances: one
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: carbon-restore-write-permission
    workload: __CLUSTER__/carbon
    purpose: Gives the owner write permission again on Whisper files and directories that carbon-state shows as unwritable. Not if they were frozen on purpose; does not fix wrong ownership.
    exec: [ sh, -c, 'test -n "$(find /data/whisper ! -perm -u+w -print -quit)" && find /data/whisper ! -perm -u+w -exec chmod u+rwX {} +' ]
    container: carbon
    instances: one
    effects: []
    timeout: 15s
    draftedBy: model
    advice: unattended
  - name: carbon-set-aside-empty-files
    workload: __CLUSTER__/carbon
    purpose: Renames the zero-length Whisper files that carbon-state shows as empty, so that carbon creates them again. Not while the volume is full.
    exec:
      - sh
      - -c
      - s=$(date +%s); find /data/whisper -type f -name '*.wsp' -empty ! -newermt '10 seconds ago' | { r=1; while IFS= read -r f; do mv -n "$f" "$f.empty-$s" || exit 1; r=0; done; exit $r; }
    container: carbon
    instances: one
    effects: []
    timeout: 15s
    creates: Renamed files with the suffix .empty and a timestamp.
    draftedBy: model
    advice: unattended
unprobed:
  - The path of a report through rsyslog, the queue and the rater is not probed, because the report format is unknown and a test report could enter billing data.
  - Render requests are not probed, because the description does not show their paths or parameters.
  - Audit forwarding is not probed, because it is disabled.
