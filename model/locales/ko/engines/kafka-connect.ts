export const kafkaConnectTexts = {
  '`metricsUrls` is not set': '`metricsUrls`가 설정되지 않았습니다',
  'Dropped records of {0} were not counted: {1}': '{0}에서 버려진 레코드를 세지 못했습니다: {1}',
  'Some connector settings of {0} could not be read.': '{0}의 일부 커넥터 설정을 읽지 못했습니다.',
  'Connector {0} or one of its tasks is UNASSIGNED': '커넥터 {0} 또는 그 태스크가 UNASSIGNED 상태입니다',
  'Connector {0} drops any record that fails, and keeps no copy': '커넥터 {0}은(는) 실패한 레코드를 사본 없이 버립니다',
  'Set errors.tolerance=none, or for a sink errors.deadletterqueue.topic.name':
    'errors.tolerance=none으로 설정하거나 싱크에는 errors.deadletterqueue.topic.name을 설정하세요',
  'the exporters serve no task metrics': 'exporter가 태스크 메트릭을 제공하지 않습니다',
  'Set errors.log.enable=true, and correct the converter or transformation that the worker’s log names. To keep bad records, set errors.tolerance=none, or give a sink a dead-letter topic that it can write':
    'errors.log.enable=true로 설정하고 워커 로그에 나오는 컨버터나 변환을 수정하세요. 잘못된 레코드를 보존하려면 errors.tolerance=none으로 설정하거나 싱크에 쓰기 가능한 dead-letter 토픽을 지정하세요',
  'Connector {0} dropped {1} records that it could not write to the dead-letter topic {2}':
    '커넥터 {0}이(가) dead-letter 토픽 {2}에 쓰지 못한 레코드 {1}개를 버렸습니다',
  'Connector {0} dropped {1} records that failed, and has no dead-letter topic':
    '커넥터 {0}이(가) 처리에 실패한 레코드 {1}개를 버렸으며 dead-letter 토픽이 없습니다',
  'Connector {0} is {1}, and {2} records wait for it': '커넥터 {0}이(가) {1} 상태이며 레코드 {2}개가 대기 중입니다',
  'If it is still needed, resume it before its topics’ retention ends':
    '아직 필요하다면 토픽 보존 기간이 끝나기 전에 재개하세요',
  'Connector {0} is RUNNING with no task, so it moves no records':
    '커넥터 {0}이(가) RUNNING이지만 태스크가 없어 레코드를 옮기지 않습니다',
  'Check that its table, topic or file filter matches something, and the worker’s log for a failed task reconfiguration; workers must reach each other at rest.advertised.host.name':
    '테이블, 토픽, 파일 필터에 일치하는 대상이 있는지, 워커 로그에 태스크 재구성 실패가 있는지 확인하세요. 워커끼리 rest.advertised.host.name으로 연결할 수 있어야 합니다',
  'Sink {0} has never read a record, and the brokers list no topic that it subscribes to':
    '싱크 {0}이(가) 레코드를 읽은 적이 없으며 구독하는 토픽이 브로커 목록에 없습니다',
  'Correct the name or the pattern, or create the topic': '이름이나 패턴을 수정하거나 토픽을 만드세요',
  'Source {0} committed a new position {1} times and wrote no record: it drops what it reads':
    '소스 {0}이(가) 새 위치를 {1}번 커밋했지만 레코드를 쓰지 않았습니다. 읽은 레코드를 버리고 있습니다',
  'Connector {0} has retried {1} times since it last delivered a record':
    '커넥터 {0}이(가) 마지막으로 레코드를 전달한 뒤 {1}번 재시도했습니다',
  'Check what its converters and transformations call, such as the schema registry; the worker’s log has the error':
    '스키마 레지스트리 등 컨버터와 변환이 호출하는 대상을 확인하세요. 오류는 워커 로그에 있습니다',
  'Source {0} has read {1} records that it cannot write to Kafka':
    '소스 {0}이(가) 읽은 레코드 {1}개를 Kafka에 쓰지 못하고 있습니다',
  'Check that its topic exists and has enough in-sync replicas, and the producer’s address and credentials':
    '토픽이 존재하고 동기화된 복제본이 충분한지, 프로듀서의 주소와 자격 증명이 맞는지 확인하세요',
  'Most offset commits of a task of {0} fail, so records will be delivered again':
    '{0}의 태스크에서 오프셋 커밋이 대부분 실패하여 레코드가 다시 전달됩니다',
  'Check why its destination is slow to flush; lower the batch size, or raise the workers’ offset.flush.timeout.ms':
    '대상 시스템의 flush가 느린 이유를 확인하세요. 배치 크기를 줄이거나 워커의 offset.flush.timeout.ms를 늘리세요',
  '{0} records went to the dead-letter topic {1} of {2}, and were not delivered':
    '레코드 {0}개가 전달되지 않고 {2}의 dead-letter 토픽 {1}(으)로 갔습니다',
  '{0} records arrived in that time': '그동안 레코드 {0}개가 들어왔습니다',
  'Read the error in the records’ headers (errors.deadletterqueue.context.headers.enable), correct the producer or the converter, then replay them':
    '레코드 헤더에서 오류를 확인하고(errors.deadletterqueue.context.headers.enable) 프로듀서나 컨버터를 수정한 뒤 다시 처리하세요',
  'Worker {0} fails its health check; tasks of {1} connectors last ran on it':
    '워커 {0}의 상태 검사가 실패합니다. 커넥터 {1}개의 태스크가 마지막으로 이 워커에서 실행되었습니다',
  'Check that it runs and can read Connect’s internal topics. Other workers take its tasks only after scheduled.rebalance.max.delay.ms':
    '워커가 실행 중이며 Connect 내부 토픽을 읽을 수 있는지 확인하세요. 다른 워커는 scheduled.rebalance.max.delay.ms가 지나야 태스크를 넘겨받습니다',
  'The connector * has no tasks': '커넥터 *에 태스크가 없음',
  'The connector * subscribes to no existing topic': '커넥터 *이(가) 구독하는 토픽이 없음',
  '{0} sinks may drop records unseen': '싱크 {0}개가 레코드를 버려도 알 수 없습니다',
  'set `metricsUrls`': '`metricsUrls`를 설정하세요',
  'The connector * may drop records unseen': '커넥터 *이(가) 레코드를 버려도 알 수 없음',
  'The connector * drops its records': '커넥터 *이(가) 레코드를 버림',
  'Records of * go to a dead-letter topic': '*의 레코드가 dead-letter 토픽으로 감',
  'The connector * retries and delivers nothing': '커넥터 *이(가) 재시도만 하고 전달하지 못함',
  'The connector * cannot write to Kafka': '커넥터 *이(가) Kafka에 쓰지 못함',
  'Offset commits of the connector * fail': '커넥터 *의 오프셋 커밋 실패',
  'The connector * is paused while records wait': '레코드가 대기 중인데 커넥터 *이(가) 일시 중지됨',
  'The Connect worker * is unhealthy': 'Connect 워커 * 비정상',
  'The source no longer has the position or history to resume from. Changes may be lost; restore it, or take a new snapshot':
    '재개할 위치나 이력이 소스에 더 이상 없습니다. 변경 사항이 유실되었을 수 있으니 복원하거나 새 스냅샷을 만드세요',
  'The storage that it writes to is full': '쓰기 대상 저장소가 가득 찼습니다',
  'The worker ran out of memory. Raise its heap, or lower the connector’s batch size':
    '워커의 메모리가 부족합니다. 힙을 늘리거나 커넥터의 배치 크기를 줄이세요',
  'A record is too large. Raise producer.override.max.request.size and the topic’s max.message.bytes':
    '레코드가 너무 큽니다. producer.override.max.request.size와 토픽의 max.message.bytes를 늘리세요',
  'A TLS certificate has expired or is not trusted': 'TLS 인증서가 만료되었거나 신뢰할 수 없습니다',
  'Its credentials are refused, or lack a permission': '자격 증명이 거부되었거나 권한이 부족합니다',
  'A plugin or driver is missing from the worker’s plugin.path, or has the wrong version':
    '워커의 plugin.path에 플러그인이나 드라이버가 없거나 버전이 맞지 않습니다',
  'A system that it depends on cannot be reached': '의존하는 시스템에 연결할 수 없습니다',
  'The schema registry lacks or rejects the record’s schema':
    '스키마 레지스트리에 레코드의 스키마가 없거나 거부되었습니다',
  'A record is not in the format that key.converter or value.converter expects':
    '레코드가 key.converter 또는 value.converter가 기대하는 형식이 아닙니다',
  'The records do not fit the table or index': '레코드가 테이블이나 인덱스에 맞지 않습니다',
  'Its group has no committed offset, and auto.offset.reset is none':
    '그룹에 커밋된 오프셋이 없고 auto.offset.reset이 none입니다',
};
