export const profileTexts = {
  'A restart of {0} does not cure this': '{0}을(를) 재시작해도 해결되지 않습니다',
  'A higher memory limit for {0} does not cure this': '{0}의 메모리 한도를 올려도 해결되지 않습니다',
  'A rollback of {0} does not cure this': '{0}을(를) 롤백해도 해결되지 않습니다',
  'Resolve the error in its log': '로그의 오류를 해결하세요',
  'Check what the agent knows about a program': '에이전트가 프로그램에 대해 아는 내용을 검사합니다',
  'Validate profiles and list all errors': '프로필을 검증하고 모든 오류를 나열합니다',
  "Run the profiles' own tests on recorded metrics and logs":
    '기록된 메트릭과 로그로 프로필의 자체 테스트를 실행합니다',
  'name a profile.yaml, its folder, or one of: {0}': 'profile.yaml, 그 폴더 또는 다음 중 하나를 지정하세요: {0}',
  'has no tests': '테스트가 없습니다',
  'add recorded output under `tests`': '`tests` 아래에 기록된 출력을 추가하세요',
  '{0} of {1} tests passed': '테스트 {1}개 중 {0}개 통과',
  '{0} measures {1}': '{0}의 측정값은 {1}입니다',
  'needs `above` or `below`': '`above` 또는 `below`가 필요합니다',
  'is not an id such as renderer-out-of-fonts': 'renderer-out-of-fonts 같은 ID가 아닙니다',
  'is taken by a built-in cause': '내장 원인이 이미 쓰는 이름입니다',
  'needs `logs`, `clientLogs`, `begins` or `metrics`': '`logs`, `clientLogs`, `begins` 또는 `metrics`가 필요합니다',
  'lists a remedy that `helps` lists too': '`helps`에도 있는 조치를 나열합니다',
  'repeats a repetition, which a log line could stall': '반복을 다시 반복하므로 로그 한 줄에 멈출 수 있습니다',
  'matches every line': '모든 줄과 일치합니다',
  '{0} reads the log of a program that nothing recognizes': '{0}은(는) 인식할 수 없는 프로그램의 로그를 읽습니다',
  'add `recognize`, or `embedded: true`': '`recognize` 또는 `embedded: true`를 추가하세요',
  '{0} has `ends` without `begins`': '{0}에 `begins` 없이 `ends`가 있습니다',
  '{0} is also a condition of {1}': '{0}은(는) {1}의 조건이기도 합니다',
  'needs `scrapes`, `logs` or `clientLogs`': '`scrapes`, `logs` 또는 `clientLogs`가 필요합니다',
  'needs `expect` or `causes`': '`expect` 또는 `causes`가 필요합니다',
  'No log line explains it: check the command, the arguments and the last change':
    '이를 설명하는 로그가 없습니다. 명령, 인수, 마지막 변경을 확인하세요',
  'The server does not serve the path of the probe: correct httpGet.path':
    '서버가 프로브의 경로를 제공하지 않습니다. httpGet.path를 고치세요',
  'The server has no connection left: shrink the pools of its clients, or raise its limit':
    '서버에 남은 연결이 없습니다. 클라이언트의 풀을 줄이거나 서버의 한도를 올리세요',
  'A data file is damaged: copy it, then repair it as the log says, or restore a backup':
    '데이터 파일이 손상되었습니다. 복사한 뒤 로그의 안내대로 복구하거나 백업을 복원하세요',
  'Raise the memory limit by 50 % where a profile says that memory is short':
    '프로필이 메모리 부족이라고 하는 곳의 메모리 한도를 50 % 올립니다',
  'Restart a service whose profile says that a restart ends its fault':
    '프로필상 재시작으로 장애가 끝나는 서비스를 재시작합니다',
  'Roll back the release with which a known fault began': '알려진 장애가 시작된 릴리스를 롤백합니다',
  '* discards tasks that it does not know': '*이(가) 모르는 작업을 버림',
  'Deploy the same version to producers and workers, and check the imports of the workers. Discarded tasks must be sent again.':
    '프로듀서와 워커에 같은 버전을 배포하고 워커의 임포트를 확인하세요. 버려진 작업은 다시 보내야 합니다.',
  '* cannot decode its messages': '*이(가) 메시지를 해독하지 못함',
  'Make task_serializer of the producers agree with accept_content of the workers.':
    '프로듀서의 task_serializer를 워커의 accept_content와 맞추세요.',
  'Worker processes of * are killed': '*의 워커 프로세스가 강제 종료됨',
  'This is usually the memory limit. Raise it, or run fewer processes.':
    '대개 메모리 한도 때문입니다. 한도를 올리거나 프로세스 수를 줄이세요.',
  'Tasks of * exceed their time limit': '*의 작업이 시간 한도를 초과함',
  'Find the call that hangs, and give it a timeout of its own.': '멈추는 호출을 찾아 자체 타임아웃을 주세요.',
  '* fails with an error in its code': '*이(가) 코드 오류로 실패함',
  'If it began with a release, roll that back. Otherwise find the input that causes it.':
    '릴리스와 함께 시작됐다면 롤백하세요. 아니라면 원인이 되는 입력을 찾으세요.',
  '* uses a map from several goroutines at once': '*이(가) 여러 고루틴에서 동시에 맵을 사용함',
  'Guard the map in the stack trace with a lock. go test -race finds the writers.':
    '스택 트레이스의 맵을 잠금으로 보호하세요. go test -race로 쓰는 곳을 찾을 수 있습니다.',
  '* is deadlocked': '*이(가) 교착 상태임',
  'Save a dump of its stacks, which shows what waits for what, and restart it.':
    '무엇이 무엇을 기다리는지 보여 주는 스택 덤프를 저장한 뒤 재시작하세요.',
  '* has run out of heap': '*의 힙이 고갈됨',
  'Take a heap dump to tell a leak from a heap that is too small. A fixed heap size does not grow with the memory limit.':
    '힙 덤프로 누수인지 힙이 작은 것인지 구분하세요. 고정된 힙 크기는 메모리 한도를 따라 늘지 않습니다.',
  'The connection pool of * is exhausted': '*의 연결 풀이 고갈됨',
  'If the database is idle, connections leak, and a restart frees them. Otherwise look for slow queries and locks.':
    '데이터베이스가 한가하면 연결 누수이며 재시작으로 풀립니다. 그렇지 않으면 느린 쿼리와 잠금을 찾으세요.',
  '* keeps using a closed connection': '*이(가) 닫힌 연결을 계속 사용함',
  'Restart the client. Make it reconnect, and retire connections before the server times them out.':
    '클라이언트를 재시작하세요. 재연결하게 하고, 서버가 끊기 전에 연결을 교체하게 하세요.',
  '* has too many open files': '*의 열린 파일이 너무 많음',
  'Look in /proc/PID/fd for what leaks. A restart frees them for a while.':
    '/proc/PID/fd에서 누수를 찾으세요. 재시작하면 한동안 해소됩니다.',
  '* has run out of threads or of memory outside the heap': '*의 스레드 또는 힙 외부 메모리가 고갈됨',
  'Look for leaked threads, class loaders or direct buffers. A larger heap does not help.':
    '누수된 스레드, 클래스 로더, 다이렉트 버퍼를 찾으세요. 힙을 늘려도 소용없습니다.',
  '* spends most of its time collecting garbage': '*이(가) 대부분의 시간을 가비지 수집에 씀',
  '* lacks code that it needs': '*에 필요한 코드가 없음',
  'Roll back the release, and build it again with matching dependencies.':
    '릴리스를 롤백하고 맞는 의존성으로 다시 빌드하세요.',
  '* fails its blackbox probe': '*의 블랙박스 프로브가 실패함',
  'Check the service, and the route to the probed address.': '서비스와 프로브 대상 주소까지의 경로를 확인하세요.',
  'A probe that * runs fails': '*이(가) 실행하는 프로브가 실패함',
  'Check the probed address, which the evidence names. The exporter only reports it.':
    '근거에 표시된 프로브 대상 주소를 확인하세요. 익스포터는 결과를 보고할 뿐입니다.',
  'Sessions of * wait for a lock': '*의 세션이 잠금을 기다림',
  'Find the blocking session in sys.innodb_lock_waits or SHOW PROCESSLIST, and KILL it. That rolls back its transaction. More clients would only wait too.':
    'sys.innodb_lock_waits나 SHOW PROCESSLIST에서 막고 있는 세션을 찾아 KILL하세요. 그 트랜잭션은 롤백됩니다. 클라이언트를 늘려도 함께 기다릴 뿐입니다.',
  '* has no connection left': '*에 남은 연결이 없음',
  'Count SHOW PROCESSLIST by host. Shrink or restart the pool that holds the sleeping sessions; more replicas make it worse.':
    'SHOW PROCESSLIST를 호스트별로 세어 보세요. 잠든 세션을 쥔 풀을 줄이거나 재시작하세요. 레플리카를 늘리면 악화됩니다.',
  '* queries a table or column that does not exist': '*이(가) 없는 테이블이나 열을 조회함',
  'The code and the schema differ. Run the missing migration, or roll back the release.':
    '코드와 스키마가 다릅니다. 빠진 마이그레이션을 실행하거나 릴리스를 롤백하세요.',
  'Logins or permissions are refused for *': '*의 로그인 또는 권한이 거부됨',
  'Compare the credentials of the client with the account and its grants. After a rotation, restart the client.':
    '클라이언트의 자격 증명을 계정 및 권한과 비교하세요. 교체한 뒤에는 클라이언트를 재시작하세요.',
  '* is read-only and refuses writes': '*이(가) 읽기 전용이라 쓰기를 거부함',
  'If it is a replica, point its clients at the primary. Make it writable only if it is meant to be the primary.':
    '레플리카라면 클라이언트가 프라이머리를 가리키게 하세요. 프라이머리여야 할 때만 쓰기를 허용하세요.',
  '* blocks a host after failed connections': '*이(가) 연결 실패가 잦은 호스트를 차단함',
  'Run mysqladmin flush-hosts, and find what aborts its handshakes, such as a TCP probe.':
    'mysqladmin flush-hosts를 실행하고, TCP 프로브처럼 핸드셰이크를 중단하는 것을 찾으세요.',
  '* has no disk space left': '*의 디스크 공간이 없음',
  'Free space or enlarge the volume, and find what fills it.':
    '공간을 비우거나 볼륨을 늘리고, 무엇이 디스크를 채우는지 찾으세요.',
  'Enlarge the volume or the size limit of the table, or purge binary logs that no replica needs.':
    '볼륨이나 테이블 크기 한도를 늘리거나, 레플리카에 필요 없는 바이너리 로그를 정리하세요.',
  'A data file of * is damaged': '*의 데이터 파일이 손상됨',
  'Copy the data directory first. Then check the disk, and restore a backup or promote a replica.':
    '먼저 데이터 디렉터리를 복사하세요. 그런 다음 디스크를 점검하고 백업을 복원하거나 레플리카를 승격하세요.',
  '* cannot start with its configuration': '*이(가) 현재 설정으로 시작하지 못함',
  'Correct the setting that the log names, or undo the last change.':
    '로그에 나온 설정을 고치거나 마지막 변경을 되돌리세요.',
  '* does not replicate from its primary': '*이(가) 프라이머리에서 복제하지 못함',
  'Check the address and the credentials of the primary. If the log that it needs is gone, seed the replica again.':
    '프라이머리의 주소와 자격 증명을 확인하세요. 필요한 로그가 사라졌다면 레플리카를 다시 구성하세요.',
  '* refuses packets above max_allowed_packet': '*이(가) max_allowed_packet을 넘는 패킷을 거부함',
  'Raise max_allowed_packet and reconnect the clients, or send smaller rows.':
    'max_allowed_packet을 올리고 클라이언트를 재연결하거나, 더 작은 행을 보내세요.',
  '* has used up the prepared statements of its database': '*이(가) 데이터베이스의 준비된 문장을 모두 소진함',
  'Restart the client that prepares statements without closing them.':
    '문장을 준비만 하고 닫지 않는 클라이언트를 재시작하세요.',
  '* writes values that do not fit their column': '*이(가) 열에 맞지 않는 값을 씀',
  'Widen the column or its character set, or correct the code that writes the value.':
    '열이나 문자 집합을 넓히거나, 값을 쓰는 코드를 고치세요.',
  '* cannot connect to its database': '*이(가) 데이터베이스에 연결하지 못함',
  'Check the host and port in the settings of the client, and that the server listens there.':
    '클라이언트 설정의 호스트와 포트, 그리고 서버가 거기서 수신하는지 확인하세요.',
  'Transactions of * deadlock': '*의 트랜잭션이 교착됨',
  'Make the transactions lock rows in the same order, and retry the one that loses.':
    '트랜잭션이 같은 순서로 행을 잠그게 하고, 실패한 쪽은 재시도하세요.',
  'Queries of * time out': '*의 쿼리가 시간 초과됨',
  'Run EXPLAIN on the query, and look for a missing index or a lock.':
    '쿼리에 EXPLAIN을 실행해 빠진 인덱스나 잠금을 찾으세요.',
  'Queries of * run, but almost no write gets through': '*에서 쿼리는 실행 중이지만 쓰기가 거의 처리되지 않음',
  'Look in SHOW PROCESSLIST for a table or metadata lock, such as that of a backup or an ALTER TABLE.':
    'SHOW PROCESSLIST에서 백업이나 ALTER TABLE 등의 테이블 잠금 또는 메타데이터 잠금을 찾으세요.',
  '* cannot reach its upstream': '*이(가) 업스트림에 연결하지 못함',
  'nginx resolves names only when it loads its configuration. If the upstream has a new address, reload nginx; otherwise check the port in proxy_pass.':
    'nginx는 설정을 읽을 때만 이름을 해석합니다. 업스트림 주소가 바뀌었다면 nginx를 리로드하고, 아니라면 proxy_pass의 포트를 확인하세요.',
  'The upstream of * answers too late': '*의 업스트림이 너무 늦게 응답함',
  'Find what the upstream waits for. Raise proxy_read_timeout only if its requests are meant to take that long.':
    '업스트림이 무엇을 기다리는지 찾으세요. 원래 오래 걸리는 요청일 때만 proxy_read_timeout을 올리세요.',
  'The upstream of * closes connections without an answer': '*의 업스트림이 응답 없이 연결을 닫음',
  'Look for dying workers in the log of the upstream, and keep its keep-alive timeout above that of nginx.':
    '업스트림 로그에서 죽는 워커를 찾고, 업스트림의 keep-alive 시간을 nginx보다 길게 하세요.',
  '* cannot resolve the name of its upstream': '*이(가) 업스트림 이름을 해석하지 못함',
  'Check the name in proxy_pass, that the service exists, and the resolver directive.':
    'proxy_pass의 이름, 서비스의 존재 여부, resolver 지시어를 확인하세요.',
  'TLS between * and its upstream fails': '*와(과) 업스트림 사이의 TLS가 실패함',
  'Check the scheme in proxy_pass, proxy_ssl_server_name, and the certificate of the upstream.':
    'proxy_pass의 스킴, proxy_ssl_server_name, 업스트림의 인증서를 확인하세요.',
  'Raise worker_connections and worker_rlimit_nofile. A proxied request takes two connections.':
    'worker_connections와 worker_rlimit_nofile을 올리세요. 프록시 요청 하나는 연결 두 개를 씁니다.',
  'Response headers exceed the buffer of *': '응답 헤더가 *의 버퍼를 초과함',
  'Raise proxy_buffer_size, or shrink the cookies.': 'proxy_buffer_size를 올리거나 쿠키를 줄이세요.',
  '* refuses large request bodies': '*이(가) 큰 요청 본문을 거부함',
  'Raise client_max_body_size, if these requests are wanted.': '필요한 요청이라면 client_max_body_size를 올리세요.',
  '* limits the rate of requests': '*이(가) 요청 속도를 제한함',
  'Check the rate and the key of the zone. Behind a load balancer, all clients may share one address.':
    '존의 속도와 키를 확인하세요. 로드 밸런서 뒤에서는 모든 클라이언트가 한 주소를 쓸 수 있습니다.',
  'The event loop of * is blocked': '*의 이벤트 루프가 막힘',
  'Take a CPU profile, and look for synchronous calls, large JSON or a slow regular expression.':
    'CPU 프로파일에서 동기 호출, 큰 JSON, 느린 정규식을 찾으세요.',
  'Look up the session that holds the lock with pg_blocking_pids(), and end it with pg_terminate_backend(). That rolls back its transaction. More clients would only wait too.':
    'pg_blocking_pids()로 잠금을 쥔 세션을 찾아 pg_terminate_backend()로 끝내세요. 그 트랜잭션은 롤백됩니다. 클라이언트를 늘려도 함께 기다릴 뿐입니다.',
  'Count pg_stat_activity by client and state. Shrink or restart the pool that holds the idle sessions; more replicas make it worse.':
    'pg_stat_activity를 클라이언트와 상태별로 세어 보세요. 유휴 세션을 쥔 풀을 줄이거나 재시작하세요. 레플리카를 늘리면 악화됩니다.',
  'Enlarge the volume, and look for an inactive replication slot or a failing archive_command. Never delete files in pg_wal.':
    '볼륨을 늘리고 비활성 복제 슬롯이나 실패하는 archive_command를 찾으세요. pg_wal의 파일은 절대 지우지 마세요.',
  '* is running out of transaction ids': '*의 트랜잭션 ID가 고갈되고 있음',
  'End old and prepared transactions, drop unused replication slots, then run VACUUM.':
    '오래된 트랜잭션과 준비된 트랜잭션을 끝내고 쓰지 않는 복제 슬롯을 지운 뒤 VACUUM을 실행하세요.',
  '* cannot archive its WAL': '*이(가) WAL을 보관하지 못함',
  'Repair archive_command or its destination before pg_wal fills the disk.':
    'pg_wal이 디스크를 채우기 전에 archive_command나 그 대상을 고치세요.',
  '* keeps using a failed transaction': '*이(가) 실패한 트랜잭션을 계속 사용함',
  'Restart the client, and make it roll back after an error.':
    '클라이언트를 재시작하고, 오류 뒤에 롤백하도록 고치세요.',
  'Workers of * time out': '*의 워커가 시간 초과됨',
  '* has a memory alarm and blocks publishers': '*이(가) 메모리 경보로 발행자를 차단함',
  'Drain the longest queues, or raise vm_memory_high_watermark or the memory. Restarting publishers does not help.':
    '가장 긴 큐를 소진하거나 vm_memory_high_watermark 또는 메모리를 올리세요. 발행자를 재시작해도 소용없습니다.',
  '* has a disk alarm and blocks publishers': '*이(가) 디스크 경보로 발행자를 차단함',
  'Free disk space, or correct disk_free_limit. Restarting publishers does not help.':
    '디스크 공간을 확보하거나 disk_free_limit을 고치세요. 발행자를 재시작해도 소용없습니다.',
  'Count rabbitmqctl list_connections by host, and restart the client that leaks them, or raise the limit.':
    'rabbitmqctl list_connections를 호스트별로 세어 누수하는 클라이언트를 재시작하거나 한도를 올리세요.',
  '* has no AMQP channel left': '*에 남은 AMQP 채널이 없음',
  'Restart the client, and make it reuse or close its channels.':
    '클라이언트를 재시작하고, 채널을 재사용하거나 닫게 하세요.',
  'A queue or exchange of * is declared in two ways': '*의 큐 또는 익스체인지가 서로 다르게 선언됨',
  'Declare it with the arguments that it has, or roll back the release. Deleting a queue loses its messages.':
    '기존 인수대로 선언하거나 릴리스를 롤백하세요. 큐를 지우면 메시지가 사라집니다.',
  'A queue or exchange of * does not exist': '*의 큐 또는 익스체인지가 없음',
  'Correct its name, or declare it again. A client that declares it at start does so when restarted.':
    '이름을 고치거나 다시 선언하세요. 시작할 때 선언하는 클라이언트는 재시작하면 됩니다.',
  'A consumer of * lost its channel by acknowledging too late': '*의 컨슈머가 늦은 확인 응답으로 채널을 잃음',
  'Restart the consumer. Lower its prefetch, or raise consumer_timeout above its longest task.':
    '컨슈머를 재시작하세요. 프리페치를 낮추거나 consumer_timeout을 가장 긴 작업보다 길게 하세요.',
  'A message of * is acknowledged twice or on the wrong channel': '*의 메시지가 두 번 또는 다른 채널에서 확인 응답됨',
  'Acknowledge each delivery once, on its own channel. The broker closes the channel otherwise.':
    '각 전달을 해당 채널에서 한 번만 확인 응답하세요. 그러지 않으면 브로커가 채널을 닫습니다.',
  '* keeps using a closed AMQP channel': '*이(가) 닫힌 AMQP 채널을 계속 사용함',
  'Restart the client, and make it open a new connection and channel after a failure.':
    '클라이언트를 재시작하고, 실패 뒤에 새 연결과 채널을 열게 하세요.',
  'Connections of * miss their heartbeats': '*의 연결이 하트비트를 놓침',
  'A long task probably blocks the thread of the connection. Move the work off it, or lengthen the heartbeat.':
    '긴 작업이 연결의 스레드를 막는 것으로 보입니다. 작업을 분리하거나 하트비트를 늘리세요.',
  '* delivers the same messages again and again': '*이(가) 같은 메시지를 계속 다시 전달함',
  'Consumers requeue what they cannot process. Read their log; for a poison message, set a delivery limit and a dead-letter exchange.':
    '컨슈머가 처리하지 못한 메시지를 다시 넣습니다. 로그를 확인하고, 포이즌 메시지라면 전달 한도와 데드 레터 익스체인지를 설정하세요.',
  '* drops most messages, because no queue is bound for them': '바인딩된 큐가 없어 *이(가) 대부분의 메시지를 버림',
  'Compare the routing key of the publisher with rabbitmqctl list_bindings.':
    '발행자의 라우팅 키를 rabbitmqctl list_bindings와 비교하세요.',
  '* refuses published messages': '*이(가) 발행된 메시지를 거부함',
  'Check max-length and overflow in rabbitmqctl list_policies, and max_message_size.':
    'rabbitmqctl list_policies의 max-length와 overflow, 그리고 max_message_size를 확인하세요.',
  'The cluster of * is partitioned': '*의 클러스터가 분할됨',
  'Repair the network, choose the side to trust, and restart the nodes of the other side.':
    '네트워크를 복구하고 신뢰할 쪽을 정한 뒤 다른 쪽 노드를 재시작하세요.',
  '* cannot connect to its broker': '*이(가) 브로커에 연결하지 못함',
  '* logs a fault of a server that it calls': '*의 로그에 호출 대상 서버의 장애가 있음',
  '* is at maxmemory and refuses writes': '*이(가) maxmemory에 도달해 쓰기를 거부함',
  'Find what grew with redis-cli --bigkeys, or raise maxmemory. Choose an eviction policy only for a cache: it would drop queued tasks.':
    'redis-cli --bigkeys로 커진 키를 찾거나 maxmemory를 올리세요. 축출 정책은 대기 중인 작업을 버리므로 캐시에만 쓰세요.',
  '* cannot save to disk': '*이(가) 디스크에 저장하지 못함',
  'Check the free space and the permissions of its directory. Do not restart it: what is not saved would be lost.':
    '디렉터리의 여유 공간과 권한을 확인하세요. 저장되지 않은 데이터가 사라지므로 재시작하지 마세요.',
  'Count CLIENT LIST by address, and restart the client that leaks connections, or raise maxclients.':
    'CLIENT LIST를 주소별로 세어 연결을 누수하는 클라이언트를 재시작하거나 maxclients를 올리세요.',
  'A script blocks *': '스크립트가 *을(를) 막고 있음',
  'Run SCRIPT KILL, which ends the script unless it has written.':
    'SCRIPT KILL을 실행하세요. 쓰기를 하지 않은 스크립트라면 종료됩니다.',
  'Copy the file, then repair it with redis-check-aof --fix, which drops what follows the damage, or restore a backup.':
    '파일을 복사한 뒤 redis-check-aof --fix로 복구하거나(손상 이후 내용은 사라짐) 백업을 복원하세요.',
  '* lacks the nodes that it needs': '*에 필요한 노드가 부족함',
  'Bring back the missing nodes, and check the network between them.':
    '빠진 노드를 복구하고 노드 사이의 네트워크를 확인하세요.',
  '* uses a key as the wrong type': '*이(가) 키를 잘못된 타입으로 사용함',
  'Two versions or programs share a key. Rename it, or roll back the release.':
    '두 버전이나 프로그램이 한 키를 공유합니다. 이름을 바꾸거나 릴리스를 롤백하세요.',
  '* has run out of shared memory': '*의 공유 메모리가 부족함',
  'If a segment cannot be resized, enlarge /dev/shm. Otherwise raise the setting in the hint, usually max_locks_per_transaction.':
    '세그먼트 크기를 바꾸지 못하면 /dev/shm을 늘리세요. 그 밖에는 힌트에 나온 설정(보통 max_locks_per_transaction)을 올리세요.',
  'A sequence of * has reached its maximum': '*의 시퀀스가 최댓값에 도달함',
  'Change the sequence and its column to bigint. That locks the table while it is rewritten.':
    '시퀀스와 그 열을 bigint로 바꾸세요. 테이블을 다시 쓰는 동안 잠깁니다.',
  '* uses statements that it prepared before a migration': '*이(가) 마이그레이션 전에 준비한 문장을 사용함',
  'Restart the client, so that it prepares them again.': '문장을 다시 준비하도록 클라이언트를 재시작하세요.',
  'An unused replication slot of * holds back WAL': '*의 사용되지 않는 복제 슬롯이 WAL을 붙잡고 있음',
  'Start its consumer again, or drop the slot before pg_wal fills the disk.':
    'pg_wal이 디스크를 채우기 전에 컨슈머를 다시 시작하거나 슬롯을 삭제하세요.',
  'An account of * has used up its hourly quota': '*의 계정이 시간당 한도를 모두 사용함',
  'Raise the limit that the error names with ALTER USER.': '오류에 나온 한도를 ALTER USER로 올리세요.',
  'Queries of * do not fit its buffers': '*의 쿼리가 버퍼에 들어가지 않음',
  'Sort or change fewer rows at once, or raise sort_buffer_size for sorts and innodb_buffer_pool_size for locks.':
    '한 번에 정렬하거나 바꾸는 행을 줄이거나, 정렬에는 sort_buffer_size를, 잠금에는 innodb_buffer_pool_size를 올리세요.',
  '* cannot write its files': '*이(가) 파일을 쓰지 못함',
  'Check the owner, the mount and the free space of the folder that the log names.':
    '로그에 나온 폴더의 소유자, 마운트, 여유 공간을 확인하세요.',
  '* is still loading its data': '*이(가) 아직 데이터를 불러오는 중',
  'Wait for it, and give its probes enough time. A restart begins the load again.':
    '기다리면서 프로브에 충분한 시간을 주세요. 재시작하면 처음부터 다시 불러옵니다.',
  'Slow commands keep * busy': '느린 명령이 *을(를) 점유함',
  'Find them with SLOWLOG GET. Replace KEYS and reads of whole collections with SCAN.':
    'SLOWLOG GET으로 찾으세요. KEYS와 컬렉션 전체 읽기는 SCAN으로 바꾸세요.',
  '* waits for its disk': '*이(가) 디스크를 기다림',
  'Move its append-only file to a faster or less busy disk.': 'AOF 파일을 더 빠르거나 덜 바쁜 디스크로 옮기세요.',
  '* disconnects clients that read too slowly': '*이(가) 너무 느리게 읽는 클라이언트의 연결을 끊음',
  'Speed up the subscriber or replica that the log names, or raise client-output-buffer-limit.':
    '로그에 나온 구독자나 복제본을 빠르게 하거나 client-output-buffer-limit을 올리세요.',
  'A queue of * is exclusive to another connection': '*의 큐를 다른 연결이 독점함',
  'Give each replica a queue name of its own, or do not make the queue or its consumer exclusive.':
    '복제본마다 고유한 큐 이름을 주거나 큐와 컨슈머를 독점으로 만들지 마세요.',
  '* drops messages that expire or overflow their queue': '*이(가) 만료되거나 큐를 넘친 메시지를 버림',
  'Check message-ttl and max-length in rabbitmqctl list_policies, and that the consumers keep up.':
    'rabbitmqctl list_policies의 message-ttl과 max-length, 그리고 컨슈머가 따라가는지 확인하세요.',
  '* has no local port left for its upstream': '*에 업스트림용 로컬 포트가 남지 않음',
  'Reuse connections with keepalive in the upstream block. If the address is IPv6, check that the host has IPv6.':
    'upstream 블록의 keepalive로 연결을 재사용하세요. 주소가 IPv6이면 호스트가 IPv6를 지원하는지 확인하세요.',
  '* redirects requests in a cycle': '*이(가) 요청을 순환 리디렉션함',
  'Check try_files and rewrite, and that the fallback file exists.':
    'try_files와 rewrite, 그리고 대체 파일이 있는지 확인하세요.',
  'Worker processes of * start too slowly': '*의 워커 프로세스가 너무 느리게 시작함',
  'Shorten the handlers of worker_process_init, or raise worker_proc_alive_timeout.':
    'worker_process_init 핸들러를 줄이거나 worker_proc_alive_timeout을 올리세요.',
  '* cannot start another thread': '*이(가) 스레드를 더 시작하지 못함',
  'Look for threads that never end, and check the process limit of the container.':
    '끝나지 않는 스레드를 찾고 컨테이너의 프로세스 수 제한을 확인하세요.',
  'the access log of {0} shows that {1} of {2} requests failed':
    '{0}의 액세스 로그에서 요청 {2}건 중 {1}건이 실패했습니다',
  'Check its last change, and the services that it calls': '최근 변경과 이 서비스가 호출하는 서비스를 확인하세요',
};
