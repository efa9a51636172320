export const presetTexts = {
  'An operator approves this change.': '운영자가 이 변경을 승인합니다.',
  'A bounded change of a workload without data.': '데이터가 없는 워크로드에 대한 제한된 변경입니다.',
  'no Compose service is written for these sources': '이 소스에는 Compose 서비스를 작성하지 않습니다',
  'use --compose without --kubeconfig': '--kubeconfig 없이 --compose를 사용하세요',
  'also write compose.yaml, a Compose service that keeps the agent running':
    '에이전트를 계속 실행하는 Compose 서비스인 compose.yaml도 작성합니다',
  'also print queues, SLIs, blind spots and the reasons of the policy': '큐, SLI, 사각지대, 정책의 이유도 출력합니다',
  'Nobody is paged until you uncomment `notify` and one receiver. Reference: docs/integrations/receivers.md':
    '`notify`와 수신처 하나의 주석을 풀기 전에는 아무도 호출되지 않습니다. 참고: docs/integrations/receivers.md',
  'The agent will probe {0}.': '에이전트가 프로브할 주소: {0}.',
  'Nobody will be paged until you add a receiver under `notify` in homeostat.yaml.':
    'homeostat.yaml의 `notify` 아래에 수신처를 추가하기 전에는 아무도 호출되지 않습니다.',
  '{0}: No work is counted, so no repair can be confirmed. Add a probe under `slis`.':
    '{0}: 집계되는 작업이 없어 복구를 확인할 수 없습니다. `slis` 아래에 프로브를 추가하세요.',
  'then: {0}': '그다음: {0}',
  'No service of an application was found.': '애플리케이션의 서비스를 찾지 못했습니다.',
  REPAIRS: '복구',
  'consumes {0}': '{0} 소비',
  start: '시작',
  restart: '재시작',
  scale: '확장',
  'unattended: {0}': '무인 실행: {0}',
  'after approval': '승인 후',
  'Keeps the agent running. Reference: docs/guides/own-stack.md':
    '에이전트를 계속 실행합니다. 참고: docs/guides/own-stack.md',
  'It needs the image {0}: in a checkout, run `npm run image && docker load --input out/homeostat.tar`.':
    '{0} 이미지가 필요합니다. 체크아웃에서 `npm run image && docker load --input out/homeostat.tar` 명령을 실행하세요.',
  'This policy only observes. To be offered repairs, set `extends: ask@2` in it.':
    '이 정책은 관찰만 합니다. 복구 제안을 받으려면 정책에 `extends: ask@2`을 설정하세요.',
  'What the agent may do. `homeostat policy expand` prints all of it.':
    '에이전트가 할 수 있는 일입니다. `homeostat policy expand`가 전체를 출력합니다.',
  'the token that the first start writes': '처음 시작할 때 생성되는 토큰',
  'you may approve your own proposals; remove this once there is a second approver':
    '자신의 제안을 승인할 수 있습니다. 승인자가 둘 이상이 되면 이 줄을 지우세요',
  'Print the whole policy, with its preset written out': '프리셋을 펼친 전체 정책 출력',
};
