export const commandsFileTexts: Readonly<Record<string, string>> = {
  'needs file, or secret and key; a credential is never written here':
    'file 또는 secret과 key가 필요합니다. 자격 증명은 여기에 직접 쓰지 않습니다',
  'is not a text; put a number in quotes': '문자열이 아닙니다. 숫자는 따옴표로 감싸세요',
  'must be a list of arguments, such as [sh, -c, SCRIPT]': '[sh, -c, SCRIPT]와 같은 인수 목록이어야 합니다',
  'is too long to be reviewed': '너무 길어 검토할 수 없습니다',
  'is not between 1s and 2m': '1s와 2m 사이가 아닙니다',
  'is not between 5s and 1h': '5s와 1h 사이가 아닙니다',
  'names no inspection of this file': '이 파일의 점검을 가리키지 않습니다',
  'add it under inspections': 'inspections에 추가하세요',
  'its parameter {0} is neither one of a list nor an id that an inspection prints':
    '매개변수 {0}의 값이 목록에 있는 값도, 점검이 출력하는 ID도 아닙니다',
  'cannot read its commands': '명령 파일을 읽을 수 없습니다',
  'the command {0} is no longer accepted': '{0} 명령의 수락이 끝났습니다',
  '{0} accepted the command {1} for {2} at {3}: {4}': '{0} 님이 {3}에 {2}의 {1} 명령을 수락했습니다: {4}',
  'the commands were not read again: {0}: {1}': '명령을 다시 읽지 못했습니다: {0}: {1}',
  'fix the file; `homeostat doctor` lists all of its errors':
    '파일을 고치세요. `homeostat doctor`가 모든 오류를 보여 줍니다',
};
