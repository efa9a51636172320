export const kafkaEngineTexts = {
  'needs either `tokenFile`, or `tokenUrl` with `clientId` and `clientSecretFile`':
    '`tokenFile`만 지정하거나, `tokenUrl`을 `clientId`, `clientSecretFile`과 함께 지정해야 합니다',
  'takes only one of `scram`, `plain`, `oauth`, `kerberos` and `mskIam`':
    '`scram`, `plain`, `oauth`, `kerberos`, `mskIam` 중 하나만 지정할 수 있습니다',
  'The connector * has failed': '커넥터 *이(가) 실패함',
  'Tasks of the connector * have failed': '커넥터 *의 태스크가 실패함',
  'The connector * is not assigned to a worker': '커넥터 *이(가) 워커에 할당되지 않음',
  'No worker of the Connect cluster * answers': 'Connect 클러스터 *의 워커가 모두 응답하지 않음',
  'Connect reports no exception': 'Connect가 보고한 예외 없음',
  'The connector failed on worker {0}: {1}': '워커 {0}에서 커넥터 실패: {1}',
  'Task {0} failed on worker {1}: {2}': '워커 {1}에서 태스크 {0} 실패: {2}',
  'Connector {0} has failed: {1}': '커넥터 {0} 실패: {1}',
  '{0} of {1} tasks of connector {2} have failed: {3}': '커넥터 {2}의 태스크 {1}개 중 {0}개 실패: {3}',
  'A restart cannot cure {0}. Correct the data, configuration or access that it names, then send {1}':
    '{0}은(는) 재시작으로 해결되지 않습니다. 예외가 가리키는 데이터, 설정 또는 접근 권한을 고친 뒤 다음 요청을 보내세요: {1}',
  'It has failed again after a restart. Resolve the error, then send {0}':
    '재시작 후 다시 실패했습니다. 오류를 해결한 뒤 다음 요청을 보내세요: {0}',
  'Restart what has failed with {0}': '다음 요청으로 실패한 부분을 재시작하세요: {0}',
  'The connector last ran on worker {0}': '커넥터가 마지막으로 실행된 워커: {0}',
  'Task {0} last ran on worker {1}': '태스크 {0}이(가) 마지막으로 실행된 워커: {1}',
  'Connector {0} or one of its tasks has been UNASSIGNED for over {1} min':
    '커넥터 {0} 또는 그 태스크가 {1}분 넘게 UNASSIGNED 상태임',
  'Check that all workers run, and their logs for a rebalance that does not end; then restart the connector':
    '모든 워커가 실행 중인지, 로그에 끝나지 않는 리밸런스가 있는지 확인한 뒤 커넥터를 재시작하세요',
  'No worker of Connect cluster {0} returns the status of its connectors':
    'Connect 클러스터 {0}의 어느 워커도 커넥터 상태를 반환하지 않음',
  'Check that the workers run, and the addresses and credentials under `connect`':
    '워커가 실행 중인지, `connect`의 주소와 자격 증명이 맞는지 확인하세요',
  'check `urls` and the access settings under `connect`': '`connect`의 `urls`와 접근 설정을 확인하세요',
  'no answer within {0} s': '{0}초 안에 응답 없음',
  'unsupported: older than version 2.3': '지원하지 않음: 2.3보다 오래된 버전',
  'upgrade the workers': '워커를 업그레이드하세요',
  '{0} connectors, {1} with failures': '커넥터 {0}개, 그중 실패 {1}개',
  'see the exceptions in GET /connectors?expand=status': 'GET /connectors?expand=status에서 예외를 확인하세요',
  'may contain only letters, digits, dots, dashes and underscores': '영문자, 숫자, 점, 대시, 밑줄만 쓸 수 있습니다',
  'gives two Connect clusters the same name': '두 Connect 클러스터의 이름이 같습니다',
  'not known': '알 수 없음',
  '{0}: consumer lag {1}': '{0}: 컨슈머 랙 {1}',
  '{0}: consumer lag {1}, at least {2} s': '{0}: 컨슈머 랙 {1}, 최소 {2}초',
  'the group is {0}': '그룹 상태: {0}',
  'a lost controller quorum is not detected, and no running broker is stopped, demoted or decommissioned':
    '컨트롤러 정족수 상실을 감지하지 못하며, 실행 중인 브로커를 중지하거나 강등하거나 비우지 않습니다',
  'failed and full disks are not detected': '고장 나거나 가득 찬 디스크를 감지하지 못합니다',
  'min.insync.replicas is unknown, so no broker with an in-sync replica of such a topic is stopped':
    'min.insync.replicas를 알 수 없어 해당 토픽의 동기화된 레플리카가 있는 브로커를 중지하지 않습니다',
  'consumer groups are not monitored': '컨슈머 그룹을 모니터링하지 않습니다',
  'replicas are not moved, and a reassignment that began unobserved counts as under-replication':
    '레플리카를 옮기지 않으며, 시작을 관측하지 못한 재할당은 복제 부족으로 간주합니다',
  'leader imbalance is not reported, and no leader is elected':
    '리더 불균형을 보고하지 않으며 리더를 선출하지 않습니다',
  'runaway clients are not limited': '폭주하는 클라이언트를 제한하지 않습니다',
  'admin API': '관리 API',
  '{0} did not answer: {1}': '{0} 응답 없음: {1}',
  'run `homeostat doctor` again': '`homeostat doctor`를 다시 실행하세요',
  '{0} is not supported by this cluster: {1}': '이 클러스터는 {0}을(를) 지원하지 않습니다: {1}',
  'grant the ACLs in docs/engines/kafka.md, unless a managed service withholds them':
    '관리형 서비스가 막은 경우가 아니라면 docs/engines/kafka.md의 ACL을 부여하세요',
  '{0} is denied to this user: {1}': '이 사용자에게 {0} 권한이 없습니다: {1}',
  'NO QUORUM': '정족수 미달',
  'controllers not visible': '컨트롤러 조회 불가',
  'ZooKeeper mode with controller {0}': 'ZooKeeper 모드(컨트롤러 {0})',
  '{0} controllers': '컨트롤러 {0}개',
  '{0} brokers, {1}, {2} partitions': '브로커 {0}개, {1}, 파티션 {2}개',
  'check the ZooKeeper ensemble': 'ZooKeeper 앙상블을 확인하세요',
  'start the controllers that are down': '중단된 컨트롤러를 시작하세요',
  controllers: '컨트롤러',
  'no controller is active, so partition metadata is stale': '활성 컨트롤러가 없어 파티션 메타데이터가 최신이 아닙니다',
  'the addresses of controllers {0} are unknown, so hung ones are not found':
    '컨트롤러 {0}의 주소를 알 수 없어 멈춘 컨트롤러를 찾지 못합니다',
  'set `controllers`, or grant DescribeConfigs on the cluster':
    '`controllers`를 설정하거나 클러스터에 DescribeConfigs 권한을 부여하세요',
  topics: '토픽',
  'no topic is visible, so no broker is stopped': '보이는 토픽이 없어 브로커를 중지하지 않습니다',
  'brokers {0} hold topics that are not visible, so they are not stopped':
    '브로커 {0}에 보이지 않는 토픽이 있어 해당 브로커를 중지하지 않습니다',
  'grant Describe on the topics': '토픽에 Describe 권한을 부여하세요',
  '{0} would fall below min.insync.replicas if any replica stopped, so their brokers are not restarted':
    '{0}에는 여분의 레플리카가 없어 해당 브로커를 재시작하지 않습니다',
  'add replicas, or list them in `acceptDowntime`': '레플리카를 추가하거나 `acceptDowntime`에 등록하세요',
  authentication: '인증',
  'the password or token is sent unencrypted': '비밀번호나 토큰이 암호화되지 않은 채 전송됩니다',
  'set `tls`': '`tls`를 설정하세요',
  'brokers, partitions and consumer groups of a Kafka cluster': 'Kafka 클러스터의 브로커, 파티션, 컨슈머 그룹',
  'Kafka with KRaft or ZooKeeper, or a compatible service, and a user who may describe the cluster, its topics and its groups':
    'KRaft 또는 ZooKeeper 모드의 Kafka나 호환 서비스, 클러스터·토픽·그룹 조회 권한',
  'under-replicated partitions, and the consumer lag of a group in each partition':
    '복제본이 부족한 파티션과 파티션별 컨슈머 랙',
  'the controllers have no quorum: partition metadata from the brokers is stale':
    '컨트롤러 정족수가 없어 브로커의 파티션 정보가 갱신되지 않습니다',
  '{0}: leader {1}, in-sync replicas (ISR) {2} of {3}, minimum {4}':
    '{0}: 리더 {1}, 동기화된 복제본(ISR) {3} 중 {2}, 최소 {4}개 필요',
  '{0} of {1} partitions are under-replicated; the controllers are not visible':
    '파티션 {1}개 중 {0}개가 복제 부족 상태이며, 컨트롤러는 조회할 수 없습니다',
  '{0} of {1} partitions are under-replicated; controller {2} is active':
    '파티션 {1}개 중 {0}개 복제본 부족, 활성 컨트롤러 {2}',
  '{0} is ignored in the playbook': '{0} 플래그는 플레이북에 반영되지 않습니다',
};
