export const repairTexts = {
  'Request {0} instead of {1}, whose unit is probably wrong':
    '단위가 잘못된 것으로 보이는 {1} 대신 {0}을(를) 요청하세요',
  'on a copy of the objects, the finding is gone and no new one appears':
    '오브젝트 사본에서는 문제가 사라지고 새 문제도 생기지 않습니다',
  'on a copy of the objects, no new finding appears; only running shows whether it helps':
    '오브젝트 사본에서는 새 문제가 생기지 않습니다. 효과는 실행해야 알 수 있습니다',
  'on a copy of the objects, the finding remains: {0}': '오브젝트 사본에서도 문제가 남습니다: {0}',
  'on a copy of the objects, a new finding appears: {0}': '오브젝트 사본에서 새 문제가 생깁니다: {0}',
  'the change could not be tried on a copy of the objects': '오브젝트 사본에서 변경을 시험하지 못했습니다',
  'on a copy of the objects, the change leaves the fault or causes another':
    '오브젝트 사본에서 변경 후에도 장애가 남거나 다른 장애가 생깁니다',
  'No known node can run the pods of {0}': '{0}의 파드를 실행할 수 있는 노드가 없습니다',
  'A probe of {0} names the port {1}, which its container does not declare':
    '{0}의 프로브가 컨테이너에 선언되지 않은 포트 {1}을(를) 가리킵니다',
  'Apply the suggested fix to {0}': '{0}에 제안된 수정 적용',
  '{0} has restarted {1} times since the patch': '패치 후 {0}이(가) {1}번 재시작했습니다',
  'no finding is left, and the workloads stay ready': '남은 문제가 없고 워크로드가 준비 상태를 유지합니다',
  'the workloads have not stayed ready for long enough': '워크로드가 준비 상태를 충분히 오래 유지하지 못했습니다',
  'still reported: {0}': '여전히 보고됨: {0}',
  '{0} has {1} of {2} instances ready': '{0}의 인스턴스 {2}개 중 {1}개가 준비되었습니다',
  'the rollout of {0} has not finished': '{0}의 롤아웃이 끝나지 않았습니다',
  'the patch is kept, but reaches the instances only when they are replaced or next run; {0}':
    '패치는 유지되지만 인스턴스가 교체되거나 다음에 실행될 때에만 반영됩니다. {0}',
};
