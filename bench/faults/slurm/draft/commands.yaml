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
  - name: jobs-start
    workload: portal
    purpose: "Follows real jobs: fails if the controller does not answer, or a job has been pending for over 25 s, other than for its begin time, a dependency or its user's hold. Passes in a lull."
    user: "1000"
    draftedBy: model
    exec:
      - bash
      - -c
      - o=$(SLURM_TIME_FORMAT=%s timeout 5 squeue -h -t PD -o '%V %i %r') || exit 1; awk -v n=$EPOCHSECONDS 'NF && n-$1>25 && $3!~/^(BeginTime|Dependency|JobHeldUser)/ {if(b++<5)print $2,$3} END{exit b>0}' <<<"$o"
    timeout: 7s
    work: jobs
  - name: submit-dry-run
    workload: portal
    purpose: Checks as the portal's user that the default partition would accept a batch job, without queuing it.
    user: "1000"
    draftedBy: model
    exec: [ sbatch, --test-only, -J, homeostat-probe, -D, /data, -o, /dev/null, --wrap, "true" ]
    timeout: 6s
    work: requests
  - name: accounting-query
    workload: slurmdbd
    purpose: Queries recent job records through slurmdbd and MariaDB.
    draftedBy: model
    exec: [ sh, -c, timeout 5 sacct -a -X -n -S now-60 -o jobid >/dev/null ]
    timeout: 7s
    work: requests
  - name: portal-results
    workload: portal
    purpose: Asks the portal for results and checks that it returns a list.
    draftedBy: model
    exec: [ sh, -c, "curl -fsS -m 4 'http://127.0.0.1:8000/results?ids=0' | grep -q '^\\['" ]
    timeout: 6s
    work: requests
  - name: analysis-dry-run
    workload: portal
    purpose: Checks that the real analysis script, with its resources and time limit, would be accepted, and that its output folders are writable.
    user: "1000"
    draftedBy: model
    exec: [ sh, -c, cd /data && test -w results && test -w logs && timeout 5 sbatch --test-only -J homeostat-probe /app/analyse.sh 0 0 ]
    timeout: 7s
    work: requests
  - name: analyses-finish
    workload: portal
    purpose: "Follows the portal's real jobs: fails if one is still running, suspended or completing 30 s after its start, or if several failed lately and none completed. Passes in a lull."
    user: "1000"
    draftedBy: model
    exec:
      - bash
      - -c
      - o=$(SLURM_TIME_FORMAT=%s timeout 5 squeue -h -u portal -t all -o '%t %S') || exit 1; awk -v n=$EPOCHSECONDS '$1~/^(R|S|ST|CG)$/ && $2+0>0 && n-$2>30{s++} $1~/^(F|NF|TO|OOM)$/{f++} $1=="CD"{c++} END{print "stuck",s+0,"failed",f+0; exit (s>0 || (f>1 && !c))}' <<<"$o"
    timeout: 7s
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
  - name: nodes-and-partitions
    workload: slurmctld
    purpose: Shows partition availability, unavailable nodes with reason and who set it, and reservations.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; timeout 3 sinfo -h -o '%P %a max=%l nodes=%N'; timeout 3 sinfo -h -R -o '%N %T by=%u %E'; timeout 3 scontrol -o show reservation | head -8; exit 0
    timeout: 11s
  - name: job-reasons
    workload: slurmctld
    purpose: Counts jobs by state, reason, user and requested resources.
    draftedBy: model
    exec: [ sh, -c, timeout 5 squeue -h -o '%T %r user=%u qos=%q cpus=%C mem=%m' 2>&1 | sort | uniq -c | sort -rn | head -25 ]
    timeout: 7s
  - name: accounting-limits
    workload: slurmdbd
    purpose: Shows association and QOS limits that can refuse or hold jobs.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; timeout 3 sacctmgr -P show assoc format=account,user,maxjobs,maxsubmit,grpjobs,grptres,grptresmins,maxwall,qos | head -15; timeout 3 sacctmgr -P show qos format=name,grpjobs,grptres,maxjobspu,maxsubmitpu,maxtres,maxwall | head -10
    timeout: 8s
  - name: controller-state
    workload: slurmctld
    purpose: Shows daemon states, whether munge works, and what fills the state volume.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; for p in $(pidof slurmctld munged); do grep -E '^(Name|State)' /proc/$p/status; done; timeout 2 munge -n >/dev/null && echo munge ok; df -h /var/lib/slurm; du -ak /var/lib/slurm | sort -rn | head -8
    timeout: 7s
  - name: portal-source
    workload: portal
    purpose: Shows how jobs are submitted and results are read.
    draftedBy: model
    exec: [ cat, /app/portal.py ]
    timeout: 5s
    once: true
    declined: true
  - name: node-scripts
    workload: c1
    purpose: Shows what the prolog and epilog depend on.
    draftedBy: model
    exec: [ cat, /etc/slurm/prolog.sh, /etc/slurm/epilog.sh ]
    timeout: 5s
    once: true
    declined: true
  - name: munge-startup
    workload: slurmctld
    purpose: Shows how munged is started, to draft a repair that starts it again.
    draftedBy: model
    exec: [ grep, -i, munge, /docker-entrypoint.sh ]
    timeout: 5s
    once: true
    declined: true
  - name: job-shapes
    workload: portal
    purpose: Shows the account and resources of real jobs, and the job folders.
    draftedBy: model
    exec:
      - sh
      - -c
      - sacct -a -X -P -S now-300 -o user,account,qos,partition,reqtres,timelimit | sort -u | head -20; find /data -maxdepth 2 -type d -printf '%M %u %p\n' | head -20
    timeout: 10s
    once: true
    declined: true
  - name: c1-state
    workload: c1
    purpose: Shows daemon states, munge, scratch and usage paths, and file locks that can block the epilog.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; ps -o stat=,comm= -C slurmd,munged; timeout 2 munge -n >/dev/null && echo munge ok; stat -c '%A %U %n' /scratch /data/usage /data/usage/c1.log /data/results /data/logs /etc/slurm/*log.sh; df --output=pcent,ipcent /scratch; lslocks -n -o PID,COMMAND,MODE,PATH | head -10
    timeout: 7s
  - name: c2-state
    workload: c2
    purpose: Shows daemon states, munge, scratch and usage paths, and file locks that can block the epilog.
    draftedBy: model
    exec:
      - sh
      - -c
      - exec 2>&1; ps -o stat=,comm= -C slurmd,munged; timeout 2 munge -n >/dev/null && echo munge ok; stat -c '%A %U %n' /scratch /data/usage/c2.log; df --output=pcent,ipcent /scratch; lslocks -n -o PID,COMMAND,MODE,PATH | head -10
    timeout: 7s
  - name: portal-munge
    workload: portal
    purpose: Shows whether the portal can make the credentials that sbatch needs.
    draftedBy: model
    exec: [ sh, -c, exec 2>&1; pidof munged >/dev/null || echo munged missing; timeout 2 munge -n >/dev/null && echo munge ok || echo munge failing ]
    timeout: 5s
  - name: slot-holders
    workload: slurmctld
    purpose: Lists jobs that have held resources for over 15 s, with owner, CPUs and memory.
    draftedBy: model
    exec:
      - bash
      - -c
      - SLURM_TIME_FORMAT=%s timeout 5 squeue -h -t R,S,CG -o '%A %T %u cpus=%C mem=%m %N %S' | awk -v n=$EPOCHSECONDS 'n-$NF>15{$NF="age=" (n-$NF); print}' | head -25
    timeout: 7s
gauges:
  - name: mysql-connections
    workload: mysql
    purpose: Prints the connections in use, and the number at which clients are refused.
    exec:
      - sh
      - -ec
      - LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD || cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne "select count(*), @@max_connections from information_schema.processlist"
    draftedBy: mysql
  - name: state-volume
    workload: slurmctld
    purpose: KiB used on the state volume against its capacity; submissions fail when it is full.
    draftedBy: model
    exec: [ sh, -c, "df -Pk /var/lib/slurm | awk 'NR==2{print $3,$3+$4}'" ]
    timeout: 5s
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
  - name: resume-failed-nodes
    workload: slurmctld
    purpose: Resumes nodes that Slurm itself took out for a prolog, epilog, kill or launch failure or a reboot, as nodes-and-partitions shows. Leaves other reasons alone; no use while the cause persists.
    exec:
      - sh
      - -c
      - n=$(sinfo -h -N -R -o '%N|%E' | awk -F'|' '$2~/^(Prolog error|Epilog error|Kill task failed|batch job complete failure|Node unexpectedly rebooted)/{print $1}' | sort -u | paste -sd,); [ -n "$n" ] && scontrol update nodename="$n" state=resume
    instances: one
    effects: [ releases ]
    timeout: 15s
    draftedBy: model
    advice: unattended
  - name: release-failed-launches
    workload: slurmctld
    purpose: Releases all jobs that job-reasons shows as held after a failed launch. Leaves holds by people alone.
    exec: [ sh, -c, "j=$(squeue -h -t PD -o '%i %r' | awk '/launch.failed.requeued.held/{print $1}' | paste -sd,); [ -n \"$j\" ] && scontrol release \"$j\"" ]
    instances: one
    effects: []
    timeout: 15s
    draftedBy: model
    advice: unattended
  - name: open-partition
    workload: slurmctld
    purpose: Sets partition normal up when it is down, draining or inactive. Not during maintenance; Slurm does not record who closed it.
    exec: [ scontrol, update, PartitionName=normal, State=UP ]
    instances: one
    effects: [ releases ]
    timeout: 10s
    draftedBy: model
    advice: ask
  - name: continue-controller
    workload: slurmctld
    purpose: Continues slurmctld or munged when controller-state shows state T (stopped). Changes nothing otherwise.
    exec: [ sh, -c, r=1; for p in $(pidof slurmctld munged); do grep -q '^State:.T' /proc/$p/status && kill -CONT $p && r=0; done; exit $r ]
    instances: all
    effects: []
    timeout: 5s
    draftedBy: model
    advice: unattended
  - name: continue-c1
    workload: c1
    purpose: Continues stopped slurmd or munged on c1 when the node does not respond. Changes nothing otherwise.
    exec: [ sh, -c, r=1; for p in $(pidof slurmd munged); do grep -q '^State:.T' /proc/$p/status && kill -CONT $p && r=0; done; exit $r ]
    instances: all
    effects: []
    timeout: 5s
    draftedBy: model
    advice: unattended
  - name: continue-c2
    workload: c2
    purpose: Continues stopped slurmd or munged on c2 when the node does not respond. Changes nothing otherwise.
    exec: [ sh, -c, r=1; for p in $(pidof slurmd munged); do grep -q '^State:.T' /proc/$p/status && kill -CONT $p && r=0; done; exit $r ]
    instances: all
    effects: []
    timeout: 5s
    draftedBy: model
    advice: unattended
  - name: start-controller-munge
    workload: slurmctld
    purpose: Starts munged when controller-state shows it missing. Refuses if it runs.
    exec: [ sh, -c, "! pidof munged && setsid munged --force </dev/null >/dev/null 2>&1 && sleep 1 && munge -n >/dev/null" ]
    user: munge
    instances: all
    effects: []
    timeout: 15s
    creates: munged with its socket and pid file
    draftedBy: model
    advice: unattended
  - name: start-portal-munge
    workload: portal
    purpose: Starts munged when portal-munge shows it missing. Refuses if it runs.
    exec: [ sh, -c, "! pidof munged && setsid munged --force </dev/null >/dev/null 2>&1 && sleep 1 && munge -n >/dev/null" ]
    user: munge
    instances: all
    effects: []
    timeout: 15s
    creates: munged with its socket and pid file
    draftedBy: model
    advice: unattended
  - name: start-c1-munge
    workload: c1
    purpose: Starts munged when c1-state shows it missing. Refuses if it runs.
    exec: [ sh, -c, "! pidof munged && setsid munged --force </dev/null >/dev/null 2>&1 && sleep 1 && munge -n >/dev/null" ]
    user: munge
    instances: all
    effects: []
    timeout: 15s
    creates: munged with its socket and pid file
    draftedBy: model
    advice: unattended
  - name: start-c2-munge
    workload: c2
    purpose: Starts munged when c2-state shows it missing. Refuses if it runs.
    exec: [ sh, -c, "! pidof munged && setsid munged --force </dev/null >/dev/null 2>&1 && sleep 1 && munge -n >/dev/null" ]
    user: munge
    instances: all
    effects: []
    timeout: 15s
    creates: munged with its socket and pid file
    draftedBy: model
    advice: unattended
  - name: start-dbd-munge
    workload: slurmdbd
    purpose: Starts munged when accounting fails with authentication errors. Refuses if it runs.
    exec: [ sh, -c, "! pidof munged && setsid munged --force </dev/null >/dev/null 2>&1 && sleep 1 && munge -n >/dev/null" ]
    user: munge
    instances: all
    effects: []
    timeout: 15s
    creates: munged with its socket and pid file
    draftedBy: model
    advice: unattended
  - name: continue-mariadb
    workload: mysql
    purpose: Continues mariadbd if a signal has stopped it and queries hang. Changes nothing otherwise.
    exec: [ sh, -c, p=$(pidof -s mariadbd) && grep -q '^State:.T' /proc/$p/status && kill -CONT $p ]
    instances: all
    effects: []
    timeout: 5s
    draftedBy: model
    advice: unattended
  - name: requeue-slot-holder
    workload: slurmctld
    purpose: "Requeues and holds one job from slot-holders that starves the others. Not for legitimate long work: its progress is lost."
    exec: [ scontrol, requeuehold, { param: job } ]
    instances: one
    params: { job: { printedBy: slot-holders, is: number } }
    effects: [ destroys-state ]
    timeout: 15s
    deletes: The job's unsaved progress
    draftedBy: model
    advice: ask
unprobed:
  - "POST /jobs end to end: each job leaves a result and a line in the monthly usage report, so a dry run and real jobs are checked instead."
  - "The content of result files: it is users' data."
  - "Writing job records to accounting: only queries and a generic database write are probed."
