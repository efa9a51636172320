export const stateAfterTexts: Readonly<Record<string, string>> = {
  'the engine has checked {0} on {1}': '엔진이 {1}에 대한 {0} 작업을 사전 점검했습니다',
  'the engine would refuse {0} on {1}: {2}': '엔진이 {1}에 대한 {0} 작업을 거부할 것입니다: {2}',
  'the engine would refuse {0} on {1} now, which may change before that step: {2}':
    '지금은 엔진이 {1}에 대한 {0} 작업을 거부하지만 해당 단계 전에 달라질 수 있습니다: {2}',
  'the engine could not check {0} on {1}: {2}': '엔진이 {1}에 대한 {0} 작업을 사전 점검하지 못했습니다: {2}',
  'the engine would refuse a step': '엔진이 거부할 단계가 있습니다',
  '{0} rolls out with at most {1} unavailable; its {2} is restored afterwards. A deploy meanwhile, even an unchanged one, may restore it early':
    '{0} 롤아웃 중 최대 {1}개만 중단됩니다. {2} 설정은 끝난 뒤 복원됩니다. 그 사이에 배포하면 변경이 없어도 일찍 복원될 수 있습니다',
  '{0}; the nodes or a quota leave no room to start a new instance first':
    '{0}. 새 인스턴스를 먼저 시작할 여유가 노드나 쿼터에 없습니다',
  '{0}; the other workloads that this plan rolls out share that budget':
    '{0}. 이 계획이 롤아웃하는 다른 워크로드도 같은 예산을 사용합니다',
  '{0}; a client-side apply keeps the fields that only the earlier version has, unless you deploy with `{1}`':
    '{0}. `{1}`(으)로 배포하지 않으면 클라이언트 측 적용은 이전 버전에만 있는 필드를 그대로 둡니다',
  '{0} instances of {1} are removed and not replaced, because their nodes no longer qualify':
    '노드가 더 이상 조건에 맞지 않아 {1}의 인스턴스 {0}개가 제거되고 대체되지 않습니다',
  'its {0} takes {1} at once, and the agent cannot slow it further':
    '{0} 설정으로 한 번에 {1}개가 중단되며, 에이전트가 더 늦출 수 없습니다',
  'the rollout of {0} takes {1} at once, and {2} allows {3}; change that, or its {4}':
    '{0} 롤아웃은 한 번에 {1}개를 중단하지만 {2}의 허용치는 {3}개입니다. 이 값이나 {4} 설정을 바꾸세요',
  '{0} has one replica, and is down until it has started again':
    '{0}의 레플리카는 하나뿐이어서 다시 시작될 때까지 중단됩니다',
  'another replica, or a limit for this workload under limits.workloads in the policy':
    '복제본 추가 또는 정책의 limits.workloads에 이 워크로드의 한도 지정',
  'recovery of the other members of the replica group': '복제 그룹의 다른 멤버 복구',
  'repair of the shared cause, or a higher limits.storm in the policy': '공통 원인 복구 또는 정책의 limits.storm 상향',
  'a shorter limits.personQuiet in the policy': '정책의 limits.personQuiet 단축',
  'a shorter limits.holdDown in the policy': '정책의 limits.holdDown 단축',
  'a change to that window in the policy': '정책에서 해당 기간 변경',
  'recovery of that dependency': '해당 의존 대상 복구',
  'needs another approver, or approval.ownRequest: true in the policy':
    '다른 승인자 또는 정책의 approval.ownRequest: true 필요',
  '{0}; with `limits.allowDowntime: [{1}]`, an approver may accept the downtime':
    '{0}. `limits.allowDowntime: [{1}]`을(를) 설정하면 승인자가 중단을 감수할 수 있습니다',
  '{0}; no replica is to spare if a changed one turns out not to work':
    '{0}. 변경된 레플리카가 동작하지 않을 경우 여유 레플리카가 없습니다',
  '{0} steps run in turn, each once the previous target is ready: {1}':
    '{0}개 단계를 이전 대상이 준비될 때마다 차례로 실행합니다: {1}',
  '{0} is not ready after its restart': '{0}: 재시작 후 준비되지 않았습니다',
  'volume {0} was deleted, and lasts only while {1} uses it; save its data first':
    '볼륨 {0}은(는) 삭제 대기 중이며 {1}이(가) 사용하는 동안만 유지됩니다. 먼저 데이터를 저장하세요',
  'a new instance of {0} may not start, because of a change to {1}':
    '{1}이(가) 바뀌어 {0}의 새 인스턴스가 시작되지 않을 수 있음',
  '{0} more consequences: homeostat why {1}': '그 밖의 영향 {0}건: homeostat why {1}',
  impact: '영향',
  'the new instances of {0} may only be slow to start; a rollback interrupts them':
    '{0}의 새 인스턴스는 시작이 느린 것일 수도 있으며, 롤백하면 중단됩니다',
  'the rollout of {0} has left no instance ready': '{0} 롤아웃 후 준비된 인스턴스가 없음',
  '{0} would revert a direct change, so {1} has to change at its source':
    '직접 변경하면 {0}이(가) 되돌리므로 소스에서 {1}을(를) 바꿔야 합니다',
  'the next deploy by {0} can revert this; to keep it, change {1} at the source':
    '{0}의 다음 배포가 이 변경을 되돌릴 수 있습니다. 유지하려면 소스에서 {1}을(를) 바꾸세요',
  '{0} does not declare {1}; add it at the source, or a new install will lack it':
    '{0}은(는) {1}을(를) 선언하지 않습니다. 소스에 추가하지 않으면 새로 설치할 때 빠집니다',
  'the next deploy by {0} would fail; change {1} at the source, and deploy with `{2}`':
    '{0}의 다음 배포가 실패합니다. 소스에서 {1}을(를) 바꾸고 `{2}`(으)로 배포하세요',
  'the next deploy by the owner would fail': '소유자의 다음 배포가 실패하게 됨',
  'the source of {0} now has the change': '{0}의 소스에 변경이 반영됨',
  '{0} would revert a direct patch, and {1}. Change {2} at its source':
    '직접 패치하면 {0}이(가) 되돌립니다({1}). 소스에서 {2}을(를) 바꾸세요',
  Impact: '영향',
  'no other node is ready and schedulable': '준비되어 있고 스케줄 가능한 다른 노드가 없습니다',
  'no schedulable node matches its node selector or node affinity':
    '노드 셀렉터나 노드 어피니티에 맞는 스케줄 가능한 노드가 없습니다',
  'no matching node can attach its volumes': '조건에 맞는 노드 중 볼륨을 연결할 수 있는 노드가 없습니다',
  'the matching nodes have taints that it does not tolerate': '조건에 맞는 노드에 허용하지 않는 테인트가 있습니다',
  'its host port is taken on every matching node': '조건에 맞는 모든 노드에서 호스트 포트가 사용 중입니다',
  'no matching node meets its affinity to other instances': '다른 인스턴스에 대한 어피니티를 충족하는 노드가 없습니다',
  'anti-affinity excludes every matching node': '안티 어피니티가 조건에 맞는 모든 노드를 제외합니다',
  'its topology spread constraint excludes every matching node':
    '토폴로지 분배 제약이 조건에 맞는 모든 노드를 제외합니다',
  'no matching node has room for its resource requests': '조건에 맞는 노드 중 리소스 요청량을 수용할 노드가 없습니다',
  '{0} cannot run on another node: its volume {1} is only on {2}':
    '{0}은(는) 다른 노드에서 실행할 수 없습니다: 볼륨 {1}이(가) {2}에만 있습니다',
  '{0} would stay pending: {1}': '{0}이(가) 대기 상태로 남게 됩니다: {1}',
  '{0} may stay pending: {1} cannot be checked': '{0}이(가) 대기 상태로 남을 수 있습니다: {1}을(를) 확인할 수 없습니다',
  '{0} may run instances in namespaces that are not watched; whether they can move is unknown':
    '{0}에 감시하지 않는 네임스페이스의 인스턴스가 있을 수 있으며, 이동 가능 여부를 알 수 없습니다',
  'the local volumes of {0} cannot be read': '{0}의 로컬 볼륨을 읽을 수 없습니다',
  'scaling {0} in deletes the volumes of the removed replicas ({1})':
    '{0}을(를) 축소하면 제거되는 레플리카의 볼륨이 삭제됩니다 ({1})',
  'a replaced instance of {0} loses the contents of {1}': '{0}의 교체되는 인스턴스는 {1}의 내용을 잃습니다',
  'an earlier version of {0} would open data that the current one may have migrated (volumes: {1})':
    '현재 버전이 마이그레이션했을 수 있는 데이터를 {0}의 이전 버전이 열게 됩니다 (볼륨: {1})',
  '{0} needs {1}, which would be missing': '{0}에 필요한 {1}이(가) 없는 상태가 됩니다',
  '{0} needs {1}, which is missing': '{0}에 필요한 {1}이(가) 없습니다',
  '{0} may need {1}, which may be missing afterwards': '{0}에 필요할 수 있는 {1}이(가) 조치 후에 없을 수 있습니다',
  'the references of version {0} of {1} cannot be checked': '{1} 버전 {0}의 참조를 확인할 수 없습니다',
  '{0} is used by {1}': '{0}을(를) 사용하는 대상: {1}',
  'new since the approval was requested: {0}': '승인 요청 이후 새로 확인됨: {0}',
  '{0} has {1} of {2} instances ready after the drain': '드레인 후 {0}의 인스턴스 {2}개 중 {1}개가 준비되었습니다',
  'the revert of {0} left no dangling reference': '{0}을(를) 되돌린 후 끊어진 참조가 없습니다',
  'an evicted instance could not run on any other node': '축출된 인스턴스를 실행할 다른 노드가 없습니다',
  'the action would delete stored data': '이 조치는 저장된 데이터를 삭제합니다',
  'an earlier version would run on data that a later one has written':
    '이후 버전이 기록한 데이터에서 이전 버전이 실행됩니다',
  'a required object, key or port would be missing': '필요한 오브젝트, 키 또는 포트가 없는 상태가 됩니다',
  'the state after the action cannot be predicted': '조치 후의 상태를 예측할 수 없습니다',
  'the plan has a consequence that its approval request did not name': '승인 요청에 없던 영향이 이 계획에 생겼습니다',
};
