/** Shipped playbooks and policies said this in earlier releases. Journals, and copies of those files, still quote it. */
export const earlierQuotes = {
  'Add an instance elsewhere where all of a workload sits on what is failing':
    '워크로드 전체가 장애 지점에 있을 때 다른 곳에 인스턴스 추가',
  'Add workers, four at most, while those that a fault has left or slowed down do not keep up':
    '장애로 처리량이 부족한 동안 워커를 최대 4개 추가',
  'Place nothing new on a node that is failing': '고장 징후가 있는 노드에 새 배치 차단',
  'Move what runs on a failing node to others': '고장 징후가 있는 노드의 인스턴스 이전',
  'Double the parallelism of a job that is busy all the time': '포화된 작업의 병렬도를 두 배로 상향',
  'Put a job that restarts for ever back to its last savepoint': '재시작을 반복하는 작업을 마지막 세이브포인트로 복원',
  'Move an application that its queue does not start to one that has room':
    '대기 중인 애플리케이션을 여유 있는 큐로 이동',
  'Run the balancer where DataNodes differ widely in how full they are': 'DataNode 사용률 차이가 클 때 밸런서 실행',
  'Take the lead of its partitions from a slow broker': '느린 브로커의 파티션 리더 이전',
  'Set a quota for a client that writes more than any may': '과다하게 쓰는 클라이언트에 쿼터 설정',
  'Let an autoscaler that stands at its ceiling make half as many again':
    '상한에 닿은 오토스케일러의 상한을 1.5배로 상향',
  'Replace the broken member of a stateful set whose template has been mended':
    '템플릿이 수정된 스테이트풀셋의 고장 난 멤버 교체',
  'Call a person where nothing that is safe to do by itself would help': '안전한 자동 조치가 없을 때 담당자 호출',
  'Call a person about a bad rollout that cannot be taken back': '되돌릴 수 없는 배포 결함으로 담당자 호출',
  'Stop reading a queue whose messages take its readers down': '컨슈머를 다운시키는 큐의 소비 중단',
  'Put aside the one message that no reader digests, so that what waits behind it goes on':
    '처리할 수 없는 메시지를 격리해 적체 해소',
  'Give a workload half as much memory again whose processes are killed at their limit as soon as they start':
    '시작 직후 메모리 초과로 종료되는 워크로드의 한도를 1.5배로 상향',
  'Attach an instance to its network again': '인스턴스를 네트워크에 재연결',
  'Put back what somebody removed, up to the declared number of instances': '삭제된 인스턴스를 선언된 수만큼 복구',
  'Start again what went down with its node, once the node is back': '노드 복구 후, 함께 다운됐던 인스턴스 재시작',
  'Start an instance again whose process has ended': '프로세스가 종료된 인스턴스 재시작',
  'Restart the member that loses the lead of its group again and again': '리더를 반복해서 잃는 멤버 재시작',
  'Restart an instance that runs but does nothing': '실행 중이나 멈춰 있는 인스턴스 재시작',
  'Restart the next member of a workload, while all copies are in sync':
    '모든 복제본이 동기화된 상태에서 다음 멤버 재시작',
  'Return a workload to the version before the one that broke it': '워크로드를 문제 이전 버전으로 롤백',
  'Add workers, four at most, while more arrives than the present ones can finish':
    '유입량이 처리량을 넘는 동안 워커를 최대 4개 추가',
  'Turn away a part of the load while one key has more messages than its reader can do':
    '특정 키에 메시지가 쏠리는 동안 부하 일부 차단',
  'Turn away a part of the load until a queue that feeds on its own retries has drained':
    '재시도로 불어난 큐가 빌 때까지 부하 일부 차단',
  'Run an application again with twice the memory, whose executors ran out of it':
    '익스큐터 메모리가 부족했던 애플리케이션을 두 배의 메모리로 재실행',
  'A member that is down holds no quorum up; starting it only helps.':
    '다운된 멤버는 정족수에 기여하지 않으므로 시작해서 나쁠 것이 없습니다.',
  'What sits alone on a failing node has somewhere else to go.':
    '고장 징후가 있는 노드에만 있던 워크로드가 옮겨 갈 곳을 얻습니다.',
  'As many as were declared; what somebody removed comes back.': '삭제된 인스턴스를 선언된 수만큼만 복구합니다.',
  'A planned change of leader is a pause of a moment; an unplanned one is longer.':
    '계획된 리더 교체는 잠깐이지만, 갑작스러운 교체는 더 오래 멈춥니다.',
  'It stops writers every time it loses the lead; this is one time more, and the last.':
    '리더를 잃을 때마다 쓰기가 멈추므로, 한 번 더 멈추고 끝내는 편이 낫습니다.',
  'It can be taken back, and its rehearsal spares more than a minute of SLO time.':
    '되돌릴 수 있고, 리허설상 SLO 손실을 1분 넘게 줄입니다.',
  'The engine itself names one message that no reader digests; it is kept, and a person can put it back.':
    '엔진이 처리 불가 메시지를 특정했습니다. 메시지는 보관되며 되돌려 넣을 수 있습니다.',
};
