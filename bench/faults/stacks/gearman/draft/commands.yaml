# Commands that may run inside the application, once `homeostat review` has accepted them.
inspections:
  - name: gearman-queues
    workload: gearmand
    purpose: Shows each function with its queued jobs, running jobs and workers.
    draftedBy: model
    exec: [ sh, -c, timeout 4 gearadmin --status 2>&1 | sort | head -n 25 ]
    timeout: 6s
  - name: influx-access
    workload: writer
    purpose: Shows whether the writer's account is accepted and which databases it sees.
    draftedBy: model
    exec: [ sh, -c, curl -sS -m 4 -u "$INFLUX_USER:$INFLUX_PASSWORD" -G "$INFLUX_URL/query" --data-urlencode 'q=SHOW DATABASES' 2>&1; true ]
    timeout: 6s
  - name: influx-descriptors
    workload: influxdb
    purpose: Counts open sockets and files of influxd.
    draftedBy: model
    exec: [ sh, -c, "ls -l /proc/1/fd | awk 'NR>1{if(/socket:/)s++;else f++}END{print \"sockets\",s+0,\"files\",f+0}'" ]
    timeout: 5s
  - name: job-scripts
    workload: writer
    purpose: Shows how jobs are parsed, passed on and stored.
    draftedBy: model
    exec: [ sh, -c, tail -n +1 /app/work /app/decode /app/store ]
    timeout: 5s
    once: true
    declined: true
  - name: gearadmin-help
    workload: gearmand
    purpose: Shows the administrative commands and the available clients.
    draftedBy: model
    exec: [ sh, -c, gearadmin --help; command -v gearman sqlite3; true ]
    timeout: 5s
    once: true
    declined: true
  - name: influx-schema
    workload: writer
    purpose: Shows retention policies, tag keys and field keys, if the writer may read them.
    draftedBy: model
    exec:
      - sh
      - -c
      - curl -sS -m 4 -u "$INFLUX_USER:$INFLUX_PASSWORD" -G "$INFLUX_URL/query?db=meters" --data-urlencode 'q=SHOW RETENTION POLICIES; SHOW TAG KEYS; SHOW FIELD KEYS'
    timeout: 6s
    once: true
    declined: true
  - name: influx-queries
    workload: influxdb
    purpose: Shows the series count of each database and the write error counters.
    draftedBy: model
    exec:
      - sh
      - -c
      - "curl -sS -m 4 http://127.0.0.1:8086/debug/vars 2>&1 | grep -oE '\"(numSeries|writeError|writeDrop|pointsWrittenDropped|pointsWrittenFail|authFail|queriesActive)\": ?[0-9]+' | head -n 25; true"
    timeout: 6s
gauges:
  - name: influx-open-files
    workload: influxdb
    purpose: Prints open descriptors and their limit.
    draftedBy: model
    exec: [ sh, -c, "echo $(ls /proc/1/fd | wc -l) $(awk '/Max open files/{print $4}' /proc/1/limits)" ]
    timeout: 5s
  - name: meter-tag-values
    workload: influxdb
    purpose: Prints the number of meter tag values and the limit at which new meters are rejected.
    creates: Needs an InfluxDB account with READ on meters.
    credentials: { READER_USER: { file: ./credentials/READER_USER }, READER_PASSWORD: { file: ./credentials/READER_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - n=$(curl -fsS -m 4 -u "$READER_USER:$READER_PASSWORD" 'http://127.0.0.1:8086/query?db=meters' --data-urlencode 'q=SHOW TAG VALUES EXACT CARDINALITY FROM reading WITH KEY = meter' | grep -oE '\[\[[0-9]+' | tr -d '['); [ -n "$n" ] && echo $n $(awk '/^ *max-values-per-tag/{print $3}' /etc/influxdb/influxdb.conf)
    timeout: 6s
unprobed: [ "A whole upload is not probed, since it would leave points in the users' reading measurement; points that InfluxDB rejects with 400 go unnoticed." ]
probes:
  - name: jobs-progress
    workload: gearmand
    purpose: "Follows real jobs: fails if jobs are present and none of them finishes within 8 s. Passes in a lull."
    draftedBy: model
    exec:
      - sh
      - -c
      - j(){ o=$(timeout 3 gearadmin --show-jobs) || return 1; echo "$o" | awk '/^H:/{print $1}'; }; a=$(j) || exit 1; [ -n "$a" ] || exit 0; for i in 1 2 3 4; do sleep 2; b=$(j) || exit 1; [ -n "$b" ] || exit 0; echo "$a" | grep -qvxF "$b" && exit 0; done; echo 'no job finished in 8 s'; exit 1
    timeout: 13s
    work: jobs
  - name: write-dry-run
    workload: writer
    purpose: Sends an empty batch to the real database with the writer's account, which checks the database and the right to write.
    draftedBy: model
    exec:
      - sh
      - -c
      - c=$(curl -sS -m 4 -o /dev/null -w '%{http_code}' -u "$INFLUX_USER:$INFLUX_PASSWORD" --data-binary '' "$INFLUX_URL/write?db=$INFLUX_DATABASE&precision=ms"); echo $c; [ "$c" = 204 ]
    timeout: 6s
    work: requests
  - name: query-readings
    workload: influxdb
    purpose: Queries a meter's recent readings as the portal does, without printing them.
    creates: Needs an InfluxDB account with READ on meters.
    credentials: { READER_USER: { file: ./credentials/READER_USER }, READER_PASSWORD: { file: ./credentials/READER_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - r=$(curl -fsS -m 4 -u "$READER_USER:$READER_PASSWORD" 'http://127.0.0.1:8086/query?db=meters' --data-urlencode "q=SELECT watts FROM reading WHERE meter='m00' AND time>now()-1m") || exit 1; case $r in *'"error"'*) exit 1;; *statement_id*) exit 0;; esac; exit 1
    timeout: 6s
    work: requests
repairs:
  - name: restore-write-grant
    workload: influxdb
    purpose: Grants ingest WRITE on meters when write-dry-run gets 403. Not if a person revoked it on purpose.
    exec:
      - sh
      - -c
      - r=$(curl -fsS -m 5 -u "$ADMIN_USER:$ADMIN_PASSWORD" http://127.0.0.1:8086/query --data-urlencode 'q=GRANT WRITE ON meters TO ingest') && ! echo "$r" | grep error
    instances: one
    effects: [ releases ]
    timeout: 8s
    creates: Needs an InfluxDB admin account.
    credentials: { ADMIN_USER: { file: ./credentials/ADMIN_USER }, ADMIN_PASSWORD: { file: ./credentials/ADMIN_PASSWORD } }
    draftedBy: model
    advice: ask
