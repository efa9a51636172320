/** What the shipped playbooks and policies say. Records quote it, and no other quote is translated. */
export const shipped = {
  'Raise the memory limit by 50 % where a running container loses processes to the OOM killer':
    '실행 중인 컨테이너의 프로세스가 OOM으로 종료되면 메모리 한도를 50 % 상향',
  'Returns to what the owner declared. Limits, and replicas with data, still need an approval.':
    '소유자가 선언한 값으로 되돌립니다. 한도와 데이터가 있는 레플리카는 여전히 승인이 필요합니다.',
  'Keep unread records longer while their consumer recovers': '컨슈머가 복구되는 동안 읽지 않은 레코드를 더 오래 보존',
  'Raise a replication throttle that keeps replicas from catching up':
    '레플리카가 따라잡지 못하게 하는 복제 속도 제한 상향',
  'Retention grows only if the disks can take it, and never shrinks over unread records.':
    '보존 한도는 디스크가 감당할 수 있을 때만 늘리고, 읽지 않은 레코드가 있으면 줄이지 않습니다.',
  'Replace a worker on a failing, cordoned node with one on another node':
    '고장 징후가 있어 코든된 노드의 워커를 다른 노드의 워커로 교체',
  'An operator approves every change.': '모든 변경은 운영자가 승인합니다.',
  'Instances without data are replaceable.': '데이터가 없는 인스턴스는 교체할 수 있습니다.',
  'The workload holds data.': '이 워크로드에는 데이터가 있습니다.',
  'moved instances are not moved back; uncordon makes the node schedulable again':
    '옮긴 인스턴스는 그대로 두며, 배치 차단을 풀면 노드를 다시 쓸 수 있음',
  'a reboot cannot be undone': '재부팅은 되돌릴 수 없음',
  'any in-sync member may lead; moving back would only repeat the pause':
    '동기화된 멤버는 모두 리더가 될 수 있고, 되돌리면 중단만 한 번 더 생김',
  'the message stays in quarantine until an operator requeues it':
    '메시지는 격리 보관되며 담당자가 되돌려 넣을 수 있음',
  'a page changes nothing in the cluster': '호출은 클러스터를 바꾸지 않음',
  'Add an instance elsewhere when all instances of a workload are on failing nodes':
    '워크로드 전체가 장애 지점에 있을 때 다른 곳에 인스턴스 추가',
  'Add up to four workers while those that survived a fault cannot keep up':
    '장애로 처리량이 부족한 동안 워커를 최대 4개 추가',
  'Cordon a failing node': '고장 징후가 있는 노드에 새 배치 차단',
  'Drain a failing node': '고장 징후가 있는 노드의 인스턴스 이전',
  'Double the parallelism of a saturated job': '포화된 작업의 병렬도를 두 배로 상향',
  'Restore a job in a restart loop from its last savepoint': '재시작을 반복하는 작업을 마지막 세이브포인트로 복원',
  'Put a DataNode that has lost a disk into maintenance': '디스크를 잃은 DataNode를 유지보수 모드로 전환',
  'Move a pending application to a queue that has capacity': '대기 중인 애플리케이션을 여유 있는 큐로 이동',
  'Run the balancer when disk usage differs widely between DataNodes': 'DataNode 사용률 차이가 클 때 밸런서 실행',
  'Move partition leadership away from a slow broker': '느린 브로커의 파티션 리더 이전',
  'Run a preferred leader election': '파티션을 선호 리더로 복원',
  'Set a quota for a client that exceeds the allowed write rate': '과다하게 쓰는 클라이언트에 쿼터 설정',
  'Move the replicas of a failed disk to other brokers': '고장 난 디스크의 복제본을 다른 브로커로 이전',
  'Kill a job that has finished no task for too long': '오랫동안 진행이 없는 작업 강제 종료',
  'Drain the only node that is NotReady or under resource pressure': '다운되었거나 자원이 부족한 노드의 파드 이전',
  'Double a volume that is about to be full': '곧 가득 찰 볼륨을 두 배로 확장',
  'Pause a failing rollout that must not be rolled back': '롤백할 수 없는 실패한 롤아웃 일시 정지',
  'Raise the maximum of an autoscaler by 50 % when it has reached it': '상한에 닿은 오토스케일러의 상한을 1.5배로 상향',
  'Replace the broken pod of a StatefulSet whose template has been fixed':
    '템플릿이 수정된 스테이트풀셋의 고장 난 멤버 교체',
  'Pause consumption of a queue whose messages crash its consumers': '컨슈머를 다운시키는 큐의 소비 중단',
  'Quarantine a poison message, so that the backlog behind it can drain': '처리할 수 없는 메시지를 격리해 적체 해소',
  'Raise the memory limit by 50 % for a workload that runs out of memory at startup':
    '시작 직후 메모리 초과로 종료되는 워크로드의 한도를 1.5배로 상향',
  'Reboot a node that does not come back by itself': '스스로 복구되지 않는 노드 재부팅',
  'Free the scratch space of a node before its disk is full': '디스크가 차기 전에 노드의 임시 공간 정리',
  'Reconnect an instance to its network': '인스턴스를 네트워크에 재연결',
  'Recreate removed instances, up to the declared replica count': '삭제된 인스턴스를 선언된 수만큼 복구',
  'Start the instances that went down with their node, once the node is back':
    '노드 복구 후, 함께 다운됐던 인스턴스 재시작',
  'Restart an instance whose process has exited': '프로세스가 종료된 인스턴스 재시작',
  'Restart a failed job from its last completed stage': '실패한 작업을 마지막 완료 스테이지부터 재시작',
  'Restart the member whose leadership is flapping': '리더를 반복해서 잃는 멤버 재시작',
  'Restart a hung instance': '실행 중이나 멈춰 있는 인스턴스 재시작',
  'Restart the next member of a workload, while all replicas are in sync':
    '모든 복제본이 동기화된 상태에서 다음 멤버 재시작',
  'Restart a worker that was OOM-killed at its memory limit': '메모리 한도 초과로 종료된 워커 재시작',
  'Roll a workload back to the version before the one that broke it': '워크로드를 문제 이전 버전으로 롤백',
  'Add as many workers as the load needs and the policy allows': '부하에 필요하고 정책이 허용하는 만큼 워커 추가',
  'Start replacements elsewhere, wait until they are ready, then drain an outlier node':
    '다른 곳에 대체 인스턴스를 시작하고 준비되면 이상 노드를 드레인',
  'Start replacements elsewhere, wait until they are ready, then drain a failing node':
    '다른 곳에 대체 인스턴스를 시작하고 준비되면 고장 징후가 있는 노드를 드레인',
  'Reschedule the instances of a node or zone that is down': '다운된 노드나 영역의 인스턴스 재배치',
  'Reschedule the instances of a node or zone that is down, while an SLO is at risk':
    'SLO가 위험한 동안 다운된 노드나 영역의 인스턴스 재배치',
  'Shed part of the load while a hot key overloads its consumer': '특정 키에 메시지가 쏠리는 동안 부하 일부 차단',
  'Shed part of the load until a queue in a retry storm has drained': '재시도로 불어난 큐가 빌 때까지 부하 일부 차단',
  'Decommission a worker on which tasks fail that succeed elsewhere': '태스크가 유독 실패하는 워커 제외',
  'Rerun an application with twice the memory after its executors ran out of it':
    '익스큐터 메모리가 부족했던 애플리케이션을 두 배의 메모리로 재실행',
  'Move leadership away from a broker whose node or disk is failing':
    '노드나 디스크에 고장 징후가 있는 브로커의 리더 이전',
  'the job was making no progress, and its retained checkpoints are kept':
    '작업이 진행되지 않고 있었고 체크포인트는 보존됨',
  'moved blocks are not moved back': '옮긴 블록은 그대로 둠',
  'the election only restores the preferred leaders': '선언된 리더로 돌아갈 뿐임',
  'reassigned replicas are not moved back': '옮긴 데이터는 그대로 둠',
  'a killed job can only be resubmitted': '강제 종료한 작업은 새로 제출해야 함',
  'evicted pods are not moved back; uncordon makes the node schedulable again':
    '옮긴 파드는 그대로 두며, 배치 차단을 풀면 노드를 다시 쓸 수 있음',
  'a volume cannot shrink': '볼륨은 줄일 수 없음',
  'the pod was not ready, and its volumes are kept': '파드가 동작하지 않고 있었고 볼륨은 유지됨',
  'deleted files cannot be restored; only paths declared as scratch are cleared':
    '삭제한 파일은 복구할 수 없으며, 임시 공간으로 선언된 경로만 정리함',
  'reconnecting only restores the declared network': '선언된 네트워크를 복구할 뿐임',
  'the workload is back at its declared replica count; an undo would bring the fault back':
    '선언된 수를 채운 것이므로 되돌리면 복구만 취소됨',
  'the process was already down, so starting it needs no undo': '이미 다운된 프로세스라 재시작해도 잃을 것이 없음',
  'the job had already failed, so restarting it needs no undo': '이미 실패한 작업이라 재시작해도 잃을 것이 없음',
  'the group has another leader during the restart, and the member catches up afterwards':
    '그동안 다른 멤버가 리더를 맡고, 이 멤버는 동기화되어 복귀함',
  'the process was hung; the queue redelivers its unacknowledged messages':
    '프로세스가 멈춰 있었고, 미확인 메시지는 큐가 다시 전달함',
  'the member runs the same version after the restart': '재시작하면 원래 상태로 돌아옴',
  'a restart has no inverse; the queue redelivers unacknowledged messages':
    '재시작은 되돌릴 것이 없고, 미확인 메시지는 큐가 다시 전달함',
  'only a restart of the worker returns it to service': '워커를 재시작해야만 되돌릴 수 있음',
  'the application had already failed, so rerunning it needs no undo': '이미 실패한 작업이라 재실행해도 잃을 것이 없음',
  'Workers and gateways are replaceable; the queue redelivers unacknowledged messages.':
    '워커와 게이트웨이는 교체할 수 있고, 미확인 메시지는 큐가 다시 전달합니다.',
  'A member that is down does not count toward the quorum; starting it only helps.':
    '다운된 멤버는 정족수에 기여하지 않으므로 시작해서 나쁠 것이 없습니다.',
  'Bounded, cheap and easy to undo.': '범위와 비용이 작고 쉽게 되돌릴 수 있습니다.',
  'A second instance serves while the only one is moved or restarted.':
    '유일한 인스턴스를 옮기거나 재시작하는 동안 두 번째 인스턴스가 처리합니다.',
  'Restores the declared replica count after instances were removed.': '삭제된 인스턴스를 선언된 수만큼만 복구합니다.',
  'A planned leader change pauses writes briefly; an unplanned one takes longer.':
    '계획된 리더 교체는 잠깐이지만, 갑작스러운 교체는 더 오래 멈춥니다.',
  'New work is scheduled elsewhere; running instances are not affected.':
    '새 작업만 다른 곳에 배치하고 실행 중인 것은 건드리지 않습니다.',
  'A leader change pauses writes briefly.': '리더가 바뀌는 동안 쓰기가 잠시 멈춥니다.',
  'Writers stall each time it loses leadership; a restart stalls them one last time.':
    '리더를 잃을 때마다 쓰기가 멈추므로, 한 번 더 멈추고 끝내는 편이 낫습니다.',
  'It can be undone, and its rehearsal saves more than a minute of SLO time.':
    '되돌릴 수 있고, 리허설상 SLO 손실을 1분 넘게 줄입니다.',
  'Affects several components, and no rehearsal shows a gain; an operator decides.':
    '여러 곳에 영향을 주고 효과의 근거도 없어 담당자가 결정합니다.',
  'The engine itself identifies the poison message; it is kept, and an operator can put it back.':
    '엔진이 처리 불가 메시지를 특정했습니다. 메시지는 보관되며 되돌려 넣을 수 있습니다.',
  'Affects several components; an operator decides.': '여러 곳에 영향을 주므로 담당자가 결정합니다.',
  'Data may be lost; two people decide.': '데이터가 손실될 수 있어 두 사람이 결정합니다.',
  'A page changes nothing in the cluster.': '호출은 클러스터를 바꾸지 않습니다.',
  'Workers are replaceable and queues redeliver.': '워커는 교체할 수 있고 메시지는 큐가 다시 전달합니다.',
  'Brokers, coordinators, storage and gateways carry state or traffic.':
    '브로커, 코디네이터, 스토리지, 게이트웨이는 상태나 트래픽을 맡고 있습니다.',
  'Capacity costs money.': '증설에는 비용이 듭니다.',
  'Workers are replaceable; the queue redelivers unacknowledged messages.':
    '워커는 교체할 수 있고, 미확인 메시지는 큐가 다시 전달합니다.',
  'Brokers hold the data, so an operator reviews the action first.':
    '브로커는 데이터를 갖고 있어 담당자가 먼저 확인합니다.',
  'Roll back a recent change upstream of an SLO at risk': '위험한 SLO의 상위에서 일어난 최근 변경을 롤백합니다',
  'Add replicas to a workload that an SLO at risk depends on': '위험한 SLO가 의존하는 워크로드에 레플리카를 추가합니다',
  'Move work off an outlier node that an SLO at risk depends on':
    '위험한 SLO가 의존하는 이상치 노드에서 작업을 옮깁니다',
  'Add replicas elsewhere before draining an outlier node that hosts most of a workload':
    '이상치 노드를 드레인하면 레플리카 대부분을 잃을 워크로드의 레플리카를 다른 노드에서 먼저 시작합니다',
  'Restart an instance that is slower or fails more than its peers while an SLO is at risk':
    'SLO가 위험한 동안 다른 레플리카보다 느리거나 오류가 많은 인스턴스를 재시작합니다',
  'a restart cannot be undone': '재시작은 되돌릴 수 없습니다',
  'Move the leader of a replica group off an outlier node while an SLO is at risk':
    'SLO가 위험한 동안 레플리카 그룹의 리더를 이상치 노드에서 옮깁니다',
  'Shed load, as a last resort, while saturated consumers keep an SLO violated':
    '컨슈머가 포화되어 SLO 위반이 계속되면 최후의 수단으로 부하를 차단합니다',
  'An SLO is at risk and no diagnosed remediation can run; the SLO verifies the action.':
    'SLO가 위험하고 진단에 따른 조치는 실행할 수 없습니다. 조치는 SLO로 검증합니다.',
  'Rejected load is lost, and the cause is not known; a person decides.':
    '거부된 부하는 유실되고 원인도 알 수 없어 담당자가 결정합니다.',
  'Extra replicas take nothing away, and are removed again unless they help.':
    '레플리카 추가는 아무것도 줄이지 않으며, 도움이 되지 않으면 다시 제거합니다.',
};
