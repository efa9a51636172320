# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: mysql-write
    workload: mysql
    purpose: Writes a row to a temporary table and reads it, as a client does.
    creates: A temporary table, which ends with its session.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne "create temporary table mysql.probe select 1 as n; select n from mysql.probe"
    every: 30s
    work: requests
    draftedBy: mysql
  - name: slurm-batch-job
    workload: portal
    purpose: Submits a one-CPU batch job as the portal's user to the default partition, and waits until it has completed successfully.
    user: "1000"
    creates: A job named homeostat-probe with its accounting record.
    draftedBy: model
    exec:
      - sh
      - -c
      - "j=; trap '[ -z \"$j\" ] || timeout 2 scancel -Q $j' EXIT; trap 'exit 1' TERM INT HUP; e=$(($(date +%s)+10)); j=$(timeout 5 sbatch --parsable -J homeostat-probe -D /tmp -o /dev/null -n1 --mem=400 -t 10 --deadline=now+12minutes --no-requeue --wrap 'ls -d /data/.') || exit 1; while [ $(date +%s) -lt $e ]; do sleep 0.5; s=$(timeout 2 squeue -h -j $j -t all -o '%T %r'); case $s in COMPLETED*) j=; exit 0;; FAILED*|CANCELLED*|NODE_FAIL*|DEADLINE*|TIMEOUT*) break;; esac; done; echo \"job $j: $s\"; exit 1"
    timeout: 15s
    work: jobs
  - name: portal-results
    workload: portal
    purpose: Fetches the results from the portal, as its clients do.
    user: "1000"
    draftedBy: model
    exec: [ sh, -c, "r=$(curl -fsS -m 6 -o /dev/null -w '%{http_code} %{size_download}' http://127.0.0.1:8000/results) || exit 1; set -- $r; [ \"$1\" = 200 ] && [ \"$2\" -gt 0 ]" ]
    timeout: 8s
    work: requests
    declined: true
  - name: slurm-accounting
    workload: slurmdbd
    purpose: Queries accounting as the portal's user, and checks that a job which has just completed was recorded in the database.
    user: "1000"
    draftedBy: model
    exec:
      - sh
      - -c
      - j=$(timeout 2 squeue -h -t CD -S e -o %A | head -1); if [ -z "$j" ]; then timeout 5 sacct -nX -S now-60 -o jobid >/dev/null; exit; fi; for i in 1 2 3 4 5 6 7 8; do o=$(timeout 4 sacct -nXP -j $j -o state) || exit 1; case $o in *COMPLETED*) exit 0;; esac; sleep 1; done; echo job $j is not recorded; exit 1
    timeout: 14s
    work: jobs
inspections:
  - name: mysql-sessions
    workload: mysql
    purpose: Shows whether it accepts writes, and counts the sessions by database, command and state, with the longest time.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne "select 'read_only', @@read_only; select db, command, state, count(*), concat(max(time), ' s') from information_schema.processlist group by 1, 2, 3 order by 4 desc limit 20"
    draftedBy: mysql
  - name: slurm-nodes-partitions
    workload: slurmctld
    purpose: Shows whether the controller answers, the partitions, unavailable nodes with reason and author, and reservations.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; timeout 3 scontrol ping | head -2; timeout 2 sinfo -h -o '%a partition=%P maxtime=%l nodes=%N'; timeout 2 sinfo -RNh -o '%N %T by=%u reason=%E'; timeout 2 scontrol -o show reservation | cut -c1-260 | head -8; exit 0
    timeout: 12s
  - name: slurm-waiting-jobs
    workload: slurmctld
    purpose: Counts pending, suspended and completing jobs by reason, user and requested resources.
    draftedBy: model
    exec: [ sh, -c, "timeout 5 squeue -h -t PD,S,ST,CG,RH,SE -o '%T %r uid=%U part=%P qos=%q cpus=%C mem=%m limit=%l' 2>&1 | sort | uniq -c | sort -rn | head -25; exit 0" ]
    timeout: 8s
  - name: slurm-long-jobs
    workload: slurmctld
    purpose: Lists jobs that have held resources for 15 s or more, id first. Ordinary jobs take a few seconds.
    draftedBy: model
    exec: [ sh, -c, "timeout 5 squeue -h -t R -o '%A %M uid=%U cpus=%C mem=%m nodes=%N limit=%l' | awk '$2 !~ /^0:(0[0-9]|1[0-4])$/' | head -25; exit 0" ]
    timeout: 8s
  - name: slurm-limits
    workload: slurmctld
    purpose: Shows the limits of associations, QOS and partitions, and the controller's job limits.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; timeout 3 sacctmgr -P show assoc format=account,user,qos,grpjobs,grpsubmit,grptres,grptresmins,maxjobs,maxsubmit,maxtres,maxwall | head -10; timeout 3 sacctmgr -P show qos format=name,flags,grpjobs,grpsubmit,grptres,maxjobspu,maxsubmitpu,maxtrespu,maxtres,maxwall | head -6; timeout 2 scontrol show partition | grep -E 'PartitionName|Allow|Deny|Max|State' | head -8; timeout 2 scontrol show config | grep -E '^(MaxJobCount|MaxDBDMsgs|DefMemPer|MaxMemPer)'; exit 0
    timeout: 12s
  - name: slurm-state-and-backlog
    workload: slurmctld
    purpose: Shows what fills the state volume, the permissions of the state and job directories, and the accounting backlog.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; df --output=pcent,ipcent,target /var/lib/slurm /data; stat -c '%a %U %n' /var/lib/slurm/state /data; find /var/lib/slurm -xdev -type f -size +1M -printf '%k KiB %u %p\n' | sort -rn | head -12; timeout 3 sdiag | grep -i 'agent queue size'; exit 0
    timeout: 8s
  - name: slurmctld-daemons
    workload: slurmctld
    purpose: Shows stopped or missing daemons, whether MUNGE works, and the key's permissions.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; for n in slurmctld munged; do p=$(pidof -s $n) && echo $n $(grep State /proc/$p/status) || echo $n MISSING; done; timeout 2 munge -n >/dev/null && echo munge ok || echo munge FAILS; stat -c '%a %U %y %n' /etc/munge/munge.key; exit 0
    timeout: 6s
  - name: slurmdbd-daemons
    workload: slurmdbd
    purpose: Shows stopped or missing daemons, and whether MUNGE works.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; for n in slurmdbd munged; do p=$(pidof -s $n) && echo $n $(grep State /proc/$p/status) || echo $n MISSING; done; timeout 2 munge -n >/dev/null && echo munge ok || echo munge FAILS; exit 0
    timeout: 6s
  - name: portal-daemons
    workload: portal
    purpose: Shows stopped or missing daemons, and whether the portal can authenticate to the controller.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; for n in python3 munged; do p=$(pidof -s $n) && echo $n $(grep State /proc/$p/status) || echo $n MISSING; done; timeout 2 munge -n >/dev/null && echo munge ok || echo munge FAILS; timeout 3 scontrol ping 2>&1 | head -4; exit 0
    timeout: 8s
  - name: c1-daemons
    workload: c1
    purpose: Shows stopped or missing daemons, whether MUNGE works, and the state of the prolog, epilog and spool directory.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; for n in slurmd munged; do p=$(pidof -s $n) && echo $n $(grep State /proc/$p/status) || echo $n MISSING; done; timeout 2 munge -n >/dev/null && echo munge ok || echo munge FAILS; stat -c '%a %U %y %n' /etc/slurm/prolog.sh /etc/slurm/epilog.sh /etc/slurm/slurm.conf; stat -c '%a %U %n' /var/spool/slurmd; df --output=pcent,target /var/spool/slurmd; exit 0
    timeout: 6s
  - name: c2-daemons
    workload: c2
    purpose: Shows stopped or missing daemons, whether MUNGE works, and the state of the spool directory.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; for n in slurmd munged; do p=$(pidof -s $n) && echo $n $(grep State /proc/$p/status) || echo $n MISSING; done; timeout 2 munge -n >/dev/null && echo munge ok || echo munge FAILS; stat -c '%a %U %n' /var/spool/slurmd; df --output=pcent,target /var/spool/slurmd; exit 0
    timeout: 6s
  - name: mysql-daemon
    workload: mysql
    purpose: Shows whether a signal has stopped mariadbd.
    draftedBy: model
    exec: [ sh, -c, p=$(pidof -s mariadbd) && echo mariadbd $(grep State /proc/$p/status) || echo mariadbd MISSING; exit 0 ]
    timeout: 5s
gauges:
  - name: mysql-connections
    workload: mysql
    purpose: Prints the connections in use, and the number at which clients are refused.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne "select count(*), @@max_connections from information_schema.processlist"
    draftedBy: mysql
  - name: slurm-state-space
    workload: slurmctld
    purpose: Prints the KiB used on the state volume and its capacity. When it is full, jobs cannot be submitted.
    draftedBy: model
    exec: [ sh, -c, "df -Pk /var/lib/slurm | awk 'NR==2{print $3, $3+$4}'" ]
    timeout: 5s
  - name: slurm-job-count
    workload: slurmctld
    purpose: Prints the jobs that the controller holds, and MaxJobCount.
    draftedBy: model
    exec: [ sh, -c, "m=$(scontrol show config | awk '$1==\"MaxJobCount\"{print $3}'); [ -n \"$m\" ] && echo $(squeue -h -a -r -t all -o %A | wc -l) $m" ]
    timeout: 8s
  - name: slurm-accounting-backlog
    workload: slurmctld
    purpose: Prints the messages waiting for slurmdbd, and the number at which they are discarded.
    draftedBy: model
    exec:
      - sh
      - -c
      - u=$(sdiag | awk '/DBD Agent queue size/{print $NF}'); m=$(scontrol show config | awk '$1=="MaxDBDMsgs"{print $3}'); [ -n "$u" ] && [ -n "$m" ] && echo $u $m
    timeout: 8s
repairs:
  - name: mysql-end-blocking-sessions
    workload: mysql
    purpose: Ends the sessions that have blocked others for more than 30 s. Not while a migration or a backup runs.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; sql=$(command -v mariadb || command -v mysql); kills=$($sql -uroot -Ne "select distinct concat('kill ', blocking_pid, ';') from sys.innodb_lock_waits where blocking_trx_started < now() - interval 30 second and blocking_pid not in (select waiting_pid from sys.innodb_lock_waits) union select concat('kill ', id, ';') from information_schema.processlist where command = 'Sleep' and time > 30 and time >= (select max(time) from information_schema.processlist where state like 'Waiting for % lock' and time > 2) and id not in (select trx_mysql_thread_id from information_schema.innodb_trx where trx_rows_modified > 0)"); echo "$kills" | $sql -uroot -v --force
    effects: []
    for: [ mysql-lock-wait ]
    deletes: The uncommitted writes of those sessions.
    advice: ask
    draftedBy: mysql
  - name: mysql-end-idle-sessions
    workload: mysql
    purpose: Ends the sessions that have been idle for a minute, when no connection is left.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; sql=$(command -v mariadb || command -v mysql); kills=$($sql -uroot -Ne "select concat('kill ', id, ';') from information_schema.processlist where command = 'Sleep' and time > 60 and id not in (select trx_mysql_thread_id from information_schema.innodb_trx where trx_rows_modified > 0)"); echo "$kills" | $sql -uroot -v --force
    effects: []
    for: [ mysql-connections-exhausted ]
    advice: unattended
    draftedBy: mysql
  - name: mysql-allow-writes
    workload: mysql
    purpose: Turns read_only off on a server that takes no part in replication. Not if a person has set it on purpose.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; sql=$(command -v mariadb || command -v mysql); replication=$($sql -uroot -Ne "show /*M! all replicas status */ /*!80022 replica status */; select 1 from dual where @@log_bin"); test -z "$replication" || { echo "refused, because this server may take part in replication"; exit 1; }; $sql -uroot -ve "set global read_only = off"
    effects: []
    for: [ mysql-read-only ]
    advice: ask
    draftedBy: mysql
  - name: mysql-flush-hosts
    workload: mysql
    purpose: Unblocks the hosts that were blocked after failed connections.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb-admin || command -v mysqladmin) -uroot flush-hosts
    effects: []
    for: [ mysql-host-blocked ]
    advice: unattended
    draftedBy: mysql
  - name: slurm-resume-failed-nodes
    workload: slurmctld
    purpose: Resumes all nodes that Slurm itself drained or set down, as after a prolog or epilog error. Leaves nodes with an operator's reason alone. Does not help while the cause persists.
    exec:
      - sh
      - -c
      - n=$(sinfo -RNh -o '%N|%u|%E' | awk -F'|' '$2 ~ /^(slurm|root)/ && $3 ~ /^(Prolog error|Epilog error|Job epilog failed|Not responding|Kill task failed|Node unexpectedly rebooted|batch job complete failure|Duplicate jobid|SlurmdSpoolDir is full|Low RealMemory)( \[.*)?$/{print $1}' | sort -u | paste -sd,); [ -n "$n" ] && scontrol update NodeName=$n State=RESUME
    instances: one
    effects: [ releases ]
    timeout: 15s
    draftedBy: model
    advice: unattended
  - name: slurm-release-failed-launches
    workload: slurmctld
    purpose: Releases all jobs that Slurm held after a failed launch, once the nodes work. Leaves holds by users and administrators alone.
    exec: [ sh, -c, "j=$(squeue -h -t PD -o '%i|%r' | awk -F'|' '$2 ~ /launch.failed.requeued.held/{print $1}' | paste -sd,); [ -n \"$j\" ] && scontrol release $j" ]
    instances: one
    effects: [ releases ]
    timeout: 20s
    draftedBy: model
    advice: unattended
  - name: slurm-partition-up
    workload: slurmctld
    purpose: Sets partition normal up when it is down, drained or inactive. Not during maintenance; Slurm does not record who set that state.
    exec: [ scontrol, update, PartitionName=normal, State=UP ]
    instances: one
    effects: [ releases ]
    timeout: 15s
    draftedBy: model
    advice: ask
  - name: slurm-reconfigure
    workload: slurmctld
    purpose: Reloads slurm.conf when the running settings differ from it. It can undo partition changes that an operator made on purpose.
    exec: [ scontrol, reconfigure ]
    instances: one
    effects: [ releases ]
    timeout: 30s
    draftedBy: model
    advice: ask
  - name: slurm-requeue-hold-job
    workload: slurmctld
    purpose: Requeues and holds one runaway job that keeps others waiting for resources. Not for a legitimate long job.
    exec: [ scontrol, requeuehold, { param: job } ]
    instances: one
    params: { job: { printedBy: slurm-long-jobs, is: number } }
    effects: [ destroys-state ]
    timeout: 20s
    deletes: The job's unsaved progress.
    draftedBy: model
    advice: ask
  - name: slurm-move-stray-state-files
    workload: slurmctld
    purpose: When the state volume is at least 80 % full, moves large files that are not Slurm's state, such as dumps or logs, to a private directory in /data. Not for files that a running backup writes.
    exec:
      - sh
      - -c
      - "[ $(df --output=pcent /var/lib/slurm | tr -dc 0-9) -ge 80 ] || exit 1; d=$(mktemp -d /data/slurm-moved-XXXXXX) || exit 1; cd /var/lib/slurm && find . -xdev -type f -size +1M ! -path '*/hash.*' ! -name '*_state' ! -name '*_usage' ! -name '*_state.old' ! -name '*_usage.old' ! -name '*.new' ! -name 'last_*' ! -name 'priority_*' ! -name 'dbd.messages*' ! -name '*.key' -exec sh -c 'mkdir -p \"$1/${2%/*}\" && mv -nv \"$2\" \"$1/$2\"' sh \"$d\" {} ';' | grep . || { rmdir \"$d\"; exit 1; }"
    instances: one
    effects: []
    timeout: 45s
    creates: A directory /data/slurm-moved-* that holds the moved files.
    draftedBy: model
    advice: unattended
  - name: slurmctld-continue
    workload: slurmctld
    purpose: Continues the controller's processes, including munged, when they show as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, "p=$(grep -ls '^State:.T' /proc/[0-9]*/status | cut -d/ -f3); [ -n \"$p\" ] && kill -CONT $p" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: slurmdbd-continue
    workload: slurmdbd
    purpose: Continues slurmdbd or its munged when they show as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, "p=$(grep -ls '^State:.T' /proc/[0-9]*/status | cut -d/ -f3); [ -n \"$p\" ] && kill -CONT $p" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: mysql-continue
    workload: mysql
    purpose: Continues mariadbd when it shows as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, p=$(pidof -s mariadbd) && grep -q '^State:.T' /proc/$p/status && kill -CONT $p ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: portal-continue
    workload: portal
    purpose: Continues the portal or its munged when they show as stopped (T). Changes nothing otherwise.
    exec: [ sh, -c, "p=$(grep -ls '^State:.T' /proc/[0-9]*/status | cut -d/ -f3); [ -n \"$p\" ] && kill -CONT $p" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: c1-continue
    workload: c1
    purpose: Continues Slurm's daemons or munged on c1 when they show as stopped (T). Leaves suspended jobs alone.
    exec: [ sh, -c, r=1; for p in $(pidof slurmd slurmstepd munged); do grep -qs '^State:.T' /proc/$p/status && kill -CONT $p && r=0; done; exit $r ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: c2-continue
    workload: c2
    purpose: Continues Slurm's daemons or munged on c2 when they show as stopped (T). Leaves suspended jobs alone.
    exec: [ sh, -c, r=1; for p in $(pidof slurmd slurmstepd munged); do grep -qs '^State:.T' /proc/$p/status && kill -CONT $p && r=0; done; exit $r ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: slurmctld-start-munged
    workload: slurmctld
    purpose: Starts munged on the controller when it shows as MISSING. Refuses if it runs.
    exec: [ sh, -c, "grep -qsx munged /proc/[0-9]*/comm && exit 1; munged </dev/null >/dev/null 2>&1; sleep 1; munge -n >/dev/null" ]
    user: "998"
    instances: all
    effects: []
    timeout: 15s
    creates: A munged process with its socket.
    draftedBy: model
    advice: unattended
  - name: slurmdbd-start-munged
    workload: slurmdbd
    purpose: Starts munged on slurmdbd when it shows as MISSING. Refuses if it runs.
    exec: [ sh, -c, "grep -qsx munged /proc/[0-9]*/comm && exit 1; munged </dev/null >/dev/null 2>&1; sleep 1; munge -n >/dev/null" ]
    user: "998"
    instances: all
    effects: []
    timeout: 15s
    creates: A munged process with its socket.
    draftedBy: model
    advice: unattended
  - name: portal-start-munged
    workload: portal
    purpose: Starts munged on the portal when it shows as MISSING. Refuses if it runs.
    exec: [ sh, -c, "grep -qsx munged /proc/[0-9]*/comm && exit 1; munged </dev/null >/dev/null 2>&1; sleep 1; munge -n >/dev/null" ]
    user: "998"
    instances: all
    effects: []
    timeout: 15s
    creates: A munged process with its socket.
    draftedBy: model
    advice: unattended
  - name: c1-start-munged
    workload: c1
    purpose: Starts munged on c1 when it shows as MISSING. Refuses if it runs.
    exec: [ sh, -c, "grep -qsx munged /proc/[0-9]*/comm && exit 1; munged </dev/null >/dev/null 2>&1; sleep 1; munge -n >/dev/null" ]
    user: "998"
    instances: all
    effects: []
    timeout: 15s
    creates: A munged process with its socket.
    draftedBy: model
    advice: unattended
  - name: c2-start-munged
    workload: c2
    purpose: Starts munged on c2 when it shows as MISSING. Refuses if it runs.
    exec: [ sh, -c, "grep -qsx munged /proc/[0-9]*/comm && exit 1; munged </dev/null >/dev/null 2>&1; sleep 1; munge -n >/dev/null" ]
    user: "998"
    instances: all
    effects: []
    timeout: 15s
    creates: A munged process with its socket.
    draftedBy: model
    advice: unattended
unprobed:
  - POST /jobs on the portal is not probed, because its body is unknown and it would leave a result among the users'; the probe uses sbatch as the same user.
  - Jobs on each particular node are not probed, because a pinned job would fail while that node is busy or under maintenance.
