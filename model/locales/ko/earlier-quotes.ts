/** Playbooks, policies and fixes said this in earlier releases. Journals, and copies of those files, still quote it. */
export const earlierQuotes = {
  'A workload that runs only on a failing node gets an instance elsewhere.':
    '고장 징후가 있는 노드에만 있던 워크로드가 옮겨 갈 곳을 얻습니다.',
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
  'moved instances stay where they went; uncordon reopens the node':
    '옮긴 인스턴스는 그대로 두며, 배치 차단을 풀면 노드를 다시 쓸 수 있음',
  'moved pods stay where they went; uncordon reopens the node':
    '옮긴 파드는 그대로 두며, 배치 차단을 풀면 노드를 다시 쓸 수 있음',
  'what was killed can only be submitted anew': '강제 종료한 작업은 새로 제출해야 함',
  'Page the on-call when no safe automatic action would help': '안전한 자동 조치가 없을 때 담당자 호출',
  'Page the on-call about a bad rollout that cannot be rolled back': '되돌릴 수 없는 배포 결함으로 담당자 호출',
  'Homeostat has a diagnosis but no safe playbook; see the incident for the evidence':
    '원인은 진단했으나 안전한 플레이북이 없습니다. 근거는 장애 기록에 있습니다',
  'A rollout is failing and Homeostat cannot roll it back; see the incident for the evidence':
    '롤아웃에 문제가 생겼으나 자동으로 되돌릴 수 없습니다. 근거는 장애 기록에 있습니다',
  'Homeostat has a diagnosis and no safe playbook; the incident holds the evidence':
    '원인은 진단했으나 안전한 플레이북이 없습니다. 근거는 장애 기록에 있습니다',
  'A rollout went wrong and Homeostat cannot take it back; the incident holds the evidence':
    '롤아웃에 문제가 생겼으나 자동으로 되돌릴 수 없습니다. 근거는 장애 기록에 있습니다',
  'the message is kept in quarantine, from where a person puts it back':
    '메시지는 격리 보관되며 담당자가 되돌려 넣을 수 있음',
  'a reboot cannot be taken back': '재부팅은 되돌릴 수 없음',
  'deleted files are gone; only paths declared as scratch qualify':
    '삭제한 파일은 복구할 수 없으며, 임시 공간으로 선언된 경로만 정리함',
  'attaching only restores the network that was declared': '선언된 네트워크를 복구할 뿐임',
  'the workload has what was declared; taking it away again would only undo the remedy':
    '선언된 수를 채운 것이므로 되돌리면 복구만 취소됨',
  'Reschedule what ran on a node or in a zone that is down, while an SLO is at risk':
    'SLO가 위험한 동안 다운된 노드나 영역의 인스턴스 재배치',
  'Reschedule what ran on a node or in a zone that is down': '다운된 노드나 영역의 인스턴스 재배치',
  'the process was down before; starting it again takes nothing away':
    '이미 다운된 프로세스라 재시작해도 잃을 것이 없음',
  'a job that has failed does nothing; starting it again takes nothing away':
    '이미 실패한 작업이라 재시작해도 잃을 것이 없음',
  'the group has another leader meanwhile, and the member comes back in sync':
    '그동안 다른 멤버가 리더를 맡고, 이 멤버는 동기화되어 복귀함',
  'the process did no work; a queue delivers again what it had not acknowledged':
    '프로세스가 멈춰 있었고, 미확인 메시지는 큐가 다시 전달함',
  'a restart ends where it began': '재시작하면 원래 상태로 돌아옴',
  'Start a worker again that was killed at its memory limit': '메모리 한도 초과로 종료된 워커 재시작',
  'Start a failed job again from its last finished stage': '실패한 작업을 마지막 완료 스테이지부터 재시작',
  'a restart has no inverse; the queue delivers again what was not acknowledged':
    '재시작은 되돌릴 것이 없고, 미확인 메시지는 큐가 다시 전달함',
  'the job did no work; its checkpoints stay where they are retained':
    '작업이 진행되지 않고 있었고 체크포인트는 보존됨',
  'blocks that have moved stay where they went': '옮긴 블록은 그대로 둠',
  'the unit was not serving; starting it again takes nothing away':
    '유닛이 서비스 중이 아니었으므로 다시 시작해도 잃는 것이 없습니다',
  'Give partitions back to their preferred leaders': '파티션을 선호 리더로 복원',
  'the leaders are those that were declared': '선언된 리더로 돌아갈 뿐임',
  'data that has moved stays where it went': '옮긴 데이터는 그대로 둠',
  'Move the pods of the one node that is lost or under pressure': '다운되었거나 자원이 부족한 노드의 파드 이전',
  'the pod did no work, and its volumes stay': '파드가 동작하지 않고 있었고 볼륨은 유지됨',
  'Block the new destination of an unusual volume, until the block expires':
    '비정상적인 양이 전송된 새 목적지를 차단이 만료될 때까지 차단',
  'Block the addresses that guess passwords, until the block expires':
    '비밀번호를 추측하는 주소를 차단이 만료될 때까지 차단',
  'Deny all network traffic of the pod, and keep it running for study':
    '파드의 모든 네트워크 트래픽을 거부하고 조사를 위해 실행 상태로 유지',
  'Throttle the unit to 5 % of a core, and keep it running for study':
    '유닛을 코어의 5 %로 제한하고 조사를 위해 실행 상태로 유지',
  'only a restart of the worker takes it back': '워커를 재시작해야만 되돌릴 수 있음',
  'it had failed; running it again takes nothing away': '이미 실패한 작업이라 재실행해도 잃을 것이 없음',
  'Start replicas elsewhere for a workload that would lose most of its own in the drain of an outlier node':
    '이상치 노드를 드레인하면 레플리카 대부분을 잃을 워크로드의 레플리카를 다른 노드에서 먼저 시작합니다',
  'Bounded, cheap, and taken back as easily.': '범위와 비용이 작고 쉽게 되돌릴 수 있습니다.',
  'Workers and gateways are replaceable; the queue delivers again what was not acknowledged.':
    '워커와 게이트웨이는 교체할 수 있고, 미확인 메시지는 큐가 다시 전달합니다.',
  'Workers are replaceable; the queue redelivers.': '워커는 교체할 수 있고 메시지는 큐가 다시 전달합니다.',
  'Workers are replaceable; the queue delivers again what was not acknowledged.':
    '워커는 교체할 수 있고, 미확인 메시지는 큐가 다시 전달합니다.',
  'A change of leader stops writers for a moment.': '리더가 바뀌는 동안 쓰기가 잠시 멈춥니다.',
  'Brokers hold the data; a person looks first.': '브로커는 데이터를 갖고 있어 담당자가 먼저 확인합니다.',
  'Touches more than one part, and nothing says that it would help; a person decides.':
    '여러 곳에 영향을 주고 효과의 근거도 없어 담당자가 결정합니다.',
  'Touches more than one part; a person decides.': '여러 곳에 영향을 주므로 담당자가 결정합니다.',
  'New work goes elsewhere; nothing that runs is touched.':
    '새 작업만 다른 곳에 배치하고 실행 중인 것은 건드리지 않습니다.',
  'Correct {0} of {1}': '{1}의 {0}을(를) 수정하세요',
  'Create {0}, or correct {1} of {2}': '{0}을(를) 만들거나 {2}의 {1}을(를) 수정하세요',
  'Remove the constraint, or add a node that meets it': '제약을 제거하거나 이를 만족하는 노드를 추가하세요',
  'Tolerate the taint, or remove it from node {0}': '톨러레이션을 추가하거나 노드 {0}에서 테인트를 제거하세요',
  'If the run hangs, delete it and set activeDeadlineSeconds':
    '실행이 멈춰 있다면 삭제하고 activeDeadlineSeconds를 설정하세요',
  'Add an {0} rule for this traffic to {1}': '{1}에 이 트래픽을 허용하는 {0} 규칙을 추가하세요',
  'Remove what still uses or remains in {0}': '{0}을(를) 사용 중이거나 그 안에 남아 있는 것을 제거하세요',
  'Restore the controller of the finalizer. Removing the finalizer skips its cleanup':
    '파이널라이저의 컨트롤러를 복구하세요. 파이널라이저를 제거하면 정리 작업이 생략됩니다',
  '{0}; at this rate it is full in {1} min': '{0}. 이 속도면 {1}분 뒤 가득 찹니다',
  'HDFS is {0} % full, and will be full in about {1} min': 'HDFS가 {0} % 찼으며 약 {1}분 뒤에 가득 찹니다',
};
