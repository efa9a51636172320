/** How the engines check and run the steps of a written repair. */
export const writtenStepTexts = {
  'The command is empty, or begins with an option. Begin it with the name of a program':
    '명령이 비어 있거나 옵션으로 시작합니다. 프로그램 이름으로 시작하세요',
  'The command has {0} characters, and at most {1} are allowed. Write a shorter one that does one thing':
    '명령이 {0}자이며 최대 {1}자까지 허용됩니다. 한 가지 일만 하는 더 짧은 명령을 작성하세요',
  'The step cannot be shown as it would run: {0}. Write one line, name hosts by their names, and take secrets from the container’s variables':
    '이 단계는 실행될 그대로 표시할 수 없습니다: {0}. 한 줄로 작성하고, 호스트는 이름으로 지정하며, 비밀 값은 컨테이너의 변수에서 가져오세요',
  'The step holds {0}, which only stands for hidden text. Leave that part out':
    '이 단계에는 숨겨진 텍스트를 대신할 뿐인 {0}이(가) 있습니다. 그 부분을 빼세요',
  'The step names the host {0}, which the application’s settings do not. Use one of its own services':
    '이 단계는 애플리케이션 설정에 없는 호스트 {0}을(를) 지정합니다. 애플리케이션의 서비스 중 하나를 사용하세요',
  '{0} has no such user. Name one of its users, or none for the container’s own':
    '{0}에 그런 사용자가 없습니다. 그 컨테이너의 사용자를 지정하거나, 기본 사용자를 쓰려면 지정하지 마세요',
  '{0} does not exist in {1}. Use a path that the container sees':
    '{1}에 {0}이(가) 없습니다. 컨테이너에서 보이는 경로를 사용하세요',
  '{0} is not in a mounted file, folder or volume of {1}, so an edit would not last. Use a command':
    '{0}은(는) {1}에 마운트된 파일, 폴더, 볼륨에 있지 않아 편집이 유지되지 않습니다. 명령을 사용하세요',
  '{0} is a link out of its mount, which is never followed. Name the file itself':
    '{0}은(는) 마운트 밖을 가리키는 링크이므로 따라가지 않습니다. 파일 자체를 지정하세요',
  'A path on the host that {0} mounts no longer exists. A person must restore it first':
    '{0}이(가) 마운트하는 호스트 경로가 더 이상 없습니다. 먼저 사람이 복원해야 합니다',
  'No earlier text of {0} is on record. Name the text to replace, or undo its change':
    '{0}의 이전 내용이 기록되어 있지 않습니다. 바꿀 텍스트를 지정하거나 변경을 되돌리세요',
  'This is the text from before its last change. A masked part goes back too, even a password that was changed on purpose.':
    '마지막 변경 이전의 내용입니다. 가려진 부분도 함께 돌아가며, 일부러 바꾼 비밀번호도 마찬가지입니다.',
  'The replicas have different values of {0}, so one undo could not restore them':
    '레플리카마다 {0} 값이 달라 한 번의 되돌리기로 복원할 수 없습니다',
  'No image of the application has sh, which is needed to write a file of {0}':
    '{0}의 파일을 쓰려면 sh가 필요하지만 애플리케이션의 어떤 이미지에도 없습니다',
  'permissions for written repairs': '작성된 복구를 위한 권한',
  'On Kubernetes a command runs as the user of its container. Name no user':
    'Kubernetes에서는 명령이 컨테이너의 사용자로 실행됩니다. 사용자를 지정하지 마세요',
  '{0} is not mounted from a ConfigMap in the container {1}. Use a command for a file in a volume':
    '{0}은(는) 컨테이너 {1}에서 ConfigMap으로 마운트되지 않았습니다. 볼륨의 파일에는 명령을 사용하세요',
  'Kubernetes sets {0}, or its ConfigMap lacks the key. A person must change it':
    '{0}은(는) Kubernetes가 설정하거나 ConfigMap에 그 키가 없습니다. 사람이 변경해야 합니다',
  '{0} generates this setting, and would revert it. A person must change that resource':
    '{0}이(가) 이 설정을 생성하므로 변경을 되돌릴 것입니다. 사람이 그 리소스를 변경해야 합니다',
  '{0} is a system namespace or that of the agent. A person must repair what runs there':
    '{0}은(는) 시스템 네임스페이스이거나 에이전트의 네임스페이스입니다. 그곳은 사람이 복구해야 합니다',
  '{0} has no such container. Name one of these: {1}': '{0}에 그런 컨테이너가 없습니다. 다음 중 하나를 지정하세요: {1}',
  'The path of a file must be absolute, as the container sees it, and hold only visible characters':
    '파일 경로는 컨테이너에서 보이는 절대 경로여야 하며 보이는 문자만 포함해야 합니다',
  '{0} may hold credentials, so it is neither read nor edited. A person must change it':
    '{0}에는 자격 증명이 있을 수 있어 읽거나 편집하지 않습니다. 사람이 변경해야 합니다',
  '{0} is not a UTF-8 text file of at most 120 KiB. Use a command':
    '{0}은(는) 120 KiB 이하의 UTF-8 텍스트 파일이 아닙니다. 명령을 사용하세요',
  'The text to replace does not occur in {0}. Copy it exactly, with its indentation':
    '바꿀 텍스트가 {0}에 없습니다. 들여쓰기까지 정확히 복사하세요',
  'The text to replace occurs more than once in {0}. Include a neighbouring line':
    '바꿀 텍스트가 {0}에 두 번 이상 나옵니다. 이웃한 줄을 포함하세요',
  'The edit of {0} touches a secret or an IP address, which a diff cannot show. Leave that part alone':
    '{0}의 편집이 diff에 표시할 수 없는 비밀 값이나 IP 주소를 건드립니다. 그 부분은 그대로 두세요',
  '{0} does not exist now. Choose another target': '{0}이(가) 지금은 없습니다. 다른 대상을 선택하세요',
  '{0} can control the host or the agent ({1}). A person must repair it':
    '{0}은(는) 호스트나 에이전트를 제어할 수 있습니다({1}). 사람이 복구해야 합니다',
  'The image of {0} has no sh, so no command can run in it. Use another container, or a setting':
    '{0}의 이미지에 sh가 없어 명령을 실행할 수 없습니다. 다른 컨테이너나 설정을 사용하세요',
  'The step could not be checked: {0}. Try again': '단계를 확인할 수 없습니다: {0}. 다시 시도하세요',
  'The setting already has this value. Look for another cause': '설정이 이미 이 값입니다. 다른 원인을 찾으세요',
  'The diff is too long: at most {0} lines of {1} characters may change. Change less at once':
    'diff가 너무 깁니다. {1}자 이하의 줄을 최대 {0}줄까지 바꿀 수 있습니다. 한 번에 더 적게 바꾸세요',
  'The name of a variable may hold only letters, digits, dots, dashes and underscores':
    '변수 이름에는 영문자, 숫자, 점, 대시, 밑줄만 쓸 수 있습니다',
  '{0} holds a secret or personal data, which is never shown or stored. A person must change it':
    '{0}에는 표시하거나 저장하지 않는 비밀 값이나 개인 데이터가 있습니다. 사람이 변경해야 합니다',
};
