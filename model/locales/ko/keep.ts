/** Keeping a repair, and faults that return. */
export const keepTexts = {
  'a person ended it with: {0}': '사람이 다음으로 해결했습니다: {0}',
  'this ended it: {0}': '다음으로 해결되었습니다: {0}',
  '{0} (kept as {1})': '{0} (보관된 이름: {1})',
  'it looks like {0}; {1}': '{0} 인시던트와 비슷합니다. {1}',
  'it looks like {0} ({1}); {2}': '{0} 인시던트({1})와 비슷합니다. {2}',
  'no written repair has ended {0}': '{0} 인시던트를 해결한 작성된 복구가 없습니다',
  'the repair of {0} is kept already': '{0}의 복구는 이미 보관되어 있습니다',
  'the repair of {0} waits for the owner in `homeostat review`':
    '{0}의 복구가 `homeostat review`에서 소유자의 검토를 기다립니다',
  'the owner kept this repair from {0}, which had the same symptoms':
    '증상이 같았던 {0}에서 소유자가 보관한 복구입니다',
  'needs workload, and one of: exec; restart; variable and value; file, before, after and restarts':
    'workload와 다음 중 하나가 필요합니다: exec / restart / variable과 value / file, before, after, restarts',
  'cannot go with steps': 'steps와 함께 쓸 수 없습니다',
  'is too long': '너무 깁니다',
  'cannot go with steps that are offered as a written repair': '작성된 복구로 제안되는 단계와 함께 쓸 수 없습니다',
  'one of its steps needs the name {0}': '단계 중 하나가 {0} 이름을 써야 합니다',
  'one of its steps is a restart, a setting, or a command in a stopped container':
    '단계 중에 재시작, 설정 변경 또는 중지된 컨테이너의 명령이 있습니다',
  'Kept from': '보관 출처',
  'Only this original has run. The text above has not.':
    '실행된 것은 이 원본뿐입니다. 위의 내용은 실행된 적이 없습니다.',
  '{0}, in a copy while it is stopped': '{0}, 중지된 동안 사본에서',
  'change a setting of {0}': '{0} 설정 변경',
  'its containers could not be read': '컨테이너를 읽을 수 없습니다',
  'it needs one repair for each command, which makes {0}': '명령마다 복구가 하나씩, 모두 {0}개 필요합니다',
  'each command must stay in its workload': '각 명령은 원래 워크로드에서 실행되어야 합니다',
  'the original needed no credential': '원본에는 자격 증명이 필요하지 않았습니다',
  'two of its parameters have the same name': '매개변수 두 개의 이름이 같습니다',
  'each parameter needs oneOf or printedBy': '각 매개변수에는 oneOf 또는 printedBy가 필요합니다',
  'it has more than {0} inspections': '점검이 {0}개를 넘습니다',
  'Keep the repair that ended an incident, for the next time': '인시던트를 해결한 복구를 다음을 위해 보관합니다',
  'keep this command, with which you repaired it by hand': '직접 복구할 때 사용한 이 명령을 보관합니다',
  'let it run alone if it deletes nothing; needs the role admin':
    '삭제하는 것이 없으면 무인 실행을 허용합니다. admin 역할이 필요합니다',
  'accept it as it is shown, without asking': '묻지 않고 표시된 그대로 수락합니다',
  'no engine answered, so the services of the repair are not known':
    '응답한 엔진이 없어 복구 대상 서비스를 알 수 없습니다',
  'it needs a service, a colon and a command': '서비스, 콜론, 명령이 필요합니다',
  'change the command, or write the entry into commands.yaml yourself':
    '명령을 고치거나 commands.yaml에 항목을 직접 작성하세요',
  'the repair cannot be kept: {0}': '복구를 보관할 수 없습니다: {0}',
  'Without `llm`, the exact text is kept. Edit it if its names or values will differ the next time.':
    '`llm`이 없어 원문 그대로 보관합니다. 다음번에 이름이나 값이 달라진다면 수정하세요.',
  'Asking {0} for a general form of the repair. It is sent the repair, and what drafting sends.':
    '{0}에 복구의 일반형을 요청합니다. 복구 내용과 초안 작성 때 보내는 정보가 전송됩니다.',
  'The exact text is kept, because there is no general form: {0}': '일반형이 없어 원문 그대로 보관합니다: {0}',
  'The exact text is kept, because the inspection of the general form failed.':
    '일반형의 점검이 실패하여 원문 그대로 보관합니다.',
  '{0} has queued the repair of {1}.': '{0} 님이 {1}의 복구를 검토 대기열에 넣었습니다.',
  'To draft and accept it: {0}': '초안을 만들고 수락하려면: {0}',
  'queued repair': '대기열의 복구',
  'it changes the policy, which needs the role admin; you are {0}':
    '정책을 바꾸므로 admin 역할이 필요합니다. 현재 사용자: {0}',
  'leave it out, or add yourself to a group with that role under `people` in the policy':
    '이 옵션을 빼거나, 정책의 `people`에서 그 역할을 가진 그룹에 자신을 추가하세요',
  'The fault ended after this repair, but no counted work has confirmed that the repair ended it.':
    '이 복구 뒤에 장애가 끝났지만, 복구 덕분인지는 집계된 작업으로 확인되지 않았습니다.',
  'no repair has ended {0} yet': '{0} 인시던트를 해결한 복구가 아직 없습니다',
  'the agent ran no repair that ended {0}': '에이전트가 실행한 복구 중 {0} 인시던트를 해결한 것이 없습니다',
  'the agent is still checking its repair; try again once that has ended':
    '에이전트가 아직 복구를 확인하는 중입니다. 확인이 끝난 뒤 다시 시도하세요',
  'if you repaired it by hand, add {0}': '직접 복구했다면 {0} 옵션을 추가하세요',
  '{0} ran no written command, so it is kept as a playbook. You load that draft, and write its rule, yourself.':
    '{0}에는 작성된 명령이 없어 플레이북으로 보관합니다. 초안을 불러오고 규칙을 작성하는 일은 직접 하세요.',
  '{0} is a written repair, which no playbook may hold; `homeostat keep` keeps the one that ended an incident':
    '{0}은(는) 플레이북에 넣을 수 없는 작성된 복구입니다. 인시던트를 해결한 복구는 `homeostat keep`으로 보관하세요',
};
