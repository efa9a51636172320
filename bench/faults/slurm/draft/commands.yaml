# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: batch-job
    workload: portal
    purpose: Submits a tiny batch job as the portal's user and waits until it has completed on a node.
    user: "1000"
    creates: One brief one-CPU job named oncall-probe, with no output file. Its accounting record remains.
    deletes: Cancels its own job if unfinished.
    draftedBy: model
    exec:
      - sh
      - -c
      - "j=; trap '[ -z \"$j\" ] || timeout 3 scancel -Q \"$j\"' EXIT; trap 'exit 1' TERM INT HUP; j=$(timeout 4 sbatch --parsable -J oncall-probe -n1 -t1 --deadline=now+2minutes --no-requeue -D /data -o /dev/null --wrap 'exit 0') || exit 1; e=$(($(date +%s)+10)); while [ $(date +%s) -lt $e ]; do sleep 0.5; s=$(timeout 2 squeue -h -t all -j \"$j\" -o '%T %r'); case $s in COMPLETED*) j=; echo COMPLETED; exit 0;; FAILED*|CANCELLED*|NODE_FAIL*|DEADLINE*|TIMEOUT*) break;; esac; done; echo \"not completed: $s\"; exit 1"
    timeout: 20s
    work: jobs
  - name: portal-results
    workload: portal
    purpose: Requests the results from the portal as clients do, and checks for a complete answer with status 200.
    user: "1000"
    draftedBy: model
    exec: [ sh, -c, "c=$(curl -sS -m 5 -o /dev/null -w '%{http_code}' http://127.0.0.1:8000/results) && echo \"$c\" && [ \"$c\" = 200 ]" ]
    timeout: 8s
    work: requests
    declined: true
  - name: accounting-query
    workload: portal
    purpose: Queries the recent probe jobs through slurmdbd and the database, as the portal's user.
    user: "1000"
    draftedBy: model
    exec: [ sacct, -nXP, -S, now-2minutes, --name=oncall-probe, -o, "JobID,State" ]
    timeout: 8s
    work: requests
inspections:
  - name: unavailable-nodes
    workload: slurmctld
    purpose: Lists down, drained or failing nodes with who set the state and why. Empty when healthy.
    draftedBy: model
    exec: [ sh, -c, timeout 8 sinfo -h -N -R -o '%N %T by=%u since=%H reason=%E' 2>&1 | head -30 ]
    timeout: 10s
  - name: partitions-and-reservations
    workload: slurmctld
    purpose: Shows partition states and limits, and reservations that keep jobs off nodes.
    draftedBy: model
    exec: [ sh, -c, "{ timeout 4 scontrol -o show partition; timeout 4 scontrol -o show reservation; } 2>&1 | head -30" ]
    timeout: 10s
  - name: pending-reasons
    workload: slurmctld
    purpose: Counts waiting jobs by user, partition and reason.
    draftedBy: model
    exec: [ sh, -c, timeout 8 squeue -h -t PD -o '%u %P %r' 2>&1 | sort | uniq -c | sort -rn | head -25 ]
    timeout: 10s
  - name: active-jobs
    workload: slurmctld
    purpose: Shows which jobs hold CPUs and memory, and for how long.
    draftedBy: model
    exec: [ sh, -c, "timeout 8 squeue -h -t R,S,ST,CG -o '%A %T user=%u node=%N cpus=%C mem=%m ran=%M limit=%l' 2>&1 | head -25" ]
    timeout: 10s
  - name: held-jobs
    workload: slurmctld
    purpose: Lists held jobs with their reasons. Empty when healthy.
    draftedBy: model
    exec: [ sh, -c, timeout 8 squeue -h -t PD -o '%A user=%u %r' | grep -i held | head -30 ]
    timeout: 10s
  - name: accounting-limits
    workload: slurmctld
    purpose: Shows the association and QOS limits that can reject or delay jobs.
    draftedBy: model
    exec:
      - sh
      - -c
      - "{ timeout 4 sacctmgr -P show assoc format=Account,User,QOS,GrpJobs,GrpSubmit,GrpTRES,GrpTRESMins,MaxJobs,MaxSubmit,MaxTRES,MaxWall; timeout 4 sacctmgr -P show qos format=Name,Flags,GrpJobs,GrpSubmit,GrpTRES,MaxJobsPU,MaxSubmitPU,MaxTRESPU,MaxWall; } 2>&1 | head -30"
    timeout: 10s
  - name: database-state
    workload: mysql
    purpose: Shows read-only mode, the connection limit, slow or blocked statements and old transactions.
    draftedBy: model
    exec:
      - sh
      - -c
      - timeout 8 mariadb -e "select @@read_only,@@max_connections; select id,user,time,state from information_schema.processlist where command='Query' and time>5 limit 10; select trx_mysql_thread_id,trx_state,trx_started,trx_rows_locked from information_schema.innodb_trx where trx_started<now()-interval 30 second limit 10" 2>&1; true
    timeout: 10s
gauges:
  - name: state-volume
    workload: slurmctld
    purpose: KiB used of the controller's state volume. When it is full, submissions fail.
    draftedBy: model
    exec: [ sh, -c, "df -Pk /var/lib/slurm | awk 'NR==2{print $3,$3+$4}'" ]
    timeout: 5s
  - name: job-table
    workload: slurmctld
    purpose: Jobs known to the controller against MaxJobCount.
    draftedBy: model
    exec: [ sh, -c, "m=$(scontrol show config | awk '$1==\"MaxJobCount\"{print $3}'); [ -n \"$m\" ] && q=$(squeue -h -r -t all -o %i) && echo $(printf %s \"$q\" | grep -c .) $m" ]
    timeout: 10s
  - name: accounting-backlog
    workload: slurmctld
    purpose: Messages queued for slurmdbd against MaxDBDMsgs, where records are discarded.
    draftedBy: model
    exec: [ sh, -c, "{ sdiag; scontrol show config; } | awk '/DBD Agent queue size/{u=$NF} $1==\"MaxDBDMsgs\"{m=$3} END{if(u==\"\"||m==\"\")exit 1; print u,m}'" ]
    timeout: 10s
  - name: database-connections
    workload: mysql
    purpose: Open connections against max_connections.
    draftedBy: model
    exec: [ mariadb, -NBe, "select variable_value,@@max_connections from information_schema.global_status where variable_name='THREADS_CONNECTED'" ]
    timeout: 5s
repairs:
  - name: resume-node
    workload: slurmctld
    purpose: Resumes a node that Slurm itself took out, as unavailable-nodes shows, once the cause is gone. Refuses any reason that is not one of Slurm's own, such as maintenance.
    exec:
      - sh
      - -c
      - "r=$(sinfo -h -N -n \"$1\" -o %E) || exit 1; case $r in 'Prolog error'*|'Epilog error'*|'Not responding'*|'Kill task failed'*|'Node unexpectedly rebooted'*|'batch job complete failure'*|'Duplicate jobid'*|'Low RealMemory'*|'SlurmdSpoolDir is full'*) scontrol update NodeName=\"$1\" State=RESUME;; *) echo \"refused: $r\"; exit 1;; esac"
      - sh
      - { param: node }
    instances: one
    params: { node: { oneOf: [ c1, c2 ] } }
    effects: [ releases ]
    timeout: 15s
    draftedBy: model
    advice: unattended
  - name: release-failed-launch
    workload: slurmctld
    purpose: Releases a job that held-jobs shows as held after a failed launch. Refuses holds set by a user or an administrator.
    exec:
      - sh
      - -c
      - "squeue -h -j \"$1\" -o %r | grep -qi 'launch.failed.requeued.held' || { echo 'refused: not held by a failed launch'; exit 1; }; scontrol release \"$1\""
      - sh
      - { param: job }
    instances: one
    params: { job: { printedBy: held-jobs, is: number } }
    effects: [ releases ]
    timeout: 15s
    draftedBy: model
    advice: unattended
  - name: open-partition
    workload: slurmctld
    purpose: Sets the partition UP when it is DOWN, DRAIN or INACTIVE. Slurm does not record who closed it; do not use during maintenance.
    exec: [ scontrol, update, PartitionName=normal, State=UP ]
    instances: one
    effects: [ releases ]
    timeout: 15s
    draftedBy: model
    advice: ask
  - name: cancel-job
    workload: slurmctld
    purpose: Cancels one stuck job that active-jobs shows holding the resources others wait for. Not for legitimate long work.
    exec: [ scancel, { param: job } ]
    instances: one
    params: { job: { printedBy: active-jobs, is: number } }
    effects: [ interrupts, destroys-state ]
    timeout: 15s
    deletes: The job and its unsaved work.
    draftedBy: model
    advice: ask
unprobed:
  - "Submission through POST /jobs: the request body is unknown, and it would leave a result among the users' data."
  - "Writing of accounting records: it is asynchronous and may lag, so the accounting-backlog gauge watches it instead."
