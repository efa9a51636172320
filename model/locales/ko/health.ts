export const healthTexts = {
  '{0} is not ready': '{0} 인스턴스가 준비되지 않았습니다',
  '{0} has only just restarted after crashing': '{0} 인스턴스가 비정상 종료 후 방금 재시작되었습니다',
  '{0} is ready': '{0} 인스턴스가 준비되었습니다',
  '{0} is recovering': '{0} 항목이 회복 중입니다',
  'the work of {0} is measured as normal': '{0}의 작업이 정상으로 측정됩니다',
  'this is one step of a recovery; other instances are still down':
    '복구의 한 단계이며, 다른 인스턴스는 아직 중단 상태입니다',
  '{0} started, but then exited': '{0} 인스턴스가 시작된 뒤 종료되었습니다',
  'the change is not in place: {0}': '변경이 적용되어 있지 않습니다: {0}',
  '{0} has restarted {1} times since the change': '{0} 인스턴스가 변경 이후 {1}번 재시작되었습니다',
  'the work had recovered before the action began': '조치를 시작하기 전에 작업이 이미 회복되었습니다',
  'a second fault hides the result, so the change is kept: {0}': '다른 장애로 결과를 알 수 없어 변경을 유지합니다: {0}',
  'the change is kept, because the data store was down without it':
    '이 변경이 없을 때 데이터 저장소가 중단되어 있었으므로 변경을 유지합니다',
  'the rollback is kept, because its undo would deploy the bad version again':
    '되돌리면 문제가 있는 버전이 다시 배포되므로 롤백을 유지합니다',
  'this brings back {0}, which {1} found to be bad; to run it anyway, deploy it yourself':
    '{1} 계획에서 문제가 확인된 {0} 버전으로 되돌아가게 됩니다. 그래도 실행하려면 직접 배포하세요',
  'by an operator': '운영자가 수행',
  'no result yet': '아직 결과 없음',
  '{0} was ready, but then exited': '{0} 인스턴스가 준비된 뒤 종료되었습니다',
  'only if an operator asks, since that version is diagnosed as bad':
    '해당 버전에 문제가 있다고 진단되었으므로 운영자가 요청할 때만 실행합니다',
  '{0} runs alone now; reject this if it must, as a scheduler does':
    '{0} 워크로드는 현재 하나만 실행 중입니다. 스케줄러처럼 하나만 실행해야 한다면 거부하세요',
  TRIED: '시도한 조치',
  'the change is kept, but was not enough: {0}': '변경은 유지하지만 충분하지 않았습니다: {0}',
  'the plan would deploy a version that was rolled back': '롤백된 버전을 다시 배포하는 계획입니다',
};
