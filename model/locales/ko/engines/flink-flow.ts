export const flinkFlowTexts: Readonly<Record<string, string>> = {
  '{0} takes {1} records/s, and took no more at parallelism {2}: its subtasks share a limit':
    '{0}은(는) 초당 레코드 {1}개를 처리하며 병렬도 {2}에서도 늘지 않았습니다. 서브태스크들이 하나의 한도를 공유합니다',
  'Check the capacity and the quotas of the system that this operator calls; a rescale does not help':
    '이 연산자가 호출하는 시스템의 용량과 할당량을 확인하세요. 병렬도 조정은 도움이 되지 않습니다',
  '{0} failed to commit a restored transaction. Its records may be lost, unless the previous run committed it':
    '{0}이(가) 복원된 트랜잭션을 커밋하지 못했습니다. 이전 실행이 커밋하지 않았다면 그 레코드가 유실되었을 수 있습니다',
  '* waits for a slow sink or service': '*이(가) 느린 싱크나 서비스를 기다림',
  'An operator of * hangs': '*의 연산자가 멈춤',
  'Garbage collection slows * down': '가비지 컬렉션으로 *이(가) 느려짐',
  'An idle input holds back the watermark of *': '유휴 입력이 *의 워터마크를 막고 있음',
  'The watermark of * does not advance': '*의 워터마크가 진행하지 않음',
  'The watermark of * is in the future': '*의 워터마크가 미래 시각임',
  '* dropped late records': '*이(가) 지연 레코드를 버림',
  'A sink of * lost a transaction': '*의 싱크가 트랜잭션을 잃음',
  'A sink of * does not commit': '*의 싱크가 커밋하지 않음',
  '* cannot commit its offsets': '*이(가) 오프셋을 커밋하지 못함',
  'A source of * cannot reach Kafka': '*의 소스가 Kafka에 연결하지 못함',
  'Checkpoints of * time out': '*의 체크포인트가 시간 초과됨',
  'Checkpoints of * cannot be stored': '*의 체크포인트를 저장할 수 없음',
  'A task of * declines checkpoints': '*의 태스크가 체크포인트를 거부함',
  'Checkpoints of * cannot be triggered': '*의 체크포인트를 시작할 수 없음',
  'The state of * keeps growing': '*의 상태가 계속 커짐',
  '* lacks task slots': '*의 태스크 슬롯이 부족함',
  'A task of * does not start or stop': '*의 태스크가 시작되거나 종료되지 않음',
  '* restarts frequently': '*이(가) 자주 재시작됨',
  '* fails on a record that it cannot parse': '*이(가) 파싱할 수 없는 레코드에서 실패함',
  '* runs out of memory': '*의 메모리가 부족함',
  '* lacks network buffers': '*의 네트워크 버퍼가 부족함',
  'A class of * is missing or incompatible': '*의 클래스가 없거나 호환되지 않음',
  'The saved state of * does not fit its code': '*의 저장된 상태가 코드와 맞지 않음',
  '* fails on a full disk': '디스크가 가득 차 *이(가) 실패함',
  '* is denied access to a source or sink': '*의 소스 또는 싱크 접근이 거부됨',
  'Kafka rejects the transactions of *': 'Kafka가 *의 트랜잭션을 거부함',
  '* writes a record that is too large': '*이(가) 너무 큰 레코드를 씀',
  '* has no valid offset to read from': '*에 읽기를 시작할 유효한 오프셋이 없음',
  'A topic of * does not exist': '*의 토픽이 존재하지 않음',
  'The job keeps failing with {0}': '작업이 계속 실패합니다: {0}',
  'Give each sink its own transactional id prefix, and a `transaction.timeout.ms` above the longest checkpoint plus restart, within the brokers’ `transaction.max.timeout.ms`':
    '싱크마다 고유한 트랜잭션 ID 접두사를 주고, `transaction.timeout.ms`를 브로커의 `transaction.max.timeout.ms` 이내에서 가장 긴 체크포인트와 재시작 시간의 합보다 크게 설정하세요',
  'Every restart reads the same record again. Deploy a version that handles it or sends it to a dead-letter output, and resume from the last checkpoint':
    '재시작할 때마다 같은 레코드를 다시 읽습니다. 이를 처리하거나 데드 레터 출력으로 보내는 버전을 배포하고 마지막 체크포인트에서 재개하세요',
  'Raise `taskmanager.memory.jvm-metaspace.size`. If it fills with every restart, look for a class loader leak':
    '`taskmanager.memory.jvm-metaspace.size`를 늘리세요. 재시작할 때마다 차오르면 클래스 로더 누수를 찾으세요',
  'Raise `taskmanager.memory.task.off-heap.size`': '`taskmanager.memory.task.off-heap.size`를 늘리세요',
  'Look for threads that the job does not close, or raise the process limit':
    '작업이 닫지 않는 스레드를 찾거나 프로세스 한도를 늘리세요',
  'Raise `taskmanager.memory.process.size`, or move the state off the heap with `state.backend.type: rocksdb`':
    '`taskmanager.memory.process.size`를 늘리거나 `state.backend.type: rocksdb`로 상태를 힙 밖으로 옮기세요',
  'Raise `taskmanager.memory.network.fraction` and `taskmanager.memory.network.max`':
    '`taskmanager.memory.network.fraction`과 `taskmanager.memory.network.max`를 늘리세요',
  'Add the dependency to the job’s jar, or to `lib/` or `plugins/`, in the version that the job was built with':
    '작업을 빌드할 때 쓴 버전의 의존성을 작업의 jar, `lib/` 또는 `plugins/`에 추가하세요',
  'Deploy the previous version again, or keep the operator uids, state types and maximum parallelism of the saved state':
    '이전 버전을 다시 배포하거나, 저장된 상태의 연산자 uid, 상태 타입, 최대 병렬도를 유지하세요',
  'Free or enlarge the volume: check `io.tmp.dirs`, `state.backend.rocksdb.localdir` and the paths that the job writes to':
    '볼륨을 비우거나 늘리세요. `io.tmp.dirs`, `state.backend.rocksdb.localdir`, 작업이 쓰는 경로를 확인하세요',
  'Renew the job’s credentials or certificates, or grant it the access that the exception names':
    '작업의 자격 증명이나 인증서를 갱신하거나, 예외에 나온 권한을 부여하세요',
  'Raise the sink’s `max.request.size` and the topic’s `max.message.bytes`, or write smaller records':
    '싱크의 `max.request.size`와 토픽의 `max.message.bytes`를 늘리거나 레코드를 줄이세요',
  'Kafka does not have the offset that the source asks for. `auto.offset.reset: earliest` continues with the oldest record that is left':
    '소스가 요청한 오프셋이 Kafka에 없습니다. `auto.offset.reset: earliest`는 남아 있는 가장 오래된 레코드부터 계속합니다',
  'Create the topic, or correct its name in the job': '토픽을 만들거나 작업의 토픽 이름을 고치세요',
  'TaskManager {0} spends {1} % of its time on garbage collection, and its heap is {2} % full':
    'TaskManager {0}이(가) 시간의 {1} %를 가비지 컬렉션에 쓰며, 힙 사용률은 {2} %입니다',
  'Subtask {0} of {1} is busy, and has processed no record for over a minute':
    '{1}의 서브태스크 {0}이(가) 바쁜 상태로 1분 넘게 레코드를 처리하지 못했습니다',
  'Its thread is in {0}': '스레드 위치: {0}',
  'Look for an endless loop in that call': '그 호출에 무한 루프가 있는지 확인하세요',
  'Check the system that this operator calls, and give its client a timeout':
    '이 연산자가 호출하는 시스템을 확인하고 클라이언트에 타임아웃을 설정하세요',
  '{0} waits for another system, and takes only {1} records/s':
    '{0}이(가) 다른 시스템을 기다리느라 초당 {1}건만 처리합니다',
  'Check the system that this operator calls. Only if it has spare capacity, batch the calls or raise the parallelism':
    '이 연산자가 호출하는 시스템을 확인하세요. 그 시스템에 여유가 있을 때만 호출을 묶거나 병렬도를 높이세요',
  'Under back pressure, remove it or set `execution.checkpointing.unaligned.enabled`. For a large state, set `execution.checkpointing.incremental` or raise `execution.checkpointing.timeout`':
    '백프레셔가 있으면 해소하거나 `execution.checkpointing.unaligned.enabled`를 설정하세요. 상태가 크면 `execution.checkpointing.incremental`을 설정하거나 `execution.checkpointing.timeout`을 늘리세요',
  'Check that `execution.checkpointing.dir` is set, has space, and can be written by the JobManager and every TaskManager':
    '`execution.checkpointing.dir`이 설정되어 있고, 공간이 있으며, JobManager와 모든 TaskManager가 쓸 수 있는지 확인하세요',
  'The TaskManager’s log has the exception with which the task declined':
    '태스크가 거부한 원인 예외는 TaskManager 로그에 있습니다',
  'Flink reports: {0}': 'Flink 보고: {0}',
  'Not acknowledged by {0}': '확인 응답이 없는 태스크: {0}',
  'The last {0} checkpoints failed before they began': '최근 체크포인트 {0}개가 시작 전에 실패했습니다',
  'The JobManager’s log has the reason. Check `execution.checkpointing.dir`, and with finished tasks `execution.checkpointing.checkpoints-after-tasks-finish`':
    '원인은 JobManager 로그에 있습니다. `execution.checkpointing.dir`을, 끝난 태스크가 있으면 `execution.checkpointing.checkpoints-after-tasks-finish`도 확인하세요',
  'The sink {0} commits when a checkpoint completes, but checkpointing is off: readers of committed data see nothing':
    '싱크 {0}은(는) 체크포인트가 완료될 때 커밋하지만 체크포인트가 꺼져 있어, 커밋된 데이터를 읽는 쪽에는 아무것도 보이지 않습니다',
  'Set `execution.checkpointing.interval`, for a Kafka sink well below its `transaction.timeout.ms`':
    '`execution.checkpointing.interval`을 설정하세요. Kafka 싱크라면 `transaction.timeout.ms`보다 훨씬 짧아야 합니다',
  'The last {1} offset commits of {0} failed, so the lag of its consumer group is overstated':
    '{0}의 최근 오프셋 커밋 {1}건이 실패하여 컨슈머 그룹의 랙이 실제보다 크게 보입니다',
  'Check that no other consumer uses its `group.id`, and that it may read the group. The job keeps its offsets in checkpoints, and loses nothing':
    '같은 `group.id`를 쓰는 다른 컨슈머가 없는지, 그룹 읽기 권한이 있는지 확인하세요. 오프셋은 체크포인트에 보관되므로 유실은 없습니다',
  'The last {1} commits of {0} failed and are being retried': '{0}의 최근 커밋 {1}건이 실패하여 재시도 중입니다',
  'Repair the system that it writes to before its transactions time out; the TaskManager’s log has the error':
    '트랜잭션이 만료되기 전에 대상 시스템을 복구하세요. 오류는 TaskManager 로그에 있습니다',
  '{0} has no connection to a Kafka broker': '{0}에 Kafka 브로커 연결이 없습니다',
  'Check that the brokers run, and that the TaskManagers reach their `advertised.listeners`':
    '브로커가 실행 중인지, TaskManager가 `advertised.listeners`에 접근할 수 있는지 확인하세요',
  'Allow more out-of-orderness in the WatermarkStrategy, or keep late records with `allowedLateness` or `sideOutputLateData`. If the loss is intended, raise the job’s `lateRecordsMax`':
    'WatermarkStrategy의 순서 어긋남 허용 범위를 늘리거나 `allowedLateness` 또는 `sideOutputLateData`로 지연 레코드를 보존하세요. 의도한 유실이면 작업의 `lateRecordsMax`를 높이세요',
  '{0} dropped {1} records that arrived behind the watermark':
    '{0}이(가) 워터마크보다 늦게 도착한 레코드 {1}건을 버렸습니다',
  '{0} gave up on a commit, so the records of that transaction are lost':
    '{0}이(가) 커밋을 포기하여 그 트랜잭션의 레코드가 유실되었습니다',
  'Its checkpoints grew steadily from {0} MiB to {1} MiB in {2} min':
    '체크포인트가 {2}분 동안 {0} MiB에서 {1} MiB로 꾸준히 커졌습니다',
  'The state is kept on a heap of {0} MiB': '상태는 {0} MiB 힙에 보관됩니다',
  'If old keys are not needed, give the state a TTL (`table.exec.state.ttl` in SQL). Otherwise plan for its size, with `state.backend.type: rocksdb`':
    '오래된 키가 필요 없으면 상태에 TTL을 설정하세요(SQL은 `table.exec.state.ttl`). 필요하면 `state.backend.type: rocksdb`로 그 크기에 대비하세요',
  'The watermark of {0} is in the future, at {1}, so current records count as late':
    '{0}의 워터마크가 미래 시각인 {1}이어서 현재 레코드가 지연으로 처리됩니다',
  'Find the producer with the wrong clock or time unit, and reject such timestamps before the watermark is assigned. Only a restart of the job resets the watermark':
    '시계나 시간 단위가 잘못된 프로듀서를 찾고, 워터마크를 부여하기 전에 그런 타임스탬프를 걸러내세요. 워터마크는 작업을 재시작해야만 초기화됩니다',
  'Give the source a WatermarkStrategy other than `noWatermarks`, with `withIdleness` if a partition is empty, and keep `pipeline.auto-watermark-interval` above 0':
    '소스에 `noWatermarks`가 아닌 WatermarkStrategy를 지정하고, 빈 파티션이 있으면 `withIdleness`를 쓰며, `pipeline.auto-watermark-interval`을 0보다 크게 유지하세요',
  'Add `withIdleness` to the WatermarkStrategy (`table.exec.source.idle-timeout` in SQL). If that input should have records, repair its producer first: they would arrive late':
    'WatermarkStrategy에 `withIdleness`를 추가하세요(SQL은 `table.exec.source.idle-timeout`). 그 입력에 레코드가 있어야 한다면 지연 도착하게 되므로 프로듀서부터 복구하세요',
  'The watermark of {0} stands at {1} while records arrive':
    '레코드가 도착하는데도 {0}의 워터마크가 {1}에 멈춰 있습니다',
  '{0} has received no watermark, although records arrive':
    '레코드가 도착하는데도 {0}이(가) 워터마크를 받지 못했습니다',
  '{0}; it is held back by {1}': '{0}. 원인: {1}',
  'The cause is unknown. Check that the timestamps of the records advance, and that a source with an idle partition uses `withIdleness`':
    '원인을 알 수 없습니다. 레코드의 타임스탬프가 증가하는지, 유휴 파티션이 있는 소스가 `withIdleness`를 쓰는지 확인하세요',
  'the idle split {0}': '유휴 스플릿 {0}',
  'a subtask of {0} without a partition (parallelism {1}, partitions {2})':
    '파티션이 없는 {0}의 서브태스크(병렬도 {1}, 파티션 {2}개)',
  'an idle subtask of {0}': '{0}의 유휴 서브태스크',
  'restoring an older state does not fix the cause of its exception':
    '이전 상태를 복원해도 예외의 원인은 해결되지 않습니다',
  'The cause is unknown; the job’s exception history has the stack trace':
    '원인을 알 수 없습니다. 스택 트레이스는 작업의 예외 이력에 있습니다',
  'The watermark of {0} is held back by {1}': '{1}이(가) {0}의 워터마크를 막고 있습니다',
  'Checkpointing is off, so a failure loses the job’s state and its position in the input':
    '체크포인트가 꺼져 있어 장애가 나면 작업의 상태와 입력 위치를 잃습니다',
  'Set it, for example to `1 min`': '예를 들어 `1 min`으로 설정하세요',
  'Checkpoints are kept in the JobManager’s memory, and fail once a state exceeds 5 MiB':
    '체크포인트가 JobManager 메모리에 보관되며, 상태가 5 MiB를 넘으면 실패합니다',
  'Set it to `filesystem`, and `execution.checkpointing.dir` to durable, shared storage':
    '`filesystem`으로 설정하고 `execution.checkpointing.dir`을 영구 공유 스토리지로 지정하세요',
  'Checkpoints are written to /tmp, which other hosts cannot read and a reboot may clear':
    '체크포인트를 /tmp에 씁니다. 다른 호스트가 읽을 수 없고 재부팅하면 지워질 수 있습니다',
  'Set it to durable, shared storage': '영구 공유 스토리지로 지정하세요',
  'Cancelling the job deletes its checkpoints': '작업을 취소하면 체크포인트가 삭제됩니다',
  'Set it to `RETAIN_ON_CANCELLATION`': '`RETAIN_ON_CANCELLATION`으로 설정하세요',
  'After a failure, the state may count records twice': '장애 후 상태에 레코드가 두 번 반영될 수 있습니다',
  'Set it to `EXACTLY_ONCE`, unless duplicates do no harm': '중복이 문제가 된다면 `EXACTLY_ONCE`로 설정하세요',
  'Over 1 GiB of state is on the heap, and is written in full at every checkpoint':
    '1 GiB가 넘는 상태가 힙에 있으며 체크포인트마다 전부 기록됩니다',
  'Set it to `rocksdb`, with `execution.checkpointing.incremental`, and resume from a savepoint':
    '`execution.checkpointing.incremental`과 함께 `rocksdb`로 설정하고 세이브포인트에서 재개하세요',
  'The last checkpoint took more than half of its timeout': '마지막 체크포인트가 타임아웃의 절반 넘게 걸렸습니다',
  'Raise it, and under back pressure set `execution.checkpointing.unaligned.enabled`':
    '값을 늘리고, 백프레셔가 있으면 `execution.checkpointing.unaligned.enabled`를 설정하세요',
  'The last checkpoint took longer than the interval, so the job is always checkpointing':
    '마지막 체크포인트가 주기보다 오래 걸려 작업이 항상 체크포인트 중입니다',
  'Set it to about half of the interval, or raise the interval': '주기의 절반 정도로 설정하거나 주기를 늘리세요',
  'A failure repeats over 30 min of work, and transactional sinks publish as seldom':
    '장애가 나면 30분 넘는 작업을 반복하며, 트랜잭션 싱크도 그만큼 드물게 결과를 공개합니다',
  'Lower it to a few minutes': '몇 분으로 줄이세요',
  'A single failed checkpoint restarts the job': '체크포인트가 한 번만 실패해도 작업이 재시작됩니다',
  'Set it to 3': '3으로 설정하세요',
  'Set `restart-strategy.type: exponential-delay`': '`restart-strategy.type: exponential-delay`를 설정하세요',
  'The first failure ends the job': '첫 실패에 작업이 종료됩니다',
  'Attempts count over the whole life of the job, and one lost TaskManager can use up several':
    '시도 횟수는 작업의 전체 수명 동안 누적되며, TaskManager 하나를 잃어도 여러 번 소모될 수 있습니다',
  'An operator runs at its maximum parallelism, and cannot be scaled out':
    '연산자가 최대 병렬도로 실행 중이어서 스케일 아웃할 수 없습니다',
  'Raise it when the state can be rebuilt: saved state does not restore with another value':
    '상태를 다시 만들 수 있을 때 늘리세요. 값이 다르면 저장된 상태를 복원할 수 없습니다',
  'A restart of the JobManager loses its running jobs': 'JobManager를 재시작하면 실행 중인 작업을 잃습니다',
  'Set it to `kubernetes` or `zookeeper`, with `high-availability.storageDir`':
    '`high-availability.storageDir`과 함께 `kubernetes` 또는 `zookeeper`로 설정하세요',
  'It waits for task slots: {0} of the cluster’s {1} are free':
    '태스크 슬롯을 기다립니다. 클러스터의 슬롯 {1}개 중 {0}개가 비어 있습니다',
  'Add TaskManagers, or lower the job’s parallelism': 'TaskManager를 추가하거나 작업의 병렬도를 낮추세요',
  'A task of {0} stays {1}': '{0}의 태스크가 계속 {1} 상태입니다',
  'Unless it restores a large state, take a thread dump of its TaskManager and look for a call that blocks in `open` or `close`':
    '큰 상태를 복원하는 중이 아니라면 TaskManager의 스레드 덤프에서 `open`이나 `close`에 막힌 호출을 찾으세요',
  'It was in a restart loop and has not yet run steadily; it last failed with {0}':
    '재시작 루프에 빠졌었고 아직 안정적으로 실행되지 않았습니다. 마지막 실패: {0}',
  'It failed at least {0} times within an hour, last with {1}':
    '한 시간 안에 {0}번 이상 실패했습니다. 마지막 예외: {1}',
  'Slow sinks, skew and state growth show only over time; a running agent finds them':
    '느린 싱크, 데이터 쏠림, 상태 증가는 시간이 지나야 드러나며 실행 중인 에이전트가 찾습니다',
  'The watermarks of {0} were not checked: its tasks report no metrics':
    '태스크가 메트릭을 보고하지 않아 {0}의 워터마크를 검사하지 못했습니다',
  'watermarks, losses or bottlenecks may go unnoticed: {0}': '워터마크, 유실, 병목을 놓칠 수 있습니다: {0}',
  'allow GET on Flink’s metrics and thread dumps': 'Flink의 메트릭과 스레드 덤프에 GET을 허용하세요',
};
