export const sparkEngineTexts = {
  'its executor.memory or executor.memoryLimit is not a size':
    'executor.memory 또는 executor.memoryLimit 값이 크기 형식이 아닙니다',
  'An executor of {0} ran out of JVM heap': '{0}의 executor에서 JVM 힙이 부족했습니다',
  'Raise {0}, or make tasks smaller with more partitions (spark.sql.shuffle.partitions)':
    '{0} 값을 높이거나 파티션을 늘려(spark.sql.shuffle.partitions) 태스크를 작게 만드세요',
  'An executor of {0} used too much memory outside the heap':
    '{0}의 executor가 힙 밖에서 메모리를 너무 많이 사용했습니다',
  'Raise {0}, which covers native buffers and Python workers; a larger heap does not help':
    '네이티브 버퍼와 Python 워커에 쓰이는 {0} 값을 높이세요. 힙을 늘려도 도움이 되지 않습니다',
  'The driver of {0} ran out of JVM heap': '{0}의 드라이버에서 JVM 힙이 부족했습니다',
  'Raise {0}, or collect and broadcast less data (spark.sql.autoBroadcastJoinThreshold)':
    '{0} 값을 높이거나 collect와 브로드캐스트하는 데이터를 줄이세요(spark.sql.autoBroadcastJoinThreshold)',
  'The driver of {0} used too much memory outside the heap':
    '{0}의 드라이버가 힙 밖에서 메모리를 너무 많이 사용했습니다',
  'Tasks of {0} returned more data than the driver accepts':
    '{0}의 태스크가 드라이버의 허용량보다 많은 데이터를 반환했습니다',
  'Write the result to storage instead of collecting it, or raise {0} and spark.driver.memory':
    '결과를 collect하지 말고 스토리지에 쓰거나 {0} 및 spark.driver.memory 값을 높이세요',
  'Stages of {0} failed because shuffle data could not be fetched':
    '셔플 데이터를 가져오지 못해 {0}의 스테이지가 실패했습니다',
  'If executors were lost, keep their shuffle data with spark.shuffle.service.enabled or spark.storage.decommission.enabled; otherwise raise spark.shuffle.io.maxRetries and spark.network.timeout':
    'executor가 유실되었다면 spark.shuffle.service.enabled 또는 spark.storage.decommission.enabled로 셔플 데이터를 보존하고, 아니라면 spark.shuffle.io.maxRetries와 spark.network.timeout 값을 높이세요',
  '{0} lost executors that it did not release': '{0}에서 반납하지 않은 executor가 유실되었습니다',
  'Check their nodes. After preemption or eviction set spark.decommission.enabled; after heartbeat timeouts raise spark.network.timeout':
    '해당 노드를 확인하세요. 선점이나 축출 때문이라면 spark.decommission.enabled를 설정하고, 하트비트 시간 초과 때문이라면 spark.network.timeout 값을 높이세요',
  'stage {0} {1}: {2} of {3} tasks, median {4} ms, slowest {5} ms':
    '스테이지 {0} {1}: 태스크 {3}개 중 {2}개 완료, 중앙값 {4} ms, 최대 {5} ms',
  'The driver of * runs out of memory': '*의 드라이버 메모리 부족',
  'Executors of * exceed their container’s memory limit': '*의 executor가 컨테이너 메모리 한도를 초과함',
  'Executors of * run out of heap': '*의 executor 힙 부족',
  '* cannot fetch shuffle data': '*에서 셔플 데이터를 가져오지 못함',
  '* loses executors': '*의 executor 유실',
  'The Spark application * failed': 'Spark 애플리케이션 * 실패',
  'A stage of * is skewed': '*의 스테이지에 데이터 쏠림 발생',
  'A stage of * spills to disk': '*의 스테이지에서 디스크 스필 발생',
  'A streaming query of * has stopped': '*의 스트리밍 쿼리 중단',
  'A streaming query of * falls behind': '*의 스트리밍 쿼리 처리 지연',
  'Executor {0}: {1}': 'executor {0}: {1}',
  '{0} failed: {1}': '{0} 실패: {1}',
  'no cause was recorded': '기록된 원인이 없습니다',
  'Stage {0}: {1}': '스테이지 {0}: {1}',
  'For a join set spark.sql.adaptive.enabled and spark.sql.adaptive.skewJoin.enabled, or lower spark.sql.adaptive.skewJoin.skewedPartitionFactor; otherwise salt the hot key':
    '조인이라면 spark.sql.adaptive.enabled와 spark.sql.adaptive.skewJoin.enabled를 설정하거나 spark.sql.adaptive.skewJoin.skewedPartitionFactor 값을 낮추고, 아니라면 쏠린 키에 솔트를 추가하세요',
  'One task of stage {0} read {1} records; the median is {2}':
    '스테이지 {0}의 태스크 하나가 레코드 {1}개를 읽었습니다. 중앙값은 {2}개입니다',
  'In {0} the slowest task took {1} s; the median is {2} s':
    '{0}에서 가장 느린 태스크는 {1}초 걸렸습니다. 중앙값은 {2}초입니다',
  'Stage {0} ({1}) spilled {2} MiB to disk': '스테이지 {0}({1})에서 {2} MiB가 디스크로 스필되었습니다',
  'Raise {0} (for RDDs spark.default.parallelism) so that a partition fits in memory, or raise {1}':
    '파티션이 메모리에 들어가도록 {0}(RDD는 spark.default.parallelism) 값을 높이거나 {1} 값을 높이세요',
  'Query id {0}': '쿼리 ID {0}',
  'Query {0} failed while its application runs on: {1}':
    '애플리케이션은 실행 중이지만 쿼리 {0}에서 오류가 발생했습니다: {1}',
  'Fix the error, then restart the query with the same checkpointLocation':
    '오류를 고친 뒤 같은 checkpointLocation으로 쿼리를 다시 시작하세요',
  'One micro-batch of query {0} has run for {1} s': '쿼리 {0}의 마이크로 배치 하나가 {1}초째 실행 중입니다',
  'Check the sink and the executors’ thread dumps, or raise `stalledAfter`':
    '싱크와 executor의 스레드 덤프를 확인하거나 `stalledAfter` 값을 높이세요',
  'Batch {0}: {1} rows/s arrived, {2} rows/s were processed': '배치 {0}: 초당 {1}행 유입, 초당 {2}행 처리',
  'Raise spark.executor.instances and the source’s partitions, or its limit per trigger (maxOffsetsPerTrigger)':
    'spark.executor.instances와 소스의 파티션을 늘리거나 트리거당 한도(maxOffsetsPerTrigger)를 높이세요',
  'Query {0} has fallen further behind in each of its last {1} observed batches':
    '쿼리 {0}의 처리가 최근 관측된 배치 {1}개에서 계속 더 뒤처졌습니다',
  'The source is {0} offsets behind': '소스가 오프셋 {0}개만큼 뒤처져 있습니다',
  '{0} is damaged or too large to decompress ({1}); use `historyServer`':
    '{0} 파일이 손상되었거나 너무 커서 압축을 풀 수 없습니다({1}). `historyServer`를 사용하세요',
  'Spark applications on Kubernetes, on YARN or standalone, and standalone workers':
    'Kubernetes, YARN 또는 standalone의 Spark 애플리케이션과 standalone 워커',
  'read access to the cluster manager and the drivers’ web UIs; to resubmit, the master’s REST port or the Spark operator':
    '클러스터 매니저와 드라이버 웹 UI의 읽기 권한. 재제출에는 마스터의 REST 포트 또는 Spark 오퍼레이터',
  'its executors, and its stages with their slowest tasks': '익스큐터, 스테이지별 가장 느린 태스크',
  applications: '애플리케이션',
  'grant list on sparkapplications.sparkoperator.k8s.io':
    'sparkapplications.sparkoperator.k8s.io의 list 권한을 부여하세요',
  'the response of {0} is not that of a Spark driver': '{0}의 응답이 Spark 드라이버의 응답이 아닙니다',
  'grant {0} on sparkapplications.sparkoperator.k8s.io':
    'sparkapplications.sparkoperator.k8s.io의 {0} 권한을 부여하세요',
  'the agent may not resubmit SparkApplications in {0}': '에이전트에 {0}의 SparkApplication을 재제출할 권한이 없습니다',
  'executor {0} has no driver pod; applications in client mode are not monitored':
    'executor {0}의 드라이버 파드가 없습니다. 클라이언트 모드 애플리케이션은 모니터링하지 않습니다',
  'submit in cluster mode, or label the driver’s pod with spark-role=driver and spark-app-selector':
    '클러스터 모드로 제출하거나 드라이버 파드에 spark-role=driver와 spark-app-selector 레이블을 붙이세요',
  '{0} belongs to the Apache Spark operator, whose resources are not supported':
    '{0}의 소유자는 Apache Spark 오퍼레이터이며, 그 리소스는 지원하지 않습니다',
  'its pods are diagnosed; for retries set restartConfig in its resource':
    '파드는 진단합니다. 재시도하려면 해당 리소스에 restartConfig를 설정하세요',
  '{0} lacks homeostat.dev/idempotent: "true"': '{0}에 homeostat.dev/idempotent: "true"가 없습니다',
  '{0} has restartPolicy {1}, so retries are up to the operator':
    '{0}의 restartPolicy가 {1}이므로 재시도는 오퍼레이터가 결정합니다',
  '{0} belongs to {1} {2}, which decides when it runs': '{0}의 실행 시점은 소유자인 {1} {2}에서 결정합니다',
  '{0} is suspended': '{0}: 일시 중단된 상태입니다',
  '{0} has already been resubmitted': '{0}: 이미 재제출되었습니다',
  '{0} is not a SparkApplication, so the agent cannot resubmit it':
    '{0}: SparkApplication이 아니므로 에이전트가 재제출할 수 없습니다',
  '{0} has not failed, or another attempt of it is active': '{0}: 실패하지 않았거나 다른 시도가 진행 중입니다',
  '{0} has run again since the plan was made': '{0}: 계획을 세운 뒤 다시 실행되었습니다',
  'must be a local path; for logs in HDFS or an object store set `historyServer`':
    '로컬 경로여야 합니다. HDFS나 오브젝트 스토어의 로그에는 `historyServer`를 설정하세요',
  'is missing; set it, or one of `kubernetes`, `yarn`, `historyServer` and `eventLogDir`':
    '값이 없습니다. 이 값이나 `kubernetes`, `yarn`, `historyServer`, `eventLogDir` 중 하나를 설정하세요',
  '{0} applications, {1} failed': '애플리케이션 {0}개, 실패 {1}개',
  '{0} needs a standalone Spark master in `urls`': '{0}에는 `urls`에 standalone Spark 마스터가 필요합니다',
  '{0} is not diagnosed in full: {1}': '{0}의 진단이 완전하지 않습니다: {1}',
  'Query {0}: {1}': '쿼리 {0}: {1}',
  'two `applications` have the same mainClass, so the master cannot distinguish their drivers':
    '두 `applications`의 mainClass가 같아 마스터가 드라이버를 구분할 수 없습니다',
  '{0} workers, {1} applications at {2}': '{2}: 워커 {0}개, 애플리케이션 {1}개',
  'executor {0} on {1}: {2} tasks, {3} failed {4}': '{1}의 익스큐터 {0}: 태스크 {2}개 완료, {3}개 실패 {4}',
};
