/** How the model writes a repair, or asks to read. */
export const writtenPlanningTexts = {
  'step {0} was refused: {1}': '{0}단계가 거부됨: {1}',
  'there may be at most {0} steps': '단계는 최대 {0}개까지 가능함',
  'a request to read may hold no step that repairs': '읽기 요청에는 복구 단계를 넣을 수 없음',
  'these fields are missing or have the wrong type: {0}': '다음 필드가 없거나 형식이 잘못됨: {0}',
  'its kind must be one of {0}': '종류는 {0} 중 하나여야 함',
  'it needs one sentence that says what it is for': '목적을 설명하는 한 문장이 필요함',
  'it must name an action of the menu, with a valid value for each parameter':
    '메뉴의 조치를 지정하고 매개변수마다 유효한 값을 주어야 함',
  'it must name a workload or a replica of the brief': '브리프에 있는 워크로드나 복제본을 지정해야 함',
  '{0} has no container to run it in': '{0}에는 이를 실행할 컨테이너가 없음',
  'no integration can run a command or change a setting in {0}':
    '{0}에서 명령을 실행하거나 설정을 변경할 수 있는 연동이 없음',
  'the twin cannot run what the model has written': '트윈은 모델이 작성한 내용을 실행할 수 없음',
  'a patch or an undo must be the only step': '패치나 되돌리기는 유일한 단계여야 함',
  'that entry no longer applies': '그 항목은 더 이상 해당하지 않음',
  'the same steps have run as {0}, and the fault lasts': '같은 단계를 {0}에서 실행했지만 장애가 계속됨',
};
