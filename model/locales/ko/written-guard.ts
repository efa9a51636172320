/** The actions of a written repair, and how they are permitted and judged. */
export const writtenGuardTexts = {
  'Ran a command in *': '*에서 명령을 실행함',
  'a command has no undo': '명령은 되돌릴 수 없음',
  'Changed a setting of *': '*의 설정을 변경함',
  'Run a command in *': '*에서 명령 실행',
  'Change a setting of *': '*의 설정 변경',
};
