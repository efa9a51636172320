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
};
