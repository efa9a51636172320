/** The actions of a written repair, and how they are permitted and judged. */
export const writtenGuardTexts = {
  'Ran a command in *': '*에서 명령을 실행함',
  'a command has no undo': '명령은 되돌릴 수 없음',
  'Changed a setting of *': '*의 설정을 변경함',
  'Run a command in *': '*에서 명령 실행',
  'Change a setting of *': '*의 설정 변경',
  '{0}; that does not bind what a person approves word for word':
    '{0}. 사람이 글자 그대로 승인하는 작업에는 적용되지 않습니다',
  '{0} holds data, and a restart ends the connections and transactions of its clients':
    '{0}은(는) 데이터를 보관하며, 재시작하면 클라이언트의 연결과 트랜잭션이 끊어집니다',
  'about {0} waiting jobs vanished from {1} without being done or failing; check what was lost':
    '대기 중이던 작업 약 {0}개가 완료되거나 실패하지 않고 {1}에서 사라졌습니다. 무엇이 유실되었는지 확인하세요',
  'it is not known whether the command of {0} ran in {1}': '{0}의 명령이 {1}에서 실행되었는지 알 수 없습니다',
  'it only read, so there is nothing to verify': '읽기만 했으므로 검증할 것이 없습니다',
  'the command is not sent again, and the steps before it stay in place':
    '명령은 다시 보내지 않으며, 그 앞의 단계는 그대로 둡니다',
  'the setting is taken back, but the command that followed it is not; check what depended on it':
    '설정은 되돌리지만 그 뒤의 명령은 되돌리지 않습니다. 설정에 의존한 것이 있는지 확인하세요',
  'the setting is kept, because the command that followed it may depend on it':
    '뒤따른 명령이 의존할 수 있으므로 설정을 유지합니다',
  'It dropped waiting jobs': '대기 중인 작업을 버림',
};
