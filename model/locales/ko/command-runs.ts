export const commandRunTexts: Readonly<Record<string, string>> = {
  'the probe {0} fails, sent from {1}': '{1}에서 보낸 프로브 {0} 실패',
  'cannot read {0} from {1}; it must be a text file of at most 32 KiB that the agent may read':
    '{1}에서 {0} 값을 읽을 수 없습니다. 에이전트가 읽을 수 있는 32 KiB 이하의 텍스트 파일이어야 합니다',
  "cannot read {0} from {1}; create the Secret, and apply the chart's values so that it is mounted":
    '{1}에서 {0} 값을 읽을 수 없습니다. Secret을 만들고, 마운트되도록 차트의 values를 적용하세요',
  'no single workload is named {0}': '이 이름에 해당하는 워크로드가 하나로 정해지지 않습니다: {0}',
  'no replica of {0} is running': '{0}에 실행 중인 레플리카가 없습니다',
  'the agent cannot run commands in {0}': '에이전트가 {0}에서 명령을 실행할 수 없습니다',
  'it could not be started: {0}': '시작하지 못했습니다: {0}',
  'a program that it calls is not in the image': '호출하는 프로그램이 이미지에 없습니다',
  'exit code {0}': '종료 코드 {0}',
  'it must print two numbers: a quantity, and then a limit above 0':
    '숫자 두 개를 출력해야 합니다: 현재 양, 그리고 0보다 큰 한도',
  '… {0} lines are left out': '… {0}줄 생략',
  'a repair is never tried': '복구 명령은 시험 실행하지 않습니다',
  'it has not been accepted; run homeostat review': '아직 수락되지 않았습니다. homeostat review를 실행하세요',
  'a command cannot be confined to the scope of this integration': '명령을 이 연동의 범위로 제한할 수 없습니다',
  '{0} cannot set `{1}`; remove it from the entry': '{0}에서는 `{1}` 설정을 쓸 수 없습니다. 항목에서 지우세요',
  'the engine did not start it in time': '엔진이 제시간에 시작하지 못했습니다',
  'the image has no sh, which is needed to end a command that hangs; run it in another workload, or use an HTTP probe under `slis`':
    '멈춘 명령을 끝내는 데 필요한 sh가 이미지에 없습니다. 다른 워크로드에서 실행하거나 `slis`의 HTTP 프로브를 쓰세요',
  'not finished within {0} ms': '{0} ms 안에 끝나지 않았습니다',
  'the probe {0} counts nothing: {1}': '프로브 {0}에서 아무것도 집계되지 않습니다: {1}',
  'it fails while counted work of its kind is good': '같은 종류의 집계된 작업은 정상인데 프로브만 실패합니다',
  'the probe {0} is suspect: {1}; run homeostat review':
    '프로브 {0}의 결과를 믿을 수 없습니다: {1}. homeostat review를 실행하세요',
  'correct the file; a running agent keeps the last good one':
    '파일을 고치세요. 실행 중인 에이전트는 마지막 정상 파일을 계속 씁니다',
  'it ran in {0}': '{0}에서 실행했습니다',
  'if the application is healthy, correct or revoke it with homeostat review':
    '애플리케이션이 정상이라면 homeostat review로 고치거나 철회하세요',
  'The probe {0} fails': '프로브 {0} 실패',
  'the probe {0} has failed {1} times in a row': '프로브 {0} 연속 {1}회 실패',
};
