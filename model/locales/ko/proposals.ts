export const proposalTexts = {
  'the signals that it was to clear have cleared without it': '해소하려던 신호가 이 계획 없이 해소되었습니다',
  'a patch is tried on a copy of the objects instead': '패치는 대신 오브젝트 사본에서 시험합니다',
  'no playbook has an action whose checks hold for {0} or its neighbours; a wrong field can still be patched':
    '{0} 또는 그 주변에 대해 검사를 통과하는 플레이북 조치가 없습니다. 잘못된 필드는 패치할 수 있습니다',
  'a patch is not a step; give patch KIND/NAMESPACE/NAME and set FIELD=VALUE instead':
    '패치는 단계가 아닙니다. 대신 patch KIND/NAMESPACE/NAME과 set FIELD=VALUE를 지정하세요',
  'Proposed change of {0}': '{0} 변경 제안',
  'Helped before, as {0}: {1}': '이전에 {0}에서 효과가 있었음: {1}',
  '"{0}" is not KIND/NAMESPACE/NAME, such as Deployment/shop/web':
    '"{0}": Deployment/shop/web과 같은 KIND/NAMESPACE/NAME 형식이 아닙니다',
  'a patch must set at least one FIELD=VALUE': '패치에는 FIELD=VALUE가 하나 이상 필요합니다',
  '"{0}" is not FIELD=VALUE, such as resources.limits.memory=512Mi':
    '"{0}": resources.limits.memory=512Mi와 같은 FIELD=VALUE 형식이 아닙니다',
  'Propose a patch or up to three steps; the plan is rehearsed, guarded and verified like any other':
    '패치 또는 최대 세 단계를 제안합니다. 다른 계획과 똑같이 리허설, 가드, 검증을 거칩니다',
  'the object to patch, as KIND/NAMESPACE/NAME': '패치할 오브젝트(KIND/NAMESPACE/NAME)',
  'FIELD=VALUE; a value is JSON or plain text, and null removes the field':
    'FIELD=VALUE. 값은 JSON 또는 일반 텍스트이며, null은 필드를 제거합니다',
  'give either steps, or patch and set': '단계, 또는 patch와 set 중 한쪽만 지정하세요',
  'a patch shows current values, so it needs the scope logs': '패치는 현재 값을 보여 주므로 logs 범위가 필요합니다',
  'diff of {0} (fields: {1})': '{0} 변경 내용(필드 {1}개)',
  'other readers: none': '참조하는 다른 오브젝트: 없음',
  'other readers: {0}': '참조하는 다른 오브젝트: {0}',
  'replaces the pods of: {0}': '파드가 교체되는 워크로드: {0}',
  'The diff does not fit here. Read it before you approve: homeostat why {0}':
    '변경 내용이 길어 표시할 수 없습니다. 승인 전에 확인하세요: homeostat why {0}',
  'remembered from {0}, which was approved and helped': '승인되어 효과가 있었던 {0}의 재제안',
  'cited: "{0}"': '인용: "{0}"',
  'it would also need approval:': '승인도 필요합니다:',
  'by pull request, because {0} owns it': '{0} 소유이므로 풀 리퀘스트로 변경',
  '{0} dry runs are still under way': '드라이런 {0}건이 아직 진행 중입니다',
  'the dry run was not answered in time': '드라이런 응답이 제시간에 오지 않았습니다',
  'nothing was changed or proposed': '변경되거나 제안된 것은 없습니다',
};
