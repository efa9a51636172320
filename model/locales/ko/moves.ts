/** Moves that need no playbook, and an incident's options. */
export const moveTexts = {
  'a move that no playbook made asks, unless the policy grants its evidence':
    '플레이북이 만들지 않은 조치는 정책이 그 증거를 허용하지 않는 한 승인이 필요함',
  '{0} was killed at its memory limit': '{0}이(가) 메모리 한도에서 강제 종료됨',
  '{0} runs, but does no work': '{0}이(가) 실행 중이지만 작업을 처리하지 않음',
  '{0} is at its CPU limit': '{0}이(가) CPU 한도에 도달함',
  '{0} gets more work than it can do': '{0}에 처리 능력보다 많은 작업이 들어옴',
  '{0} fails or is slow, and no dependency explains that': '{0}이(가) 실패하거나 느리며, 이를 설명하는 의존성이 없음',
  'the owner has declared this action for {0}': '소유자가 {0}에 이 조치를 선언함',
  '{0} may hold the connections or locks of {1}': '{0}이(가) {1}의 연결이나 잠금을 점유하고 있을 수 있음',
  '{0} may have a stale address or connection to {1}': '{0}이(가) {1}의 오래된 주소나 연결을 쓰고 있을 수 있음',
  '{1} depends on {0}, whose work is not measured': '{1}이(가) 작업이 측정되지 않는 {0}에 의존함',
  'an operator did this in {0} on {1}, and the same symptoms ended; successes so far: {2}':
    '운영자가 {1}에 {0}에서 이 조치를 한 뒤 같은 증상이 끝남; 지금까지 성공 {2}회',
  'to adopt it as a playbook with its policy rule: homeostat keep {0}':
    '플레이북과 정책 규칙으로 채택하려면: homeostat keep {0}',
  'the twin does not model this fault': '트윈이 이 장애를 모델링하지 않음',
  'a guess: {0}': '추측: {0}',
  'the likelier suspect is tried first': '더 유력한 후보부터 시도함',
  '{0} has tried it, and the fault lasts': '{0}에서 시도했지만 장애가 계속됨',
  'it was rejected as {0}': '{0}에서 거부됨',
  '{0} plans have failed or were rejected, so an operator takes over':
    '계획 {0}개가 실패하거나 거부되어 운영자가 맡아야 함',
  '{0} holds data or must run once, so it is not copied':
    '{0}은(는) 데이터를 보관하거나 하나만 실행해야 하므로 복제하지 않음',
  '{0} is a data store that still serves, so it is not restarted':
    '{0}은(는) 아직 응답하는 데이터 저장소이므로 재시작하지 않음',
  '{0} is still starting and uses CPU, and a restart would begin that again':
    '{0}이(가) 아직 시작 중이며 CPU를 사용하고 있어, 재시작하면 처음부터 다시 시작합니다',
  '{0} fails its health check, but its work gets done': '{0}의 헬스 체크는 실패하지만 작업은 처리되고 있습니다',
  'health checks of unrelated services failed together, which points at node {0}':
    '서로 무관한 서비스의 헬스 체크가 함께 실패하여 노드 {0}이(가) 의심됩니다',
  'a restart of {0} may lose its data': '{0}을(를) 재시작하면 데이터를 잃을 수 있음',
  'no harm is measured yet': '아직 측정된 피해가 없음',
  'it does not remove the diagnosed cause': '진단된 원인을 없애지 못함',
  '{0} has restarted since the fault began': '장애가 시작된 뒤 {0}이(가) 이미 재시작됨',
  '{0} depends on {1}, which has a fault of its own': '{0}이(가) 의존하는 {1}에 별도의 장애가 있음',
  'the fault has just begun, and may pass or show its cause':
    '장애가 막 시작되어 저절로 끝나거나 원인이 드러날 수 있음',
  '{0} may end this fault too': '{0}(으)로 이 장애도 끝날 수 있음',
  '{0} has just started, and the effect is not measured yet': '{0}이(가) 막 시작되어 효과가 아직 측정되지 않음',
  'the backlog does not come from too few replicas': '적체의 원인이 레플리카 부족이 아님',
  'an earlier scale-out did not raise the throughput': '이전 스케일 아웃으로 처리량이 늘지 않았음',
  'it returns to a version that was rolled back': '롤백된 버전으로 되돌아갑니다',
  'a deploy is still running': '배포가 아직 진행 중임',
  'a temporary measure still occupies its target': '임시 조치가 아직 대상에 적용 중임',
  'the rest of the change budget is kept for a rollback': '남은 변경 예산은 롤백을 위해 남겨 둠',
  'its dependencies are started first': '의존성을 먼저 시작함',
  'the leader is moved first': '리더를 먼저 옮김',
  'the replicas on the failing node are replaced first': '장애 노드의 레플리카를 먼저 교체함',
  'it does not fit the change that is blamed, or waits for its undo':
    '원인으로 지목된 변경과 맞지 않거나 그 되돌리기를 기다림',
  'an approver has rejected it': '승인자가 거부함',
  OPTIONS: '선택지',
  options: '선택지',
  'repair by an operator': '운영자의 복구',
  '{0} (risk {1}): {2}': '{0} (위험 {1}): {2}',
  'not offered: {0}: {1}': '제안하지 않음: {0}: {1}',
  'or: {0}': '또는: {0}',
  'Other options': '다른 선택지',
};
