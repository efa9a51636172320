export const commandDraftTexts: Readonly<Record<string, string>> = {
  'With `llm.writesRepairs`, it is also sent redacted configuration files and the output of commands.':
    '`llm.writesRepairs`가 켜져 있으면 민감 정보를 가린 설정 파일과 명령 출력도 전송됩니다.',
  'Drafted commands: probes {0}, inspections {1}, gauges {2}, repairs {3}. None runs before it is accepted.':
    '명령 초안: 프로브 {0}개, 점검 {1}개, 게이지 {2}개, 복구 {3}개. 수락하기 전에는 아무것도 실행되지 않습니다.',
  '{0}: To be offered probes and repairs, run homeostat review --draft.':
    '{0}: 프로브와 복구 제안을 받으려면 homeostat review --draft를 실행하세요.',
  "only while commands are drafted; the model's provider is sent its output":
    '명령 초안을 작성할 때만 실행되며, 출력은 모델 제공자에게 전송됨',
  'Reading {0}.': '{0} 읽는 중입니다.',
  'Asking the model for the commands of {0}. This may take a few minutes.':
    '모델에 {0}의 명령을 요청하는 중입니다. 몇 분 걸릴 수 있습니다.',
  'The model drafted no further commands: {0}': '모델이 명령 초안을 더 작성하지 못했습니다: {0}',
  'Asking the model to correct {0}.': '모델에 {0} 수정을 요청하는 중입니다.',
  '{0} is left out: {1}': '{0} 항목을 제외했습니다: {1}',
  'the file has no room for it, or lacks its inspection': '파일에 자리가 없거나 필요한 점검 항목이 없습니다',
  'the names of services and programs': '서비스와 프로그램의 이름',
  'redacted settings and log lines': '민감 정보를 가린 설정과 로그 줄',
  'redacted configuration files and lists of processes': '민감 정보를 가린 설정 파일과 프로세스 목록',
  'To draft commands, {0} at {1} is sent: {2}.': '명령 초안을 작성하기 위해 {1}의 {0}에 다음을 전송합니다: {2}.',
  '{0} did not answer, so its services get no commands.': '{0}에서 응답이 없어 그 서비스의 명령은 작성하지 않습니다.',
  '{0} is no service of the application.': '{0}은(는) 이 애플리케이션의 서비스가 아닙니다.',
  '{0} gets no commands: {1}': '{0}의 명령은 작성하지 않습니다: {1}',
  'it runs the agent': '에이전트를 실행함',
  'its container can control the host or the agent ({0})': '컨테이너가 호스트나 에이전트를 제어할 수 있습니다({0})',
  'it contains a line break or another control character': '줄 바꿈 등의 제어 문자가 들어 있습니다',
  'a part of it looks like a secret or personal data, and would be hidden: {0}':
    '일부가 비밀 값이나 개인 정보로 보여 가려집니다: {0}',
  'it mounts {0}': '{0} 마운트',
  '{0} is not one of the listed workloads': '{0}은(는) 목록에 있는 워크로드가 아닙니다',
  'its name is taken': '이미 사용 중인 이름입니다',
  'only a repair has parameters, and each is a whole argument':
    '매개변수는 복구에만 있으며, 각각 인수 하나 전체여야 합니다',
  'it names the host {0}, which the application’s settings do not':
    '애플리케이션 설정에 없는 호스트 {0}을(를) 지정합니다',
};
